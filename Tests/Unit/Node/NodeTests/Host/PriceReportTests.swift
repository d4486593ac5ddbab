// What a node tells about the sources of its prices and the age of its surfaces.

import APIModel
import Clearing
import Node
import Primitives
import Testing

private let now: Timestamp = 1_774_598_400 * Duration64.second

@Suite struct LineSourcesTests {
  private static let index: String = #""price": 1"#
  private static let surface: String =
    #""expiry": "2026-03-28", "forward": 1, "volatilities": [1, 1, 1, 1, 1, 1, 1, 1, 1]"#

  private func line(_ members: String...) -> [UInt8] {
    Array(#"{"underlying": "BTC", "time": 2, \#(members.joined(separator: ", "))}"#.utf8)
  }

  private func parse(_ line: [UInt8]) throws -> TimedQuote {
    try ObservationLine.parse(line, underlyings: [UnderlyingTerms(symbol: "BTC")])
  }

  @Test func aLineNamesItsSourcesAndTheTimeOfItsChain() throws {
    let index = line(Self.index, #""sources": "Kraken, coinbase,kraken,""#)
    #expect(try parse(index).sources == ["coinbase", "kraken"])
    let surface = line(Self.surface, #""sources": "okx""#, #""surfaceTime": "1970-01-01T00:00:01Z""#)
    #expect(try parse(surface).sources == ["okx"] && parse(surface).surfaceTime == Duration64.second)
    #expect(ObservationLine.unusedKeys(in: index) == [] && ObservationLine.unusedKeys(in: surface) == [])
  }

  @Test func onlyASurfaceCanHaveNoLiveSource() throws {
    #expect(try parse(line(Self.surface, #""sources": """#)).sources == [])
    #expect(try parse(line(Self.index, #""sources": """#)).sources == nil)
  }

  @Test func atMostEightNamesAreKept() throws {
    let names = (10..<40).map { "v\($0)" }
    #expect(
      try parse(line(Self.index, #""sources": "\#(names.joined(separator: ","))""#)).sources == Array(names[..<8]))
  }

  @Test(arguments: [
    "true", "-7", "1e30", "[]", #"["kraken"]"#, #"{"a": 1}"#, #""kraken,<b>""#, #""kraken,a b""#, #""a\"b""#,
    #""\u001b[31m""#, #""a\nb""#, #""kr\u00e4ken""#, "\"\(String(repeating: "x", count: 25))\"",
  ]) func anyOtherValueIsIgnoredAndTheLineAccepted(value: String) throws {
    for prices in [Self.index, Self.surface] {
      let odd = line(prices, #""sources": \#(value)"#, #""surfaceTime": \#(value)"#)
      #expect(try parse(odd) == parse(line(prices)))
      #expect(ObservationLine.unusedKeys(in: odd) == ["sources", "surfaceTime"])
    }
  }
}

@Suite struct PriceReportTests {
  private static let carrySeconds: Int64 = 21_600

  private func feed(_ origin: SurfaceOrigin, ageSeconds: Int64) -> FeedView {
    var feed = FeedView(
      underlying: "BTC", expiry: now + Duration64.day, round: 1, time: now, price: 1, volatilities: [],
      confidence: 1_000_000, priceRange: 0, nextPriceRange: 0)
    feed.origin = origin
    feed.observedAt = now - ageSeconds * Duration64.second
    return feed
  }

  private func quote(_ feed: FeedKey, _ sources: [String]?, chainAgeSeconds: Int64? = nil) -> TimedQuote {
    TimedQuote(
      feed: feed, price: 1, volatilities: [], time: now, sources: sources,
      surfaceTime: chainAgeSeconds.map { now - $0 * Duration64.second })
  }

  /// The surfaces are those of BTC. ETH has none.
  private func report(
    _ feeds: [FeedView] = [], quotes: [TimedQuote] = [], condition: UnderlyingStatus.Condition = .open
  ) -> PriceReport {
    let surface = PriceReport.surface(of: feeds, carrySeconds: Self.carrySeconds, now: now)
    let market = [("BTC", surface), ("ETH", nil)].map { name, surface in
      UnderlyingStatus(
        name: name, condition: condition, priceAgeSeconds: 0, fedValidators: 4, warning: nil, surface: surface)
    }
    return PriceReport(market, quotes: quotes, now: now)
  }

  @Test func aHealthyMarketNamesItsSourcesWithoutAWarning() {
    let quotes = [
      quote(FeedKey(0), ["coinbase", "kraken"]), quote(FeedKey(0, 1), ["deribit", "okx"], chainAgeSeconds: 2),
      quote(FeedKey(0, 2), ["deribit", "okx"], chainAgeSeconds: 9),
    ]
    let report = report([feed(.observed, ageSeconds: 1)], quotes: quotes)
    #expect(report.warnings == [])
    #expect(
      report.underlyings.map(\.priceSummary) == [
        "index from coinbase, kraken; options from deribit, okx, 9 s old; surface observed 1 s ago", nil,
      ])
  }

  @Test func aFeederThatNamesNoSourcesGetsNoWarning() {
    let report = report(quotes: [quote(FeedKey(0), nil), quote(FeedKey(0, 1), nil)])
    #expect(report.warnings == [] && report.underlyings.allSatisfy { $0.feeder == nil })
  }

  @Test func theIndexAndTheOptionsAreWarnedOfSeparately() {
    let released = [quote(FeedKey(0, 1), ["deribit"]), quote(FeedKey(1, 1), ["deribit"])]
    #expect(report(quotes: released).warnings == ["BTC and ETH have only one option source at this validator: deribit"])
    #expect(
      report(quotes: [quote(FeedKey(1), ["kraken"]), quote(FeedKey(1, 1), [])]).warnings == [
        "ETH has only one index source at this validator: kraken",
        "ETH has no live option source at this validator, whose feeder repeats the last volatilities",
      ])
  }

  @Test func namesLapseWithTheirLine() throws {
    var judge = FeedJudge()
    var line = quote(FeedKey(0), ["kraken"])
    line.price = 1_000_000
    try judge.take(line, reference: nil, isListed: true, now: now)
    #expect(report(quotes: judge.fresh(now: now)).warnings.count == 1)
    #expect(report(quotes: judge.fresh(now: now + FeedJudge.freshFor + 1)).underlyings[0].feeder == nil)
  }

  @Test(arguments: [(Timestamp.max, 0), (.min, .max / Duration64.second)] as [(Timestamp, Int64)])
  func anAbsurdTimeOfAChainIsCutOff(time: Timestamp, ageSeconds: Int64) {
    var line = quote(FeedKey(0, 1), nil)
    line.surfaceTime = time
    #expect(report(quotes: [line]).underlyings[0].feeder?.surfaceAgeSeconds == ageSeconds)
  }

  @Test func `CARRY-2: a carried surface is as old as its last observed round`() {
    let feeds = [feed(.observed, ageSeconds: 0), feed(.carried, ageSeconds: 720)]
    let carried = report(feeds)
    let surface = carried.underlyings[0].surface
    #expect(surface?.ageSeconds == 720 && surface?.carryLeftSeconds == 20_880)
    #expect(surface?.expiries == 2 && surface?.carriedExpiries == 1 && surface?.overdueExpiries == 0)
    #expect(carried.underlyings[0].priceSummary == "surface carried, last observed 12 min ago")
    #expect(
      carried.warnings == [
        "BTC has a carried surface in 1 of 2 expiries: no forward or volatilities for 12 min, so new option risk needs "
          + "25 % more margin, and is refused in 5 h 48 min; check the feeders' option venues"
      ])
    for condition in [UnderlyingStatus.Condition.unknown, .stale] {
      #expect(report(feeds, condition: condition).warnings == [])
    }
  }

  @Test func `CARRY-4: the warning sharpens an hour before a surface is overdue, and again when it is`() {
    func warning(_ origin: SurfaceOrigin, _ ageSeconds: Int64) -> String {
      report([feed(origin, ageSeconds: ageSeconds)]).warnings.joined()
    }
    #expect(warning(.carried, 18_000).hasPrefix("BTC has a carried surface: "))
    #expect(warning(.carried, 18_001).hasPrefix("BTC has a nearly overdue surface: "))
    #expect(
      warning(.overdue, 25_200).hasPrefix(
        "BTC has an overdue surface: no forward or volatilities for 7 h, so new option risk is refused;"))
  }

  @Test func anEarlierVersionHasAnAgeButNoLimit() {
    let surface = PriceReport.surface(of: [feed(.observed, ageSeconds: 90)], carrySeconds: nil, now: now)
    #expect(surface?.ageSeconds == 90 && surface?.carryLeftSeconds == nil)
  }
}
