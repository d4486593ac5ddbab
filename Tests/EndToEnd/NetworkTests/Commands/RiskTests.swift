// `novation risk`, its route and its part of the dashboard, on real processes.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RiskTests {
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
  }
}
