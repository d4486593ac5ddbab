// What the network knows about a key beside its own account: who has delegated to it, and which role it has.
//
// "Deposit first" is right for a new trader. It is wrong for a trading program's key that was meant to act for its owner,
// because money that is sent to that key lands in a second account, under the key that was supposed to hold none.

import APIModel
import Clearing
import Governance
import Primitives

struct KeyAdvice {
  /// A sentence names no more accounts than this.
  private static let namedMax: Int = 3

  /// Some of the accounts for which the key can sign now.
  private let owners: [AccountID]
  /// Some of those whose delegation to it has run out.
  private let formerOwners: [AccountID]
  /// It completes "This key is".
  private let role: String?

  /// The work does not grow with the number of accounts.
  ///
  /// - Parameter id: The identifier of the key's own account, which need not exist.
  init(about id: AccountID, in clearing: borrowing ClearingHouse) {
    (owners, formerOwners) = clearing.market.delegators(of: id)
    role = Self.role(of: id, in: clearing)
  }

  /// For whom the key can sign, and how. Nil if for nobody.
  var delegationHint: String? {
    guard let first = owners.first else { return nil }
    let choice = owners.count == 1 ? first.address : "ADDRESS"
    return
      "This key is a delegated key of \(Self.list(owners)). To act for that account, give --on-behalf-of \(choice), "
      + "or name it as the account in a client library."
  }

  /// What to do instead of a deposit, for a key that has no account. Nil if nothing is known about the key.
  var missingAccountHint: String? {
    if let delegationHint { return delegationHint }
    if !formerOwners.isEmpty {
      return
        "This key was a delegated key of \(Self.list(formerOwners)), but that has ended. The owner must delegate to it "
        + "again, and the key then needs --on-behalf-of."
    }
    return role.map { "This key is \($0), and needs no money for that. Use a separate key for trading." }
  }

  /// For a read of an account that does not exist.
  var readingHint: String {
    guard !owners.isEmpty else { return missingAccountHint ?? RejectionCode.unknownAccount.generalHint }
    return
      "It is a delegated key of \(Self.list(owners)). Its orders and positions are in that account, so ask for that one."
  }

  private static func list(_ accounts: [AccountID]) -> String {
    let named = accounts.prefix(namedMax).map(\.address).joined(separator: " and of ")
    return accounts.count > namedMax ? named + " and of others" : named
  }

  private static func role(of id: AccountID, in clearing: borrowing ClearingHouse) -> String? {
    if AccountID(clearing.terms.custodian) == id { return "the custodian's" }
    if AccountID(clearing.terms.listingAuthority) == id { return "the listing authority's" }
    if clearing.terms.controls.manager.map({ AccountID($0) }) == id { return "the risk manager's" }
    for validator in clearing.validators + clearing.standbys.map(\.validator) {
      let keys = [
        ("identity", validator.key), ("operator", clearing.operatorKey(of: validator.key)),
        ("attestation", clearing.attestationKey(of: validator.key)),
      ]
      for (kind, key) in keys where key.map({ AccountID($0) }) == id {
        return "the \(kind) key of the validator \(validator.name)"
      }
    }
    return nil
  }
}
