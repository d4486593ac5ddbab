import Clearing
import Platform
import Primitives
import SmileFit
import TestSupport
import Testing
import Feeder

/// One faulty venue among seven changes nothing, and what happens beyond that.
@Suite struct FaultyVenueTests {
  typealias Conduct = OptionMarket.Conduct

  /// What a fit of 15 strikes can miss a pillar by.
  private static let fitError: Double = 0.001
  private static let tickerFaults: [Conduct] = [.silent, .limited, .slow, .frozen, .price(1.05), .price(0.95)]

  private static func faults(of venue: Venue) -> [Conduct] {
    guard let calendar = OptionMarket.calendars[venue] else { return tickerFaults }
    let lies = TestVolume.choose(quick: [0.2], full: [0.2, -0.2]).flatMap { lie in
      [.volatility(lie), .wings(lie)] + calendar.map { Conduct.volatility(lie, days: $0) }
    }
    return tickerFaults + [.laterForwards(1.05), .laterForwards(0.95)] + lies
  }

  /// The expiries whose line is missing, or outside what honest venues say while the true volatility is within `levels`.
  private func misses(in market: OptionMarket, levels: ClosedRange<Double>) -> [Int64] {
    let surfaces = market.surfaces
    return OptionMarket.listed.filter { days in
      guard let surface = surfaces[days], surface.volatilities.count == FittedSmile.pillars.count else { return true }
      let years = Double(OptionMarket.start + days * Duration64.day - market.now) / Double(365 * Duration64.day)
      let isSmileHonest = zip(FittedSmile.pillars, surface.volatilities).allSatisfy { z, volatility in
        let lowest = OptionMarket.smile(levels.lowerBound - market.spread.volatility, at: z) - Self.fitError
        let highest = OptionMarket.smile(levels.upperBound + market.spread.volatility, at: z) + Self.fitError
        return (lowest...highest).contains(volatility)
      }
      // An honest venue's basis may be off by that of its first expiry, which is a day's carry. Beyond Bybit's last expiry,
      // at 60 days, extrapolation multiplies that.
      let basisError = 1.01 * OptionMarket.carry / 365 * max(1, Double(days) / 60)
      return !isSmileHonest || abs(surface.basis - OptionMarket.carry * years) > basisError
    }
  }

  private func isAt(_ level: Double, _ market: OptionMarket) -> Bool {
    misses(in: market, levels: level...level).isEmpty
  }

  // MARK: One fault

  @Test(arguments: Venue.allCases, TestVolume.first(1, of: UInt64(0)..<6))
  func oneFaultyVenueLeavesEveryLineWithinTheHonestSpread(venue: Venue, seed: UInt64) throws {
    for (number, fault) in Self.faults(of: venue).enumerated() {
      var market = try OptionMarket.calm(seed: 100 * seed + UInt64(number))
      market.conduct[venue] = fault
      market.volatility = 0.63
      for second in 1...45 {
        let before = market.price
        market.price *= 1 + 0.000_5 * market.draw()
        market.step()
        let index = try #require(market.report.index, "\(fault) after \(second) s")
        #expect(abs(index - market.price) <= 2 * market.price * market.spread.price + abs(before - market.price))
        // A venue's last chain keeps its vote until another is 30 s newer.
        let misses = misses(in: market, levels: (second <= 40 ? 0.6 : 0.63)...0.63)
        try #require(misses.isEmpty, "\(fault) after \(second) s: \(misses)")
      }
    }
  }

  @Test(arguments: Venue.allCases, TestVolume.first(1, of: UInt64(0)..<10))
  func aVenueThatIsFaultyFromTheStartIsNeverFollowed(venue: Venue, seed: UInt64) throws {
    for (number, fault) in Self.faults(of: venue).enumerated() {
      var market = try OptionMarket(seed: 100 * seed + UInt64(number), conduct: [venue: fault])
      for second in 1...12 {
        market.step()
        #expect(market.report.index.map { abs($0 / market.price - 1) <= market.spread.price } == true)
        let wrong = Set(misses(in: market, levels: 0.6...0.6)).intersection(market.surfaces.keys)
        try #require(wrong.isEmpty, "\(fault) after \(second) s: \(wrong)")
      }
      #expect(market.report.unpriced == 0, "\(fault)")
    }
  }

