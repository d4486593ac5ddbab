// A simulated market with all seven venues and one feed.

import Glibc
import Platform
import Primitives
import SmileFit
import Feeder

struct OptionMarket {
  enum Conduct: Equatable, Sendable {
    case honest
    /// Requests never end.
    case silent
    /// Requests fail at once.
    case limited
    /// A ticker takes two seconds, and a chain eight.
    case slow
    /// Repeats its last prices with current timestamps.
    case frozen
    /// Repeats its last volatilities on current forwards.
    case frozenVolatilities
    /// Multiplies its index and all forwards.
    case price(Double)
    /// Multiplies the forwards of the expiries after its first.
    case laterForwards(Double)
    /// Adds to the volatilities of all expiries, or of the one in so many days.
    case volatility(Double, days: Int64? = nil)
    /// Adds to the volatilities beyond one and a half standard deviations.
    case wings(Double)
  }

  struct Surface {
    /// ln(forward / index).
    let basis: Double
    let volatilities: [Double]
    let sources: String
    let age: Instant
  }

  static let start: Timestamp = 20_000 * Duration64.day
  static let carry: Double = 0.1
  /// Days to each venue's expiries. All list 1 and 30, two list 3, 7 and 90, and one lists each of 14, 21, 60 and 360.
  static let calendars: [Venue: [Int64]] = [
    .deribit: [1, 3, 7, 14, 30, 90, 360], .okx: [1, 7, 21, 30, 90], .bybit: [1, 3, 30, 60],
  ]
  /// Days to the network's expiries. No venue lists 45.
  static let listed: [Int64] = [1, 3, 7, 14, 21, 30, 45, 60, 90, 360]

  var price: Double = 100_000
  var volatility: Double = 0.6
  var conduct: [Venue: Conduct] = [:]
  var version: ProtocolVersion = newestProtocolVersion
  /// Honest venues' prices differ from the truth by up to this fraction, and their volatilities by up to this much.
  let spread: (price: Double, volatility: Double) = (0.000_3, 0.005)
  private(set) var now: Timestamp = OptionMarket.start
  private(set) var report: UnderlyingReport
  private var feed: UnderlyingFeed
  private var random: SeededRandom
  /// From -1 to 1: where in the spread each venue is.
  private var leanings: [Venue: Double] = [:]
  /// The second within each ten at which a venue's chain is requested.
  private var phases: [Venue: Int64] = [:]
  /// The second in which it is first requested.
  private var firstSeconds: [Venue: Int64] = [:]
  private var underway: [(due: Instant, askedAt: Instant, delivery: Delivery)] = []
  private var lastQuotes: [Venue: Double] = [:]
  private var lastChains: [Venue: OptionChain] = [:]

  init(seed: UInt64 = 1, conduct: [Venue: Conduct] = [:]) throws {
    let configuration = try FeederConfiguration.parse(FeederConfiguration.text(socket: "/n.sock"), file: "/o.toml")
    self.conduct = conduct
    random = SeededRandom(seed: seed)
    feed = UnderlyingFeed(symbol: "BTC", configuration: configuration)
    report = feed.pass(list: nil, now: now, wall: now)
    for venue in Venue.allCases {
      leanings[venue] = draw()
      phases[venue] = Int64(random.below(10))
      firstSeconds[venue] = 1 + Int64(random.below(2))
    }
  }

  /// A market whose venues have agreed for a while.
  static func calm(seed: UInt64 = 1) throws -> OptionMarket {
    var market = try OptionMarket(seed: seed)
    market.run(seconds: 12)
    return market
  }

  /// The volatility at `z` standard deviations, if it is `level` at the money.
  static func smile(_ level: Double, at z: Double) -> Double { level * (1 - 0.03 * z + 0.015 * z * z) }

  /// From -1 to 1.
  mutating func draw() -> Double { Double(random.below(2_000_001)) / 1_000_000 - 1 }

  /// The surface lines of the last pass, by days to expiry.
  var surfaces: [Int64: Surface] {
    func time(_ value: JSONValue?) -> Timestamp { value?.string.flatMap(ISO8601.parse) ?? 0 }
    var found: [Int64: Surface] = [:]
    for line in report.lines.dropFirst() {
      found[(time(line["expiry"]) - Self.start) / Duration64.day] = Surface(
        basis: log((line["forward"]?.double ?? 0) / (report.index ?? 0)),
        volatilities: line["volatilities"]?.array?.compactMap(\.double) ?? [],
        sources: line["sources"]?.string ?? "missing", age: now - time(line["surfaceTime"]))
    }
    return found
  }

