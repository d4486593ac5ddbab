/// Many records in one piece of memory, which can be had in their order: an array of each would take twice as much.
public struct RecordPile: Sendable {
  private var bytes: [UInt8] = []
  /// Where records begin in `bytes`, and their first bytes as numbers.
  private var places: [Int] = []
  private var words: [UInt64] = []

  /// `bytes`: how many will come, more or less.
  public init(bytes count: Int) { bytes.reserveCapacity(count) }

  public var count: Int { places.count }

  public mutating func add(_ table: TableID, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) {
    var word = UInt64(table.rawValue)
    for index in 0..<7 { word = word << 8 | (index < key.count ? UInt64(key[index]) : 0) }
    places.append(bytes.count)
    words.append(word)
    append(table.rawValue, key.count, value.count)
    bytes.append(contentsOf: key)
    bytes.append(contentsOf: value)
  }

  private mutating func append(_ table: UInt8, _ key: Int, _ value: Int) {
    var head = (UInt32(truncatingIfNeeded: key).littleEndian, UInt32(truncatingIfNeeded: value).littleEndian)
    bytes.append(table)
    withUnsafeBytes(of: &head) { bytes.append(contentsOf: $0) }
  }

  /// Brings them into ascending order by table and key.
  public mutating func sort() {
    let order = bytes.withUnsafeBytes { bytes in
      WordSort.places(words) { a, b in
        compareBytes(Self.record(at: places[a], in: bytes).key, Self.record(at: places[b], in: bytes).key) < 0
      }
    }
    places = order.map { places[$0] }
    words = []
  }

  /// As they lie.
  public func records(_ range: Range<Int>) -> [RecordChange] {
    bytes.withUnsafeBytes { bytes in
      places[range].map { place in
        let record = Self.record(at: place, in: bytes)
        return RecordChange(table: record.table, key: Array(record.key), value: Array(record.value))
      }
    }
  }

  private static func record(
    at place: Int, in bytes: UnsafeRawBufferPointer
  ) -> (table: TableID, key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
    let key = Int(UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: place + 1, as: UInt32.self)))
    let value = Int(UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: place + 5, as: UInt32.self)))
    let start = place + 9
    return (
      TableID(bytes[place]), UnsafeRawBufferPointer(rebasing: bytes[start..<start + key]),
      UnsafeRawBufferPointer(rebasing: bytes[start + key..<start + key + value])
    )
  }
}
