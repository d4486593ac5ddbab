// Passing over a slow leader on real processes, the block interval, and the settings of former releases.

import Clearing
import Foundation
import PeerProxy
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct TuningTests {
    private func tuning(_ devnet: Devnet, _ node: Int) -> JSON { devnet.api(node).get("/v1/tuning").json }

    private func load(_ devnet: Devnet, on nodes: [Int]) throws -> Load {
      let future = try devnet.future()
      return Load(
        devnet, clients: zip(["maker1", "maker2", "alice", "bob"], nodes).map { ($0, $1) }, instrument: future.name,
        price: future.low)
    }

    @Test func `TUNE-11: a slow validator is passed over, serves its clients, and leads again when it has recovered`()
      throws
    {
      let (devnet, links) = try Devnet.behindProxy(prepare: { links in
        for peer in 0..<3 { links.delay(3, peer, by: 150 * Duration64.millisecond) }
      })
      defer {
        devnet.tearDown()
        links.stop()
      }
      var answer = Answer()
      // A busy machine can trip a guard, which costs a minute.
      let isPassedOver = Moment.wait(2 * Timeout.hang) {
        answer = devnet.api(0).get("/v1/tuning")
        guard answer.json["leaders"].list.map({ $0["passedOver"] == .bool(true) }) == [false, false, false, true] else {
          return false
        }
        return ["tune", "validator"].allSatisfy {
          devnet.run([$0, "status", "--socket", devnet.socket(3)]).output.contains("passed over")
        }
      }
      try #require(isPassedOver, answer.summary)
      #expect(try OpenAPI().problems("get", "/v1/tuning", answer) == [])
      #expect(answer.json["leaders"].list[3]["roundTripMicroseconds"].integer >= 300_000)
      let load = try load(devnet, on: [0, 3, 3])
      #expect(Moment.wait { load.count >= 30 }, devnet.logs())
      #expect(load.stop().refusals == [])
      #expect((devnet.api(0).metric("novation_views_passed_over_total") ?? 0) > 0)

      links.delayAll(by: 0)
      #expect(Moment.wait { tuning(devnet, 0)["leaders"].list.allSatisfy { $0["namedBy"].integer == 0 } })
      #expect(Moment.wait { devnet.api(0).get("/v1/validators").json["validators"].list[3]["proposed"].integer > 0 })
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

    @Test func aStoredConfigurationWithAModelGetsTheLearner() throws {
      let devnet = try Devnet(["--tuning", "heuristic", "--observers", "1"], nodes: 5)
      defer { devnet.tearDown() }
      try devnet.configure(1, "tuning = \"heuristic\"", "tuning = \"learned\"")
      try devnet.configure(1, "# tuning_model = \"\"", "tuning_model = \"missing.model\"")
      let check = devnet.run(["start", "--config", devnet.home(1) + "/novation.toml", "--check"])
      #expect(check.code == 0 && check.error.contains("consensus.tuning_model has no effect"), check.summary)
      let result = devnet.restart(1)
      try #require(result.code == 0, result.summary)
      #expect((0..<2).map { tuning(devnet, $0)["mode"].text } == ["heuristic", "online"])
      #expect(Moment.wait { tuning(devnet, 0)["features"]["roundTrip"].integer > 0 })

      let observer = devnet.api(4).get("/v1/tuning")
      #expect(try OpenAPI().problems("get", "/v1/tuning", observer) == [])
      #expect(observer.json["features"] == .null && observer.json["leaders"].list == [])
      #expect(devnet.agrees())
    }
  }
}
