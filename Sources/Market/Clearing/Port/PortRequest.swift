// What the engine knows of swaps, links, shards and private books: requests that it passes on without reading them.

public import Primitives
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

  init(_ system: System, from reader: inout WireReader) throws(WireError) {
    self.init(system, body: try reader.readBytes(limit: Self.bytesMax))
  }

  /// The body as the system's own action.
  public func decode<Body: WireDecodable>(_ type: Body.Type) throws(Rejection) -> Body {
    do { return try WireReader.decode(type, from: body) } catch { throw Rejection(.malformed) }
  }
}

/// Whose transaction carries a request.
public struct PortSender: Hashable, Sendable {
  /// A main account, or a sub-account of `key`.
  public var account: AccountID
  public var key: PublicKey
  public var transaction: Digest

  public init(account: AccountID, key: PublicKey, transaction: Digest) {
    self.account = account
    self.key = key
    self.transaction = transaction
  }
}

/// When the engine calls out. A block that waits for a sealed batch (SEAL-8) has none of these steps.
public enum PortStep: Sendable {
  /// Before any transaction.
  case begin
  /// If this throws, the engine undoes everything that was done through the port.
  case request(PortRequest, from: PortSender)
  /// After the block's prices and transactions.
  case end
}

public typealias PortHandler = (PortStep, HousePort) throws(Rejection) -> Void
