// What a node tells the validators about the part of a seat that the chain cannot see (GUARD-4).

public import Clearing
public import Primitives
public import Wire

/// One of the two kinds of prices that an underlying needs from a quorum of validators.
public struct PriceNeed: Hashable, Comparable, Sendable {
  public let underlying: UnderlyingID
  /// Whether these are the forwards and volatilities of its expiries, and not its index.
  public let isSurface: Bool

  public init(_ underlying: UnderlyingID, isSurface: Bool = false) {
    self.underlying = underlying
    self.isSurface = isSurface
  }

  init(of feed: FeedKey) { self.init(feed.underlying, isSurface: feed.expiry != 0) }

  /// For example, "prices for BTC and ETH". Whoever lacks an index is not also blamed for that underlying's options.
  static func subject(of needs: [PriceNeed], symbols: [String]) -> String {
    let indices = needs.filter { !$0.isSurface }.map(\.underlying)
    let surfaces = needs.filter { $0.isSurface && !indices.contains($0.underlying) }.map(\.underlying)
    let parts = [("prices", indices), ("option prices", surfaces)].filter { !$0.1.isEmpty }
    return parts.map { kind, underlyings in "\(kind) for \(MarketReport.list(underlyings.map { symbols[Int($0)] }))" }
      .joined(separator: ", and ")
  }

  /// Indices come first.
  public static func < (first: PriceNeed, second: PriceNeed) -> Bool {
    (first.isSurface ? 1 : 0, first.underlying) < (second.isSurface ? 1 : 0, second.underlying)
  }
}

/// A node's own word, which nothing verifies. It informs operators, and never reaches the replica or the state.
public struct PeerSeatReport: Equatable, Sendable, WireCodable {
  /// The first byte of the peer message. `PeerMessage` does not use it.
  static let kind: UInt8 = 40
  /// VER-9. A report changes no state, so nodes that run this version send it on a chain of any version.
  static let minimumVersion: ProtocolVersion = 6
  /// A report names at most this many gateways, those with the lowest keys.
  public static let gatewaysMax: Int = 64

  public let isInSync: Bool
  /// What it would publish if it had a seat. A validator leaves this empty, because the chain shows its prices.
  public let prices: Set<PriceNeed>
  /// A validator names the gateways that it serves now, and any other node those that it would serve.
  public let gateways: [PublicKey]
  /// The transactions a second that it grants each of them.
  public let gatewayRate: UInt32

  public init(isInSync: Bool, prices: Set<PriceNeed>, gateways: [PublicKey], gatewayRate: UInt32) {
    self.isInSync = isInSync
    self.prices = prices
    self.gateways = Array(Set(gateways).sorted().prefix(Self.gatewaysMax))
    self.gatewayRate = gatewayRate
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(Self.kind)
    writer.write(isInSync)
    writer.write(UInt32(clamping: prices.count))
    for need in prices.sorted() {
      writer.write(need.underlying)
      writer.write(need.isSurface)
    }
    writer.write(gateways)
    writer.write(gatewayRate)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    guard try reader.read(UInt8.self) == Self.kind else { throw reader.invalid("seat report kind") }
    let isInSync = try reader.readBool()
    var prices: Set<PriceNeed> = []
    for _ in 0..<(try reader.readCount(limit: 2 * Limits.maxUnderlyings)) {
      prices.insert(PriceNeed(try reader.read(), isSurface: try reader.readBool()))
    }
    self.init(
      isInSync: isInSync, prices: prices, gateways: try reader.readArray(limit: Self.gatewaysMax),
      gatewayRate: try reader.read())
  }
}
