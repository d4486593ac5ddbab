// A crowd of accounts in the recorded market, which falls by 13 % (BTC) and 22 % (ETH) in six days: every invariant holds, and every
// unit is somebody's (see docs/spec/development/testing.md).

import RandomMarkets
import Clearing
import DevTools
import Primitives
import TestSupport
import Testing

@Suite(
  .enabled(if: TestVolume.isFull && SharedData.optionChains != nil, "runs in the full suite, with NOVATION_SHARED"))
struct RecordedFallTests {
  /// Market seconds in a block of one second: half an hour.
  private static let rate: Int64 = 1_800

  private static let accounts: Int = 1_000

  private static func micro(_ value: Double) -> Int64 { Int64((value * 1e6).rounded()) }

  @Test func everyUnitIsSomebodysThroughTheRecordedFall() throws {
    let recording = try OptionChainReader.read([try #require(SharedData.optionChains)])
    let first = try #require(recording.snapshots.first).time / Duration64.second * Duration64.second
    let last = try #require(recording.snapshots.last).time
    var market = CrowdedMarket(
      seed: 1, accounts: Self.accounts, symbols: recording.symbols, start: first, rate: Self.rate)
    let timeline = PriceTimeline(
      recording, clock: MarketClock(genesis: 0, start: first, rate: Self.rate), earliest: 1)
    var instruments = try ReplayInstruments(recording, terms: recording.symbols.map { UnderlyingTerms(symbol: $0) })
    var snapshots = recording.snapshots[...]
    // And a minute and a half at the last prices, which is what a liquidation takes at most.
    for round in 1...UInt64((last - first) / (Self.rate * Duration64.second)) + 90 {
      let board = timeline.board(in: round)
      var listings: [Listing] = []
      while let next = snapshots.first, next.time <= market.nextTime {
        listings += instruments.listings(for: next)
        snapshots.removeFirst()
      }
      let prices = board.index.enumerated().map { place, price in
        IndexQuote(underlying: UnderlyingID(place), price: Self.micro(price ?? 0))
      }
      let surfaces = board.surfaces.map { surface in
        SurfaceQuote(
          underlying: UnderlyingID(surface.underlying), expiry: surface.expiry, forward: Self.micro(surface.forward),
          volatilities: surface.pillars.map(Self.micro))
      }
      if let fault = market.step(prices, surfaces, listing: listings.filter { $0.instrument.expiry > market.nextTime })
      {
        Issue.record("\(fault)")
        return
      }
    }
    print(market.summary)
    #expect(snapshots.isEmpty && market.report.trades > 10 * Self.accounts && market.report.settled > 1_000)
    #expect(market.report.stages.count > 20 && market.engine.openInterest > 0 && market.residue == 0)
  }
}
