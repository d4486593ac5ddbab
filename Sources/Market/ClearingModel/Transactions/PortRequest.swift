// What the engine knows of swaps, links, shards and private books: requests that it passes on without reading them.

public import Wire

/// An action of a system outside the engine. It is alone in its transaction, which the account's owner signs.
public struct PortRequest: Hashable, Sendable {
  public enum System: Hashable, Sendable, CaseIterable {
    case swap
    case link
    case shard
    /// SHARD-3: an anchor's prices and messages, which a shard executes with the cancels.
    case delivery
    /// A private book.
    case book
  }

  /// Leaves room for the rest of a transaction.
  public static let bytesMax: Int = 127 << 10

  public var system: System
  public var body: [UInt8]

  public init(_ system: System, body: [UInt8]) {
    self.system = system
    self.body = body
  }

  package init(_ system: System, from reader: inout WireReader) throws(WireError) {
    self.init(system, body: try reader.readBytes(limit: Self.bytesMax))
  }

  /// The body as the system's own action.
  public func decode<Body: WireDecodable>(_ type: Body.Type) throws(Rejection) -> Body {
    do { return try WireReader.decode(type, from: body) } catch { throw Rejection(.malformed) }
  }
}
