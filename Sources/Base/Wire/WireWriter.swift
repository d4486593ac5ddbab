public import Primitives

/// A value with exactly one byte string. Integers are little-endian and of fixed width, lists carry their count, and
/// nothing is padded: two values are equal if and only if their bytes are.
public protocol WireEncodable {
  func encode(to writer: inout WireWriter)
  /// About how many bytes that takes: the room that `wireBytes` begins with. It grows where that is too little.
  var expectedBytes: Int { get }
}

/// A value that can be read back. Throws on anything but the one canonical byte string of some value.
public protocol WireDecodable {
  init(from reader: inout WireReader) throws(WireError)
}

public typealias WireCodable = WireEncodable & WireDecodable

/// Appends canonical bytes to one growing buffer.
@frozen public struct WireWriter {
  /// All the room there is. Only the first `used` bytes are meaningful, so a write is a comparison and a store.
  @usableFromInline var room: [UInt8]
  @usableFromInline var used: Int = 0

  @inlinable public init(capacity: Int = 256) { room = Self.room(for: capacity) }

  /// Bytes written so far.
  @inlinable public var count: Int { used }

  /// A copy of what was written. `finish`, `count` and `withBytes` do not copy.
  @inlinable public var bytes: [UInt8] {
    get { withBytes { Array($0) } }
    set { (room, used) = (newValue, newValue.count) }
  }

  /// What was written, for the time of the call.
  @inlinable public func withBytes<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R {
    room.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[..<used])) }
  }

  /// Hands over what was written, with the buffer's spare capacity, and leaves the writer empty.
  public mutating func finish() -> [UInt8] {
    var written: [UInt8] = []
    swap(&written, &room)
    written.removeLast(written.count - used)
    used = 0
    return written
  }

  @usableFromInline static func room(for capacity: Int) -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: max(0, capacity)) { _, count in count = max(0, capacity) }
  }

  @usableFromInline @inline(never) mutating func grow(by size: Int) {
    var larger: [UInt8] = Self.room(for: max(used + size, 2 * room.count))
    larger.withUnsafeMutableBytes { larger in withBytes { larger.copyMemory(from: $0) } }
    room = larger
  }

  @inlinable @inline(__always) public mutating func write<T: FixedWidthInteger>(_ value: T) {
    write(atMost: MemoryLayout<T>.size) { $0.write(value) }
  }

  @inlinable public mutating func write(_ value: Bool) { write(value ? 1 : 0 as UInt8) }

  @inlinable public mutating func write<Tag>(_ value: Bytes32<Tag>) { write(atMost: 32) { $0.write(value) } }

  @inlinable public mutating func write(_ value: Signature) { write(atMost: 64) { $0.write(value) } }

  /// Raw bytes without a count: the reader must know how many.
  @inlinable public mutating func write(raw value: some Collection<UInt8>) {
    guard value.withContiguousStorageIfAvailable({ copy(UnsafeRawBufferPointer($0)) }) == nil else { return }
    for byte in value { write(byte) }
  }

  @usableFromInline mutating func copy(_ source: UnsafeRawBufferPointer) {
    if source.count > room.count - used { grow(by: source.count) }
    let start: Int = used
    room.withUnsafeMutableBytes { UnsafeMutableRawBufferPointer(rebasing: $0[start...]).copyMemory(from: source) }
    used += source.count
  }

  /// A 32-bit count, then the bytes.
  @inlinable public mutating func write(bytes value: some Collection<UInt8>) {
    write(UInt32(truncatingIfNeeded: value.count))
    write(raw: value)
  }

  /// A 32-bit count of UTF-8 bytes, then the bytes.
  @inlinable public mutating func write(_ value: String) { write(bytes: Array(value.utf8)) }

  @inlinable public mutating func write(_ value: some WireEncodable) { value.encode(to: &self) }

  /// Fields of fixed size, at most `size` bytes together. They are written in place after one check for room, so records that
  /// every block changes by the thousand should use it.
  @inlinable @inline(__always) public mutating func write(atMost size: Int, _ body: (inout WireFields) -> Void) {
    if size > room.count &- used { grow(by: size) }
    let start: Int = used
    used &+= room.withUnsafeMutableBufferPointer { room in
      let first: UnsafeMutablePointer<UInt8>? = room.baseAddress?.advanced(by: start)
      var fields: WireFields = WireFields(UnsafeMutableRawBufferPointer(start: first, count: size))
      body(&fields)
      return fields.count
    }
  }

  /// A 32-bit count, then the elements.
  @inlinable public mutating func write<T: WireEncodable>(_ values: [T]) {
    write(UInt32(truncatingIfNeeded: values.count))
    // By index, so that large elements are not copied.
    values.withUnsafeBufferPointer { values in
      for index in values.indices { values[index].encode(to: &self) }
    }
  }

  /// One byte that says whether a value follows.
  @inlinable public mutating func write<T: WireEncodable>(_ value: T?) {
    write(value != nil)
    if let value { value.encode(to: &self) }
  }
}

/// Room for fields of fixed size; see `WireWriter.write(atMost:_:)`. A field that does not fit is a defect of the record's
/// code, and traps.
@frozen public struct WireFields {
  @usableFromInline let room: UnsafeMutableRawBufferPointer
  @usableFromInline var count = 0

  @inlinable init(_ room: UnsafeMutableRawBufferPointer) { self.room = room }

  @inlinable @inline(__always) public mutating func write<T: FixedWidthInteger>(_ value: T) {
    precondition(count + MemoryLayout<T>.size <= room.count, "more fields than were announced")
    room.storeBytes(of: value.littleEndian, toByteOffset: count, as: T.self)
    count += MemoryLayout<T>.size
  }

  @inlinable @inline(__always) public mutating func write(_ value: Bool) { write(value ? 1 : 0 as UInt8) }

  @inlinable @inline(__always) public mutating func write<Tag>(_ value: Bytes32<Tag>) {
    write(value.words.0.byteSwapped)
    write(value.words.1.byteSwapped)
    write(value.words.2.byteSwapped)
    write(value.words.3.byteSwapped)
  }

  @inlinable @inline(__always) public mutating func write(_ value: Signature) {
    write(value.r)
    write(value.s)
  }

  /// As `WireWriter` writes an optional value.
  @inlinable @inline(__always) public mutating func write<Tag>(_ value: Bytes32<Tag>?) {
    write(value != nil)
    if let value { write(value) }
  }
}

extension WireEncodable {
  /// As large as in memory, unless it holds lists.
  @inlinable public var expectedBytes: Int { max(32, MemoryLayout<Self>.size) }

  @inlinable public var wireBytes: [UInt8] {
    var writer = WireWriter(capacity: expectedBytes)
    encode(to: &writer)
    return writer.finish()
  }
}

extension Bytes32: WireCodable {
  @inlinable public func encode(to writer: inout WireWriter) { writer.write(self) }
  @inlinable public init(from reader: inout WireReader) throws(WireError) { self = try reader.readBytes32() }
}

extension Signature: WireCodable {
  @inlinable public func encode(to writer: inout WireWriter) { writer.write(self) }
  @inlinable public init(from reader: inout WireReader) throws(WireError) { self = try reader.readSignature() }
}
