// Points inside a transaction to which default management can return.

import Ledger
import Primitives

extension DefaultManagement {
  /// The state of this part alone.
  public struct Savepoint {
    fileprivate let tables: TableMarks
    fileprivate let drawn: Amount
  }

  public mutating func savepoint() -> Savepoint { Savepoint(tables: mark(), drawn: budget.drawn) }

  /// Undoes the records and payments since `point`. The work was done all the same, so it still counts against the budget.
  public mutating func restore(_ point: Savepoint) {
    rollback(to: point.tables)
    budget.drawn = point.drawn
  }
}
