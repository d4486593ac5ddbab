// What accounts still owe after a chain was resumed from an earlier state (RESUME-7), or a deposit was corrected (CORRECT-4).
//
// If a dropped block paid out 1,000 USD, and the account can spare only 400 USD on the resumed chain, it owes 600 USD.
// `Custody` books and collects the debt. Until it is paid, no part lets anything of value leave the account.

public import Ledger
public import Primitives
import Wire

public struct PayoutDebts: StateTables {
  /// Its keys are `AccountKey`s, and each of its records is one `Amount`.
  public static var tableID: TableID { TableID(118) }

  private var table: Table<AccountKey, DebtRecord> = Table(id: PayoutDebts.tableID, since: 4)

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&table) }

  public var isEmpty: Bool { table.count == 0 }

  /// The accounts that owe something, in the order of their bytes.
  public var debtors: [AccountID] { table.sortedKeys().map(\.id) }

  public subscript(id: AccountID) -> Amount { table[AccountKey(id)]?.amount ?? 0 }

  /// Refuses a debtor. It is asked before anything of value leaves an account.
  public func requireNone(of id: AccountID) throws(Rejection) {
    guard isEmpty || self[id] == 0 else { throw Rejection(.tooEarly) }
  }

  /// Adds what an account could not pay to its debt.
  public mutating func add(_ amount: Amount, for id: AccountID, under rules: ProtocolRules) {
    guard rules.includes(table.since), !Mutant.has(.unpaidDebitForgiven) else { return }
    guard amount > 0 else { return }
    table.put(DebtRecord(amount: self[id].saturatingAdding(amount)), for: AccountKey(id))
  }

  /// Returns the part of `amount` that exceeds the debt.
  @discardableResult public mutating func reduce(by amount: Amount, for id: AccountID) -> Amount {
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
