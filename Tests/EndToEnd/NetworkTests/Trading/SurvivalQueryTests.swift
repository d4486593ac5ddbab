// `novation query survival` on real processes (DSR-9).

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SurvivalQueryTests {
    private func number(_ json: JSON) -> Double { Double(json.text) ?? .nan }

    /// Asks until the answer has figures from that source of latencies; a busy machine can let prices go stale.
    private func estimate(_ devnet: Devnet, node: Int, source: String, _ more: [String] = []) throws -> JSON {
      var answer = devnet.ask(["query", "survival", devnet.account("bob")] + more, node: node)
      let isAnswered = Moment.wait {
        answer = devnet.ask(["query", "survival", devnet.account("bob")] + more, node: node)
        return answer.json["latency"]["source"].text == source && !answer.json["hedge"].keys.isEmpty
      }
      try #require(isAnswered, answer.summary)
      return answer.json
    }

    @Test func `DSR-9 Validators and observers estimate survival until prices go stale`() throws {
      let devnet = try Devnet(["--observers", "1"], nodes: 5)
      defer { devnet.tearDown() }
      let future = try devnet.future()
      let path = "/v1/accounts/\(devnet.account("bob"))/survival"

      let empty = try estimate(devnet, node: 4, source: "assumed")
      #expect(empty["hedge"]["probability"].text == "1.000000000000" && empty["hedge"]["moveDown"] == .null)
      #expect(empty["latency"]["samples"].integer == 0 && empty["reactionMilliseconds"].integer == 1_000)

      // Four times the equity in notional, so a fall of a quarter uses it up.
      let contracts = String(format: "%.2f", 4 * number(empty["liquidation"]["buffer"]) / Double(future.mark))
      for (side, key) in [("sell", "maker1"), ("buy", "bob")] {
        let order = devnet.place(side, future.name, contracts, at: String(future.mark), by: key, node: 4)
        try #require(order.code == 0, order.summary)
      }
      _ = try estimate(devnet, node: 4, source: "orders")

      let quick = try estimate(devnet, node: 0, source: "probes", ["--reaction", "0"])
      let slow = try estimate(devnet, node: 0, source: "probes", ["--reaction", "600000"])
      #expect(abs(number(quick["liquidation"]["moveDown"]) - log(0.75)) < 0.02, "\(quick.rendered)")
      #expect(abs(number(quick["hedge"]["moveDown"]) + 0.12) < 0.03 && quick["hedge"]["moveUp"] == .null)
      for name in ["hedge", "liquidation"] {
        let chances = [slow[name]["stressed"], slow[name]["probability"], quick[name]["probability"]].map(number)
        #expect(0.9 < chances[0] && chances[0] < chances[1] && chances[1] < chances[2] && chances[2] < 1, "\(chances)")
      }

      var screen = ""
      _ = Moment.wait {
        screen = devnet.run(["query", "survival", "bob", "--socket", devnet.socket(0)], columns: 80).output
        return screen.contains("advice")
      }
      #expect(
        screen.contains("gone if BTC falls") && screen.contains("advice") && !screen.contains("100 %"), "\(screen)")
      #expect(!screen.contains("99.999"), "\(screen)")
      #expect(screen.split(separator: "\n").allSatisfy { $0.count <= 80 }, "\(screen)")

      for reaction in ["-1", "3600001", "1.5", "soon", "99999999999999999999"] {
        let refusal = devnet.api(0).get(path + "?reaction=" + reaction)
        #expect(refusal.status == 400 && refusal.json.rendered.contains("0 to 3600000"))
        let command = devnet.ask(["query", "survival", "bob", "--reaction", reaction])
        #expect(command.code != 0 && (command.error + command.output).contains("--reaction"), command.summary)
      }
      #expect(devnet.api(0).get(path + "?proof=true").status == 400)

      // Block time stops with the network, but the prices age all the same.
      try #require(devnet.signal(SIGKILL, 2, 3))
      var stale = JSON.null
      let isStale = Moment.wait {
        stale = devnet.api(0).get(path + "?consistency=local").json
        return stale["reason"].text.contains("prices of BTC")
      }
      #expect(isStale && stale["hedge"] == .null && stale["liquidation"] == .null, "\(stale.rendered)")
      #expect(stale.keys.isSuperset(of: ["hedge", "liquidation"]))
    }
  }
}
