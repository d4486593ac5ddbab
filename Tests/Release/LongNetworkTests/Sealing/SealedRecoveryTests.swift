// Sealed orders on real processes while validators change, crash, lose their shares, catch up and are restored.

import Clearing
import Foundation
import Glibc
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SealedRecoveryTests: SealedRecoveryFixture {
    /// Commands that start nodes in the background.
    private let starting = DispatchGroup()

    /// Two sealed orders of the command line meet.
    private func expectFill(_ devnet: Devnet, on node: Int, location: SourceLocation = #_sourceLocation) throws {
      let future = try devnet.future()
      for (side, name) in [("sell", "alice"), ("buy", "bob")] {
        let result = Program.atFreshPrices {
          devnet.place(
            side, future.name, "0.01", at: String(future.mark), by: name, node: node,
            ["--sealed", "--seal-expiry", "60s", "--group-key", devnet.groupKey])
        }
        let isRight =
          result.json["sealed"]["state"].text == "opened" && result.json["fills"].list.isEmpty == (side == "sell")
        #expect(result.code == 0 && isRight, result.summary, sourceLocation: location)
      }
    }

    private func doctorOnSealing(_ devnet: Devnet, _ node: Int) -> String? {
      let findings = devnet.run(["doctor", "--config", devnet.home(node) + "/novation.toml", "--json"]).json["findings"]
      return findings.list.first { $0["check"].text == "sealing" }?["state"].text
    }

    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func aRunningNetworkEnablesAndDisablesSealing() throws {
      let devnet = try Devnet(["--no-sealing"] + Devnet.lively)
      defer { devnet.tearDown() }
      let future = try devnet.future()
      let off = devnet.api(0).get("/v1/sealing?proof=true")
      #expect(off.status == 200 && off.json["enabled"] == .bool(false) && off.json["reason"].text == "disabled")
      let proven = devnet.run(
        ["verify", "-", "--chain", devnet.chain, "--group-key", devnet.groupKey], input: off.body)
      #expect(proven.code == 0, proven.summary)
      let alice = try Sealer(devnet, "alice", instrument: future.name)
      let early = devnet.api(0).send(try alice.order(.buy, at: 1, sealedTo: PublicKey(hex: devnet.groupKey)))
      #expect(early.code == "sealingUnavailable", early.summary)
      let vote = "novation validator propose parameter sealing 1"
      let doctor = ["doctor", "--config", devnet.home(0) + "/novation.toml", "--json"]
      let before = devnet.run(doctor)
      #expect(before.code == 0 && before.output.contains(vote), before.summary)

      try devnet.set("sealing", to: 1, change: 1)
      let key = try devnet.sealingKey()
      try expectFill(devnet, on: 1)
      let after = devnet.run(doctor)
      #expect(after.code == 0 && !after.output.contains(vote), after.summary)

      try devnet.set("sealing", to: 0, change: 2)
      #expect(Moment.wait { devnet.api(0).sealing["key"] == .null })
      let late = devnet.api(0).send(try alice.order(.buy, at: 1, sealedTo: key))
      #expect(late.code == "sealingUnavailable", late.summary)
    }

    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func sealedOrdersFillAcrossAValidatorChange() throws {
      let devnet = try Devnet(["--validators", "5", "--epoch-blocks", "64"] + Devnet.lively, nodes: 5)
      defer { devnet.tearDown() }
      let load = try load(devnet, on: [0, 1, 4], wait: "queued")
      defer { load.stop() }
      let former = try devnet.sealingKey()
      #expect(load.opens(10), devnet.logs())
      try devnet.decide(["remove", "node4"], change: 1, quorum: 4)
      try #require(Moment.wait { devnet.api(4).status["role"].text == "observer" }, devnet.logs())
      _ = try devnet.sealingKey(after: former)
      #expect(load.opens(10), devnet.logs())
      let sent = load.stop()
      let failed = sent.filter { ![200, 202].contains($0.answer.status) }
      let excuses = ["sealKeyChanged", "sealingUnavailable", "noLane"]
      #expect(failed.allSatisfy { excuses.contains($0.answer.code) }, "\(failed.prefix(5).map(\.answer.body))")
      #expect(devnet.api(2).contradictions(of: sent).prefix(3) == [])
      for node in [0, 4] { try expectFill(devnet, on: node) }
      #expect(devnet.agrees([0, 1, 2, 3, 4]), devnet.logs())
    }

    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func nodesCatchUpReplayAndAreRestoredUnderSealedLoad() throws {
      let devnet = try Devnet(["--observers", "1"], nodes: 5)
      defer { devnet.tearDown() }
      try devnet.set("sealingWindowMilliseconds", to: 0, change: 1)
      let load = try load(devnet, on: [0, 1, 2])
      defer { load.stop() }
      #expect(load.opens(20), devnet.logs())
      let (config, backup) = (devnet.home(3) + "/novation.toml", devnet.folder.path("backup"))
      let made = devnet.run(["backup", "--config", config, "--to", backup])
      #expect(made.code == 0, made.summary)
      #expect(load.opens(20), devnet.logs())

      // The observer, which has no secret, executes the whole chain again. The validator goes on from its backup.
      #expect(devnet.signal(SIGKILL, 3, 4))
      try FileManager.default.removeItem(atPath: devnet.home(4) + "/ledger")
      let restored = devnet.run(["restore", "--config", config, "--from", backup])
      #expect(restored.code == 0, restored.summary)
      #expect(doctorOnSealing(devnet, 3) == "fine")
      #expect(load.opens(10), devnet.logs())
      try devnet.resume()
      #expect(load.opens(10) && devnet.advances([0, 3, 4]), devnet.logs())
      let sent = load.stop()
      #expect(
        sent.allSatisfy { $0.answer.status == 200 }, "\(sent.first { $0.answer.status != 200 }?.answer.body ?? "")")
      for node in [3, 4] { #expect(devnet.api(node).contradictions(of: sent).prefix(3) == []) }

      let proofs = sent.filter(\.isSealed).prefix(10).map { devnet.api(0).receipt(of: $0.transaction, "proof=true") }
      let proof = try #require(
        proofs.first { $0.json["proof"]["receipt"] != .null || $0.json["proof"]["earlierReceipt"] != .null })
      let proven = devnet.run(
        ["verify", "-", "--chain", devnet.chain, "--group-key", devnet.groupKey], input: proof.body)
      #expect(proven.code == 0, proven.summary)
      #expect(devnet.agrees([0, 1, 2, 3, 4]) && devnet.signal(SIGTERM, 3, 4), devnet.logs())
      for node in [3, 4] { expectHealthy(devnet, node) }
    }

    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func nodesSyncAStateUnderSealedLoad() throws {
      let devnet = try Devnet(["--observers", "1"], nodes: 5)
      defer { devnet.tearDown() }
      try devnet.set("sealingWindowMilliseconds", to: 0, change: 1)
      _ = try devnet.sealingKey()
      #expect(devnet.signal(SIGTERM, 0, 1, 2, 3, 4))
      try FileManager.default.removeItem(atPath: devnet.home(4) + "/ledger")
      for node in 0..<4 {
        try devnet.configure(node, "history = \"full\"", "history = \"pruned\"")
        try devnet.configure(node, "keep_blocks = 1000000", "keep_blocks = 100")
      }
      try devnet.resume()
      #expect(devnet.signal(SIGTERM, 3, 4))
      // With no window and several clients nearly every state is locked, so the synced ones begin with a closed batch.
      let load = try load(devnet, on: [0, 1, 2, 0, 1, 2])
      defer { load.stop() }
      let goal = devnet.api(0).height + 300
      try #require(Moment.wait { (0..<3).allSatisfy { devnet.api($0).status["storedHeight"].integer > goal } })
      try devnet.resume()
      for node in [3, 4] {
        let isSynced = Moment.wait {
          devnet.log(node).contains("state sync downloaded the state")
            && devnet.api(node).status["syncing"] == .bool(false)
        }
        #expect(isSynced && devnet.advances([0, node]), devnet.logs())
        // The block of the synced state has no events, so the history begins after it.
        let events = devnet.api(node).get("/v1/events?types=sealOpened")
        #expect(events.status == 200 && events.json["from"] == events.json["first"], events.summary)
      }
      load.stop()
      // Of three validators, the one that synced is needed.
      #expect(devnet.signal(SIGKILL, 2))
      try expectFill(devnet, on: 4)
      #expect(devnet.agrees([0, 1, 3, 4]) && devnet.signal(SIGTERM, 3, 4), devnet.logs())
      let pruned = devnet.run(["prune", "--config", devnet.home(3) + "/novation.toml"])
      #expect(pruned.code == 0, pruned.summary)
      for node in [3, 4] { expectHealthy(devnet, node) }
    }

    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func `SEAL-10 a batch whose shares are all lost is abandoned and sealing returns`() throws {
      let devnet = try Devnet()
      defer {
        starting.wait()
        devnet.tearDown()
      }
      let future = try devnet.future()
      let (api, low) = (devnet.api(0), future.mark / 2)
      let alice = try Sealer(devnet, "alice", instrument: future.name)
      let bob = try Sealer(devnet, "bob", instrument: future.name)
      let cash = api.cash(of: devnet.account("alice"))
      let (envelope, key) = try lockWithoutShares(devnet) { try alice.order(.buy, at: low, sealedTo: $0, lifetime: 8) }

      let pending = api.receipt(of: envelope).json
      #expect(
        pending["status"].text == "queued" && pending["sealed"]["closedHeight"].integer > 0, "\(pending.rendered)")
      let held = try bob.order(.buy, at: low, sealedTo: nil, clientID: 9)
      #expect(api.send(held, "wait=accepted").status == 202)
      #expect(
        Moment.wait { api.status["sealing"]["held"].integer > 0 && api.metric("novation_sealing_locked") == 1 })
      // It has expired by now or will soon, and yet its batch decides what becomes of it.
      let void = devnet.api(1).send(envelope, "timeout=60")
      #expect(void.status == 422 && void.json["sealed"]["state"].text == "abandoned", void.summary)
      #expect(void.json["sealed"]["fee"].decimal == 0 && api.cash(of: devnet.account("alice")) == cash)

      // The held order executed in a later block than the one with its bytes, and is found there when it is signed again.
      let first = api.receipt(of: held).json
      #expect(first["status"].text == "final" && first["height"] == void.json["height"], "\(first.rendered)")
      let repeated = devnet.api(2).send(try bob.order(.buy, at: low, sealedTo: nil, clientID: 9))
      #expect(repeated.status == 200 && repeated.json["transaction"].text == held.hash, repeated.summary)
      let page = try Exposition(api.get("/metrics").body)
      #expect(page.value("novation_sealing_batches_abandoned_total") == 1)
      #expect(page.value("novation_order_stage_seconds_count", ["stage": "final"]) == 1, "the held order is measured")
      #expect(Moment.wait { devnet.log(0).contains("abandoned a batch of sealed orders") }, devnet.logs())

      let after = api.send(try alice.order(.buy, at: low, sealedTo: try devnet.sealingKey(after: key)))
      #expect(after.status == 200 && after.json["sealed"]["state"].text == "opened", after.summary)
      #expect(devnet.agrees(), devnet.logs())
    }

    /// Ends all validators after two of them have voted for an envelope's closing block, and starts them without their shares.
    /// The envelope is refused instead if that block is not the one that becomes final, and then this tries again.
    private func lockWithoutShares(
      _ devnet: Devnet, _ seal: (PublicKey) throws -> Sealer.Signed
    ) throws -> (Sealer.Signed, PublicKey) {
      var key: PublicKey?
      for _ in 0..<8 {
        starting.wait()
        let present = try devnet.sealingKey(after: key)
        key = present
        #expect(devnet.advances([0, 1, 2, 3], by: 1), devnet.logs())
        let leader = try #require(
          devnet.api(0).get("/v1/validators?consistency=local").json["validators"].list.firstIndex { $0["leader"].flag }
        )
        for node in [(leader + 2) % 4, (leader + 3) % 4] { kill(try #require(devnet.pid(node)), SIGSTOP) }
        let envelope = try seal(present)
        _ = devnet.api(leader).send(envelope, "wait=accepted")
        usleep(100_000)
        #expect(devnet.signal(SIGKILL, 0, 1, 2, 3))
        for node in 0..<4 { try FileManager.default.removeItem(atPath: devnet.home(node) + "/shares") }
        #expect(doctorOnSealing(devnet, 0) != "fine")
        // The command may wait for prices, which a locked chain does not have.
        starting.enter()
        Thread.detachNewThread { [starting] in
          devnet.run(["devnet", "up", "--dir", devnet.directory, "--detach"])
          starting.leave()
        }
        var receipt = JSON.null
        _ = Moment.wait(15) {
          receipt = devnet.api(0).receipt(of: envelope).json
          return receipt["transaction"].text == envelope.hash
        }
        if receipt["status"].text == "queued", receipt["sealed"]["closedHeight"] != .null { return (envelope, present) }
      }
      Issue.record("no attempt left a batch locked\n\(devnet.logs())")
      throw DevnetFailure()
    }
  }
}
