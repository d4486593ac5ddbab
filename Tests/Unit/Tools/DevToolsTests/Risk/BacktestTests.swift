// The margin backtest on paths with known losses, and the file of portfolios.

import DevTools
import Primitives
import Testing

@Suite struct BacktestTests {
  private let header: String = "portfolio,kind,days,strike,quantity\n"

  private func run(
    _ path: [(hour: Int64, index: Double)], _ portfolios: [ModelPortfolio] = ModelPortfolio.standard,
    version: ProtocolVersion = newestProtocolVersion
  ) throws -> BacktestReport {
    let recording = Recording(symbols: ["BTC"], snapshots: path.map { FlatMarket.snapshot($0.index, hour: $0.hour) })
    return try Backtest.run(recording, portfolios: portfolios, version: version)
  }

  private func portfolios(_ rows: String) throws -> [ModelPortfolio] {
    let scratch = try ScratchDirectory()
    return try withExtendedLifetime(scratch) { try ModelPortfolio.read(try scratch.write("f", header + rows)) { _ in } }
  }

  @Test func theWorstLossWithinTheDayCounts() throws {
    let report = try run([(0, 100_000), (12, 70_000), (24, 100_000)], portfolios("a,future,30,,1"))
    #expect([report.windows, report.trials, report.breaches] == [2, 1, 1])
    #expect(report.coverage == 0)
    // The margin is 18 % for the price range, 1 % for delta and 50 USD for size.
    let loss = report.worstLossOverMargin * 19_050
    #expect(abs(loss - 30_000) < 1)
    #expect(report.inconclusive == 1 && !report.isUpperBound)
  }

  /// Holds a long future through prices at these minutes.
  private func hold(
    _ path: [(minute: Int64, index: Double)], symbols: [String] = ["BTC"],
    edit: (inout [MarketSnapshot]) -> Void = { _ in }
  ) throws -> BacktestReport {
    var snapshots = path.map { FlatMarket.snapshot($0.index, hour: $0.minute / 60) }
    for place in path.indices { snapshots[place].time += path[place].minute % 60 * Duration64.minute }
    edit(&snapshots)
    return try Backtest.run(
      Recording(symbols: symbols, snapshots: snapshots), portfolios: portfolios("a,future,30,,1"),
      version: newestProtocolVersion)
  }

  @Test(arguments: [70_000.0, 140_000.0]) func aSpikeBetweenTwoOpeningsCounts(to index: Double) throws {
    #expect(try hold([(0, 100_000), (10, index), (20, 100_000), (1_440, 100_000)]).breaches > 0)
  }

