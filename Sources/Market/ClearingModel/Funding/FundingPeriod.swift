// The five rounds over which one payment of funding is earned (PERP-4), and the least that the book has offered in them (PERP-6).

public import Primitives
public import Wire

public struct FundingPeriod: Hashable, Sendable {
  private static let rounds: Round = 5

  /// The round of the index that began it, and that round's market time.
  private let firstRound: Round
  package let marketTime: Timestamp
  /// Whether it pays nothing, because the price was unusable or the underlying halted at some time in it.
  public private(set) var isVoid: Bool = false
  /// The least value that each side of the book has had, for one contract. Until a side is first measured, which happens in
  /// the block that begins the period, it has the highest value.
  private var bids: Price = Limits.maxPrice
  private var offers: Price = Limits.maxPrice

  package init(from index: FeedRecord) {
    firstRound = index.round
    marketTime = index.marketTime
  }

  /// The first index of this round or a later one ends the period, and begins the next.
  public var lastRound: Round { firstRound + Self.rounds }

  public func leastValue(of side: Side) -> Price { side == .buy ? bids : offers }

  package mutating func note(_ value: Price, of side: Side) {
    invariant(value >= 0, "a side of the book has a negative value")
    if side == .buy { bids = min(bids, value) } else { offers = min(offers, value) }
  }

  package mutating func makeVoid() {
    isVoid = true
    bids = 0
    offers = 0
  }
}

extension FundingPeriod: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(firstRound)
    writer.write(marketTime)
    writer.write(isVoid)
    writer.write(bids)
    writer.write(offers)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    firstRound = try reader.readOrdinal()
    marketTime = try reader.read()
    isVoid = try reader.readBool()
    bids = try reader.read()
    offers = try reader.read()
    guard marketTime >= 0, min(bids, offers) >= 0, max(bids, offers) <= Limits.maxPrice else {
      throw reader.invalid("funding period")
    }
  }
}
