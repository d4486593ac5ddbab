// Restarts an engine as a node does: from the records of its tables alone.

import Clearing
import Ledger
import Wire

extension ClearingHouse {
  mutating func reloaded() -> ClearingHouse {
    var records = Records()
    visitTables(&records)
    var fresh = ClearingHouse(restoring: genesis, chain: chain)
    var loader = Loader(records: records.byTable)
    fresh.visitTables(&loader)
    fresh.rebuildIndices()
    fresh.workLimits = workLimits
    return fresh
  }
}

private typealias StoredRecord = (key: [UInt8], value: [UInt8])

private struct Records: TableVisitor {
  var byTable: [TableID: [StoredRecord]] = [:]

  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    byTable[table.id] = table.sortedKeys().compactMap { key in table[key].map { (key.wireBytes, $0.wireBytes) } }
  }
}

private struct Loader: TableVisitor {
  let records: [TableID: [StoredRecord]]

  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    for record in records[table.id] ?? [] {
      var load = LoadRecord(table: table.id, key: record.key, value: record.value)
      load.visit(&table)
      precondition(load.isTaken && load.error == nil, "a stored record does not load")
    }
  }
}
