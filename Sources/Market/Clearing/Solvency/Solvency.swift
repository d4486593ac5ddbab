// Proof of solvency (INV-20): in every block the state says what the house owes to all accounts together, and a Merkle-sum tree
// shows each holder that its balance is in that. The tree is derived from the accounts; its root is a record.

public import Ledger
public import Primitives
import Wire

extension ClearingHouse {
  /// The leaf of an account's number.
  private func balance(_ number: Int) -> SumTree.Node {
    let slot = live.accounts[number].slot
    // A number without an account only in a stored state that is damaged.
    guard tables.accounts.isLive(slot: slot) else { return SumTree.Node(name: .zero, sum: 0) }
    let cash = tables.accounts.read(slot: slot) { $0.cash }
    return SumTree.Node(name: Digest(words: live.accounts[number].id.words), sum: max(0, cash))
  }

  /// Before a block is sealed: its changed accounts go into the tree.
  mutating func sumBalances() {
    var numbers: [Int] = []
    tables.accounts.forEachChange { numbers.append(Int($0.number)) }
    var tree = SumTree()
    swap(&tree, &live.balances)
    if tree.isEmpty { numbers = Array(0..<Int(totals.nextAccount)) }
    tree.update(numbers, leaf: { balance($0) })
    swap(&tree, &live.balances)
    let record = SolvencyRecord(
      root: live.balances.root, accounts: totals.nextAccount, held: totals.deposits &- totals.withdrawals)
    tables.solvency.put(record, for: SingletonKey())
  }

  /// After a block was taken back: the tree of a million accounts is not made anew for the few that changed. Where the
  /// block had opened one it is, since leaves never go.
  mutating func restore(_ tree: inout SumTree, after changes: ArraySlice<RecordChange>) {
    var numbers: [Int] = []
    for change in changes where change.table == tables.accounts.id {
      guard let value = change.value, let account = try? WireReader.decode(AccountRecord.self, from: value) else {
        return
      }
      numbers.append(Int(account.number))
    }
    if !tree.isEmpty { tree.update(numbers, leaf: { balance($0) }) }
    swap(&tree, &live.balances)
  }

  public var solvency: SolvencyRecord? { tables.solvency[SingletonKey()] }

  /// Shows that an account's balance is in `solvency`; nil if there is no such account. Mutating because the tree may have
  /// to be made first.
  public mutating func solvencyPath(of id: AccountID) -> SumPath? {
    guard let number = accountNumber(id) else { return nil }
    if live.balances.isEmpty {
      var tree = SumTree()
      tree.update(Array(0..<Int(totals.nextAccount)), leaf: { balance($0) })
      live.balances = tree
    }
    return live.balances.path(to: Int(number))
  }

  /// INV-20: the sum is that of all balances, built from nothing; what is owed beyond what is held is what others owe.
  func checkSolvency() -> [Violation] {
    guard let record = solvency else { return [Violation(invariant: 20, detail: "nothing says what is owed")] }
    var found: [Violation] = []
    var tree = SumTree()
    tree.update(Array(0..<Int(totals.nextAccount)), leaf: { balance($0) })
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
