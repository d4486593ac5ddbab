// Table keys that several modules use.

public import Primitives
public import Wire

@frozen public struct AccountKey: TableKey, WordHashable {
  public var id: AccountID
  @inlinable public var wordHash: UInt64 { id.wordHash }
  @inlinable public init(_ id: AccountID) { self.id = id }
  public func encode(to writer: inout WireWriter) { writer.write(id) }
  public init(from reader: inout WireReader) throws(WireError) { id = try reader.readBytes32() }
}

/// The one record of a table that has one.
@frozen public struct SingletonKey: TableKey {
  @inlinable public init() {}
  @inlinable public var tableHash: Int { 0 }
  public func encode(to writer: inout WireWriter) { writer.write(UInt8(0)) }
  public init(from reader: inout WireReader) throws(WireError) {
    guard try reader.read(UInt8.self) == 0 else { throw reader.invalid("singleton key") }
  }
}
