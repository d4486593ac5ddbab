// What must hold of the accounts after every block. Each check walks a table, and none uses the engine's own sums.

import Governance
import Ledger
public import Primitives
import SealQueue

extension MarketState {
  /// All cash, with the outside world's, sums to zero, and what is inside is what came in less what went out (INV-1).
  public func checkMoney() -> [Violation] {
    var found: [Violation] = []
    var sum: Int128 = 0
    portfolios.tables.accounts.forEach { _, _, record in sum += Int128(record.cash) }
    if sum != 0 { found.append(Violation(invariant: 1, detail: "all cash sums to \(sum)")) }
    let inside = -Int128(portfolios.cash(.external))
    let expected = Int128(totals.deposits) - Int128(totals.withdrawals)
    if inside != expected { found.append(Violation(invariant: 1, detail: "\(inside) inside, \(expected) came in")) }
    return found
  }

  /// A sub-account's identifier follows from its owner and number, its owner is a main account, and the owners in
  /// memory are those in the table (INV-24).
  public func checkOwners() -> [Violation] {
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

  /// Everything that validators have posted as bonds.
  public var bonded: Amount { portfolios.tables.accounts[AccountKey(.bonds)]?.cash ?? 0 }

  /// The account of the bonds holds exactly what was posted, and was neither slashed nor released (INV-23).
  public func checkBonds() -> [Violation] {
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

  /// The queue of sealed orders is within its bounds, and the fee account holds exactly its fees (INV-26).
  public func checkSeals() -> [Violation] {
    var faults = seals.faults
    let fees = seals.envelopes.reduce(Int128(0)) { $0 + Int128($1.fee) }
    let held = Int128(portfolios.tables.accounts[AccountKey(.sealFees)]?.cash ?? 0)
    if held != fees { faults.append("\(held) held for sealing fees of \(fees)") }
    return faults.map { Violation(invariant: 26, detail: $0) }
  }
}