  @Test(arguments: Venue.optionVenues) func aLiarIsReportedUntilItAgreesAgain(_ liar: Venue) throws {
    var market = try OptionMarket.calm()
    market.conduct[liar] = .volatility(0.2, days: 30)
    market.run(seconds: 20)
    let others = Venue.optionVenues.filter { $0 != liar }.sorted().map(\.rawValue).joined(separator: ",")
    #expect(market.fault(of: liar.chainName) == .outlier && market.surfaces[1]?.sources == others)
    #expect(market.report.sources.first { $0.name == liar.chainName }?.dropped == [.outlier: 2])
    market.conduct = [:]
    market.run(seconds: 10)
    #expect(market.fault(of: liar.chainName) == nil && market.surfaces[1]?.sources == "bybit,deribit,okx")
    #expect(market.report.lines.first?["sources"] == "bitstamp,coinbase,gemini,kraken")
  }

  @Test(arguments: [(0.03, 0.03), (-0.03, -0.03), (0.12, 0)])
  func theOnlyVenueThatListsAnExpiryCountsWhileItIsNearTheOthers(premium: Double, published: Double) throws {
    var market = try OptionMarket(conduct: [.okx: .volatility(premium, days: 21)])
    market.run(seconds: 12)
    let volatility = try #require(market.surfaces[21]).volatilities[4]
    #expect(abs(volatility - 0.6 - published) <= market.spread.volatility + Self.fitError)
  }

  @Test(arguments: [0.9, 0.993, 1.007, 1.03]) func aDollarCoinOffItsPegDoesNotReachTheForwards(factor: Double) throws {
    var market = try OptionMarket.calm()
    market.conduct = [.deribit: .limited, .okx: .limited, .bybit: .price(factor)]
    market.run(seconds: 45)
    if abs(factor - 1) < 0.01 {
      #expect(Set(misses(in: market, levels: 0.6...0.6)).isSubset(of: [360]) && market.fault(of: "bybit-chain") == nil)
    } else {
      #expect(market.surfaces.isEmpty && market.fault(of: "bybit-chain") == .outlier)
    }
  }

  @Test func aVenueWithoutAnIndexCannotShiftTheForwardsEither() throws {
    var market = try OptionMarket.calm()
    market.conduct = [.deribit: .limited, .bybit: .limited, .okx: .price(1.008)]
    market.run(seconds: 45)
    #expect(misses(in: market, levels: 0.6...0.6) == [360] && market.surfaces[1]?.sources == "okx")
  }

  // MARK: Two option venues

  @Test(arguments: [true, false], [Conduct.volatility(0.2), .volatility(-0.2), .wings(0.2), .laterForwards(1.05)])
  func ofTwoVenuesTheOneThatJumpedAwayIsLeftOut(liesFirst: Bool, lie: Conduct) throws {
    var market = try OptionMarket.calm()
    market.conduct = liesFirst ? [.okx: lie] : [.bybit: .silent]
    market.run(seconds: 35)
    market.conduct = [.okx: lie, .bybit: .silent]
    for _ in 0..<40 {
      market.step()
      try #require(isAt(0.6, market))
    }
  }

  @Test(arguments: [Venue?.none, .deribit, .okx, .bybit], TestVolume.first(2, of: UInt64(0)..<10))
  func aJumpOfAllVolatilitiesIsFollowed(silent: Venue?, seed: UInt64) throws {
    var market = try OptionMarket.calm(seed: seed)
    if let silent { market.conduct[silent] = .silent }
    market.run(seconds: 35)
    market.volatility = 0.9
    for _ in 0..<10 {
      market.step()
      #expect(market.report.unpriced == 0)
    }
    #expect(isAt(0.9, market))
  }

