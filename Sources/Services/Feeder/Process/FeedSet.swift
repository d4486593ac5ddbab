// The feeds of all underlyings, shared by the pollers and whoever publishes.

import Platform
import Primitives
import Synchronization

final class FeedSet: Sendable {
  private let symbols: [String]
  private let feeds: Mutex<[String: UnderlyingFeed]>
  /// For the times that venues report. Lines carry the validator's time instead.
  private let wall: @Sendable () -> Timestamp

  init(_ configuration: FeederConfiguration, wall: @escaping @Sendable () -> Timestamp) {
    self.wall = wall
    symbols = configuration.underlyings
    feeds = Mutex(
      Dictionary(uniqueKeysWithValues: symbols.map { ($0, UnderlyingFeed(symbol: $0, configuration: configuration)) }))
  }

  func take(_ symbol: String, _ delivery: Delivery, askedAt: Instant) {
    feeds.withLock { $0[symbol]?.take(delivery, askedAt: askedAt, wall: wall()) }
  }

  func pass(list: FeedList?) -> [UnderlyingReport] {
    feeds.withLock { feeds in
      var reports: [UnderlyingReport] = []
      for symbol in symbols {
        if let report = feeds[symbol]?.pass(list: list, now: Clock.sinceBoot, wall: list?.time ?? Clock.wall) {
          reports.append(report)
        }
      }
      return reports
    }
  }
}

extension UnderlyingReport {
  /// Asks every source once and judges the replies, without a node.
  public static func fetchOnce(_ configuration: FeederConfiguration) async throws -> [UnderlyingReport] {
    let pollers: [VenuePoller] = try VenuePoller.all(for: configuration)
    var feeds: [String: UnderlyingFeed] = [:]
    for symbol in configuration.underlyings {
      feeds[symbol] = UnderlyingFeed(symbol: symbol, configuration: configuration)
    }
    await withTaskGroup(of: [(symbol: String, delivery: Delivery)].self) { group in
      for poller in pollers { group.addTask { await poller.pollInTime() } }
      // All replies count as simultaneous: waiting for a slow venue must not make the others stale.
      for await deliveries in group {
        for (symbol, delivery) in deliveries { feeds[symbol]?.take(delivery, askedAt: 0, wall: Clock.wall) }
      }
    }
    return configuration.underlyings.compactMap { feeds[$0]?.pass(list: nil, now: 0, wall: Clock.wall) }
  }
}
