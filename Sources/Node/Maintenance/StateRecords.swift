// A state's records, read by table without an engine, and so without the genesis of their chain.

import Clearing
import Governance
import Ledger
import Primitives
import Wire

struct StateRecords {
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
    var pairs: [[UInt8]: (old: [UInt8]?, new: [UInt8]?)] = [:]
    for record in tables[table, default: []] { pairs[record.key] = (record.value, nil) }
    for record in later.tables[table, default: []] { pairs[record.key, default: (nil, nil)].new = record.value }
    let changed = pairs.filter { $0.value.old != $0.value.new }
    for (bytes, pair) in changed.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
      if let key: Key = Self.decode(bytes) { body(key, Self.decode(pair.old), Self.decode(pair.new)) }
    }
  }

  private static func decode<Value: WireDecodable>(_ bytes: [UInt8]?) -> Value? {
    bytes.flatMap { try? WireReader.decode(Value.self, from: $0) }
  }
}