  @Test(arguments: 2...newestProtocolVersion)
  func twoVenuesThatNothingDecidesBetweenStopTheSurfacesOnlyIfTheEngineCarriesThem(version: ProtocolVersion) throws {
    var market = try OptionMarket(conduct: [.bybit: .limited, .okx: .volatility(0.2)])
    market.version = version
    market.run(seconds: 12)
    #expect(market.report.lines.first?["price"] != nil)
    #expect(market.fault(of: "okx-chain") == .outlier && market.fault(of: "deribit-chain") == .outlier)
    // OKX lists nothing near 360 days, so it cannot contradict Deribit there.
    #expect(version >= 5 ? Array(market.surfaces.keys) == [360] : isAt(0.6, market))
  }

  // MARK: One option venue, or none

  @Test func venuesThatAllAnswerSlowlyLeaveNoGap() throws {
    var market = try OptionMarket.calm()
    for venue in Venue.optionVenues { market.conduct[venue] = .slow }
    for _ in 0..<40 {
      market.step()
      try #require(market.surfaces.count == OptionMarket.listed.count)
      #expect(market.surfaces.values.allSatisfy { $0.age <= 20 * Duration64.second })
    }
  }

  @Test func aVenueThatSawAJumpJustAfterTheOthersStoppedIsFollowed() throws {
    var market = try OptionMarket.calm()
    market.conduct = [.deribit: .silent, .bybit: .silent]
    market.volatility = 0.9
    market.run(seconds: 45)
    // On its own, OKX cannot price four times its longest expiry.
    #expect(misses(in: market, levels: 0.9...0.9) == [360] && market.surfaces[360] == nil)
    #expect(market.surfaces[1]?.sources == "okx")
  }

  @Test func aVenueThatWasOutvotedIsNotFollowedWhenItIsTheLastOne() throws {
    var market = try OptionMarket.calm()
    market.conduct = [.okx: .volatility(0.2)]
    market.run(seconds: 25)
    market.conduct = [.okx: .volatility(0.2), .deribit: .limited, .bybit: .limited]
    market.run(seconds: 10)
    #expect(isAt(0.6, market))
    for seconds in [11, 584] {
      market.run(seconds: seconds)
      #expect(market.surfaces.isEmpty && market.report.lines.count == 1)
    }
  }

  @Test func twoVenuesThatWereOutvotedCountAgainOnceTheyAgree() throws {
    var market = try OptionMarket.calm()
    market.conduct = [.okx: .volatility(0.2), .bybit: .volatility(-0.2)]
    market.run(seconds: 25)
    market.conduct[.deribit] = .limited
    market.run(seconds: 605)
    #expect(market.surfaces.isEmpty)
    market.conduct = [.deribit: .limited]
    market.run(seconds: 10)
    #expect(isAt(0.6, market) && market.surfaces[1]?.sources == "bybit,okx")
  }

  @Test(arguments: [(Conduct.silent, 0), (.limited, 0), (.frozen, 0), (.frozenVolatilities, 300)])
  func whenEveryOptionVenueStopsTheSurfacesEndButTheIndexGoesOn(fault: Conduct, unnoticedFor: Int) throws {
    var market = try OptionMarket.calm()
    for venue in Venue.optionVenues { market.conduct[venue] = fault }
    market.run(seconds: unnoticedFor + 21)
    #expect(market.report.unpriced == OptionMarket.listed.count && market.report.surfaceAgeSeconds == nil)
    market.run(seconds: 10)
    #expect(Venue.optionVenues.allSatisfy { market.fault(of: $0.chainName) != nil })
    #expect(market.report.lines.count == 1 && market.report.lines[0]["sources"] == "bitstamp,coinbase,gemini,kraken")
    market.conduct = [:]
    market.run(seconds: 10)
    #expect(isAt(0.6, market))
  }
}
