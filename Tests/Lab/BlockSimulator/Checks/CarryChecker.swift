// CARRY-2 for one network: whatever surfaces are withheld, an expiry that once had a true one keeps up with its index.
//
// The simulated forwards equal the index, and the volatilities never change. So it knows the carried prices without the engine's
// arithmetic.

import Clearing
import Ledger
import Primitives

final class CarryChecker {
  /// An index is rounded down to this, and a forward is not.
  private static let forwardErrorMax: Price = 2 * Limits.pricePerLot

  private let site: Site
  private let run: Run
  /// The expiries that have completed a round together with a true index, under rules that carry surfaces.
  private var trusted: Set<FeedKey> = []

  init(of site: Site, run: Run) {
    self.site = site
    self.run = run
  }

  func start() { site.watch { [self] block, _ in witness(block) } }

  private func witness(_ block: SimulatedBlock) {
    guard site.network.house.rules.carriesSurfaces else { return trusted.removeAll() }
    let feeds = site.network.house.market.oracle.tables.feeds
    for case .price(let underlying, 0, _, _) in block.events.map(\.kind) {
      guard let index = feeds[FeedKey(underlying)] else { continue }
      for key in feeds.sortedKeys() where key.underlying == underlying && key.expiry > index.marketTime {
        if let feed = feeds[key] { check(feed, of: key, beside: index) }
      }
    }
  }

  private func check(_ feed: FeedRecord, of key: FeedKey, beside index: FeedRecord) {
    let isTrue = !site.network.feeders.falsePrices.contains(index.price)
    if feed.round == index.round, isTrue { trusted.insert(key) }
    guard trusted.contains(key), feed.round + 2 <= index.round else { return }
    run.count(.surfacesCarried)
    require(feed.time == index.time, "an expiry has fallen behind its index")
    require(abs(feed.price - index.price) <= Self.forwardErrorMax, "a forward is \(feed.price) beside \(index.price)")
    require(feed.isInDoubt == !isTrue, "a carried expiry is not in doubt exactly while its index is a lie")
  }

  private func require(_ condition: Bool, _ detail: @autoclosure () -> String) {
    run.require(condition, "CARRY-2", "on \(site.network.name), \(detail())")
  }
}
