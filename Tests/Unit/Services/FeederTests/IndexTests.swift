import Primitives
import TestSupport
import Testing
import Feeder

@Suite struct IndexTests {
  private static let exact = 0.000_01
  private static let lies = [
    0.001, 0.5, 0.9, 0.98, 0.994, 0.995, 0.997, 0.999, 1.001, 1.003, 1.005, 1.006, 1.05, 1.3, 9,
  ]

  @Test func threeVenuesGiveTheirMedian() {
    var market = Market()
    market.conduct = [.coinbase: .lying(1.001), .kraken: .lying(1.004)]
    market.run(seconds: 3)
    #expect(abs((market.decision?.price ?? 0) - 100_100) < 1)
    #expect(market.decision?.sources.count == 3)
  }

  @Test(arguments: threeVenues) func anOutlierIsDroppedUntilItAgrees(_ liar: Venue) {
    var market = Market.calm()
    market.conduct[liar] = .lying(1.02)
    #expect(market.run(seconds: 20) < Self.exact)
    #expect(market.judge.isOutlier(liar) && market.decision?.sources.contains(liar) == false)
    market.conduct[liar] = .honest
    market.run(seconds: 1)
    #expect(market.decision?.sources.count == 3)
  }

  @Test(arguments: casts, [0, 1, 10]) func oneFailsThenAnotherLies(_ cast: [Venue], pause: Int) {
    for (seed, lie) in Self.lies.enumerated() {
      var market = Market.calm(seed: UInt64(seed))
      market.conduct[cast[0]] = .down
      market.run(seconds: pause)
      market.conduct[cast[1]] = .lying(lie)
      #expect(market.run(seconds: 8) < Self.exact && market.error < Self.exact, "lie \(lie)")
      for move in [1.02, 1.001, 0.997, 0.95, 0.7] {
        market.price *= move
        market.run(seconds: 5)
        #expect(market.error < Self.exact, "lie \(lie), move \(move)")
      }
    }
  }

  @Test(arguments: casts) func oneLiesThenAnotherFails(_ cast: [Venue]) {
    for (seed, lie) in Self.lies.enumerated() {
      var market = Market.calm(seed: UInt64(seed))
      market.conduct[cast[1]] = .lying(lie)
      market.run(seconds: 5)
      market.conduct[cast[0]] = .down
      #expect(market.run(seconds: 8) < Self.exact && market.error < Self.exact, "lie \(lie)")
    }
  }

  /// Until the freeze is noticed, the frozen venue wins the argument against the honest one.
  @Test(arguments: casts) func aFrozenVenueConvictsNobody(_ cast: [Venue]) {
    var market = Market.calm()
    market.conduct = [cast[0]: .frozen, cast[1]: .lying(1.05)]
    market.run(seconds: 2)
    market.price *= 0.98
    market.run(seconds: 14)
    #expect(market.error < Self.exact && market.decision?.sources == [cast[2]])
  }

  @Test(arguments: casts) func aRestlessLiarCannotDisplaceAQuietVenue(_ cast: [Venue]) {
    var market = Market.calm()
    market.conduct[cast[0]] = .down
    market.run(seconds: 5)
    market.conduct[cast[2]] = .frozen
    market.run(seconds: 2)
    market.conduct[cast[1]] = .lying(1.05)
    #expect(market.run(seconds: 30) < Self.exact && market.decision == nil)
    market.conduct[cast[2]] = .honest
    market.run(seconds: 1)
    #expect(market.error < Self.exact)
  }

  @Test func aLoneMoveWaitsAnewAfterEveryAbsence() {
    var judge = IndexJudge(tolerance: 0.005)
    func decide(_ prices: [Venue: Double], at second: Int64) -> Double? {
      judge.decide(prices.mapValues { .fresh(price: $0) }, network: nil, now: second * Duration64.second)?.price
    }
    #expect(decide([.kraken: 100, .deribit: 100], at: 0) == 100)
    #expect(decide([.kraken: 105], at: 1) == nil && decide([:], at: 2) == nil)
    #expect(decide([.kraken: 105], at: 20) == nil && decide([.kraken: 105], at: 23) == 105)
  }

