// `novation risk`, its route and its part of the dashboard, on real processes.

import Testing

extension NetworkTests {
  @Suite(.serialized) struct RiskTests {
    @Test func theManualStressesAndBacktests() throws {
      let page = try ManualPage(following: "docs/risk.md", adding: "novation bench --stress 20")
      try page.expect("Stress tests", /spot -18%, 1 day +0 +0 +-/)
      try page.expect("Stress tests", /insurance fund +100,000 +100,000/)
      try page.expect("Your own moves", /crash +[\d,]{7} +1 +step's winners/)
      try page.expect("Your own moves", /positions +1\d\d\n/)
      try page.expect("Backtests", /BTC covered call +1 +100\.00% +0\.[23]\d/)
    }

    @Test func theRouteAndTheDashboardShowALoss() throws {
      let devnet = try Devnet(["--validators", "1", "--dashboard"], nodes: 1)
      defer { devnet.tearDown() }
      let (api, future) = (try OpenAPI(), try devnet.future())
      for (side, key) in [("sell", "maker1"), ("buy", "alice")] {
        #expect(devnet.place(side, future.name, "40", at: String(future.mark), by: key).code == 0)
      }
      let wild = #"{"moves":[{"name":"a","changes":[{"underlying":"BTC","days":"1e9"}]}]}"#
      for (body, status) in [("{}", 200), ("", 400), (#"{"top":0}"#, 400), (#"{"moves":[]}"#, 400), (wild, 400)] {
        let answer = devnet.api(0).post("/v1/risk/stress", Array(body.utf8))
        #expect(answer.status == status, answer.summary)
        #expect(api.problems("post", "/v1/risk/stress", answer) == [])
      }
      let owners = devnet.ask(["risk", "stress"]).json["moves"].list.flatMap { $0["owners"].list }
      #expect(Set(owners.map { $0["owner"].text }) == [devnet.account("alice")])
      let port = try #require(devnet.document["nodes"][0]["listener"].text.split(separator: ":").last)
      #expect(API(socket: String(port)).get("/").body.contains("(spot -50%, vol +50) reaches the step"))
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