  @Test(arguments: [false, true]) func aLegWhoseQuotesVanishOrFreezeFollowsTheIndex(freezes: Bool) throws {
    let report = try hold([(0, 100_000), (720, 70_000), (1_440, 100_001)]) {
      if freezes { $0[1].expiries[1].forward = 100_000 } else { $0[1].expiries = [] }
    }
    #expect([report.trials, report.breaches] == [1, 1])
    #expect(
      report.notes.contains { $0.hasPrefix("BTC a: left out of 1 of 2 windows, because the files have a fitting") })
  }

  @Test(arguments: ["(1.5)", "1.5-"]) func anAccountantsNegativeIsAShortLeg(quantity: String) throws {
    let report = try run([(0, 100_000), (24, 150_000)], portfolios("a,future,30,,\(quantity)"))
    #expect(report.breaches == 1)
    #expect(throws: (any Error).self) { try portfolios("a,future,30,,(-1.5)") }
  }

  @Test func onlyAnExpiryThatNoSnapshotHasIsCalledLacking() throws {
    let report = try run([(0, 100_000), (24, 99_000)], portfolios("near,future,30,,1\nfar,future,3000,,1"))
    #expect(report.untested.map(\.reason) == ["the chains lack the expiries that it needs"])
  }

  @Test(arguments: [60, 1_440] as [Int64], [false, true])
  func aFrozenFeedGivesNoCoverage(minutes: Int64, indexMoves: Bool) throws {
    let report = try hold([(0, 100_000), (minutes, 100_000)]) { if indexMoves { $0[1].index = [100_010] } }
    #expect([report.trials, report.inconclusive] == [0, 1])
    #expect(report.portfolios.isEmpty)
    #expect(report.coverage == 0 && !report.isUpperBound)
    #expect(report.untested.map(\.reason) == ["its prices are frozen"])
  }

  @Test(arguments: [(180, 2), (181, 1)] as [(Int64, Int)])
  func aWindowWithAFreezeOfOverThreeHoursDoesNotCount(minutes: Int64, trials: Int) throws {
    let report = try hold([(0, 100_000), (600, 99_000), (600 + minutes, 99_000), (1_440, 98_000), (2_880, 97_000)])
    #expect([report.trials, report.breaches] == [trials, 0])
  }

  @Test func anotherUnderlyingFillsNoGap() throws {
    let report = try hold([(0, 100_000), (1_440, 1), (2_880, 50_000), (4_320, 50_001)], symbols: ["BTC", "ETH"]) {
      for place in $0.indices { $0[place].index.append(3_000) }
      $0[1].index[0] = nil
      $0[1].expiries = []
    }
    #expect(report.gaps.map(\.move) == [-0.5])
    #expect([report.trials, report.breaches] == [2, 1])
    #expect(report.untested.map(\.underlying) == ["ETH"])
  }

  @Test func aWindowLastsTheWholeDayWhereItCan() throws {
    let report = try run([(0, 100_000), (23, 89_000), (26, 78_000)], portfolios("a,future,30,,1"))
    #expect([report.trials, report.breaches] == [1, 1])
    #expect(try hold([(0, 100_000), (60, 99_000)]).isUpperBound)
  }

  @Test func interpolatingASettlementHidesNoBreach() throws {
    #expect(try run([(0, 100_000), (24, 60_000)], portfolios("a,future,0,,1")).breaches == 1)
  }

  @Test func emptyAndRepeatedPortfoliosStayOutOfTheTotals() throws {
    let rows = "a,future,30,,1\nb,future,30,,1\nc,future,30,,1\nc,future,30,,-1"
    let report = try run([(0, 100_000), (24, 99_000)], portfolios(rows))
    #expect([report.portfolios.count, report.trials] == [3, 1])
  }

  @Test func anExpiredLegKeepsItsSettlementValue() throws {
    let report = try run([(0, 100_000), (24, 88_000)], portfolios("a,future,0,,1"))
    let loss = report.worstLossOverMargin * (try #require(Double(report.portfolios[0].meanMargin)))
    #expect(abs(loss - 1_000) < 0.01)
  }

  @Test(arguments: [(98_000.0, "long future + 4 puts 0d"), (102_000.0, "long 102% straddle 0d")])
  func onlyVersionTwoMissesLossesBetweenItsScenarios(index: Double, name: String) throws {
    let old = try run([(0, 100_000), (2, index)], version: 2)
    #expect(old.portfolios.filter { $0.breaches > 0 }.map(\.portfolio) == [name])
    let new = try run([(0, 100_000), (2, index)])
    #expect([new.trials, new.breaches] == [ModelPortfolio.standard.count, 0])
  }

  @Test func nothingToMeasureIsAnError() throws {
    #expect(throws: ReplayError.self) { try run([(0, 100_000), (48, 100_000)]) }
    let unfit = try portfolios("far,future,90,,1\nflat,call,20,1,1\nflat,call,30,1,-1")
    #expect(throws: ReplayError.self) { try run([(0, 100_000), (24, 100_000)], unfit) }
  }

  @Test(arguments: [
    ("a,swap,7,,1", "kind"), ("a,call,,1,1", "days"), ("a,call,7,95000,1", "strike"), ("a,put,7,,1", "strike"),
    ("a,future,7,90%,1", "strike"), ("a,put,7,1,0.0015", "quantity"), ("a,put,7,1,1e30", "quantity"),
  ])
  func aBadLegIsRefusedWithItsLine(row: String, cause: String) throws {
    let error = try FlatMarket.refusal(of: header + row) { try ModelPortfolio.read($0) { _ in } }
    #expect(error.hasPrefix("f:2: \(cause)"))
  }
}
