// The table with one record for each listed perpetual. Accrual.swift moves the totals, `Trading` notes the books' values, and
// `Settlement` ends a perpetual.

public import Ledger
public import Primitives

public struct FundingRecords: StateTables {
  public private(set) var table: Table<InstrumentID, FundingRecord> = Table(
    id: ClearingTable.funding, limit: Limits.maxUnderlyings, since: 7)

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&table) }

  /// Nil unless it is a listed perpetual.
  public subscript(id: InstrumentID) -> FundingRecord? { id.isPerpetual ? table[id] : nil }

  /// Zero unless it is a listed perpetual. Unlike the copy in the marks, it is right in the middle of a reload too.
  public func total(of id: InstrumentID) -> FundingTotal { self[id]?.total ?? .zero }

  /// Gives a new perpetual a total of zero.
  public mutating func begin(_ id: InstrumentID) {
    invariant(id.isPerpetual && !table.contains(id), "funding begins twice, or for a dated contract")
    table.put(FundingRecord(), for: id)
  }

  /// Counts a value of one side of the book in the running period (PERP-6).
  public mutating func note(_ value: Price, of side: Side, in id: InstrumentID) {
    guard let least = self[id]?.period?.leastValue(of: side), value < least else { return }
    table.update(id) { $0.period?.note(value, of: side) }
  }

  /// Makes the running period pay nothing (PERP-4).
  public mutating func voidPeriod(of id: InstrumentID) {
    guard self[id]?.period?.isVoid == false, !Mutant.has(.fundingIgnoresOutage) else { return }
    table.update(id) { $0.period?.makeVoid() }
  }

  /// Freezes the total, and notes the time of a step of the ending (PERP-9).
  public mutating func end(_ id: InstrumentID, at now: Timestamp) { table.update(id) { $0.end(at: now) } }

  /// Forgets a perpetual that is delisted.
  public mutating func remove(_ id: InstrumentID) { table.remove(id) }

  /// Gives an excerpt the record of a perpetual. It does nothing for any other instrument.
  public mutating func copy(_ id: InstrumentID, from source: FundingRecords) {
    if let record = source[id] { table.load(record, for: id) }
  }

  mutating func store(_ record: FundingRecord, of id: InstrumentID) { table.put(record, for: id) }

  // A listing can be rolled back inside a transaction. One number is a much smaller savepoint than the marks of a set of tables.

  mutating func savepoint() -> Int { table.mark() }

  mutating func restore(_ point: Int) { table.rollback(to: point) }
}