  @Test(arguments: [0, 1, 2], [0.97, 0.6, 1.5]) func aJumpThatAllVenuesShowIsFollowed(down: Int, move: Double) {
    for seed in UInt64(0)..<12 {
      var market = Market.calm(seed: seed)
      for venue in casts[Int(seed) % 6].prefix(down) { market.conduct[venue] = .down }
      market.run(seconds: 5)
      market.price *= move
      market.run(seconds: 1)
      if down == 2, move != 0.97 {
        #expect(market.decision == nil, "one venue alone cannot move the index that far")
      } else {
        #expect(market.error < Self.exact && market.decision?.sources.count == 3 - down)
      }
    }
  }

  @Test(arguments: casts) func aJumpLeavesNoGrudge(_ cast: [Venue]) {
    for seed in UInt64(0)..<8 {
      var market = Market.calm(seed: seed)
      market.conduct[cast[0]] = .down
      market.run(seconds: 5)
      market.price *= 0.97
      market.run(seconds: 1)
      market.conduct[cast[1]] = .lying(1.05)
      #expect(market.run(seconds: 10) < Self.exact && market.error < Self.exact)
    }
  }

  @Test func aDistrustedVenueServesAProbation() {
    var market = Market.calm()
    market.conduct = [.coinbase: .down, .kraken: .lying(1.05)]
    market.run(seconds: 10)
    market.conduct[.kraken] = .honest
    market.run(seconds: 4)
    #expect(market.decision?.sources == [.deribit])
    market.run(seconds: 3)
    #expect(market.decision?.sources == [.deribit, .kraken])
  }

  @Test func aDistrustedVenueIsNotUsedWhenItIsTheLastOne() {
    var market = Market.calm()
    market.conduct = [.coinbase: .down, .kraken: .lying(1.02)]
    market.run(seconds: 10)
    market.conduct[.deribit] = .down
    #expect(market.run(seconds: 120) < Self.exact && market.decision == nil)
  }

  @Test func twoVenuesOverruleTheOneThatWasFollowed() {
    var market = Market.calm()
    market.conduct[.coinbase] = .down
    market.run(seconds: 5)
    // Kraken holds its price while the market falls, which continuity cannot tell from a lie by Deribit.
    market.price *= 0.95
    market.conduct[.kraken] = .lying(1 / 0.95)
    market.run(seconds: 10)
    #expect(market.decision?.sources == [.kraken])
    market.conduct[.coinbase] = .honest
    market.run(seconds: 1)
    #expect(market.error < Self.exact && market.judge.isOutlier(.kraken))
  }

  @Test func nothingIsPublishedWhenTwoVenuesLeaveInOppositeDirections() {
    var judge = IndexJudge(tolerance: 0.005)
    #expect(judge.decide([.kraken: .fresh(price: 100), .deribit: .fresh(price: 100)], network: nil, now: 0) != nil)
    #expect(judge.decide([.kraken: .fresh(price: 102), .deribit: .fresh(price: 98)], network: nil, now: 1) == nil)
    // Returning to the old price does not win the argument later.
    #expect(judge.decide([.kraken: .fresh(price: 100), .deribit: .fresh(price: 98)], network: nil, now: 2) == nil)
    #expect(judge.decide([.kraken: .fresh(price: 98), .deribit: .fresh(price: 98)], network: nil, now: 3)?.price == 98)
  }

  @Test func aSlowDriftMovesTheIndexByAtMostTheToleranceAndThenStopsIt() {
    var market = Market.calm()
    market.conduct[.coinbase] = .down
    for second in 1...200 {
      market.conduct[.kraken] = .lying(1 + 0.000_1 * Double(second))
      #expect(market.run(seconds: 1) <= 0.005)
    }
    #expect(market.decision == nil)
  }

  @Test func aLieDuringTheOthersAbsenceConvictsNobody() {
    var market = Market.calm()
    market.conduct = [.coinbase: .down, .deribit: .down]
    market.run(seconds: 5)
    market.conduct[.kraken] = .lying(1.05)
    market.run(seconds: 5)
    market.network = market.decision?.price
    market.conduct[.deribit] = .honest
    market.run(seconds: 2)
    #expect(market.decision == nil)
  }

