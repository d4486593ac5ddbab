import Feeder
import Platform
import Primitives
import Testing

/// A venue whose quote rests while the others move.
@Suite struct QuietVenueTests {
  /// One feed, to which every venue replies once a second.
  private struct Tickers {
    var price: Double = 100_000
    /// The venues that repeat their last reply.
    var resting: Set<Venue> = []
    var down: Set<Venue> = []
    private var feed: UnderlyingFeed
    private var said: [Venue: Double] = [:]
    private var now: Instant = Duration64.hour

    init() throws {
      let configuration = try FeederConfiguration.parse(FeederConfiguration.text(socket: "/n.sock"), file: "/o.toml")
      feed = UnderlyingFeed(symbol: "BTC", configuration: configuration)
      run(seconds: 5)
    }

    /// The market rises by ten cents a second. Returns each second's report.
    @discardableResult mutating func run(seconds: Int) -> [UnderlyingReport] {
      (0..<seconds).map { _ in
        now += Duration64.second
        price += 0.1
        for venue in Venue.indexVenues { feed.take(.quote(venue, reply(of: venue)), askedAt: now, wall: now) }
        return feed.pass(list: nil, now: now, wall: now)
      }
    }

    private mutating func reply(of venue: Venue) -> Result<Quote, SourceFault> {
      guard !down.contains(venue) else { return .failure(SourceFault(.unreachable, "down")) }
      let quoted = resting.contains(venue) ? said[venue, default: price] : price
      said[venue] = quoted
      return .success(Quote(price: quoted, time: nil, activity: [.number(quoted)]))
    }
  }

  private func source(_ venue: Venue, in report: UnderlyingReport?) throws -> SourceReport {
    try #require(report?.sources.first { $0.name == venue.rawValue })
  }

  @Test(arguments: [[Venue.bitstamp], [.gemini], [.bitstamp, .gemini]])
  func aQuietVenueThatAgreesIsNeverReported(_ quiet: [Venue]) throws {
    var tickers = try Tickers()
    tickers.resting = Set(quiet)
    let rest = tickers.run(seconds: 23)
    tickers.resting = []
    let after = tickers.run(seconds: 1)
    for venue in quiet {
      #expect(try (rest + after).allSatisfy { try source(venue, in: $0).fault == nil })
      #expect(try source(venue, in: rest.last).isOnStandby && source(venue, in: after.last).dropped.isEmpty)
      #expect(rest.last?.indexVenues.contains(venue.rawValue) == false)
      #expect(after.last?.indexVenues.contains(venue.rawValue) == true)
    }
  }

  /// With a vote, these three would hold the median at their price.
  @Test func quietVenuesDoNotMoveTheIndex() throws {
    var tickers = try Tickers()
    tickers.resting = [.kraken, .bitstamp, .gemini]
    tickers.run(seconds: 11)
    tickers.price *= 1.004
    let report = try #require(tickers.run(seconds: 1).last)
    #expect(report.index == tickers.price && report.indexVenues == ["coinbase", "deribit"])
    #expect(try source(.gemini, in: report).isOnStandby)
  }

  @Test func aFrozenVenueIsReportedOnceTheMarketLeavesIt() throws {
    var tickers = try Tickers()
    tickers.resting = [.gemini]
    tickers.run(seconds: 11)
    tickers.price *= 1.006
    let report = try #require(tickers.run(seconds: 1).last)
    #expect(try source(.gemini, in: report).fault?.reason == .stale && report.index == tickers.price)
  }

  @Test func aFrozenVenueIsReportedAfterFiveMinutesWhateverItsPrice() throws {
    var tickers = try Tickers()
    tickers.resting = [.gemini]
    #expect(try source(.gemini, in: tickers.run(seconds: 300).last).fault == nil)
    #expect(try source(.gemini, in: tickers.run(seconds: 1).last).fault?.reason == .stale)
  }

  /// The alert for a single venue counts the sources without a fault.
  @Test func quietVenuesDoNotHideThatOnlyOneVotes() throws {
    var tickers = try Tickers()
    tickers.resting = [.kraken, .bitstamp, .gemini, .deribit]
    let report = try #require(tickers.run(seconds: 15).last)
    #expect(report.sources.filter { $0.fault == nil }.map(\.name) == ["coinbase"])
  }

  @Test func aQuietVenueThatStopsAnsweringIsReported() throws {
    var tickers = try Tickers()
    tickers.resting = [.gemini]
    tickers.run(seconds: 15)
    tickers.down = [.gemini]
    #expect(try source(.gemini, in: tickers.run(seconds: 4).last).fault?.reason == .unreachable)
  }
}
