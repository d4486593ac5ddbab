// What the network knows about a key beside its own account: who has delegated to it, and which role it has.
//
// "Deposit first" is right for a new trader. It is wrong for a trading program's key that was meant to act for its owner,
// because money that is sent to that key lands in a second account, under the key that was supposed to hold none.
//
// But anybody can delegate to any key, and an account's owner keeps whatever is paid in or earned there. So the advice names
// the owner as a fact, and leaves it to the reader to say whether the key was meant for that account.

import APIModel
import Clearing
import Governance
import Primitives

struct KeyAdvice {
  /// A sentence names no more accounts than this.
  private static let namedMax: Int = 3
  private static let strangerAdvice: String =
    "Anybody can delegate to any key, so ignore an account that you do not know, and send it no money."
  private static let ownAccountAdvice: String = "Only if this key is to trade for itself, fund its own address."

  /// Some of the accounts for which the key can sign now.
  private let owners: [AccountID]
  /// Some of those whose delegation to it has run out.
  private let formerOwners: [AccountID]
  /// Its name completes "This key is".
  private let role: (name: String, isValidator: Bool)?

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
      "This key is a delegated key of \(Self.list(owners)). If you set it up to act for that account, give "
      + "--on-behalf-of \(choice), or name it as the account in a client library. \(Self.strangerAdvice)"
  }

  /// What to do instead of a deposit, for a key that has no account. Nil if nothing is known about the key.
  var missingAccountHint: String? {
    if let delegationHint { return "\(delegationHint) \(Self.ownAccountAdvice)" }
    if !formerOwners.isEmpty {
      return
        "This key was a delegated key of \(Self.list(formerOwners)), but that has ended. To act for that account, it "
        + "needs a new delegation and --on-behalf-of. \(Self.strangerAdvice) \(Self.ownAccountAdvice)"
    }
    guard let role else { return nil }
    let bond = role.isValidator ? ", except for a bond, which comes from its own account" : ""
    return "This key is \(role.name), and needs no money for that\(bond). Use a separate key for trading."
  }

  /// For a read of an account that does not exist.
  var readingHint: String {
    guard !owners.isEmpty else { return missingAccountHint ?? RejectionCode.unknownAccount.generalHint }
    return
      "It is a delegated key of \(Self.list(owners)). What it has traded for that account is in that account, so ask "
      + "for that one. \(Self.strangerAdvice) \(Self.ownAccountAdvice)"
  }

  private static func list(_ accounts: [AccountID]) -> String {
    let named = accounts.prefix(namedMax).map(\.address).joined(separator: " and of ")
    return accounts.count > namedMax ? named + " and of others" : named
  }

  private static func role(of id: AccountID, in clearing: borrowing ClearingHouse) -> (name: String, isValidator: Bool)?
  {
    if AccountID(clearing.terms.custodian) == id { return ("the custodian's", false) }
    if AccountID(clearing.terms.listingAuthority) == id { return ("the listing authority's", false) }
    if clearing.terms.controls.manager.map({ AccountID($0) }) == id { return ("the risk manager's", false) }
    for validator in clearing.validators + clearing.standbys.map(\.validator) {
      let keys = [
        ("identity", validator.key), ("operator", clearing.operatorKey(of: validator.key)),
        ("attestation", clearing.attestationKey(of: validator.key)),
      ]
      for (kind, key) in keys where key.map({ AccountID($0) }) == id {
        return ("the \(kind) key of the validator \(validator.name)", true)
      }
    }
    return nil
  }
}
