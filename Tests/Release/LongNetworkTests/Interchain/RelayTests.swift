// Links between two networks of real processes: the manual, the commands, and relayers and nodes that die in mid-transfer.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RelayTests {
    private static let (low, high) = ("BTC-22APR26-100000-C", "BTC-22APR26-110000-C")
    private static let spread = "--position \(low):1 --position \(high):-1"

    @Test func badArgumentsAreRefusedBeforeAnyNodeIsAsked() {
      let peer = String(repeating: "a", count: 64) + ":" + String(repeating: "b", count: 64)
      for (line, reason) in [
        ("send xyz1 --peer \(peer) --amount 1 --key k", "is not a link"),
        ("send abcd --peer abcd --amount 1 --key k", "is not CHAIN:KEY"),
        ("send abcd --peer \(peer) --amount 0 --key k", "above zero"),
        ("send abcd --peer \(peer) --position X:1 --within 2m --key k", "at most 60s"),
        ("open --peer \(peer) --subaccount 1 --key k", "Give --allowance"),
        ("limit abcd --fee-ppm 100001 --key k", "at most 100000"),
        ("relay --from /nonexistent/a --to /nonexistent/a", "the same node"),
        ("relay --from /nonexistent/a --to ftp://localhost", "https://"),
      ] {
        let result = Program.run(["link"] + line.split(separator: " ").map(String.init))
        #expect(result.code == 2 && result.error.contains(reason), "\(line): \(result.summary)")
      }
    }

    /// One story, because each part costs two networks otherwise.
    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func cashAndLotsSurviveRefusalsKillsAndAFork() throws {
      let pair = try LinkedDevnets()
      defer { pair.tearDown() }
      try pair.open()
      expect(pair.send("--amount 1", from: pair.a), 1, "link relay")
      try #require(pair.relayOnce().code == 0)
      for (side, instrument, price) in [("buy", Self.low, "7000"), ("sell", Self.high, "3000")] {
        try #require(pair.a.place(side == "buy" ? "sell" : "buy", instrument, "2", at: price, by: "bob").code == 0)
        try #require(pair.a.place(side, instrument, "2", at: price).code == 0)
      }
      try refusals(pair)
      try kills(pair)
      try benchmark(pair)
      try fork(pair)
    }

    private func expect(
      _ result: Program.Result, _ code: Int32, _ text: String, location: SourceLocation = #_sourceLocation
    ) {
      #expect(result.code == code && result.error.contains(text), result.summary, sourceLocation: location)
    }

    /// The cash that a parcel with the spread needs, as the command advises it, with room for the marks to move.
    private func parcelCash(_ pair: LinkedDevnets) throws -> Int {
      let result = pair.send(Self.spread, from: pair.a)
      return try #require(result.error.firstMatch(of: /try --amount (\d+)/).flatMap { Int($0.1) }, result.summary) + 200
    }

    private func refusals(_ pair: LinkedDevnets) throws {
      let before = try pair.cash("alice", on: pair.a)
      expect(
        pair.ask("link send \(pair.link) --peer \(pair.identities.a) --amount 1 --key alice", on: pair.a), 1,
        "leads to chain")
      expect(pair.send("--amount 200001", from: pair.a), 1, "200000 USD is left")
      expect(pair.send("--amount 1000 --max-fee 1", from: pair.a), 1, "about 1.01 USD")
      expect(pair.ask("link limit \(pair.link) --allowance 1 --key alice", on: pair.a), 1, "only the link's sponsor")
      expect(pair.ask("link rekey \(pair.link) --from \(pair.b.socket(0)) --key bob", on: pair.a), 1, "already has")
      let stranger = String(repeating: "7", count: 64)
      let packets = try [
        ("--amount 10 --to \(stranger)", "unknownAccount"), ("--amount 10 --within 1ms", "packetExpired"),
        ("\(Self.spread) --amount \(try parcelCash(pair))", "notAccepted"),
      ].map { options, reason in
        let sent = pair.send(options + " --no-wait", from: pair.a)
        try #require(sent.code == 0, sent.summary)
        return (transaction: sent.json["transaction"].text, reason: reason)
      }
      try #require(Moment.wait { pair.record(on: pair.a)["sent"].integer == 3 })
      #expect(try pair.must("link show \(pair.link.prefix(4))", on: pair.a)["packets"].list.count == 3)
      expect(pair.ask("link wait \(packets[0].transaction) --timeout 1", on: pair.a), 4, "do not send it again")
      let relayed = pair.relayOnce()
      #expect(relayed.json["packets"].integer == 3 && relayed.json["answers"].integer == 3, relayed.summary)
      for packet in packets {
        let result = pair.ask("link wait \(packet.transaction)", on: pair.a)
        #expect(result.code == 1 && result.json["packet"]["reason"].text == packet.reason, result.summary)
      }
      #expect(try pair.cash("alice", on: pair.a) == before - Decimal(3) / 100)
      #expect(try pair.positions("alice", on: pair.a) == [Self.low: 2, Self.high: -2])
    }

    /// Packets go both ways while two relayers and both nodes are killed in turn.
    private func kills(_ pair: LinkedDevnets) throws {
      let (a, b) = (pair.a, pair.b)
      let before = try [a, b].map { network in try ["alice", "maker1/1"].map { try pair.cash($0, on: network) } }
      let survivor = try pair.startRelayer(log: "survivor", throughURL: true)
      var moved: [Decimal] = [0, 0]
      for round in 0..<4 {
        let victim = try pair.startRelayer(log: "victim")
        for (side, network) in [a, b].enumerated() {
          // A packet's amount is a digit of its own in the sums.
          let amount = (side + 1) * [10, 100, 1_000, 10_000][round]
          let sent = pair.send("--amount \(amount) --within 1h --no-wait", from: network)
          try #require(sent.code == 0, sent.summary)
          try #require(
            Moment.wait(every: 0.002) {
              network.api(0).get("/v1/transactions/\(sent.json["transaction"].text)").status == 200
            })
          moved[side] += Decimal(amount)
        }
        let node = round == 1 ? a : round == 2 ? b : nil
        node?.signal(SIGKILL, 0)
        pair.stop(victim, with: SIGKILL)
        if round == 1 { expect(pair.relayOnce(), 3, "cannot reach") }
        if round == 2 { #expect(Moment.wait { a.folder.read("survivor").contains(": no answer") }) }
        if let node { try #require(node.restart(0).code == 0, node.logs()) }
      }
      try #require(Moment.wait { pair.isSettled }, "\(a.folder.read("survivor"))")
      for (side, network) in [a, b].enumerated() {
        let gain = moved[side] * 1_001 / 1_000 - moved[1 - side]
        #expect(try pair.cash("maker1/1", on: network) == before[side][1] + gain)
        #expect(try pair.cash("alice", on: network) == before[side][0] - gain - Decimal(4) / 100)
      }
      try spreadAcrossAKill(pair, stopping: survivor)
    }

    /// The destination has the positions, and the source dies before it hears of that.
    private func spreadAcrossAKill(_ pair: LinkedDevnets, stopping survivor: Process) throws {
      let (a, b) = (pair.a, pair.b)
      #expect(pair.stop(survivor, with: SIGTERM) && survivor.terminationStatus == 0)
      #expect(a.folder.read("survivor").contains("serving link \(pair.link.prefix(16))"))
      try #require(Moment.wait { pair.send(Self.spread, from: a).error.contains("try --amount") })
      let (cash, before) = (try parcelCash(pair), try pair.cash("alice", on: b))
      let received = pair.record(on: b)["received"].integer
      try pair.must("link accept \(pair.link) \(Self.spread) --amount \(cash) --key alice", on: b)
      let sent = pair.send("\(Self.spread) --amount \(cash) --no-wait", from: a)
      let relayer = try pair.startRelayer(log: "last")
      try #require(Moment.wait(every: 0.001) { pair.record(on: b)["received"].integer > received }, sent.summary)
      a.signal(SIGKILL, 0)
      try #require(a.restart(0).code == 0, a.logs())
      try pair.must("link wait \(sent.json["transaction"].text)", on: a)
      pair.stop(relayer, with: SIGKILL)
      // Prices may have been stale at the settlement, which leaves the parcel to be collected.
      for parcel in try pair.must("link show \(pair.link)", on: a)["parcels"].list {
        let line = "link collect \(pair.link) \(parcel["packet"].integer) --key maker1 --subaccount 1"
        #expect(Moment.wait { pair.ask(line, on: a).code == 0 })
      }
      let (long, short): ([String: Decimal], [String: Decimal]) = (
        [Self.low: 1, Self.high: -1], [Self.low: -1, Self.high: 1]
      )
      #expect(try [a, b].map { try pair.positions("alice", on: $0) } == [long, long])
      #expect(try [a, b].map { try pair.positions("maker1/1", on: $0) } == [long, short])
      #expect(try pair.cash("alice", on: b) == before + Decimal(cash))
      #expect([a, b].allSatisfy { pair.record(on: $0)["escrow"].decimal == 0 })
    }

    private func benchmark(_ pair: LinkedDevnets) throws {
      let result = Laboratory.run([
        "bench", "link", "--dir", pair.a.directory, "--peer", pair.b.directory, "--seconds", "1", "--rate", "50",
        "--connections", "4",
        "--json",
      ])
      let check = result.json["check"]
      #expect(result.code == 0 && check["settled"].integer > 1 && check["wrongBalances"].integer == 0, result.summary)
    }

    /// LINK-10: a lone validator that runs twice from one copy of its directory certifies two blocks at one height.
    private func fork(_ pair: LinkedDevnets) throws {
      let (a, b) = (pair.a, pair.b)
      try #require(pair.send("\(Self.spread) --amount \(try parcelCash(pair)) --no-wait", from: a).code == 0)
      let (height, copy) = (b.api(0).height + 40, b.folder.path("copy"))
      b.signal(SIGTERM, 0)
      try #require(Program.runTool(["cp", "-a", "--sparse=always", b.home(0), copy]).code == 0)
      for name in ["first", "second"] {
        try #require(b.restart(0).code == 0, b.logs())
        while b.api(0).height <= height { try pair.must("transfer --to bob --amount 1 --key maker2", on: b) }
        a.folder.write(name, pair.ask("query certificate \(height)", on: b).output)
        b.signal(SIGTERM, 0)
        try #require(Program.runTool(["sh", "-c", #"rm -r "$1" && cp -a "$0" "$1""#, copy, b.home(0)]).code == 0)
      }
      let (first, second) = (a.folder.path("first"), a.folder.path("second"))
      expect(pair.ask("link conflict \(pair.link) \(first) \(first) --key bob", on: a), 1, "do not conflict")
      try pair.must("link conflict \(pair.link) \(first) \(second) --key bob", on: a)
      expect(pair.send("--amount 1", from: a), 1, "has stopped")
      let number = pair.record(on: a)["settled"].integer
      expect(pair.ask("link concede \(pair.link) \(number) --key bob", on: a), 1, "only the packet's sender")
      try pair.must("link concede \(pair.link) \(number) --key maker1", on: a)
      #expect(try pair.positions("alice", on: a).isEmpty)
      #expect(Moment.wait { pair.ask("link collect \(pair.link) \(number) --key alice", on: a).code == 0 })
      #expect(try pair.positions("alice", on: a) == [Self.low: 1, Self.high: -1])
    }
  }
}
