// What all services share, on a watcher and a prover: checks, waiting, failover, the chain's time and warnings.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ServiceRuntimeTests {
    private func watch(_ devnet: Devnet, key: String = "watcher", node: Int) -> [String] {
      ["shard", "watch", "--shard", "shard0", "--socket", devnet.socket(node), "--key", key]
        + ["--dir", devnet.folder.path("archive"), "--from", devnet.document["shards"][0]["archive"].text]
    }

    @Test func aWatcherWithAWrongClockAndAFrozenNodeRevertsAForgery() throws {
      let devnet = try Devnet(
        ["--validators", "1", "--observers", "1", "--shards", "1", "--halt-period", "1h", "--verdict-period", "1h"]
          + Devnet.lively, nodes: 2)
      defer { devnet.tearDown() }
      try devnet.end("shard0/watcher")
      let checked = devnet.run(watch(devnet, node: 1) + ["--check", "--json"])
      #expect(checked.code == 0 && checked.json["ready"].flag, checked.summary)
      let poor = devnet.run(watch(devnet, key: "relayer", node: 1) + ["--check", "--clock-ahead", "60"])
      #expect(poor.code == 1 && poor.output.contains("cannot pay the stake"), poor.summary)
      #expect(poor.output.contains(" s ahead of the chain"), poor.summary)

      #expect(devnet.signal(SIGTERM, 0))
      let watcher = try RunningService(
        watch(devnet, node: 1) + ["--fallback", devnet.socket(0), "--clock-ahead=-7"], in: devnet.folder)
      #expect(watcher.logs("error anchor at \(devnet.socket(1)): its view is stale"), watcher.summary)
      #expect(!watcher.isReady && watcher.has(problem: "stale"), watcher.summary)
      try #require(devnet.restart(0).code == 0, devnet.logs())
      #expect(watcher.logs("\(devnet.socket(1)): recovered") && watcher.logs(" s behind the chain"), watcher.summary)
      #expect(Moment.wait { watcher.isReady } && watcher.has(problem: "clock"), watcher.summary)
      #expect(watcher.logs("now using \(devnet.socket(1))") || !watcher.log.contains("now using"), watcher.summary)

      let observer = try #require(devnet.pid(1))
      kill(observer, SIGSTOP)
      defer { kill(observer, SIGCONT) }
      try #require(watcher.has(problem: "fallback"), watcher.summary)
      let forged = Laboratory.run(["devnet", "forge", "--dir", devnet.directory, "--to", "relayer", "--amount", "1000"])
      try #require(forged.code == 0, forged.summary)
      #expect(Moment.wait { devnet.shard["closure"].text == "invalid" }, watcher.summary)
      #expect(watcher.logs("challenged checkpoint") && watcher.has(problem: "fallback"), watcher.summary)
      #expect(watcher.stop() == 0 && watcher.log.contains("watcher stopped"), watcher.summary)
    }

    @Test func aProverWaitsForItsNodeAndWarnsBeforeTheBookCloses() throws {
      let devnet = try Devnet(["--validators", "1", "--clock-start", "2026-03-25T09:00Z"] + Devnet.lively, nodes: 1)
      defer { devnet.tearDown() }
      _ = try devnet.future()
      try devnet.openBook(silence: "10m")
      try devnet.must("private notice 0 --key alice")
      let prove =
        ["private", "prove", "0", "--every", "2s", "--wallet", devnet.folder.path("bob"), "--key", "bob"]
        + ["--socket", devnet.socket(0)]
      #expect(devnet.run(prove + ["--check"]).code == 0)
      #expect(devnet.signal(SIGKILL, 0))
      #expect(devnet.run(prove + ["--check"]).code == 3)

      let prover = try RunningService(prove + ["--clock-ahead", "3600"], in: devnet.folder)
      #expect(prover.logs("node: no answer") && prover.has(problem: "node"), prover.summary)
      try #require(devnet.restart(0).code == 0, devnet.logs())
      #expect(Moment.wait { prover.metric("novation_service_book_batches_total") ?? 0 >= 2 }, prover.summary)
      #expect(prover.logs("node: recovered") && prover.stop() == 0, prover.summary)

      try devnet.must(
        "private create 1 --member maker1 --series BTC-22APR26-100000-C --spacing 100ms --silence 12s --key authority")
      // Without a share, no batch is accepted.
      let doomed = try RunningService(
        ["private", "prove", "1", "--every", "2s", "--wallet", devnet.folder.path("maker1"), "--key", "maker1"]
          + ["--socket", devnet.socket(0)], in: devnet.folder)
      #expect(doomed.logs("error closure: the book closes unless a batch is committed"), doomed.summary)
      #expect(doomed.logs("book 1 is closed") && Moment.wait { !doomed.process.isRunning }, doomed.summary)
      #expect(doomed.stop() == 1)
    }
  }
}
