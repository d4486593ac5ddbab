/// An enumeration that is one byte on the wire.
public protocol WireByte: RawRepresentable<UInt8>, WireCodable {}

extension WireByte {
  @inlinable public var expectedBytes: Int { 1 }
  @inlinable public func encode(to writer: inout WireWriter) { writer.write(rawValue) }
  @inlinable public init(from reader: inout WireReader) throws(WireError) {
    guard let value = Self(rawValue: try reader.read()) else { throw reader.invalid(String(describing: Self.self)) }
    self = value
  }
}
