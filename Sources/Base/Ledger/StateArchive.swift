// Where a state lies in chunks while it is served or fetched, and the form of its records there and between nodes.

import Synchronization
public import Wire

/// Bytes under numbers, written piece by piece and in any order. All methods may be called from any thread.
public protocol StateArchive: AnyObject, Sendable {
  /// Appends to what is kept under the number.
  func append(_ bytes: [UInt8], to number: UInt32) throws(StoreError)
  /// All pieces in the order in which they came; nil if there is none.
  func read(_ number: UInt32) throws(StoreError) -> [UInt8]?
  func has(_ number: UInt32) -> Bool
}

/// The in-memory twin of the file, for simulation and tests.
public final class InMemoryArchive: StateArchive {
  private let content = Mutex<[UInt32: [UInt8]]>([:])

  public init() {}
  public func append(_ bytes: [UInt8], to number: UInt32) { content.withLock { $0[number, default: []] += bytes } }
  public func read(_ number: UInt32) -> [UInt8]? { content.withLock { $0[number] } }
  public func has(_ number: UInt32) -> Bool { read(number) != nil }
}

/// Records one after the other, ascending by table and key.
public enum RecordCoding {
  private static let valueBytesMax = 16 << 20

  public static func write(_ record: RecordChange, to writer: inout WireWriter) {
    record.withBytes { key, value in
      write(record.table, key, value ?? UnsafeRawBufferPointer(start: nil, count: 0), to: &writer)
    }
  }

  public static func write(
    _ table: TableID, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, to writer: inout WireWriter
  ) {
    writer.write(table.rawValue)
    writer.write(bytes: key)
    writer.write(bytes: value)
  }

  /// Refuses one that does not come after `last`.
  public static func read(
    after last: RecordChange?, from reader: inout WireReader
  ) throws(WireError) -> RecordChange {
    let table = TableID(try reader.read())
    let key = try reader.readBytes(limit: maximumKeyBytes)
    if let last, !precedes(last, table, key) { throw reader.invalid("order of records") }
    return RecordChange(table: table, key: key, value: try reader.readBytes(limit: valueBytesMax))
  }

  /// Goes through the records of a chunk where they lie, until `body` returns false; they are valid during the call.
  /// Throws where the bytes are no records, each after the one before.
  public static func scan(
    _ chunk: [UInt8], _ body: (_ table: TableID, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Bool
  ) throws(WireError) {
    let fault = chunk.withUnsafeBytes { bytes -> WireError? in
      var place = 0
      func take(_ count: Int) -> UnsafeRawBufferPointer? {
        guard count <= bytes.count - place else { return nil }
        defer { place += count }
        return UnsafeRawBufferPointer(rebasing: bytes[place..<place + count])
      }
      func field() -> UnsafeRawBufferPointer? {
        take(4).flatMap { take(Int(UInt32(littleEndian: $0.loadUnaligned(as: UInt32.self)))) }
      }
      var last: (table: TableID, key: UnsafeRawBufferPointer)?
      while place < bytes.count {
        guard let table = take(1).map({ TableID($0[0]) }), let key = field(), let value = field() else {
          return WireError(.truncated, at: place)
        }
        guard key.count <= maximumKeyBytes, value.count <= valueBytesMax else {
          return WireError(.invalid("size of a record"), at: place)
        }
        if let last, last.table == table ? compareBytes(last.key, key) >= 0 : last.table > table {
          return WireError(.invalid("order of records"), at: place)
        }
        guard body(table, key, value) else { return nil }
        last = (table, key)
      }
      return nil
    }
    if let fault { throw fault }
  }

  public static func precedes(_ record: RecordChange, _ table: TableID, _ key: [UInt8]) -> Bool {
    key.withUnsafeBytes { precedes(record, table, $0) }
  }

  public static func precedes(_ record: RecordChange, _ table: TableID, _ key: UnsafeRawBufferPointer) -> Bool {
    guard record.table == table else { return record.table < table }
    return record.withBytes { own, _ in compareBytes(own, key) < 0 }
  }
}