  @Test(arguments: casts) func afterARestartTheNetworksIndexDecides(_ cast: [Venue]) {
    var market = Market.calm()
    market.conduct = [cast[0]: .down, cast[1]: .lying(1.05)]
    market.restart()
    #expect(market.run(seconds: 10) == 0 && market.decision == nil)
    market.restart()
    market.network = market.price
    #expect(market.run(seconds: 10) < Self.exact && market.error < Self.exact)
  }

  @Test func aSingleVenueCannotStartAnIndex() {
    var market = Market()
    market.conduct = [.coinbase: .down, .deribit: .down]
    #expect(market.run(seconds: 30) == 0 && market.decision == nil)
  }

  @Test func aQuietMarketIsNotStaleUntilTheLimit() {
    var market = Market.calm()
    market.conduct = [.coinbase: .frozen, .kraken: .frozen, .deribit: .frozen]
    market.run(seconds: 290)
    #expect(market.decision?.sources.count == 3)
    market.run(seconds: 15)
    #expect(market.decision == nil)
  }

  // MARK: Properties

  /// The bound allows for the market's move since a venue was last polled.
  @Test(arguments: TestVolume.first(10, of: UInt64(0)..<40))
  func oneLiarAmongThreeNeverMovesTheIndex(seed: UInt64) {
    var market = Market.calm(seed: seed)
    (market.volatility, market.noise) = (0.000_2, 0.000_1)
    for _ in 0..<100 {
      let size = [0.001, 0.006, 0.05, 0.9][Int(abs(market.draw()) * 3.99)]
      market.conduct[threeVenues[Int(seed % 3)]] = .lying(1 + size * market.draw())
      #expect(market.run(seconds: 1 + Int(abs(market.draw()) * 3)) < 0.001)
      #expect(market.decision != nil)
    }
  }

  @Test(arguments: TestVolume.first(10, of: UInt64(0)..<60))
  func aMovingMarketIsFollowedPastAFailureAndALiar(seed: UInt64) {
    var market = Market.calm(seed: seed)
    let cast = casts[Int(seed % 6)]
    (market.volatility, market.noise) = (0.000_1, 0.000_1)
    market.conduct[cast[0]] = .down
    market.run(seconds: Int(abs(market.draw()) * 20))
    for _ in 0..<30 {
      let draw = market.draw()
      market.conduct[cast[1]] = abs(draw) < 0.3 ? .honest : .lying(1 + draw * draw * draw * 0.5)
      for _ in 0..<4 * (1 + Int(abs(market.draw()) * 10)) {
        market.step()
        #expect(market.error < 0.001)
      }
    }
  }

  /// Venues drift up to 2 % apart while the market falls by up to 1 % a second.
  @Test(arguments: TestVolume.first(10, of: UInt64(0)..<40))
  func aDisorderlyCrashAlwaysHasAnIndexNearTheMarket(seed: UInt64) {
    var market = Market.calm(seed: seed)
    market.noise = 0.01
    for _ in 0..<240 {
      market.price *= 1 - 0.002_5 * abs(market.draw())
      market.step()
      #expect(market.error < 0.025)
    }
    market.noise = 0.000_001
    market.run(seconds: 2)
    #expect(market.error < Self.exact && market.decision?.sources.count == 3)
  }

  @Test(arguments: TestVolume.first(10, of: UInt64(0)..<40))
  func anyHistoryIsForgottenOnceAllVenuesAgree(seed: UInt64) {
    var market = Market.calm(seed: seed)
    for _ in 0..<60 {
      let conducts: [Market.Conduct] = [.honest, .down, .frozen, .lying(1 + market.draw() / 2), .lying(1.003)]
      market.conduct[threeVenues[Int(abs(market.draw()) * 2.99)]] = conducts[Int(abs(market.draw()) * 4.99)]
      market.price *= 1 + market.draw() / 50
      market.run(seconds: Int(abs(market.draw()) * 8))
    }
    market.conduct = [:]
    market.run(seconds: 1)
    #expect(market.error < Self.exact && market.decision?.sources.count == 3)
  }
}
