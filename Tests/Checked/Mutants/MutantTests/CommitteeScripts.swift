// Scripts for the engine alone, about healing (HEAL-1, HEAL-2) and attestation keys (ATTEST-2). Each returns what went wrong.

import Clearing
import Governance
import Ledger
import Primitives

/// Operator D's validator dies, and the only standby belongs to operator A, who has one seat of four already.
func standbyOfAnotherOperator() -> String? {
  let committee = ScriptedCommittee()
  let standby = committee.standBy(OperatorData(operatorName: "A"))
  committee.endEpoch(without: 3)
  guard committee.house.faults(of: committee.keys[3]) == .silent else {
    return "the dead validator is not found silent"
  }
  return committee.chosenStandby == standby ? "HEAL-2: operator A gets two seats of four" : nil
}

/// Two standbys of new operators are ready. The one that has waited longer is in the same network as a validator that stays.
func standbyInSharedNetwork() -> String? {
  let committee = ScriptedCommittee()
  _ = committee.standBy(OperatorData(operatorName: "E", network: "network A"))
  let apart = committee.standBy(OperatorData(operatorName: "F", network: "network F"))
  committee.endEpoch(without: 3)
  return committee.chosenStandby == apart ? nil : "HEAL-1: the standby in a network of its own is passed over"
}

/// Two validators of four attest a deposit, one of them with both of its keys.
func depositAttestedWithBothKeys() -> String? {
  let committee = ScriptedCommittee()
  let attesters = committee.nameAttestationKeys()
  committee.attest(usd(100), by: [committee.keys[0], attesters[0], attesters[1]])
  guard committee.payeeCash == 0 else { return "ATTEST-2: two validators have booked a deposit" }
  committee.attest(usd(100), by: [attesters[2]])
  return committee.payeeCash == usd(100) ? nil : "ATTEST-2: three validators cannot book a deposit"
}

/// The attestation keys of a quorum try to take a deposit back, and then the voting keys do.
func reversalByAttestationKeys() -> String? {
  let committee = ScriptedCommittee()
  let attesters = committee.nameAttestationKeys().prefix(3)
  committee.attest(usd(100), by: attesters)
  committee.attest(-usd(100), by: attesters)
  guard committee.payeeCash == usd(100) else { return "ATTEST-2: attestation keys have reversed a deposit" }
  committee.attest(-usd(100), by: committee.keys.prefix(3))
  return committee.payeeCash == 0 ? nil : "ATTEST-2: voting keys cannot reverse a deposit"
}

/// Four validators of the operators A to D, each in a network of its own, who attest the deposits of one bank.
private final class ScriptedCommittee {
  private static let time: Timestamp = 1_767_600_000 * Duration64.second
  private static let payee: AccountID = AccountID(words: (0xabcd, 3, 0, 0))

  let keys: [PublicKey] = (1...4).map { PublicKey(words: (0xabcd, 1, 0, $0)) }
  private(set) var house: ClearingHouse
  private var height: Height = 0
  private var serial: UInt64 = 0

  init() {
    var genesis = MarketGenesis(
      network: "test", time: Self.time, underlyings: [UnderlyingTerms(symbol: "BTC")], custodian: ScriptedMarket.carol,
      listingAuthority: ScriptedMarket.authority, validators: keys, accounts: [])
    genesis.custody = CustodyTerms(sources: ["bank"])
    let members = zip(["A", "B", "C", "D"], keys).map { name, key in
      Validator(
        name: name, key: key, host: name, port: 1, data: OperatorData(operatorName: name, network: "network \(name)"))
    }
    house = ClearingHouse(genesis: genesis, chain: .zero, validators: members, version: newestProtocolVersion)
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
  }

  /// The standby that healing has decided to bring in.
  var chosenStandby: PublicKey? { house.changes.first?.record.change.newKey }

  var payeeCash: Amount { house.account(Self.payee)?.cash ?? 0 }

  /// Returns the key of a new standby that is ready.
  func standBy(_ data: OperatorData) -> PublicKey {
    let key = newKey()
    let validator = Validator(name: data.operatorName + " standby", key: key, host: key.hex, port: 1, data: data)
    block(keys.prefix(3).map { ($0, .standby(.nominate(validator))) })
    block([(key, .standby(.rejoin))])
    return key
  }

  /// Ends an epoch in which all validators but one have spoken.
  func endEpoch(without silent: ValidatorIndex) {
    block([], conduct: BlockConduct(leader: 0, skipped: [], spoke: (0..<4).filter { $0 != silent }, endsEpoch: true))
  }

  /// Returns the new keys in the order of the validators.
  func nameAttestationKeys() -> [PublicKey] {
    let named = keys.map { _ in newKey() }
    block(zip(keys, named).map { ($0, .proposeChange(.attestationKey($1))) })
    return named
  }

  /// A negative amount reverses the bank's first deposit.
  func attest(_ amount: Amount, by signers: some Sequence<PublicKey>) {
    block(signers.map { ($0, .attest(.deposit(source: 0, number: 1, account: Self.payee, amount: amount))) })
  }

  private func newKey() -> PublicKey {
    serial += 1
    return PublicKey(words: (0xabcd, 2, 0, serial))
  }

  private func block(_ commands: [(signer: PublicKey, action: Action)], conduct: BlockConduct? = nil) {
    let inputs = commands.map { signer, action in
      serial += 1
      let transaction = Transaction(
        chain: .zero, signer: signer, nonce: Nonce.make(time: Self.time, random: serial),
        expiry: Self.time + Duration64.minute, actions: [action])
      return TransactionInput(hash: Digest(words: (serial, 0, 0, 0)), transaction: transaction, signatureValid: true)
    }
    height += 1
    var result = BlockResult()
    house.apply(BlockInput(height: height, timestamp: Self.time, transactions: inputs, conduct: conduct), into: &result)
    house.releaseBlock()
  }
}
