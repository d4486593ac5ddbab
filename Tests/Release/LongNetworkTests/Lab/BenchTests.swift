// The benchmarks as checkers: which phases they run, and how they tell pruned receipts from lost ones. No speed is asserted.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct BenchTests {
    private static let brief: [String] = ["--seconds", "1", "--json"]

    private func bench(_ devnet: Devnet, _ arguments: [String], connections: Int = 8) -> Program.Result {
      devnet.run(["bench", "--dir", devnet.directory, "--connections", String(connections)] + arguments + Self.brief)
    }

    @Test func prunedReceiptsAreNotCheckableAndTheRestAreChecked() throws {
      let devnet: Devnet = try Devnet(["--validators", "1", "--accounts", "10"], nodes: 1)
      defer { devnet.tearDown() }
      // With eight connections a block holds at most eight transactions, so 3,000 of them fill far more than the 100 kept.
      let result: Program.Result = bench(devnet, ["--only", "memory", "--actions", "6000", "--batch", "2"])
      try #require(result.code == 0, result.summary)
      let check: JSON = result.json["check"]
      #expect(check["lost"].integer == 0 && check["notCheckable"].integer > 0, result.summary)
      #expect(check["readAgain"].integer >= 50, result.summary)
      #expect(check["readAgain"].integer + check["notCheckable"].integer == 500, result.summary)
      #expect(result.json["actions"].integer >= 6000 && result.json["memory"][0]["anonymousBytes"].integer > 0)
    }

    @Test func aReceiptThatIsMissingFromAStoredBlockIsLost() throws {
      // Another chain has blocks at the same heights, without these transactions.
      let second: Devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { second.tearDown() }
      try second.grow(beyond: 200, on: 0)
      let first: Devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { first.tearDown() }
      try second.grow(beyond: first.api(0).height + 200, on: 0)
      let nodes: [String] = ["--socket", first.socket(0), "--socket", second.socket(0)]
      let result: Program.Result = first.run(
        ["bench", "--custodian", first.keyPath("custodian"), "--only", "idle", "--connections", "8"] + nodes
          + Self.brief)
      let check: JSON = result.json["check"]
      #expect(result.code == 1, result.summary)
      #expect(check["lost"].integer > 0 && check["lost"].integer == check["acknowledged"].integer, result.summary)
      #expect(check["notCheckable"].integer == 0, result.summary)
    }

    @Test func manySignersTakeTurnsAndCancelTheirOwnQuotes() throws {
      let devnet: Devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let result: Program.Result = bench(devnet, ["--only", "held,single", "--rate", "100", "--signers", "10000"])
      try #require(result.code == 0, result.summary)
      // A cancellation by the wrong key would be rejected, and two in five transactions are cancellations.
      for load in result.json["loads"].list {
        #expect(10 * (load["rejected"].integer + load["refusedOrders"].integer) < load["sent"].integer, result.summary)
      }
      #expect(result.json["loads"][0]["threadCores"].keys.contains { $0.hasPrefix("NIO-ELT-") }, result.summary)

      let tooFew: Program.Result = bench(devnet, ["--signers", "7"])
      #expect(tooFew.code == 2 && tooFew.error.contains("must be from --connections (8)"), tooFew.summary)
    }

    @Test func aVenuesSubscribersMissNothing() throws {
      let devnet = try Devnet(["--validators", "1", "--observers", "1", "--trading"], nodes: 2)
      defer { devnet.tearDown() }
      let result = Laboratory.run(
        ["bench", "venue", "--dir", devnet.directory, "--only", "gateway,subscribers,expiries,pollers", "--scale", "4"]
          + ["--connections", "8"] + Self.brief)
      try #require(result.code == 0, result.summary)
      let loads = result.json["loads"].list
      #expect(loads.map { $0["streams"]["subscribers"].integer }.prefix(3) == [2, 2, 20], result.summary)
      for streams in loads.prefix(3).map({ $0["streams"] }) {
        #expect(streams["events"].integer > 0 && streams["wrong"].integer == 0, result.summary)
        #expect(streams["behind"].integer == 0, result.summary)
      }
      #expect(loads.last?.keys.contains("repliesPerSecond") == true && result.json.keys.contains("gatewayPerSecond"))
    }

    @Test func onlyTheChosenPhasesRunAndAHeldRateSendsItsWholeSchedule() throws {
      let devnet: Devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      // With a connection for each request, none has to wait for an answer.
      let result: Program.Result = bench(devnet, ["--only", "reads,held", "--rate", "50"], connections: 100)
      try #require(result.code == 0, result.summary)
      let report: JSON = result.json
      #expect(!report.keys.contains("machine") && report["loads"].list.count == 1)
      #expect(report["reads"].keys.isSuperset(of: ["localPerSecond", "processorMicroseconds"]))
      // One second of warm-up and one measured.
      #expect(report["loads"][0]["sent"].integer == 100 && report["check"]["readAgain"].integer == 100, result.summary)
      #expect(report["loads"][0].keys.contains("allNodeCores") && report["warnings"].list.isEmpty, result.summary)
      #expect(report["fallback"]["available"].flag && report["fallback"]["elections"].integer == 0, result.summary)

      // A connection's first transactions do not trade.
      let trading = bench(devnet, ["--only", "held", "--rate", "50"])
      #expect(trading.json["speculation"][0]["trades"].integer > 0, trading.summary)

      #expect(bench(devnet, ["--only", "held"]).code == 2)
      #expect(bench(devnet, ["--only", "single,nothing"]).code == 2)
    }

    @Test func sealedLoadsAreOpenedAndTrade() throws {
      let devnet: Devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let result: Program.Result = bench(devnet, ["--sealed", "--only", "held,batch", "--rate", "50"])
      try #require(result.code == 0, result.summary)
      let report: JSON = result.json
      #expect(report["loads"].list.count == 2 && report["check"]["lost"].integer == 0, result.summary)
      for load in report["loads"].list {
        #expect(
          load["sent"].integer > 0 && load["unopened"].integer == 0 && load["failed"].integer == 0, result.summary)
      }
      #expect(report["speculation"][0]["trades"].integer > 0, result.summary)
      let status: JSON = devnet.run(["status", "--socket", devnet.socket(0), "--json"]).json
      #expect(status["sealing"]["batchesOpened"].integer > 0)

      #expect(bench(devnet, ["--sealed", "--batch", "65"]).code == 2)
    }

    @Test func aShardsSegmentIsReplayedBesideTheAnchor() throws {
      let devnet: Devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let shard: [String] = ["bench", "shard", "--dir", devnet.directory]
      let result: Program.Result = Laboratory.run(shard + ["--only", "replay", "--scale", "1", "--json"])
      try #require(result.code == 0, result.summary)
      let replay: JSON = result.json["replay"]
      #expect(replay["blocks"].integer > 0 && replay["stateRecords"].integer > 10_000, result.summary)
      #expect(replay["estimates"].list.count > 1 && result.json["following"].list.isEmpty, result.summary)
      for wrong in [["--only", "single"], ["--scale", "0"]] { #expect(Laboratory.run(shard + wrong).code == 2) }
    }

    @Test func aKilledValidatorLosesNothingAndVotesAgain() throws {
      let devnet = try Devnet([], nodes: 4)
      defer { devnet.tearDown() }
      let result = Laboratory.run([
        "bench", "kill", "--dir", devnet.directory, "--rate", "20", "--connections", "8", "--json",
      ])
      try #require(result.code == 0, result.summary)
      let kill = result.json["kill"]
      #expect(kill["readAgain"].integer > 0 && kill["lost"].integer == 0, result.summary)
      #expect(kill.keys.contains("votesAgainMilliseconds") && result.json["rootsEqual"].flag, result.summary)
    }

    @Test func aSealedLoadIsRefusedWhereSealingIsOff() throws {
      let devnet: Devnet = try Devnet(["--validators", "1", "--no-sealing"], nodes: 1)
      defer { devnet.tearDown() }
      let result: Program.Result = bench(devnet, ["--sealed"])
      #expect(result.code == 1 && result.error.contains("has not enabled sealed orders"), result.summary)
    }
  }
}
