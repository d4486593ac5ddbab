// Proof of solvency (INV-20). In every block the state says what the house owes to all accounts together, and a Merkle-sum tree
// shows each holder that its balance is part of that. `Portfolios` derives the tree from the accounts, and its root is stored here.

import Ledger
public import MarketState
import Primitives
import Wire

extension Custody {
  /// What the house owed and held when the newest block was sealed.
  public var solvency: SolvencyRecord? { tables.solvency[SingletonKey()] }

  /// Call this just before a block is sealed.
  public mutating func recordSolvency(in market: inout MarketState) {
    let root = market.portfolios.sumBalances().root
    let held = market.totals.deposits &- market.totals.withdrawals
    let record = SolvencyRecord(root: root, accounts: market.totals.nextAccount, held: held)
    tables.solvency.put(record, for: SingletonKey())
  }
}
