// Crashes at a round a second. Leveraged accounts are long futures, and their only counterparties hold conversions.

import Clearing
import Foundation
import Primitives
import RandomMarkets
import TestSupport
import Testing

@Suite struct MarketCrashTests {
  private static let folder: String = PackageRoot.shared + "/data/crash-minutes"

  /// The maker bids 0.05 % under the mark, for `depth` lots a second. Each leveraged account holds 100 contracts.
  private func run(_ path: [Price], depth: Quantity, version: ProtocolVersion = newestProtocolVersion)
    -> (sold: Quantity, tornUp: Quantity, defaults: Int)
  {
    let (maker, hedged, leveraged) = (1, [2, 3], 4..<10)
    let market = DefaultMarket(version: version, traders: 10, index: path[0], hasModel: false) {
      $0.insurance = 200 * path[0]
    }
    let (future, strike) = (market.instrument(.future), path[0] / DefaultMarket.usd * DefaultMarket.usd)
    for trader in leveraged {
      market.trade(trader, 100_000, future, with: hedged[trader % 2])
      market.withdraw(trader, leaving: path[0] * Int64(15 + trader))
    }
    for trader in hedged {
      market.trade(trader, 300_000, market.instrument(.call, strike: strike), with: DefaultMarket.bank)
      market.trade(trader, -300_000, market.instrument(.put, strike: strike), with: DefaultMarket.bank)
      market.withdraw(trader, leaving: 5 * market.maintenance(trader))
    }
    for price in path {
      market.run(1, at: price)
      let bid = (price - price / 2_000) / 1_000 * 1_000
      market.act(
        maker, .quote([Quote(instrument: future, bidPrice: bid, bidQuantity: depth, askPrice: 0, askQuantity: 0)]))
    }
    #expect(market.fault == nil)
    var insolvent: Set<AccountID> = []
    for case .liquidation(let turn) in market.events where turn.equity < 0 { insolvent.insert(turn.account) }
    return (market.lots(maker, future), hedged.reduce(600_000) { $0 + market.lots($1, future) }, insolvent.count)
  }

  @Test(arguments: [2, newestProtocolVersion])
  func `A sudden crash tears up no hedged account`(version: ProtocolVersion) {
    let path = (0..<100 as Range<Int64>).map { (7_000 - 400 * min($0, 4)) * DefaultMarket.usd }
    let result = run(path, depth: 10_000, version: version)
    #expect(result.defaults > 2 && (result.tornUp > 0) == (version == 2), "\(result)")
  }

  /// Each bar goes from its open to its high, its low and its close. The accounts open at the first price, and again at one
  /// so much higher that the crash finds them in default.
  @Test(
    .enabled(if: FileManager.default.fileExists(atPath: folder), "no recorded crashes: set NOVATION_SHARED"),
    arguments: ["btc-1m-2020-03-12.csv", "btc-1m-2025-10-10.csv"])
  func recordedCrashTearsUpNoHedgedAccount(file: String) throws {
    var path: [Price] = []
    for line in try String(contentsOfFile: "\(Self.folder)/\(file)", encoding: .utf8).split(separator: "\n").dropFirst()
    {
      let bar = try line.split(separator: ",").dropFirst().map { Price(try #require(Double($0)) * 1e6) }
      for (from, to) in zip(bar, bar.dropFirst()) { path += (0..<20).map { from + (to - from) * $0 / 20 } }
    }
    let (plain, afterGap) = (run(path, depth: 10_000), run([path[0] / 100 * 145] + path.prefix(180), depth: 10_000))
    #expect(plain.tornUp == 0 && afterGap.tornUp == 0 && afterGap.defaults > 0 && afterGap.sold == 600_000)
  }
}
