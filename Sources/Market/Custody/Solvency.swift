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

  /// Checks the record against a tree that is built from nothing. Whatever the house owes beyond what it holds must be owed to
  /// it by accounts with negative balances (INV-20).
  public func checkSolvency(in market: MarketState) -> [Violation] {
    guard let record = solvency else { return [Violation(invariant: 20, detail: "nothing says what is owed")] }
    var found: [Violation] = []
    var tree = SumTree()
    market.portfolios.update(&tree)
    if tree.root != SumTree.Node(name: record.root, sum: record.owed) {
      found.append(
        Violation(invariant: 20, detail: "\(record.owed) owed by the record, \(tree.root.sum) by the accounts"))
    }
    var debts: Int128 = 0
    market.portfolios.tables.accounts.forEach { key, _, account in
      if key.id != SystemAccount.external.id { debts -= Int128(min(0, account.cash)) }
    }
    if Int128(record.owed) - debts != Int128(record.held) {
      found.append(Violation(invariant: 20, detail: "\(record.owed) owed less debts of \(debts) is not \(record.held)"))
    }
    return found
  }
}
