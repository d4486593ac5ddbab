// Operations on a set of tables whose list is nested and out of numerical order.

import Ledger
import Testing

private struct InnerTables: StateTables {
  var second: Table<NumberKey, NumberRecord> = Table(id: TableID(2))
  var last: Table<NumberKey, NumberRecord> = Table(id: TableID(255))

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&second), visitor.list(&last))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }
}

private struct OuterTables: StateTables {
  var third: Table<NumberKey, NumberRecord> = Table(id: TableID(64))
  var inner: InnerTables = InnerTables()
  var first: Table<NumberKey, NumberRecord> = Table(id: TableID(0))

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&third), visitor.list(&inner), visitor.list(&first))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  /// Writes one more record to each table than to the one before, so that their undo logs differ in length.
  mutating func write(_ value: UInt64) {
    first.put(NumberRecord(value), for: NumberKey(0))
    for key: UInt32 in 0..<2 { inner.second.put(NumberRecord(value), for: NumberKey(key)) }
    for key: UInt32 in 0..<3 { third.put(NumberRecord(value), for: NumberKey(key)) }
    for key: UInt32 in 0..<4 { inner.last.put(NumberRecord(value), for: NumberKey(key)) }
  }

  var values: [UInt64?] {
    [first[NumberKey(0)], inner.second[NumberKey(1)], third[NumberKey(2)], inner.last[NumberKey(3)]].map { $0?.value }
  }
}

@Suite struct StateTablesTests {
  @Test func `Changes are ordered by table number, whatever the order of the list`() {
    var tables: OuterTables = OuterTables()
    #expect(tables.ids.map(\.rawValue) == [0, 2, 64, 255])
    let expected: [UInt8] = [0, 2, 2, 64, 64, 64, 255, 255, 255, 255]
    var (sealed, undone): ([RecordChange], [RecordChange]) = ([], [])
    tables.write(1)
    tables.sealBlock(into: &sealed)
    #expect(sealed.map(\.table.rawValue) == expected)
    tables.rollbackBlock(into: &undone)
    #expect(undone.map(\.table.rawValue) == expected)
    #expect(tables.values == [nil, nil, nil, nil])
  }

  @Test func `Savepoints nest and cover every table`() {
    var tables: OuterTables = OuterTables()
    tables.write(1)
    let outer: TableMarks = tables.mark()
    tables.write(2)
    let inner: TableMarks = tables.mark()
    tables.write(3)
    tables.rollback(to: inner)
    #expect(tables.values == [2, 2, 2, 2])
    tables.rollback(to: outer)
    #expect(tables.values == [1, 1, 1, 1])
  }

  @Test func `Releasing a block reaches nested tables`() {
    var tables: OuterTables = OuterTables()
    var changes: [RecordChange] = []
    tables.write(1)
    tables.sealBlock(into: &changes)
    #expect(tables.inner.last.sealedBlocks == 1)
    tables.releaseBlock()
    #expect(tables.inner.last.sealedBlocks == 0 && tables.first.sealedBlocks == 0)
  }
}
