import Primitives
import TestSupport
import Testing
import Feeder

/// The index of four independent venues, with Deribit's on standby.
@Suite struct FiveVenueIndexTests {
  private static let exact: Double = 0.000_01
  private static let independent: [Venue] = [.coinbase, .kraken, .bitstamp, .gemini]

  private func calm(seed: UInt64 = 1) -> Market { Market.calm(seed: seed, venues: Venue.indexVenues) }

  @Test func deribitVotesOnlyWhileFewerThanThreeOthersAnswer() {
    var market = calm()
    #expect(market.decision?.sources == Set(Self.independent) && market.decision?.standby == [.deribit])
    market.conduct[.gemini] = .down
    market.run(seconds: 5)
    #expect(market.decision?.sources == [.coinbase, .kraken, .bitstamp])
    market.conduct[.kraken] = .down
    market.run(seconds: 5)
    #expect(market.decision?.sources == [.coinbase, .bitstamp, .deribit] && market.decision?.standby == [])
  }

  @Test func aLiarGainsNothingFromDeribitRepeatingItsPrice() {
    var market = calm()
    market.conduct = [.gemini: .down, .coinbase: .lying(1.05), .deribit: .lying(1.05)]
    #expect(market.run(seconds: 20) < Self.exact && market.decision?.sources == [.kraken, .bitstamp])
    #expect(market.judge.isOutlier(.deribit) && market.decision?.standby == [])
  }

  @Test(arguments: [0.9, 1.05, 1.1]) func twoVenuesThatStartLyingInTurnAreBothLeftOut(second: Double) {
    var market = calm()
    market.conduct[.coinbase] = .lying(1.05)
    market.run(seconds: 5)
    market.conduct[.gemini] = .lying(second)
    #expect(market.run(seconds: 20) < Self.exact && market.decision?.sources == [.kraken, .bitstamp])
  }

  @Test(arguments: [Market.Conduct.honest, .down, .frozen, .lying(1.05)], [0.97, 0.6, 1.5])
  func aJumpIsFollowedWithinASecond(conduct: Market.Conduct, move: Double) {
    for seed in UInt64(0)..<10 {
      var market = calm(seed: seed)
      market.conduct[Venue.indexVenues[Int(seed % 5)]] = conduct
      market.run(seconds: 5)
      market.price *= move
      market.run(seconds: 1)
      #expect(market.error < Self.exact, "seed \(seed)")
    }
  }

  /// Whatever has happened before, four prices with one lie among them give an index within the other three.
  @Test(arguments: TestVolume.first(10, of: UInt64(0)..<100)) func theIndexStaysWithinTheHonestPrices(seed: UInt64)
    throws
  {
    var random = SeededRandom(seed: seed)
    var judge = IndexJudge(tolerance: 0.005)
    for second in Int64(0)..<200 {
      let spread = [0.001, 0.006, 0.02, 0.2][Int(random.below(4))]
      let prices = Self.independent.map { _ in 100 * (1 + spread * Double(random.below(1000)) / 1000) }
      let readings = Dictionary(uniqueKeysWithValues: zip(Self.independent, prices.map(QuoteBoard.Reading.fresh)))
      let decision = judge.decide(readings, network: nil, now: second * Duration64.second)
      let sorted = prices.sorted()
      #expect((sorted[1]...sorted[2]).contains(try #require(decision).price))
    }
  }

  @Test(arguments: TestVolume.first(10, of: UInt64(0)..<40)) func anyHistoryIsForgottenOnceAllAgree(seed: UInt64) {
    var market = calm(seed: seed)
    for _ in 0..<60 {
      let conducts: [Market.Conduct] = [.honest, .down, .frozen, .lying(1 + market.draw() / 2), .lying(1.003)]
      market.conduct[market.venues[Int(abs(market.draw()) * 4.99)]] = conducts[Int(abs(market.draw()) * 4.99)]
      market.price *= 1 + market.draw() / 50
      market.run(seconds: Int(abs(market.draw()) * 8))
    }
    market.conduct = [:]
    market.run(seconds: 1)
    #expect(market.error < Self.exact && market.decision?.sources.count == 4 && market.decision?.standby == [.deribit])
  }
}
