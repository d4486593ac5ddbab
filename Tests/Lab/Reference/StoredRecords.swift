// Reads tables that a part of the engine keeps to itself, so that they can be compared as they are stored.

import Ledger
import Wire

/// The encoded keys and records of some tables.
struct StoredRecords: TableVisitor {
  private(set) var found: [TableID: [[UInt8]: [UInt8]]] = [:]

  init(of tables: [TableID]) { for table in tables { found[table] = [:] } }

  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    guard found[table.id] != nil else { return }
    for key in table.sortedKeys() { found[table.id]?[key.wireBytes] = table[key]?.wireBytes }
  }
}
