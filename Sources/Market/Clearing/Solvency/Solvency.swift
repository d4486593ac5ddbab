// Proof of solvency (INV-20): in every block the state says what the house owes to all accounts together, and a Merkle-sum tree
// shows each holder that its balance is in that. The tree is derived from the accounts; its root is a record.

public import Ledger
public import Primitives
import Wire

extension ClearingHouse {
  /// Before a block is sealed.
  mutating func recordSolvency() {
    let (root, held) = (portfolios.sumBalances().root, totals.deposits &- totals.withdrawals)
    tables.solvency.put(SolvencyRecord(root: root, accounts: totals.nextAccount, held: held), for: SingletonKey())
  }

  public var solvency: SolvencyRecord? { tables.solvency[SingletonKey()] }

  /// Shows that an account's balance is in `solvency`; nil if there is no such account. Mutating because the tree may have
  /// to be made first.
  public mutating func solvencyPath(of id: AccountID) -> SumPath? {
    guard let number = portfolios.find(id) else { return nil }
    return portfolios.sumBalances().path(to: number.offset)
  }

  /// INV-20: the sum is that of all balances, built from nothing; what is owed beyond what is held is what others owe.
  func checkSolvency() -> [Violation] {
    guard let record = solvency else { return [Violation(invariant: 20, detail: "nothing says what is owed")] }
    var found: [Violation] = []
    var tree = SumTree()
    portfolios.update(&tree)
    if tree.root != SumTree.Node(name: record.root, sum: record.owed) {
      found.append(
        Violation(invariant: 20, detail: "\(record.owed) owed by the record, \(tree.root.sum) by the accounts"))
    }
    var debts: Int128 = 0
    tables.accounts.forEach { key, _, account in
      if key.id != SystemAccount.external.id { debts -= Int128(min(0, account.cash)) }
    }
    if Int128(record.owed) - debts != Int128(record.held) {
      found.append(Violation(invariant: 20, detail: "\(record.owed) owed less debts of \(debts) is not \(record.held)"))
    }
    return found
  }
}
