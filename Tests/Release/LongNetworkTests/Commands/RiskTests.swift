// `novation risk`, its route and its part of the dashboard, on real processes.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RiskTests {
    @Test func theManualStressesAndBacktests() throws {
      let page = try ManualPage(
        following: "docs/stress-tests.md", adding: "\(Laboratory.path) bench stress --accounts 20")
      try page.expect("Stress tests", /spot -18%, 1 day +0 +0 +-/)
      try page.expect("Stress tests", /insurance fund +100,000 +100,000/)
      try page.expect("Your own moves", /crash +[\d,]{7} +1 +step's winners/)
      try page.expect("Your own moves", /positions +1\d\d\n/)
      try page.expect("Backtests", /BTC covered call +1 +100\.00% +0\.[23]\d/)
    }

    /// A long future and a put without an expiry, on one row for each snapshot.
    private func backtest(_ path: [(hour: Int, index: Int)], _ options: String...) throws -> Program.Result {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      let rows = path.map { "\(1_775_556_000 + $0.hour * 3_600),BTC-24APR32-70000-C,,,\($0.index),0.55\n" }
      folder.write(
        "c", "timestamp,instrument_name,bid_price,ask_price,futures_price,implied_volatility\n" + rows.joined())
      folder.write("p", "portfolio,kind,days,strike,quantity\n#1,future,30,,1\nleap,put,3000,90%,-1\n")
      let files = [folder.path("c"), "--portfolios", folder.path("p"), "--column", "mark_price=none"]
      return Program.run(["risk", "backtest"] + files + options)
    }

    @Test func theBacktestNamesGapsAndUntestedPortfolios() throws {
      let path = [(hour: 0, index: 70_000), (24, 70_000), (52, 45_000), (76, 45_000)]
      let shown = try backtest(path)
      #expect(shown.output.contains(/BTC #1 +1 +0\.00%/) && shown.output.contains("-35.7%"), shown.summary)
      let report = try backtest(path, "--json").json
      #expect(report["gaps"][0]["hours"].integer == 28 && report["untested"][0]["portfolio"].text == "leap")
    }

    @Test func aLongHistoryIsNotThinned() throws {
      let result = try backtest((0..<1_900).map { (hour: 24 * $0, index: $0 == 901 ? 45_000 : 70_000 + $0) }, "--json")
      #expect(result.json["trials"].integer == 1_899 && result.json["breaches"].integer == 1, result.summary)
      #expect(result.output.contains("every volatility is unchanged"))
    }

    @Test func aFrozenFeedIsNamed() throws {
      let path = [(hour: 0, index: 70_000), (24, 70_000)]
      let shown = try backtest(path, "--protocol-version", "3", "--column", "currency=none")
      #expect(shown.code == 0 && shown.output.contains(/coverage +unknown/), shown.summary)
    }

    @Test func noRowOrKeyIsSilentlyIgnored() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      folder.write(
        "m", "move,underlying,spot,volatility,days\n#1 crash,all,-50%,40%,0\nCrash,BTC,-9%,0,0\ncrash,ETH,N/A,0,0\n")
      let result = devnet.ask(["risk", "stress", "--moves", folder.path("m")])
      #expect(result.json["moves"].list.count == 3 && result.json["notes"].list.count == 3, result.summary)
      #expect(result.error.contains("counts as zero"))
      let fed = devnet.ask(["oracle", "publish"], input: #"{"underlying":"BTC","price":1,"time":1,"unit":"EUR"}"#)
      #expect(fed.error.contains("\"unit\" is not used"), fed.summary)
      #expect(devnet.ask(["chain", "BTC", "--count", "2"]).error.contains("no effect without --watch"))
    }

    @Test func theStressTestShowsExposureAgainstTheAllowance() throws {
      let devnet = try Devnet(["--validators", "1", "--clock-rate", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let future = try devnet.future()
      for (side, key) in [("sell", "maker1"), ("buy", "alice")] {
        #expect(devnet.place(side, future.name, "40", at: String(future.mark), by: key).code == 0)
      }
      let margin = devnet.ask(["query", "account", "alice"]).json["margin"]
      let (stop, maintenance) = (Double(margin["stopLevel"].text) ?? 0, Double(margin["maintenance"].text) ?? 0)
      #expect(stop > 0 && stop < maintenance)
      #expect(devnet.run(["query", "account", "alice", "--socket", devnet.socket(0)]).output.contains("stop level"))

      func gap() -> JSON { devnet.api(0).post("/v1/risk/stress", Array("{}".utf8)).json["gaps"][0] }
      // A third of 4 million USD, less Alice's million.
      try #require(Moment.wait { (250_000.0...420_000).contains(Double(gap()["fall"].text) ?? 0) })
      #expect(gap()["allowance"].text == "10000000.000000" && !gap()["beyond"].flag)
      try devnet.decide(["parameter", "risk.gapAllowance.BTC", "100k"], change: 1, quorum: 1)
      try #require(Moment.wait { gap()["beyond"].flag })
      let shown = devnet.run(["risk", "stress", "--socket", devnet.socket(0)])
      #expect(shown.output.contains(/BTC +[\d,]{7} +0 +[\d,]{7} +100,000 +beyond/), shown.summary)
      let refused = devnet.place("buy", future.name, "1", at: String(future.mark), by: "alice")
      #expect(refused.code == 1 && refused.output.contains("insufficientMargin"), refused.summary)
      try devnet.decide(["parameter", "risk.gapAllowance.BTC", "funds"], change: 2, quorum: 1)
      #expect(Moment.wait { gap()["allowance"].text == "0.000000" })
    }
  }
}
