// The proof of solvency: a Merkle tree that sums all positive balances, so that each account can verify that the total
// which the house owes includes its own (INV-20). The tree is no part of the replicated state.

public import Ledger
import Primitives

extension Portfolios {
  /// Brings the tree up to date and returns it. It follows the open block's changes, so call it before each block is
  /// sealed.
  public mutating func sumBalances() -> SumTree {
    var changed = rolledBack.filter { $0 < accounts.count }
    // The tree is taken out of `self`, so that it changes in place while `self` is read.
    var tree = SumTree()
    swap(&tree, &balances)
    tables.accounts.forEachChange { changed.append(Int($0.number)) }
    tree.truncate(to: accounts.count)
    update(&tree, changed: changed)
    balances = tree
    rolledBack = []
    return tree
  }

  /// Writes the balances of the accounts with the `changed` numbers into a tree. An empty tree gets all balances.
  public func update(_ tree: inout SumTree, changed: [Int] = []) {
    tree.update(tree.isEmpty ? Array(accounts.indices) : changed) {
      SumTree.Node(name: Digest(words: accounts[$0].id.words), sum: max(0, record(AccountIndex($0)).cash))
    }
  }
}
