// A crowd in a market that loses 30 % while volatility doubles (see docs/spec/development/testing.md).

import RandomMarkets
import Clearing
import Ledger
import Primitives
import Testing

@Suite struct FallingMarketTests {
  /// 2026-01-05 08:00 UTC, and an hour a block.
  private static let start: Timestamp = 1_767_600_000 * Duration64.second
  private static let expiries = [2, 5, 9].map { start + $0 * Duration64.day }

  private static var listings: [Listing] {
    var listings: [Listing] = []
    func list(_ kind: InstrumentKind, _ expiry: Timestamp, _ strike: Int64) {
      let id = InstrumentID(underlying: 0, kind: kind, expiry: expiry, strike: strike * 1_000_000)
      listings.append(
        Listing(instrument: id ?? InstrumentID(raw: 0), tick: kind == .future ? 500_000 : 1_000_000, lot: 1))
    }
    for expiry in expiries {
      list(.future, expiry, 0)
      for strike in stride(from: 60_000 as Int64, through: 120_000, by: 5_000) {
        for kind in [InstrumentKind.call, .put] { list(kind, expiry, strike) }
      }
    }
    return listings
  }

  /// From the 40th block on, every fourth one falls a step and has more volatility.
  private static func prices(_ block: Int, in steps: Int, at now: Timestamp) -> ([IndexQuote], [SurfaceQuote]) {
    let fallen = Int64(min(steps, max(0, (block - 36) / 4)) * 1_000 / steps)
    let index = (100_000 - 30 * fallen + Int64(block * 37 % 101)) * 1_000_000
    let smile: [Int64] = [300_000, 180_000, 90_000, 30_000, 0, 20_000, 60_000, 120_000, 200_000]
    let surfaces = expiries.filter { $0 > now }.map { expiry in
      SurfaceQuote(
        underlying: 0, expiry: expiry, forward: index, volatilities: smile.map { 500_000 + 500 * fallen + $0 })
    }
    return ([IndexQuote(underlying: 0, price: index)], surfaces)
  }

  /// In fifteen steps nobody owes anything that his own money does not pay; in one some become insolvent, and the
  /// waterfall pays for them.
  @Test(arguments: [15, 1])
  func `A crowd loses 30 %: every invariant, and every unit is somebody's`(steps: Int) {
    var market = CrowdedMarket(seed: 1, accounts: 120, symbols: ["BTC"], start: Self.start, rate: 3_600)
    for block in 0..<240 {
      let (prices, surfaces) = Self.prices(block, in: steps, at: market.nextTime)
      if let fault = market.step(prices, surfaces, listing: block == 0 ? Self.listings : []) {
        Issue.record("\(fault)")
        return
      }
    }
    print("a fall of 30 % in \(steps) steps: \(market.summary)")
    #expect(market.report.trades > 1_000 && market.report.settled > 500 && market.report.stages.count > 10)
    #expect(market.report.stages.values.contains(.insolvent) == (steps == 1))
    #expect(market.report.layers.isEmpty == (steps > 1))
    // Everything has expired, and nothing is left between the accounts.
    #expect(market.engine.openInterest == 0 && market.engine.defaults.liquidations.count == 0 && market.residue == 0)
  }
}
