// All records of a state in one sorted byte string, which is also their snapshot.

import Ledger
import Wire

/// Immutable. Applying changes copies it in one pass, which costs little beside hashing them.
struct RecordList: Sendable {
  /// As `RecordCoding` reads it.
  static let valueBytesMax: Int = 16 << 20

  /// In the form of `RecordCoding`.
  private(set) var bytes: [UInt8] = []
  /// Where each record starts.
  private var starts: [UInt32] = []

  /// A record in place. It is valid only within the closure that received it.
  struct Entry {
    let table: TableID
    let key: UnsafeRawBufferPointer
    let value: UnsafeRawBufferPointer

    fileprivate static let overhead: Int = 9

    fileprivate init(at start: UInt32, in bytes: UnsafeRawBufferPointer) {
      func field(at offset: Int) -> UnsafeRawBufferPointer {
        let count: Int = Int(UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self)))
        return UnsafeRawBufferPointer(rebasing: bytes[(offset + 4)..<(offset + 4 + count)])
      }
      table = TableID(bytes[Int(start)])
      key = field(at: Int(start) + 1)
      value = field(at: Int(start) + 5 + key.count)
    }

    /// Negative, zero or positive as this record sorts before, at or after the name.
    fileprivate func compare(_ table: TableID, _ key: UnsafeRawBufferPointer) -> Int {
      self.table == table ? compareBytes(self.key, key) : Int(self.table.rawValue) - Int(table.rawValue)
    }
  }

  init() {}

  init(snapshot: [UInt8]) throws(SegmentFault) {
    guard snapshot.count <= SegmentLimits.stateBytesMax else { throw .stateTooLarge }
    var starts: [UInt32] = []
    var offset: Int = 0
    do {
      try RecordCoding.scan(snapshot) { _, key, value in
        starts.append(UInt32(offset))
        offset += Entry.overhead + key.count + value.count
        return starts.count <= SegmentLimits.stateRecordsMax
      }
    } catch { throw .malformed }
    guard starts.count <= SegmentLimits.stateRecordsMax else { throw .stateTooLarge }
    (bytes, self.starts) = (snapshot, starts)
  }

  var count: Int { starts.count }

  func value(table: TableID, key: [UInt8]) -> [UInt8]? {
    let index: Int = firstIndex(from: table, key: key)
    guard index < count else { return nil }
    return withEntry(index) { entry in
      key.withUnsafeBytes { entry.compare(table, $0) } == 0 ? Array(entry.value) : nil
    }
  }

  func indices(of table: TableID) -> Range<Int> {
    let end: Int = table.rawValue == .max ? count : firstIndex(from: TableID(table.rawValue + 1), key: [])
    return firstIndex(from: table, key: [])..<end
  }

  func withEntry<Result>(_ index: Int, _ body: (Entry) -> Result) -> Result {
    bytes.withUnsafeBytes { body(Entry(at: starts[index], in: $0)) }
  }

  /// The first record that does not sort before the name.
  private func firstIndex(from table: TableID, key: [UInt8]) -> Int {
    var (low, high): (Int, Int) = (0, count)
    while low < high {
      let middle: Int = (low + high) / 2
      let order: Int = withEntry(middle) { entry in key.withUnsafeBytes { entry.compare(table, $0) } }
      if order < 0 { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// `changes` are strictly ascending. Also returns those that had an effect.
  func applying(_ changes: [RecordChange]) throws(SegmentFault) -> (list: RecordList, effective: [RecordChange]) {
    let added: Int = changes.reduce(0) { sum, change in
      sum + change.withBytes { key, value in value.map { Entry.overhead + key.count + $0.count } ?? 0 }
    }
    guard added <= SegmentLimits.stateBytesMax else { throw .stateTooLarge }
    var writer: WireWriter = WireWriter(capacity: bytes.count + added)
    var result: RecordList = RecordList()
    result.starts.reserveCapacity(count + changes.count)
    var effective: [RecordChange] = []
    effective.reserveCapacity(changes.count)
    bytes.withUnsafeBytes { old in
      // The records from `copied` to `next` stay as they are, and are copied together.
      var (copied, next): (Int, Int) = (0, 0)
      func flush() {
        guard copied < next else { return }
        let (start, end): (Int, Int) = (Int(starts[copied]), next < count ? Int(starts[next]) : old.count)
        for index in copied..<next { result.starts.append(UInt32(Int(starts[index]) - start + writer.count)) }
        writer.write(raw: UnsafeRawBufferPointer(rebasing: old[start..<end]))
      }
      for change in changes {
        change.withBytes { key, value in
          while next < count, Entry(at: starts[next], in: old).compare(change.table, key) < 0 { next += 1 }
          let found: Entry? = next < count ? Entry(at: starts[next], in: old) : nil
          let before: UnsafeRawBufferPointer? = found?.compare(change.table, key) == 0 ? found?.value : nil
          if let before, let value { if compareBytes(before, value) == 0 { return } }
          if before == nil, value == nil { return }
          effective.append(change)
          flush()
          if before != nil { next += 1 }
          copied = next
          guard let value else { return }
          result.starts.append(UInt32(writer.count))
          RecordCoding.write(change.table, key, value, to: &writer)
        }
      }
      next = count
      flush()
    }
    guard result.count <= SegmentLimits.stateRecordsMax, writer.count <= SegmentLimits.stateBytesMax else {
      throw .stateTooLarge
    }
    result.bytes = writer.finish()
    return (result, effective)
  }
}

/// Fills each visited table with its records. It skips those that do not decode.
struct LoadTables: TableVisitor {
  private let list: RecordList
  private(set) var loaded: Int = 0

  init(from list: RecordList) { self.list = list }

  /// One copy serves all tables.
  @inline(never) @_semantics("optimize.sil.specialize.generic.never")
  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    let indices: Range<Int> = list.indices(of: table.id)
    table.reserveCapacity(indices.count)
    for index in indices where !table.isFull {
      let (key, value): ([UInt8], [UInt8]) = list.withEntry(index) { (Array($0.key), Array($0.value)) }
      if (try? table.load(keyBytes: key, valueBytes: value)) != nil { loaded += 1 }
    }
  }
}
