// Services whose network has resumed under a new genesis, or is another one: none of them looks healthy.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ResumedPeerTests {
    private func relay(_ pair: LinkedDevnets, reversed: Bool = false) -> [String] {
      let (from, to) = reversed ? (pair.b, pair.a) : (pair.a, pair.b)
      return ["link", "relay", "--from", from.socket(0), "--to", to.socket(0), "--key", "maker2"]
    }

    /// `--check` must fail with these words, whichever network is named first.
    private func expectCheck(_ pair: LinkedDevnets, says words: String..., location: SourceLocation = #_sourceLocation)
    {
      for reversed in [false, true] {
        let result = pair.a.run(relay(pair, reversed: reversed) + ["--check"])
        #expect(result.code == 1 && words.allSatisfy(result.output.contains), result.summary, sourceLocation: location)
      }
    }

    private func send(_ amount: Int, from network: Devnet, _ pair: LinkedDevnets) throws {
      let number = pair.record(on: network)["sent"].integer
      let sent = pair.send("--amount \(amount) --within 1h --no-wait", from: network)
      try #require(sent.code == 0 && Moment.wait { pair.record(on: network)["sent"].integer > number }, sent.summary)
    }

    /// A pays B's packet, and B goes back to a copy of its disk that lacks the answer.
    private func payWithoutAnswer(_ amount: Int, _ pair: LinkedDevnets) throws {
      let (b, copy) = (pair.b, pair.b.folder.path("copy"))
      try send(amount, from: b, pair)
      b.signal(SIGTERM, 0)
      try #require(Program.runTool(["cp", "-a", "--sparse=always", b.home(0), copy]).code == 0)
      try #require(b.restart(0).code == 0 && pair.relayOnce().code == 0, b.logs())
      b.signal(SIGTERM, 0)
      try #require(Program.runTool(["sh", "-c", #"rm -r "$1" && mv "$0" "$1""#, copy, b.home(0)]).code == 0)
      try #require(b.restart(0).code == 0, b.logs())
    }

    @Test func `LINK-10: a relayer names a dead link until it is halted and all its money is returned`() throws {
      let pair = try LinkedDevnets()
      defer { pair.tearDown() }
      let (a, b) = (pair.a, pair.b)
      #expect(a.run(relay(pair) + ["--check"]).code == 0, "a relayer may come before its link")
      let relayer = try RunningService(relay(pair), in: a.folder)
      #expect(relayer.logs("no link connects the two networks") && relayer.isReady, relayer.summary)
      kill(relayer.process.processIdentifier, SIGSTOP)
      try pair.open()
      let link = pair.link.prefix(16)
      #expect(a.run(relay(pair) + ["--check"]).code == 0)
      #expect(pair.record(on: a)["state"].text == "opening", "a check submits nothing")
      kill(relayer.process.processIdentifier, SIGCONT)
      try #require(Moment.wait { [a, b].allSatisfy { pair.record(on: $0)["state"].text == "open" } }, relayer.summary)
      #expect(relayer.isReady, relayer.summary)

      kill(relayer.process.processIdentifier, SIGSTOP)
      try payWithoutAnswer(1_000, pair)
      try send(500, from: a, pair)
      let resumed = try ResumedDevnet(a)
      defer { resumed.stop() }
      #expect(resumed.advice.contains("link \(pair.link)") && resumed.advice.contains("--allowance 0"))
      let before = try [pair.cash("alice", on: b), pair.cash("maker1/1", on: b), pair.cash("alice", on: a)]
      try send(4_000, from: b, pair)
      kill(relayer.process.processIdentifier, SIGCONT)

      let halt = "link limit \(link) --allowance 0"
      #expect(relayer.logs("warning link \(link) to \(b.socket(0)): dead but still takes money"), relayer.summary)
      #expect(relayer.logs(halt) && relayer.has(problem: "duty") && !relayer.isReady, relayer.summary)
      let fresh = try RunningService(relay(pair, reversed: true), in: a.folder)
      #expect(fresh.logs(halt) && !fresh.isReady && !fresh.log.contains("serving link"), fresh.summary)
      #expect(fresh.stop() == 0 && pair.relayOnce().code == 1)
      expectCheck(pair, says: halt, "this network has resumed")

      try pair.must(halt + " --key maker1", on: b)
      #expect(pair.send("--amount 1", from: b).code == 1)
      expectCheck(pair, says: "packet 0, which the peer has paid (its sender should run")
      try pair.must("link concede \(link) 0 --key alice", on: b)
      expectCheck(pair, says: "packet 1, which the peer has not paid (the sponsor should run")
      try pair.must("link concede \(link) 1 --key maker1", on: b)
      #expect(try pair.cash("alice", on: b) == before[0] - Decimal(1) / 100)
      #expect(try pair.cash("maker1/1", on: b) == before[1] + 1_001)

      try pair.must("reconcile finish --key custodian", on: a)
      try pair.must("link concede \(link) 0 --key maker1", on: a)
      #expect(try pair.cash("alice", on: a) == before[2] + Decimal(5_005) / 10)
      expectCheck(pair, says: "no working link connects")

      let identity = try pair.must("link identity", on: a)["peer"].text
      for (network, peer) in [(a, pair.identities.b), (b, identity)] {
        try pair.must("link open --peer \(peer) --subaccount 1 --allowance 9000 --key maker1", on: network)
      }
      #expect(Moment.wait { relayer.isReady } && a.run(relay(pair) + ["--check"]).code == 0, relayer.summary)
      #expect(relayer.stop() == 0, relayer.summary)
    }

    @Test func aShardsServicesNameAResumedAnchorAndAnotherChain() throws {
      let devnet = try Devnet(["--validators", "1", "--shards", "1", "--halt-period", "1h"] + Devnet.lively, nodes: 1)
      defer { devnet.tearDown() }
      let shard = devnet.document["shards"][0]["socket"].text
      func log(of service: String) -> String {
        TemporaryFolder.contents(of: "\(devnet.directory)/shard0/\(service)/log")
      }
      func expect(_ service: String, logs text: String, location: SourceLocation = #_sourceLocation) {
        #expect(Moment.wait { log(of: service).contains(text) }, "\(log(of: service))", sourceLocation: location)
      }
      let relay = ["link", "relay", "--from", devnet.socket(0), "--to", shard]
      let relayer = try RunningService(relay, in: devnet.folder)
      // A relayer that has never reached both networks takes a wrong node for a wrong argument, and exits.
      try #require(relayer.logs("serving shard"), relayer.summary)
      try #require(Moment.wait { relayer.isReady && devnet.shard["signed"].integer > 0 }, relayer.summary)

      // The shard's socket leads to the anchor for a while.
      try devnet.end("shard0/node0")
      try #require(symlink(devnet.socket(0), shard) == 0)
      expect("signer0", logs: "--node is a node of chain \(devnet.chain)")
      #expect(relayer.logs("both nodes belong to one network") && !relayer.isReady, relayer.summary)
      unlink(shard)
      try devnet.startAll()
      #expect(Moment.wait { relayer.isReady }, relayer.summary)

      let resumed = try ResumedDevnet(devnet, validator: devnet.keyPath("maker2"))
      defer { resumed.stop() }
      #expect(relayer.logs("the shard's anchor has resumed") && !relayer.isReady, relayer.summary)
      let checked = devnet.run(relay + ["--check"])
      #expect(checked.code == 1 && checked.output.contains("anchor has resumed"), checked.summary)
      for service in ["signer0", "attester0", "watcher"] { expect(service, logs: "(anchorResumed)") }
      expect("attester0", logs: "this key is not a validator of the anchor")

      // The anchor's socket leads to a network that never had this shard.
      resumed.stop()
      unlink(devnet.socket(0))
      let other = try Devnet(["--validators", "1"] + Devnet.lively, nodes: 1)
      defer { other.tearDown() }
      try #require(symlink(other.socket(0), devnet.socket(0)) == 0)
      for service in ["signer0", "attester0", "watcher"] { expect(service, logs: "the anchor has no shard") }
      #expect(relayer.logs("not of its anchor") && relayer.stop() == 0, relayer.summary)
    }
  }
}
