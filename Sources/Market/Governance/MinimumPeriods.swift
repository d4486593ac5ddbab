// PERIOD-1: the minimum in time of a period that is counted in blocks.
//
// A busy network makes blocks far faster than an idle one, and a halted one makes none, so neither measure is enough alone.

import Ledger
import Primitives
import Wire

/// Holds a record for each period whose minimum has not passed. Blocks delete the others, so readers need no time.
struct MinimumPeriods<Key: TableKey>: StateTables {
  private struct End: TableRecord {
    let time: Timestamp

    init(time: Timestamp) { self.time = time }
    func encode(to writer: inout WireWriter) { writer.write(time) }
    init(from reader: inout WireReader) throws(WireError) { time = try reader.read() }
  }

  private var ends: Table<Key, End>
  private let length: Timestamp

  init(table: TableID, length: Timestamp) {
    ends = Table(id: table, since: 3)
    self.length = length
  }

  mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&ends) }

  func isRunning(_ key: Key) -> Bool { ends.contains(key) }

  mutating func start(_ key: Key, at time: Timestamp) { ends.put(End(time: time.saturatingAdding(length)), for: key) }

  mutating func copy(_ key: Key, to heir: Key) {
    if let end = ends[key] { ends.put(end, for: heir) }
  }

  /// PERIOD-3. One that began after the outage gains nothing.
  mutating func prolong(by outage: Timestamp, at time: Timestamp) {
    let latest = time.saturatingAdding(length)
    for key in ends.sortedKeys() { ends.update(key) { $0 = End(time: min($0.time.saturatingAdding(outage), latest)) } }
  }

  /// First of a block.
  mutating func expire(at time: Timestamp) {
    guard ends.count > 0 else { return }
    var over: [Key] = []
    ends.forEach { key, _, end in if end.time <= time { over.append(key) } }
    for key in over { ends.remove(key) }
  }
}
