// What a simulated client reads from its node before it sends a transaction.

import Clearing
import Ledger
import Primitives

struct MarketSnapshot {
  /// Clients leave this much of a price's lifetime for their transaction to reach a block.
  private static let priceMargin: Instant = 600 * Duration64.millisecond
  /// They stop trading an instrument this long, in real time, before it expires.
  private static let expiryMargin: Instant = 2 * Duration64.second

  let clearing: ClearingHouse
  /// The client's clock, and the market time that corresponds to it.
  let wall: Timestamp
  let marketTime: Timestamp
  /// Unexpired instruments; those that accept new risk; those that the listing authority has suspended.
  private(set) var listed: [InstrumentID] = []
  private(set) var tradable: [InstrumentID] = []
  private(set) var suspended: [InstrumentID] = []
  /// The expiries of `listed`.
  private(set) var expiries: [Timestamp] = []

  init(_ clearing: ClearingHouse, wall: Timestamp) {
    self.clearing = clearing
    self.wall = wall
    marketTime = clearing.marketTime(at: wall)
    let horizon: Timestamp = clearing.marketTime(at: wall + Self.expiryMargin)
    var unexpired: [(id: InstrumentID, state: InstrumentState)] = []
    clearing.trading.tables.instruments.forEach { id, _, record in
      if id.expiry > horizon { unexpired.append((id, record.state)) }
    }
    let fresh: [FeedKey] = Self.freshFeeds(of: clearing, at: wall)
    for (id, state) in unexpired {
      listed.append(id)
      if !expiries.contains(id.expiry) { expiries.append(id.expiry) }
      if state == .halted || state == .cancelOnly { suspended.append(id) }
      if state == .open, fresh.contains(FeedKey(id.underlying)), fresh.contains(FeedKey(id.underlying, id.expiry)) {
        tradable.append(id)
      }
    }
  }

  private static func freshFeeds(of clearing: ClearingHouse, at wall: Timestamp) -> [FeedKey] {
    let oldest: Timestamp = max(wall, clearing.timestamp) + priceMargin - Limits.freshFor
    var fresh: [FeedKey] = []
    clearing.market.oracle.tables.feeds.forEach { key, _, record in if record.time >= oldest { fresh.append(key) } }
    return fresh
  }

  /// Whether money may leave the account: everything that it holds or orders has a fresh price.
  func isPriced(_ account: AccountView) -> Bool {
    let held: [InstrumentID] = account.positions.map(\.instrument) + account.orders.map(\.instrument)
    return held.isEmpty || !tradable.isEmpty && held.allSatisfy(listed.contains)
  }

  /// The best price level that an order of this side would trade with.
  func bestLevel(against side: Side, in instrument: InstrumentID) -> BookLevelView? {
    let book: BookView? = clearing.book(instrument, depth: 1)
    return side == .buy ? book?.asks.first : book?.bids.first
  }
}
