import Clearing
import Glibc
import Node
import Platform
import Primitives
import SmileFit
import Testing
import Feeder

@Suite struct SurfaceTests {
  private static let start: Timestamp = 20_000 * Duration64.day
  private static let day = Duration64.day

  /// A feed whose venues all quote `price`, and whose lines are read as a node reads them.
  private struct Rig {
    var feed: UnderlyingFeed
    var now = SurfaceTests.start
    var price = 100_000.0
    var deribitLie = 1.0
    var version: ProtocolVersion = newestProtocolVersion
    var expiries: [(time: Timestamp, average: Double?)] = [(SurfaceTests.start + 30 * SurfaceTests.day, nil)]
    private var flicker = 0.0
    private(set) var report: UnderlyingReport

    init(settings: String = "") throws {
      feed = UnderlyingFeed(symbol: "BTC", configuration: try FeederConfiguration.parse(settings, file: "/o.toml"))
      report = feed.pass(list: nil, now: now, wall: now)
    }

    /// Expiries in 1, 10 and 30 days, with 10 % of carry and flat volatilities of 80, 60 and 50 %. Like a live venue's, they
    /// are never quite the same twice.
    mutating func sendChain(forwardLie: Double = 1, indexLie: Double = 1, age: Instant = 0) {
      flicker += 1e-9
      let expiries = [(1, 0.8), (10, 0.6), (30, 0.5)].map { (days: Int64, volatility: Double) in
        let time = SurfaceTests.start + days * SurfaceTests.day
        let forward = price * forwardLie * exp(0.1 * Double(time - now) / Double(365 * SurfaceTests.day))
        let options = (80...120).map {
          ChainQuote(strike: Double($0) * 1000, isCall: true, volatility: volatility + flicker)
        }
        return OptionChain.Expiry(time: time, forward: forward, options: options)
      }
      let chain = OptionChain(time: now - age, index: price * indexLie, expiries: expiries)
      feed.take(.chain(.deribit, .success(chain)), askedAt: now, wall: now)
    }

    /// The surface lines, by expiry.
    @discardableResult mutating func pass(after span: Instant = Duration64.second) throws -> [Surface] {
      now += span
      for venue in threeVenues {
        let quote = Quote(price: price * (venue == .deribit ? deribitLie : 1), time: now, activity: [.integer(now)])
        feed.take(.quote(venue, .success(quote)), askedAt: now, wall: now)
      }
      let list = FeedList(
        marketTime: now, rules: ProtocolRules(version: version),
        underlyings: ["BTC": .init(index: nil, expiries: expiries)])
      report = feed.pass(list: list, now: now, wall: now)
      let quotes = try report.lines.map {
        try ObservationLine.parse(Array(JSONText.render($0).utf8), underlyings: [UnderlyingTerms(symbol: "BTC")])
      }
      #expect(quotes.first?.feed.expiry == 0 && quotes.allSatisfy { $0.time == now })
      return quotes.dropFirst().map {
        Surface(forward: Double($0.price) / 1e6, volatility: Double($0.volatilities[4]) / 1e6)
      }
    }

    var chainFault: SourceFault.Reason? { report.sources.last?.fault?.reason }
  }

  private struct Surface {
    var forward: Double
    var volatility: Double

    func isNear(_ forward: Double, _ volatility: Double, within: Double = 1) -> Bool {
      abs(self.forward - forward) < within && abs(self.volatility - volatility) < 0.000_5
    }
  }

  private func carried(_ price: Double, days: Double) -> Double { price * exp(0.1 * days / 365) }

