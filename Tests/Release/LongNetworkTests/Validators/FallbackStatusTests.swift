// What a calm network says about the asynchronous fallback, and turning it off and on. FallbackTests covers an active one.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct FallbackStatusTests {
    private static let observer = 4

    private func setFallback(to value: Int, on devnet: Devnet) throws {
      func identity(_ node: Int) -> [String] { ["--key", devnet.home(node) + "/identity.key"] }
      let proposed = devnet.ask(["validator", "propose", "parameter", "fallback", String(value)] + identity(0))
      try #require(proposed.code == 0, proposed.summary)
      let id = try #require(devnet.api(0).get("/v1/validators").json["changes"].list.last)["id"].integer
      for node in [1, 2] {
        let approved = devnet.ask(["validator", "approve", String(id)] + identity(node), node: node)
        try #require(approved.code == 0, approved.summary)
      }
    }

    private func wait(on devnet: Devnet, until isMet: (JSON) -> Bool) throws {
      let isOver = Moment.wait { [0, Self.observer].allSatisfy { isMet(devnet.api($0).status["fallback"]) } }
      try #require(isOver, "\(devnet.api(0).status["fallback"].rendered) \(devnet.logs())")
    }

    private func text(_ arguments: [String], on devnet: Devnet) -> String {
      devnet.run(arguments + ["--socket", devnet.socket(0)]).output
    }

    @Test func aQuorumTurnsTheFallbackOffAndOn() throws {
      let devnet = try Devnet(["--observers", "1"] + Devnet.lively, nodes: 5)
      defer { devnet.tearDown() }
      let api = devnet.api(0)
      try wait(on: devnet) { $0["available"].flag && $0["active"] == .bool(false) && $0["reason"] == .null }
      try #require(Moment.wait { api.status["fallback"]["ownShare"].text == "held" }, devnet.logs())
      #expect(devnet.api(Self.observer).status["fallback"]["ownShare"] == .null)
      #expect(text(["status"], on: devnet).contains(/\nfallback +available, not active/))
      #expect(api.get("/v1/blocks/0").json["leaderBy"].text == "rotation")
      #expect(text(["query", "block", "1"], on: devnet).contains(/leader by +rotation/))

      let keys = api.get("/v1/keys")
      #expect(try OpenAPI().problems("get", "/v1/keys", keys) == [])
      let first = keys.json["coinKey"]
      #expect(first["key"].text.count == 64 && first["key"] != keys.json["sealingKey"]["key"], keys.summary)
      #expect(first["threshold"].integer == 2 && first["holders"].integer >= 3, keys.summary)
      #expect(text(["query", "keys"], on: devnet).contains(/coin shares +[34] holders, 2 needed/))
      let isAudited = Moment.wait {
        devnet.run(["doctor", "--config", devnet.home(0) + "/novation.toml", "--json"]).json["findings"].list.contains {
          $0["check"].text == "coin" && $0["detail"].text.hasPrefix("the share matches coin key")
        }
      }
      #expect(isAudited)

      try setFallback(to: 0, on: devnet)
      try wait(on: devnet) { $0["available"] == .bool(false) && $0["reason"].text == "disabled" }
      #expect(text(["status"], on: devnet).contains(/\nfallback +unavailable: the parameter fallback is 0/))
      #expect(api.metric("novation_fallback_enabled") == 0 && !api.get("/v1/keys").json.keys.contains("coinKey"))

      try setFallback(to: 1, on: devnet)
      try wait(on: devnet) { $0["available"].flag }
      #expect(api.get("/v1/keys").json["coinKey"]["generation"].integer > first["generation"].integer)
      #expect(api.metric("novation_fallback_enabled") == 1 && api.metric("novation_fallback_available") == 1)
    }
  }
}
