// Where each underlying's prices come from, and the sentences that warn before a market loses them.
//
// These warnings are about a market that still trades, so they are apart from those of `MarketReport` and change no verdict on
// the node's health. The surfaces are the network's. The sources are what this validator's own feeder says.

public import APIModel
public import Clearing
import Platform
public import Primitives

public struct PriceReport: Sendable {
  /// A carried surface is announced as nearly overdue this long before. The alert `NovationSurfaceNearlyOverdue` has the same time.
  private static let nearlyOverdueSeconds: Int64 = 3_600

  public let underlyings: [UnderlyingStatus]
  /// The warnings about surfaces, then those about sources. Underlyings in the same state share a sentence.
  public let warnings: [String]

  /// - Parameters:
  ///   - market: every underlying, in the order of their numbers.
  ///   - quotes: the feeder's lines that are still fresh, so that a name lapses with its line.
  public init(_ market: [UnderlyingStatus], quotes: [TimedQuote], now: Timestamp) {
    underlyings = market.enumerated().map { place, status in
      var status = status
      status.feeder = Self.sources(of: quotes.filter { Int($0.feed.underlying) == place }, now: now)
      return status
    }
    warnings =
      Self.sentences(about: underlyings, Self.surfaceTrouble) + Self.sentences(about: underlyings, Self.indexTrouble)
      + Self.sentences(about: underlyings, Self.optionTrouble)
  }

  /// Sums up the surfaces of one underlying's open expiries. Nil if there are none.
  ///
  /// - Parameter carrySeconds: the parameter `surfaceCarrySeconds`, or nil under a version that carries nothing.
  public static func surface(of feeds: [FeedView], carrySeconds: Int64?, now: Timestamp) -> SurfaceStatus? {
    func ageSeconds(_ feed: FeedView) -> Int64 { max(0, now - feed.observedAt) / Duration64.second }
    guard let oldest = feeds.map(ageSeconds).max() else { return nil }
    let carried = feeds.filter(\.origin.isCarried)
    let carriedSeconds = carried.map(ageSeconds).max() ?? 0
    return SurfaceStatus(
      ageSeconds: oldest, expiries: feeds.count, carriedExpiries: carried.count,
      overdueExpiries: carried.count { $0.origin == .overdue },
      carryLeftSeconds: carrySeconds.map { max(0, $0 - carriedSeconds) })
  }

  /// Nil if the lines say nothing about their sources.
  private static func sources(of quotes: [TimedQuote], now: Timestamp) -> FeederSources? {
    let surfaces = quotes.filter { $0.feed.expiry != 0 }
    let index = quotes.first { $0.feed.expiry == 0 }?.sources
    let options = surfaces.filter { $0.sources != nil }.max { $0.time < $1.time }?.sources
    let age = surfaces.compactMap(\.surfaceTime).min().map { max(0, now.subtracting($0) ?? .max) / Duration64.second }
    guard index != nil || options != nil || age != nil else { return nil }
    return FeederSources(indexSources: index, optionSources: options, surfaceAgeSeconds: age)
  }

  // MARK: Sentences

  /// `trouble` completes "BTC has", and is nil for an underlying that has none.
  private static func sentences(
    about underlyings: [UnderlyingStatus], _ trouble: (UnderlyingStatus) -> String?
  ) -> [String] {
    var groups: [(trouble: String, symbols: [String])] = []
    for underlying in underlyings {
      guard let text = trouble(underlying) else { continue }
      if let place = groups.firstIndex(where: { $0.trouble == text }) {
        groups[place].symbols.append(underlying.name)
      } else {
        groups.append((text, [underlying.name]))
      }
    }
    return groups.map { "\(MarketReport.list($0.symbols)) \($0.symbols.count == 1 ? "has" : "have") \($0.trouble)" }
  }

  /// An underlying that is not open has a worse warning already, and takes no new risk at any margin.
  private static func surfaceTrouble(_ underlying: UnderlyingStatus) -> String? {
    guard let surface = underlying.surface, surface.carriedExpiries > 0, underlying.condition == .open else {
      return nil
    }
    let left = surface.carryLeftSeconds ?? 0
    let isOverdue = surface.overdueExpiries > 0
    let state = isOverdue ? "an overdue" : left < nearlyOverdueSeconds ? "a nearly overdue" : "a carried"
    let affected = isOverdue ? surface.overdueExpiries : surface.carriedExpiries
    let scope = affected == surface.expiries ? "" : " in \(affected) of \(surface.expiries) expiries"
    let effect = isOverdue ? "is refused" : "needs 25 % more margin, and is refused in \(duration(left))"
    return "\(state) surface\(scope): no forward or volatilities for \(duration(surface.ageSeconds)), "
      + "so new option risk \(effect); check the feeders' option venues"
  }

  private static func indexTrouble(_ underlying: UnderlyingStatus) -> String? {
    guard let sources = underlying.feeder?.indexSources, sources.count == 1 else { return nil }
    return "only one index source at this validator: \(sources[0])"
  }

  private static func optionTrouble(_ underlying: UnderlyingStatus) -> String? {
    guard let sources = underlying.feeder?.optionSources, sources.count <= 1 else { return nil }
    guard let only = sources.first else {
      return "no live option source at this validator, whose feeder repeats the last volatilities"
    }
    return "only one option source at this validator: \(only)"
  }

  /// At least one second.
  private static func duration(_ seconds: Int64) -> String {
    HumanText.duration(max(1, seconds).multiplied(by: Duration64.second) ?? .max)
  }
}
