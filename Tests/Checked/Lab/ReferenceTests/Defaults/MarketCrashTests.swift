// Crashes at a round a second. Leveraged accounts are long futures, and their only counterparties hold conversions.

import Clearing
import Foundation
import Primitives
import RandomMarkets
import TestSupport
import Testing

@Suite struct MarketCrashTests {
  private static let folder: String = PackageRoot.shared + "/data/crash-minutes"
  private static let recordedCrashes = ["btc-1m-2020-03-12.csv", "btc-1m-2025-10-10.csv"]
  private static let needsRecordedCrashes = ConditionTrait.enabled(
    if: FileManager.default.fileExists(atPath: folder), "no recorded crashes: set NOVATION_SHARED")
  private static let sudden: [Price] = (0..<100 as Range<Int64>).map { (7_000 - 400 * min($0, 4)) * DefaultMarket.usd }

  private struct Outcome {
    var sold: Quantity
    var tornUp: Quantity
    var defaults: Int
    /// The least that a hedged account has kept of its equity, in percent.
    var kept: Int64
    /// What the insolvent accounts owed when they were found, and what the insurance fund and the winners have paid.
    var debt: Amount
    var cost: Amount
  }

  /// The maker bids 0.05 % under the mark, for `depth` lots a second. Each leveraged account holds 100 contracts.
  /// Each hedged account also holds `dust` lots of another call.
  private func run(
    _ path: [Price], depth: Quantity, dust: Quantity = 0, version: ProtocolVersion = newestProtocolVersion
  ) -> Outcome {
    let (maker, hedged, leveraged) = (1, [2, 3], 4..<10)
    let market = DefaultMarket(traders: 10, index: path[0], hasModel: false, version: version) {
      $0.insurance = 200 * path[0]
    }
    market.liftGapAllowance()
    let (future, strike) = (market.instrument(.future), path[0] / DefaultMarket.usd * DefaultMarket.usd)
    for trader in leveraged {
      market.trade(trader, 100_000, future, with: hedged[trader % 2])
      market.withdraw(trader, leaving: path[0] * Int64(15 + trader))
    }
    for trader in hedged {
      market.trade(trader, 300_000, market.instrument(.call, strike: strike), with: DefaultMarket.bank)
      market.trade(trader, -300_000, market.instrument(.put, strike: strike), with: DefaultMarket.bank)
      if dust > 0 {
        let otherCall = market.instrument(.call, strike: strike + 1_000 * DefaultMarket.usd)
        market.trade(trader, dust, otherCall, with: DefaultMarket.bank)
      }
      market.withdraw(trader, leaving: 5 * market.maintenance(trader))
    }
    let equities = hedged.map(market.equity)
    for price in path {
      market.run(1, at: price)
      let bid = (price - price / 2_000) / 1_000 * 1_000
      market.act(
        maker, .quote([Quote(instrument: future, bidPrice: bid, bidQuantity: depth, askPrice: 0, askQuantity: 0)]))
    }
    #expect(market.fault == nil)
    var (debts, cost) = ([AccountID: Amount](), market.cost)
    for case .liquidation(let turn) in market.events.reversed() where turn.equity < 0 {
      debts[turn.account] = -turn.equity
    }
    for case .waterfall(_, 7..., _, let amount) in market.events { cost += amount }
    let sold = market.lots(maker, future)
    return Outcome(
      sold: sold, tornUp: leveraged.reduce(600_000 - sold) { $0 - market.lots($1, future) }, defaults: debts.count,
      kept: zip(hedged, equities).map { 100 * market.equity($0) / $1 }.min() ?? 0,
      debt: debts.values.reduce(0, +), cost: cost)
  }

  /// A debtor is closed at once, so only the depth of that block prevents a tear-up.
  private func expectCheapClosing(_ path: [Price]) {
    let thin = run(path, depth: 10_000)
    #expect(thin.defaults > 0 && thin.sold >= 10_000 && thin.cost <= 2 * thin.debt && thin.kept > 0, "\(thin)")
    let deep = run(Array(path.prefix(10)), depth: 600_000)
    #expect(deep.sold > 0 && deep.tornUp == 0 && deep.cost <= 2 * deep.debt, "\(deep)")
  }

  @Test func `STOP-4, STOP-5: a sudden crash costs at most twice its debts, and takes the bids first`() {
    expectCheapClosing(Self.sudden)
  }

  /// Each bar goes from its open to its high, its low and its close.
  private func recordedPath(in file: String) throws -> [Price] {
    var path: [Price] = []
    for line in try String(contentsOfFile: "\(Self.folder)/\(file)", encoding: .utf8).split(separator: "\n").dropFirst()
    {
      let bar = try line.split(separator: ",").dropFirst().map { Price(try #require(Double($0)) * 1e6) }
      for (from, to) in zip(bar, bar.dropFirst()) { path += (0..<20).map { from + (to - from) * $0 / 20 } }
    }
    return path
  }

  /// The accounts open at a price so much higher that the crash finds them in default.
  private func afterGap(_ path: [Price]) -> [Price] { [path[0] / 100 * 145] + path.prefix(180) }

  @Test(needsRecordedCrashes, arguments: recordedCrashes)
  func recordedCrashRuinsNoHedgedAccount(file: String) throws {
    let path = try recordedPath(in: file)
    for depth in TestVolume.first(1, of: [10_000, 100] as [Quantity]) {
      let result = run(path, depth: depth)
      #expect(result.tornUp == 0 || depth < 10_000, "\(result)")
      #expect(result.defaults == 0 && result.kept >= 100, "\(result)")
    }
    expectCheapClosing(afterGap(path))
  }

  @Test(needsRecordedCrashes, arguments: recordedCrashes)
  func recordedCrashLeavesNoMoreDebtThanTheVersionBefore(file: String) throws {
    let path = try recordedPath(in: file)
    let crashes: [([Price], Quantity)] = [(afterGap(path), 10_000), (path, 100), (afterGap(path), 100), (path, 10_000)]
    for (prices, depth) in TestVolume.first(2, of: crashes) {
      let before = run(prices, depth: depth, version: newestProtocolVersion - 1)
      let now = run(prices, depth: depth)
      #expect(now.debt <= before.debt && now.cost <= before.cost, "\(depth): \(now), but before \(before)")
    }
  }

  @Test(needsRecordedCrashes, arguments: recordedCrashes)
  func recordedCrashCostsHedgedAccountsLittle(file: String) throws {
    let path = try recordedPath(in: file)
    let crashes: [([Price], Quantity)] = [(path, 100), (afterGap(path), 10_000), (path, 10_000)]
    for (prices, depth) in TestVolume.first(2, of: crashes) {
      for dust in TestVolume.first(1, of: [10, 0] as [Quantity]) {
        let result = run(prices, depth: depth, dust: dust)
        #expect(result.kept >= 99 && result.cost <= 2 * result.debt, "\(depth), \(dust): \(result)")
      }
    }
  }
}
