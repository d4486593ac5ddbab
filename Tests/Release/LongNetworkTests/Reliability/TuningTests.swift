// Learned settings on real processes: a model under load, validators with different settings, and models that cannot be used.

import Clearing
import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct TuningTests {
    /// An idle network has about four transactions a second, all of them observations.
    private static let model = """
      novation-tuning 1
      name by-load
      profile 1 timeout=300% expedite=yes
      profile 2 timeout=200% delay=2ms size=8192 pause=2ms
      if localTransactions <= 3
        use 1
      else
        use 2
      end
      """
    private static let slowest = """
      novation-tuning 1
      name slowest
      guards off
      profile 1 timeout=1000ms delay=20ms hold=yes pause=5ms
      use 1
      end
      """

    private func tuning(_ devnet: Devnet, _ node: Int) -> JSON { devnet.api(node).get("/v1/tuning").json }

    private func load(_ devnet: Devnet, on nodes: [Int]) throws -> Load {
      let future = try devnet.future()
      return Load(
        devnet, clients: zip(["maker1", "maker2", "alice", "bob"], nodes).map { ($0, $1) }, instrument: future.name,
        price: future.low)
    }

    private func learn(_ devnet: Devnet, _ node: Int, from path: String) throws {
      try devnet.configure(node, "# tuning = \"heuristic\"", "tuning = \"learned\"")
      try devnet.configure(node, "# tuning_model = \"\"", "tuning_model = \"\(path)\"")
      let result = devnet.restart(node)
      try #require(result.code == 0, result.summary)
    }

    @Test func aModelFollowsTheLoad() throws {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      folder.write("model", Self.model)
      let devnet = try Devnet(["--tuning-model", folder.path("model"), "--observers", "1"], nodes: 5)
      defer { devnet.tearDown() }
      let future = try devnet.future()
      let bob = try Sealer(devnet, "bob", instrument: future.name)
      // A busy machine can trip a guard, which costs a minute.
      // The orders do not wait for their blocks, so their rate does not depend on the network's speed.
      func reaches(_ profile: Int, ordersPerSecond: Int = 0) -> Bool {
        Moment.wait(2 * Timeout.hang, every: 0.5) {
          for _ in 0..<ordersPerSecond / 2 {
            guard let order = try? bob.order(.buy, at: future.mark / 2, sealedTo: nil, timeInForce: .ioc) else { break }
            _ = devnet.api(0).send(order, "wait=accepted")
          }
          return tuning(devnet, 0)["profile"]["number"].integer == profile
        }
      }
      #expect(reaches(1), "\(tuning(devnet, 0).rendered)")
      #expect(reaches(2, ordersPerSecond: 10), "\(tuning(devnet, 0).rendered)")
      let answer = devnet.api(0).get("/v1/tuning")
      let load = try load(devnet, on: [0, 0, 0])
      #expect(Moment.wait { load.count >= 20 }, devnet.logs())
      #expect(load.stop().refusals == [])

      #expect(try OpenAPI().problems("get", "/v1/tuning", answer) == [])
      let report = answer.json
      #expect(report["mode"].text == "learned" && report["model"]["name"].text == "by-load")
      #expect(report["switches"].integer >= 2 && report["features"]["validators"].integer == 4)
      for name in ["transactions", "bytes", "roundTrip", "journalSync", "verification", "volatility", "delay"] {
        #expect(report["features"][name].integer > 0, "\(name)")
      }
      #expect(devnet.api(0).metric("novation_tuning_learned") == 1)
      #expect((devnet.api(0).metric("novation_tuning_switches_total") ?? 0) >= 2)
      let shown = devnet.run(["tune", "status", "--socket", devnet.socket(0)])
      #expect(shown.code == 0 && shown.output.contains("by-load (file, 3 profiles, depth 1)"), shown.summary)
      let observer = devnet.api(4).get("/v1/tuning")
      #expect(try OpenAPI().problems("get", "/v1/tuning", observer) == [])
      #expect(observer.json["features"] == .null && observer.json["guard"] == .null)
      #expect(devnet.agrees())
    }

    @Test func `PACE-7: a devnet takes a minimum block interval, and a validator may do without`() throws {
      let devnet = try Devnet(["--minimum-block-interval", "25ms"])
      defer { devnet.tearDown() }
      try devnet.configure(3, "minimum_block_interval = \"25ms\"", "")
      let result = devnet.restart(3)
      try #require(result.code == 0, result.summary)
      let intervals = (0..<4).map { tuning(devnet, $0)["profile"]["pauseMicroseconds"].integer }
      #expect(intervals == [25_000, 25_000, 25_000, 0])

      let load = try load(devnet, on: [0, 1, 2, 3])
      #expect(Moment.wait { load.count >= 60 }, devnet.logs())
      #expect(load.stop().refusals == [])
      #expect(devnet.agrees())
    }

    @Test func validatorsWithDifferentAndUnusableModelsWorkTogether() throws {
      let devnet = try Devnet(["--tuning", "heuristic"])
      defer { devnet.tearDown() }
      devnet.folder.write("slowest", Self.slowest)
      devnet.folder.write("corrupt", String(Self.model.dropLast(12)))
      devnet.folder.write("large", Self.model + String(repeating: "\n", count: 1 << 16))
      try learn(devnet, 1, from: devnet.folder.path("slowest"))
      try learn(devnet, 2, from: "")
      try learn(devnet, 3, from: devnet.folder.path("corrupt"))

      let load = try load(devnet, on: [0, 1, 2, 3])
      #expect(Moment.wait { load.count >= 60 }, devnet.logs())
      #expect(load.stop().refusals == [])
      #expect(devnet.agrees())
      #expect((0..<4).map { tuning(devnet, $0)["mode"].text } == ["heuristic", "learned", "learned", "heuristic"])
      #expect(Moment.wait { tuning(devnet, 0)["features"]["roundTrip"].integer > 0 })
      #expect(tuning(devnet, 1)["profile"]["timeoutMicroseconds"].integer == 1_000_000)
      #expect(tuning(devnet, 2)["model"]["source"].text == "shipped")

      let warning = tuning(devnet, 3)["warning"].text
      #expect(warning.contains("the heuristic is in force") && warning.contains("corrupt: the text ends early"))
      #expect(devnet.log(3).contains(warning) && devnet.api(3).status["warnings"].list.contains(.string(warning)))

      let configuration = devnet.home(3) + "/novation.toml"
      try #require(devnet.signal(SIGTERM, 3))
      for (old, new) in [("corrupt", "large"), ("large", "missing")] {
        try devnet.configure(3, devnet.folder.path(old), devnet.folder.path(new))
        let check = devnet.run(["start", "--config", configuration, "--check"])
        #expect(check.code == 0 && check.error.contains(devnet.folder.path(new)), check.summary)
        let findings = devnet.run(["doctor", "--config", configuration, "--json"]).json["findings"].list
        #expect(findings.contains { $0["check"].text == "tuning" && $0["state"].text == "warning" })
      }
      #expect(devnet.restart(3).code == 0 && tuning(devnet, 3)["mode"].text == "heuristic")
    }

    @Test func aDevnetRefusesAModelThatItCannotRead() throws {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      folder.write("model", Self.model.replacing("300%", with: "400%"))
      let result = Program.run(
        ["devnet", "up", "--dir", folder.path("d"), "--detach", "--tuning-model", folder.path("model")],
        home: folder.directory)
      #expect(result.code == 1 && result.error.contains("line 3: the timeout's percentage"), result.summary)
      #expect(!FileManager.default.fileExists(atPath: folder.path("d")))
    }
  }
}
