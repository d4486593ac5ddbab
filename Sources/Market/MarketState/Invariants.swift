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

  /// Everything that validators have posted as bonds.
  public var bonded: Amount { portfolios.tables.accounts[AccountKey(.bonds)]?.cash ?? 0 }

  /// The queue of sealed orders is within its bounds, and the fee account holds exactly its fees (INV-26).
  public func checkSeals() -> [Violation] {
    var faults = seals.faults
    let fees = seals.envelopes.reduce(Int128(0)) { $0 + Int128($1.fee) }
    let held = Int128(portfolios.tables.accounts[AccountKey(.sealFees)]?.cash ?? 0)
    if held != fees { faults.append("\(held) held for sealing fees of \(fees)") }
    return faults.map { Violation(invariant: 26, detail: $0) }
  }
}
