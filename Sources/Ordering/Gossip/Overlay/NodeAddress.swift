// Where a node of the overlay listens, and how far its address can be believed. Names are the host's affair.

public import Primitives
public import Sodium
public import Wire

/// What a node proves in the handshake of each session: its Noise key.
public typealias NodeKey = AgreementPublicKey

/// A numeric address with a port; IPv4 in the form ::ffff:a.b.c.d (RFC 4291, section 2.5.5.2).
public struct NodeAddress: Hashable, Sendable, WireCodable {
  public var high: UInt64
  public var low: UInt64
  public var port: UInt16

  public init(high: UInt64, low: UInt64, port: UInt16) {
    self.high = high
    self.low = low
    self.port = port
  }

  /// From the 4 or 16 bytes of an address in network order; nil for another number of bytes.
  public init?(_ bytes: some Collection<UInt8>, port: UInt16) {
    let words = bytes.reduce((UInt64(0), UInt64(0))) { ($0.0 << 8 | $0.1 >> 56, $0.1 << 8 | UInt64($1)) }
    switch bytes.count {
    case 4: self.init(high: 0, low: Self.mapped << 32 | words.1, port: port)
    case 16: self.init(high: words.0, low: words.1, port: port)
    default: return nil
    }
  }

  private static let mapped: UInt64 = 0xffff

  var isIPv4: Bool { high == 0 && low >> 32 == Self.mapped }

  /// How far away an address means the same machine.
  enum Scope: Int, Comparable {
    /// Nobody can be reached there.
    case nowhere
    case machine
    case site
    case world

    static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
  }

  /// RFC 6890 and RFC 4291.
  var scope: Scope {
    guard isIPv4 else {
      if high == 0 && low <= 1 { return low == 1 ? .machine : .nowhere }
      if high >> 56 == 0xff { return .nowhere }
      return high >> 57 == 0xfc >> 1 || high >> 54 == 0xfe80 >> 6 ? .site : .world
    }
    let address = UInt32(truncatingIfNeeded: low)
    switch address >> 24 {
    case 0, 224...: return .nowhere
    case 127: return .machine
    case 10: return .site
    case 100 where address >> 22 == (100 << 8 | 64) >> 6: return .site
    case 169 where address >> 16 == 169 << 8 | 254: return .site
    case 172 where address >> 20 == (172 << 8 | 16) >> 4: return .site
    case 192 where address >> 16 == 192 << 8 | 168: return .site
    default: return .world
    }
  }

  var isListening: Bool { port != 0 && scope != .nowhere }

  /// OVERLAY-5: whoever has one address of a group can easily have many: a /16 of IPv4, a /32 of IPv6. Nil where
  /// addresses are given by the operator's own network and say nothing.
  public var group: UInt64? {
    guard scope == .world else { return nil }
    return isIPv4 ? low >> 16 : high >> 32
  }

  /// The numeric address without the port, as `inet_pton` reads it.
  public var host: String {
    if isIPv4 { return (0..<4).map { String((low >> (24 - 8 * $0)) & 0xff) }.joined(separator: ".") }
    return (0..<8).map { String(($0 < 4 ? high : low) >> (48 - 16 * ($0 % 4)) & 0xffff, radix: 16) }
      .joined(separator: ":")
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(high)
    writer.write(low)
    writer.write(port)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    high = try reader.read()
    low = try reader.read()
    port = try reader.read()
  }
}

/// A node that others may dial: 50 bytes. That the key is there shows only when somebody dials.
public struct Contact: Hashable, Sendable, WireCodable {
  public var key: NodeKey
  public var address: NodeAddress

  public init(key: NodeKey, address: NodeAddress) {
    self.key = key
    self.address = address
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(key)
    writer.write(address)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    key = try reader.readBytes32()
    address = try NodeAddress(from: &reader)
  }
}
