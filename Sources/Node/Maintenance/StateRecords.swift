// A state's records, read by table without an engine, and so without the genesis of their chain.

import Clearing
import Governance
import Ledger
import Wire

struct StateRecords {
  private typealias Pair = (old: [UInt8]?, new: [UInt8]?)

  private let tables: [TableID: [RecordChange]]

  init(_ records: [RecordChange]) { tables = Dictionary(grouping: records, by: \.table) }

  var totals: TotalsRecord? { Self.decode(tables[ClearingTable.totals]?.first?.value) }

  var validators: [Validator] { tables[GovernanceTable.members, default: []].compactMap { Self.decode($0.value) } }

  func rows<Key: WireDecodable, Record: WireDecodable>(_ table: TableID) -> [(Key, Record)] {
    tables[table, default: []].compactMap {
      guard let key: Key = Self.decode($0.key), let record: Record = Self.decode($0.value) else { return nil }
      return (key, record)
    }
  }

  /// Calls `body` with each key whose record differs in `later`, and with the two records.
  func compare<Key: WireDecodable, Record: WireDecodable>(
    _ table: TableID, with later: StateRecords, _ body: (Key, Record?, Record?) -> Void
  ) {
    for (bytes, pair) in differences(in: table, from: later) {
      if let key: Key = Self.decode(bytes) { body(key, Self.decode(pair.old), Self.decode(pair.new)) }
    }
  }

  /// The keys whose records differ in `later`.
  func keys<Key: WireDecodable>(of table: TableID, changedIn later: StateRecords) -> [Key] {
    differences(in: table, from: later).compactMap { Self.decode($0.key) }
  }

  /// Ascending by key.
  private func differences(in table: TableID, from later: StateRecords) -> [(key: [UInt8], value: Pair)] {
    var pairs: [[UInt8]: Pair] = [:]
    for record in tables[table, default: []] { pairs[record.key] = (record.value, nil) }
    for record in later.tables[table, default: []] { pairs[record.key, default: (nil, nil)].new = record.value }
    return pairs.filter { $0.value.old != $0.value.new }.sorted { $0.key.lexicographicallyPrecedes($1.key) }
  }

  private static func decode<Value: WireDecodable>(_ bytes: [UInt8]?) -> Value? {
    bytes.flatMap { try? WireReader.decode(Value.self, from: $0) }
  }
}
