// What must hold of sub-accounts and bonds after every block.

import Clearing
import Governance
import Ledger
import Primitives

extension MarketState {
  /// A sub-account's identifier follows from its owner and number, its owner is a main account, and the owners in
  /// memory are those in the table (INV-24).
  func checkOwners() -> [Violation] {
    var faults: [String] = []
    portfolios.tables.subAccounts.forEach { key, _, record in
      guard let account = portfolios.find(key.id), let owner = portfolios.find(record.owner) else {
        faults.append("sub-account \(key.id) of nobody")
        return
      }
      if key.id != AccountID(subAccount: record.number, of: record.owner) {
        faults.append("\(key.id) is not number \(record.number) of \(record.owner)")
      }
      if subAccount(record.owner) != nil || portfolios[account].owner != owner {
        faults.append("the owner of \(key.id) is not \(owner.offset)")
      }
    }
    for account in portfolios.all where portfolios[account].owner != account {
      let id = portfolios[account].id
      if subAccount(id) == nil { faults.append("\(id) has an owner and is no sub-account") }
    }
    return faults.map { Violation(invariant: 24, detail: $0) }
  }

  /// The account of the bonds holds exactly what was posted, and was neither slashed nor released (INV-23).
  func checkBonds() -> [Violation] {
    var faults: [String] = []
    var sum: Int128 = 0
    rulebook.governance.bonds.forEach { id, amount in
      sum += Int128(amount)
      if amount <= 0 { faults.append("a bond of \(amount)") }
      if !portfolios.tables.accounts.contains(AccountKey(id)) { faults.append("a bond of nobody") }
    }
    if Int128(bonded) != sum { faults.append("\(bonded) held for bonds of \(sum)") }
    return faults.map { Violation(invariant: 23, detail: $0) }
  }
}
