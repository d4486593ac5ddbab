// What a trader at an observer sees: the time for which it was down, and answers about IDs copied from the daily report.

import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ObserverReportTests {
    @Test func dsr11_aKilledObserverReportsItsDowntime() throws {
      let devnet = try Devnet(["--validators", "1", "--observers", "1"], nodes: 2)
      defer { devnet.tearDown() }
      func downtime() -> JSON { devnet.api(1).get("/v1/reliability").json["downtime"] }
      try #require(Moment.wait { downtime() != .null && downtime()["recordedSeconds"].integer >= 2 }, devnet.logs())
      #expect(downtime()["stoppedSeconds"].integer == 0)
      try #require(devnet.signal(SIGKILL, 1))
      expectIDsToBeAccepted(devnet)
      sleep(2)
      try #require(devnet.restart(1).code == 0, devnet.logs())
      let report = devnet.api(1).get("/v1/reliability")
      #expect(try OpenAPI().problems("get", "/v1/reliability", report) == [])
      #expect(report.json["downtime"]["stoppedSeconds"].integer >= 2, report.summary)
      let shown = devnet.run(["reliability", "--socket", devnet.socket(1)])
      #expect(shown.output.contains("This observer was unavailable for"), shown.summary)
      #expect(shown.output.contains(/downtime .* stopped/), shown.summary)
      #expect(devnet.api(0).get("/v1/reliability").json["downtime"] == .null)
    }

    private func expectIDsToBeAccepted(_ devnet: Devnet) {
      let alice = devnet.account("alice")
      #expect(devnet.ask(["query", "account", "0x" + alice]).json["account"].text == alice)
      for question in ["order", "greeks", "margin"] {
        let answer = devnet.ask(["query", question, "0x" + alice])
        #expect(answer.code == 0, answer.summary)
      }
      let paid = devnet.ask(["transfer", "--to", "0x" + alice, "--amount", "1", "--key", devnet.keyPath("bob")])
      #expect(devnet.ask(["query", "transaction", "0x" + paid.json["transaction"].text]).code == 0, paid.summary)
      let shortened = devnet.ask(["query", "account", "\(alice.prefix(8))...\(alice.suffix(4))"])
      #expect(shortened.code != 0 && shortened.summary.rawValue.contains("shortened"), shortened.summary)
    }
  }
}
