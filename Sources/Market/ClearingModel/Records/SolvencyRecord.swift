// INV-20: the root of the Merkle-sum tree of all balances.

public import Ledger
public import Primitives
public import Wire

/// SOLV-1: what is owed, against what there is.
public struct SolvencyRecord: TableRecord {
  /// Of the sum tree over all accounts in the order of their numbers; one below zero counts as zero.
  public var root: Digest
  public var accounts: UInt32
  /// Sum of the tree: all balances above zero, those of the house's own funds included.
  public var owed: Amount
  /// Deposits less withdrawals: what the custodian holds. What is owed beyond it is owed by accounts below zero: debtors,
  /// and the variation account, which has paid gains of futures that the losing side has not closed.
  public var held: Amount

  package init(root: SumTree.Node, accounts: UInt32, held: Amount) {
    (self.root, owed) = (root.name, root.sum)
    self.accounts = accounts
    self.held = held
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 52) {
      $0.write(root)
      $0.write(accounts)
      $0.write(owed)
      $0.write(held)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    root = try reader.readBytes32()
    accounts = try reader.read()
    owed = try reader.read()
    held = try reader.read()
  }

  /// SOLV-2: whether this account's balance is in the sum.
  public func includes(_ account: AccountID, cash: Amount, by path: SumPath) -> Bool {
    path.number < accounts
      && path.verify(
        SumTree.Node(name: Digest(words: account.words), sum: max(0, cash)), root: .init(name: root, sum: owed))
  }
}
