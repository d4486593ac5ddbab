// RESUME-7: what a reconciliation could not debit, by account. `PayoutHold` books and collects it.

public import Ledger
public import Primitives
import Wire

public struct PayoutDebts: StateTables {
  private var table: Table<AccountKey, DebtRecord> = Table(id: TableID(118), since: 4)

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&table) }

  var isEmpty: Bool { table.count == 0 }

  /// In the order of their bytes.
  public var debtors: [AccountID] { table.sortedKeys().map(\.id) }

  public subscript(id: AccountID) -> Amount { table[AccountKey(id)]?.amount ?? 0 }

  /// Before anything of value leaves an account.
  func requireNone(of id: AccountID) throws(Rejection) {
    guard isEmpty || self[id] == 0 else { throw Rejection(.tooEarly) }
  }

  mutating func add(_ amount: Amount, for id: AccountID, under rules: ProtocolRules) {
    guard amount > 0, rules.includes(table.since), !Mutant.has(.unpaidDebitForgiven) else { return }
    table.put(DebtRecord(amount: self[id].saturatingAdding(amount)), for: AccountKey(id))
  }

  /// Returns the part of `amount` that exceeds the debt.
  @discardableResult mutating func reduce(by amount: Amount, for id: AccountID) -> Amount {
    let owed = self[id]
    if amount < owed {
      table.put(DebtRecord(amount: owed - amount), for: AccountKey(id))
    } else {
      table.remove(AccountKey(id))
    }
    return max(0, amount - owed)
  }
}

private struct DebtRecord: TableRecord {
  let amount: Amount

  init(amount: Amount) { self.amount = amount }
  func encode(to writer: inout WireWriter) { writer.write(amount) }
  init(from reader: inout WireReader) throws(WireError) { amount = max(0, try reader.read()) }
}
