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
  public var bytes: [UInt8]

  @inlinable public init(capacity: Int = 256) {
    bytes = []
    bytes.reserveCapacity(capacity)
  }

  @inlinable public mutating func write<T: FixedWidthInteger>(_ value: T) {
    write(atMost: MemoryLayout<T>.size) { $0.write(value) }
  }

  @inlinable public mutating func write(_ value: Bool) { bytes.append(value ? 1 : 0) }

  @inlinable public mutating func write<Tag>(_ value: Bytes32<Tag>) { write(atMost: 32) { $0.write(value) } }

  @inlinable public mutating func write(_ value: Signature) { write(atMost: 64) { $0.write(value) } }

  /// Raw bytes without a count: the reader must know how many.
  @inlinable public mutating func write(raw value: some Collection<UInt8>) { bytes.append(contentsOf: value) }

  /// A 32-bit count, then the bytes.
  @inlinable public mutating func write(bytes value: some Collection<UInt8>) {
    write(UInt32(truncatingIfNeeded: value.count))
    bytes.append(contentsOf: value)
  }

  /// A 32-bit count of UTF-8 bytes, then the bytes.
  @inlinable public mutating func write(_ value: String) { write(bytes: Array(value.utf8)) }

  @inlinable public mutating func write(_ value: some WireEncodable) { value.encode(to: &self) }

  /// Fields of fixed size, at most `size` bytes together: room is made for all of them at once, which costs a fifth of what
  /// it costs for each. For records that every block changes by the thousand.
  @inlinable public mutating func write(atMost size: Int, _ body: (inout WireFields) -> Void) {
    withUnsafeTemporaryAllocation(byteCount: size, alignment: 8) { room in
      var fields = WireFields(room)
      body(&fields)
      bytes.append(contentsOf: UnsafeRawBufferPointer(rebasing: room[..<fields.count]))
    }
  }

  /// A 32-bit count, then the elements.
  @inlinable public mutating func write<T: WireEncodable>(_ values: [T]) {
    write(UInt32(truncatingIfNeeded: values.count))
    for value in values { value.encode(to: &self) }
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

  @inlinable public mutating func write<T: FixedWidthInteger>(_ value: T) {
    precondition(count + MemoryLayout<T>.size <= room.count, "more fields than were announced")
    room.storeBytes(of: value.littleEndian, toByteOffset: count, as: T.self)
    count += MemoryLayout<T>.size
  }

  @inlinable public mutating func write(_ value: Bool) { write(value ? 1 : 0 as UInt8) }

  @inlinable public mutating func write<Tag>(_ value: Bytes32<Tag>) {
    write(value.words.0.byteSwapped)
    write(value.words.1.byteSwapped)
    write(value.words.2.byteSwapped)
    write(value.words.3.byteSwapped)
  }

  @inlinable public mutating func write(_ value: Signature) {
    write(value.r)
    write(value.s)
  }

  /// As `WireWriter` writes an optional value.
  @inlinable public mutating func write<Tag>(_ value: Bytes32<Tag>?) {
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
    return writer.bytes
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
