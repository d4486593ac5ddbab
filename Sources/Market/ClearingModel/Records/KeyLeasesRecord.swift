// The dead man's switches of an account, one for each key that has set one (Q3).

public import Ledger
public import Primitives
public import Wire

/// One key's dead man's switch.
public struct KeyLease: Hashable, Sendable, WireCodable {
  /// The owner's key or a delegated one.
  public var key: PublicKey
  public var span: Timestamp
  /// The real time at which it fires, unless the key sends a transaction before.
  public var until: Timestamp

  public init(key: PublicKey, span: Timestamp, until: Timestamp) {
    self.key = key
    self.span = span
    self.until = until
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(key)
    writer.write(span)
    writer.write(until)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    key = try reader.readBytes32()
    span = try reader.read()
    until = try reader.read()
  }
}

/// Its key is the account's.
public struct KeyLeasesRecord: TableRecord {
  /// Ascending by key, and never empty.
  public var leases: [KeyLease]

  package init(leases: [KeyLease]) { self.leases = leases }

  /// The lease that ends first.
  public var next: LeaseRecord? {
    leases.min { $0.until < $1.until }.map { LeaseRecord(span: $0.span, until: $0.until) }
  }

  public func encode(to writer: inout WireWriter) { writer.write(leases) }

  public init(from reader: inout WireReader) throws(WireError) {
    leases = try reader.readArray(limit: Limits.maxLeases)
  }
}