  func fault(of source: String) -> SourceFault.Reason? { report.sources.first { $0.name == source }?.fault?.reason }

  mutating func run(seconds: Int) {
    for _ in 0..<seconds { step() }
  }

  /// One second: the requests that are due, the replies that arrive, and a pass.
  mutating func step() {
    now += Duration64.second
    for venue in Venue.allCases where conduct[venue] != .silent { request(venue) }
    for reply in underway where reply.due <= now { feed.take(reply.delivery, askedAt: reply.askedAt, wall: now) }
    underway.removeAll { [now] in $0.due <= now }
    let expiries = Self.listed.map { (time: Self.start + $0 * Duration64.day, average: Double?.none) }
    let list = FeedList(
      marketTime: now, rules: ProtocolRules(version: version),
      underlyings: ["BTC": .init(index: nil, expiries: expiries)])
    report = feed.pass(list: list, now: now, wall: now)
  }

  // MARK: The venues

  private mutating func request(_ venue: Venue) {
    let isLimited = conduct[venue] == .limited
    let isSlow = conduct[venue] == .slow
    let second = (now - Self.start) / Duration64.second
    let refusal = SourceFault(.limited, "too fast")
    if Venue.indexVenues.contains(venue), !isSlow || second % 2 == 0 {
      let delivery = Delivery.quote(venue, isLimited ? .failure(refusal) : .success(quote(of: venue)))
      underway.append((now + (isSlow ? 2 : 0) * Duration64.second, now, delivery))
    }
    if Venue.optionVenues.contains(venue), second % 10 == phases[venue] || second == firstSeconds[venue] {
      let delivery = Delivery.chain(venue, isLimited ? .failure(refusal) : .success(chain(of: venue)))
      underway.append((now + (isSlow ? 8 : 0) * Duration64.second, now, delivery))
    }
  }

  /// The price that a venue reports, which is never still.
  private mutating func spot(at venue: Venue) -> Double {
    let honest = price * (1 + spread.price * (0.99 * leanings[venue, default: 0] + 0.01 * draw()))
    guard case .price(let factor) = conduct[venue] else { return honest }
    return honest * factor
  }

  private mutating func quote(of venue: Venue) -> Quote {
    let current = spot(at: venue)
    let quoted = conduct[venue] == .frozen ? lastQuotes[venue] ?? current : current
    lastQuotes[venue] = quoted
    return Quote(price: quoted, time: now, activity: [.number(quoted)])
  }

  private mutating func chain(of venue: Venue) -> OptionChain {
    let spot = spot(at: venue)
    let level = volatility + spread.volatility * (0.99 * leanings[venue, default: 0] + 0.01 * draw())
    let expiries = Self.calendars[venue, default: []].map {
      expiry(inDays: $0, spot: spot, level: level, conduct: conduct[venue] ?? .honest)
    }
    var chain = OptionChain(time: now, index: venue == .okx ? nil : spot, expiries: expiries)
    if let last = lastChains[venue], conduct[venue] == .frozen {
      chain = OptionChain(time: now, index: last.index, expiries: last.expiries)
    }
    if let last = lastChains[venue], conduct[venue] == .frozenVolatilities {
      for place in expiries.indices { chain.expiries[place].options = last.expiries[place].options }
    }
    lastChains[venue] = chain
    return chain
  }

  private func expiry(inDays days: Int64, spot: Double, level: Double, conduct: Conduct) -> OptionChain.Expiry {
    let time = Self.start + days * Duration64.day
    let years = Double(time - now) / Double(365 * Duration64.day)
    var forward = spot * exp(Self.carry * years)
    if case .laterForwards(let factor) = conduct, days > 1 { forward *= factor }
    let options = stride(from: -3.5, through: 3.5, by: 0.5).map { z in
      var quoted = Self.smile(level, at: z)
      if case .volatility(let lie, let only) = conduct, only ?? days == days { quoted += lie }
      if case .wings(let lie) = conduct, abs(z) > 1.5 { quoted += lie }
      return ChainQuote(strike: forward * exp(z * level * sqrt(years)), isCall: z >= 0, volatility: quoted)
    }
    return OptionChain.Expiry(time: time, forward: forward, options: options)
  }
}