  @Test(arguments: [
    ("", 20), (#"chain.max_age = "6h""#, 20), (#"chain.interval = "2s""#, 20), (#"chain.interval = "1m""#, 120),
    (#"chain = { interval = "2s", max_age = "5s" }"#, 5),
  ]) func aSurfaceEndsTwoPollsAfterItsChain(settings: String, seconds: Int64) throws {
    var rig = try Rig(settings: settings)
    rig.sendChain()
    try rig.pass()
    #expect(try rig.pass(after: (seconds - 1) * Duration64.second).count == 1)
    #expect(try rig.pass().isEmpty && rig.report.unpriced == 1 && rig.report.index == 100_000)
    #expect(rig.report.chainExpiries == 0, "the log would blame a dispute")
    rig.sendChain()
    #expect(try rig.pass().count == 1)
  }

  @Test func forAnEngineThatCannotCarryForwardsFollowTheIndexUntilTheChainIsTooOld() throws {
    var rig = try Rig()
    rig.version = 4
    #expect(try rig.pass().isEmpty && rig.report.unpriced == 1)
    rig.sendChain()
    #expect(try rig.pass()[0].isNear(carried(100_000, days: 30), 0.5))
    rig.price = 90_000
    #expect(try rig.pass(after: 9 * Duration64.minute)[0].isNear(carried(90_000, days: 30), 0.5))
    #expect(try rig.pass(after: Duration64.minute).isEmpty && rig.report.index == 90_000)
  }

  @Test func missingExpiriesAreInterpolatedInTotalVariance() throws {
    var rig = try Rig()
    rig.expiries = [Self.day / 2, 20 * Self.day, 50 * Self.day, 61 * Self.day].map { (Self.start + $0, nil) }
    rig.sendChain()
    let surfaces = try rig.pass()
    try #require(surfaces.count == 3 && rig.report.unpriced == 1)
    #expect(surfaces[0].isNear(carried(100_000, days: 0.5), 0.8))
    #expect(surfaces[1].isNear(carried(100_000, days: 20), sqrt((0.36 * 10 + 0.25 * 30) / 2 / 20)))
    #expect(surfaces[2].isNear(carried(100_000, days: 50), 0.5))
  }

  @Test(arguments: [0.5, 0.97, 0.993, 0.999, 1.001, 1.004, 1.008, 1.05, 3], [true, false])
  func deribitsLieDoesNotReachTheForwards(lie: Double, shiftsForwards: Bool) throws {
    var rig = try Rig()
    // This version gets the kept chain for as long as the lies are refused.
    rig.version = 4
    rig.sendChain()
    try rig.pass()
    rig.deribitLie = lie
    // Long enough for the first chain to lose its priority.
    for minutes: Int64 in [0, 6, 0] {
      try rig.pass(after: minutes * Duration64.minute + Duration64.second)
      rig.sendChain(forwardLie: shiftsForwards ? lie : 1, indexLie: lie)
      // At worst the basis is off by the first expiry's, which is 27 USD.
      #expect(try rig.pass()[0].isNear(carried(100_000, days: 30), 0.5, within: 30))
    }
  }

  @Test func badChainsAreDroppedAndCounted() throws {
    var rig = try Rig()
    rig.sendChain(forwardLie: 1.05)
    #expect(try rig.pass().isEmpty && rig.chainFault == .outlier)
    rig.sendChain(age: Duration64.minute)
    #expect(try rig.pass().isEmpty && rig.chainFault == .stale)
    rig.sendChain()
    #expect(try rig.pass().count == 1 && rig.chainFault == nil)
    #expect(rig.report.sources.last?.dropped == [.outlier: 1, .stale: 1])
  }

  @Test(arguments: 1...newestProtocolVersion)
  func onlyVersionOneBlendsTheSettlementAverage(_ version: ProtocolVersion) throws {
    var rig = try Rig()
    rig.version = version
    rig.now = Self.start + Self.day - 80 * Duration64.minute - Duration64.second
    rig.expiries = [(Self.start + Self.day, nil)]
    rig.sendChain()
    #expect(try rig.pass()[0].isNear(100_001.5, version == 1 ? 0.8 * sqrt(1 - 20.0 / 80) : 0.8))

    try rig.pass(after: 74 * Duration64.minute - Duration64.second)
    rig.expiries[0].average = 104_000
    rig.sendChain()
    let late = try rig.pass()[0]
    #expect(version == 1 ? late.isNear(103_200, 0.8 * 0.2 / 1.732) : late.isNear(100_000, 0.8))
    try rig.pass(after: 358 * Duration64.second)
    rig.sendChain()
    #expect(try rig.pass()[0].volatility >= 0.01)
  }
}
