// Keys that attest deposits and payments for a validator, and can do nothing else: ATTEST-1 to ATTEST-3.

import Clearing
import Primitives

extension Model {
  private static let namingsPerDay: Int = 16

  /// The voting key for which this key attests; nil if it attests for nobody.
  func voter(behind key: PublicKey) -> PublicKey? {
    voters.contains(key) ? key : voters.first { state.attestationKeys[$0] == key }
  }

  /// It takes effect at once, and has no number. Nil revokes the key.
  mutating func name(attestationKey key: PublicKey?, _ signer: PublicKey, _ account: AccountID) throws(Rejection) {
    try requireValidator(signer, account)
    guard let key else { return state.attestationKeys[signer] = nil }
    guard state.attestationKeys[signer] != key else { return }
    guard !isReserved(AccountID(key)) else { throw Rejection(.badTerms) }
    guard !genesis.validators.contains(key), voter(behind: key) == nil else { throw Rejection(.validatorConflict) }
    var times = state.namings[signer] ?? []
    if let first = times.first, state.timestamp - first >= Self.day { times = [] }
    guard times.count < Self.namingsPerDay else { throw Rejection(.limitReached) }
    state.namings[signer] = times + [state.timestamp]
    state.attestationKeys[signer] = key
    if state.accounts[AccountID(key)] == nil { state.open(AccountID(key)) }
  }
}
