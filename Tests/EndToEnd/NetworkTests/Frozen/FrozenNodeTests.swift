// Today's executable on the directories, backups, states and proofs that a released one wrote.

import Clearing
import Foundation
import Governance
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct FrozenNodeTests: FrozenNodeFixture {
    @Test(arguments: FrozenRelease.versions) func aCustodiansNetworkGoesOnAndReplays(version: ProtocolVersion) throws {
      let network: RevivedNetwork = try RevivedNetwork(FrozenRelease(version).custodian)
      defer { network.stop() }
      try network.start(["node0"])
      try network.startFresh("fresh", identity: ("keys/frank.key", ""))
      try expectReplay(by: "fresh", of: network)
      try network.expectNewCertificates()
    }

    /// The releases up to 0.6.0 put a bank's details on the chain in the clear, and the custodian still has to pay there.
    @Test(arguments: FrozenRelease.versions) func aPlainDestinationIsShown(version: ProtocolVersion) throws {
      let network = try RevivedNetwork(FrozenRelease(version).custodian)
      defer { network.stop() }
      try network.start(["node0"])
      let shown = Program.run(["query", "withdrawal", "3", "--socket", network.api("node0").socket])
      #expect(shown.code == 0 && shown.output.contains("account 3"), shown.summary)
    }

    @Test(arguments: FrozenRelease.versions) func aResumedNetworkGoesOn(version: ProtocolVersion) throws {
      let network: RevivedNetwork = try RevivedNetwork(FrozenRelease(version).resumed)
      defer { network.stop() }
      try network.start(["node0"])
      try network.expectNewCertificates()
    }

    /// The anchor has a batch that waits for its verdict, and `upgraded` a ceremony that waits for a validator.
    @Test(arguments: FrozenRelease.sampleFrom2) func theNewerNetworksGoOnAndReplay(version: ProtocolVersion) throws {
      let release: FrozenRelease = try FrozenRelease(version)
      var (small, large) = ([release.anchor, release.peer, release.shard], [release.upgraded])
      if version >= 3 {
        small.append(release.governed)
        large += [release.migrated, release.lagging, release.jailed]
      }
      if version >= 4 { small.append(release.legacy) }
      if version >= 5 {
        small += [release.unwound, release.deferred]
        large += [release.replaced, release.crowded]
      }
      if version >= 6 {
        small += [release.repaired, release.vaulted]
        large.append(release.refused)
      }
      for frozen in TestVolume.isFull ? small + large : small {
        let network: RevivedNetwork = try RevivedNetwork(frozen)
        defer { network.stop() }
        try network.start(frozen.nodes)
        try network.startFresh("fresh", identity: ("keys/frank.key", ""))
        try expectReplay(by: "fresh", of: network)
        // The shard's validator has no money to make a block with.
        if frozen.directory != release.shard.directory { try network.expectNewCertificates() }
      }
    }

    @Test(arguments: FrozenRelease.sampleFrom2) func aLockedBatchOpens(version: ProtocolVersion) throws {
      let frozen: FrozenNetwork = try FrozenRelease(version).committee
      let network: RevivedNetwork = try RevivedNetwork(frozen)
      defer { network.stop() }
      try network.start(frozen.nodes)
      try network.expectNewCertificates()
      func receipt(_ name: String) -> JSON {
        network.api("node0").get("/v1/transactions/" + frozen.recorded[name].text).json
      }
      #expect(receipt("envelope")["sealed"]["state"].text == "opened", network.logs)
      #expect(receipt("envelope")["orders"][0]["state"].text == "open")
      #expect(receipt("held")["height"].integer == receipt("envelope")["sealed"]["openedHeight"].integer)
      // The chain has elected blocks, and a replacement of its group key.
      try network.startFresh("fresh", identity: ("keys/frank.key", ""))
      try expectReplay(by: "fresh", of: network)
    }

    /// LINK-12: node1 has pruned every block that the replaced group key certified.
    @Test(arguments: FrozenRelease.versionsFrom3) func aCommitteeProofOutlastsPruning(version: ProtocolVersion) throws {
      let network = try RevivedNetwork(FrozenRelease(version).committee)
      defer { network.stop() }
      try network.start(["node1"])
      let recorded = network.frozen.json("keys.json")["successions"][0]["committeeProof"].text
      let today = network.api("node1").get("/v1/keys?consistency=local").json["successions"][0]["committeeProof"].text
      #expect(!recorded.isEmpty && today == recorded)
    }

    /// A validator without a quorum stays at its recorded state, so it has to find what the release found.
    @Test(arguments: FrozenRelease.versions) func theStoredRecordsAndEventsAreServed(version: ProtocolVersion) throws {
      let release: FrozenRelease = try FrozenRelease(version)
      let topics: String = "blocks,trades,books,orders,marks,settlements,margin,liquidations"
      let laterTopics: String = version >= 4 ? ",sealing,governance,instruments" : ",sealing,governance"
      let streams: [(FrozenNetwork, String)] =
        version == 1
        ? [(release.market, topics)]
        : [(release.market, topics + laterTopics), (release.anchor, "blocks,interchain,private")]
      for (frozen, topics) in streams {
        let network: RevivedNetwork = try RevivedNetwork(frozen)
        defer { network.stop() }
        try network.start(["node0"])
        try expectRecords(of: network)
        try expectEvents(topics, of: network)
      }
    }

    @Test(arguments: FrozenRelease.versionsFrom2) func theAccountHistoryIsKept(version: ProtocolVersion) throws {
      let network: RevivedNetwork = try RevivedNetwork(FrozenRelease(version).market)
      defer { network.stop() }
      try expectHistory(of: "node0", in: network)
      // HISTORY-6: the file of release 2 has neither candles nor settlement prices.
      let instruments = network.api("node0").get("/v1/instruments?consistency=local").json["instruments"].list
      let traded = instruments.filter { $0["lastPrice"] != .null }
      try #require(traded.contains { $0["settlementPrice"] != .null })
      for instrument in traded {
        let days = try indexed("/v1/candles/\(instrument["name"].text)?interval=1d&", on: "node0", in: network)
        let volume = days["candles"].list.compactMap { $0["volume"].decimal }.reduce(0, +)
        #expect(volume == instrument["volume"].decimal && days["coverage"]["complete"].flag, "\(days)")
        let settled = try indexed("/v1/settlements/\(instrument["name"].text)?", on: "node0", in: network)
        #expect(settled["settlements"][0]["price"] == instrument["settlementPrice"])
      }
    }

    @Test(arguments: FrozenRelease.versions) func doctorFindsNothing(version: ProtocolVersion) throws {
      let frozen: FrozenNetwork = try FrozenRelease(version).market
      for node in ["node0", "node1", "observer1"] {
        let result: Program.Result = Program.run(["doctor", "--config", frozen.configuration(of: node), "--json"])
        let findings: [JSON] = result.json["findings"].list
        // This machine's clock may be before the recording.
        let bad: [JSON] = findings.filter { $0["state"].text == "bad" && $0["check"].text != "clock" }
        #expect(bad.isEmpty, result.summary)
        #expect(findings.contains { $0["check"].text == "ledger" && $0["state"].text == "fine" }, result.summary)
      }
    }

    /// The second backup shares its history with the first.
    @Test(arguments: FrozenRelease.versions) func backupsAreRestored(version: ProtocolVersion) throws {
      let frozen: FrozenNetwork = try FrozenRelease(version).market
      let network: RevivedNetwork = try RevivedNetwork(frozen)
      defer { network.stop() }
      let backups: [String] = try frozen.names(in: "backups").filter { $0 != "history" }
      try #require(backups.count == 2)
      for (backup, node) in zip(backups, ["node1", "node2"]) {
        try FileManager.default.removeItem(atPath: frozen.path(node + "/ledger"))
        let restore = [
          "restore", "--config", frozen.configuration(of: node), "--from", frozen.path("backups/" + backup),
        ]
        let unvouched = Program.run(restore)
        #expect(unvouched.code == 1 && unvouched.error.contains("--invitation"), unvouched.summary)
        try frozen.ask(restore + naming(backup, of: frozen))
        if version >= 3 { #expect(!frozen.bytes(node + "/ledger/state/accounts.mdb").isEmpty) }
        try network.start([node])
        let manifest: JSON = frozen.json("backups/\(backup)/backup.json")
        #expect(try network.root(of: node, at: manifest["height"].integer) == manifest["stateRoot"].text)
        #expect(try network.root(of: node, at: 1).count == 64)
        network.stop()
      }
    }

    /// BACKUP-2: a node that was upgraded in place needs no invitation for the backups that it has.
    @Test func theLedgerVouchesForOlderBackupsAndTheNextOneSignsThem() throws {
      let frozen = try FrozenRelease(6).market
      let (folder, config) = (frozen.path("backups"), ["--config", frozen.configuration(of: "node0")])
      let older = try frozen.names(in: "backups").filter { $0 != "history" }.sorted()
      let checked = try frozen.ask(["backup", "verify", folder] + config)["backups"].list
      #expect(checked.count == 2 && checked.allSatisfy { $0["detail"].text.contains("this node's ledger") })
      let added = try frozen.ask(["backup", "--into", folder] + config)
      #expect(added["signed"].list.map(\.text).sorted() == older, "\(added)")
      try FileManager.default.removeItem(atPath: frozen.path("node0/ledger"))
      let restored = try frozen.ask(["restore", "--from", folder + "/" + older[0]] + config)
      #expect(restored["vouchedBy"].text.contains("signature"))
      #expect(!frozen.bytes("node0/ledger/state/accounts.mdb").isEmpty)
    }

    @Test func anUnsignedBackupOfAnEarlierReleaseKeepsItsAccountHistory() throws {
      let frozen = try FrozenRelease(6).market
      let backup = try #require(try frozen.names(in: "backups").first { $0 != "history" })
      try FileManager.default.removeItem(atPath: frozen.path("node0/ledger/state/accounts.mdb"))
      let restored = try frozen.ask([
        "restore", "--config", frozen.configuration(of: "node0"), "--from", frozen.path("backups/" + backup),
      ])
      #expect(restored["vouchedBy"].text == "this node's ledger")
      #expect(!frozen.bytes("node0/ledger/state/accounts.mdb").isEmpty)
    }

    /// No release so far has signed its backups, so without a ledger the operator has to vouch for them.
    private func naming(_ backup: String, of frozen: FrozenNetwork) -> [String] {
      let manifest = frozen.json("backups/\(backup)/backup.json")
      return ["--block", manifest["block"].text, "--state-root", manifest["stateRoot"].text]
    }

    /// Without its cache of small blocks, malloc checks each freed block before it is used again. A restore reads every table.
    @Test func aRestoreWritesIntoNoFreedMemory() throws {
      let frozen = try FrozenRelease(4).market
      let backup = try #require(try frozen.names(in: "backups").first { $0 != "history" })
      try FileManager.default.removeItem(atPath: frozen.path("node1/ledger"))
      let result = Program.runTool(
        [
          "GLIBC_TUNABLES=glibc.malloc.perturb=165:glibc.malloc.tcache_count=0", try #require(Program.path), "restore",
          "--config", frozen.configuration(of: "node1"), "--from", frozen.path("backups/" + backup),
        ] + naming(backup, of: frozen))
      #expect(result.code == 0, result.summary)
    }

    @Test(arguments: FrozenRelease.versions) func anExportedStateIsResumed(version: ProtocolVersion) throws {
      let frozen: FrozenNetwork = try FrozenRelease(version).market
      let (state, resumed, head) = (frozen.path("state"), frozen.path("resumed.json"), frozen.head(of: "node0"))
      let trust: [String] = ["--chain", frozen.recorded["chain"].text, "--config", frozen.configuration(of: "node0")]
      let verified: JSON = try frozen.ask(["verify", state] + trust)
      #expect(verified["stateRoot"].text == head.stateRoot)
      let named: [String] = ["--block", verified["block"].text, "--state-root", head.stateRoot]
      let network: RevivedNetwork = try RevivedNetwork(frozen)
      defer { network.stop() }
      try frozen.configure("node0", ["genesis": "\"../resumed.json\"", "peers": "[]"])
      let key: String = frozen.recorded["nodes"]["node0"]["key"].text
      for command in [
        ["genesis", "resume", resumed, "--from", state, "--former", frozen.path("genesis.json")] + named,
        ["genesis", "add", resumed, "--validator", "node0", "--key", key, "--address", network.address(of: "node0")],
        ["restore", "--config", frozen.configuration(of: "node0"), "--state", state],
      ] {
        let result: Program.Result = Program.run(command, home: frozen.directory)
        try #require(result.code == 0, result.summary)
      }
      try network.start(["node0"])
      #expect(try network.root(of: "node0", at: head.height + 3).count == 64)
      let account: JSON = frozen.json("proofs/account.json")
      let now: JSON = network.api("node0").get("/v1/accounts/\(account["account"].text)?consistency=local").json
      // KEY-1: a delegation for 30 days has ended by the nodes' clock.
      let lasting = account["delegations"].list.filter { $0["expiresAt"].text.isEmpty }.map { $0["key"].text }
      let kept = now["delegations"].list.map { $0["key"].text }
      #expect(!lasting.isEmpty && kept == lasting)
    }

    @Test(arguments: FrozenRelease.versions) func proofsVerify(version: ProtocolVersion) throws {
      let release: FrozenRelease = try FrozenRelease(version)
      var networks = [release.market]
      if version >= 2 { networks += [release.anchor, release.committee] }
      if version >= 3 { networks += [release.governed, release.lagging] }
      if version >= 6 { networks.append(release.vaulted) }
      for frozen in networks {
        let proofs: [String] = try frozen.names(in: "proofs").map { frozen.path("proofs/" + $0) }
        try #require(!proofs.isEmpty)
        let otherKey: [String] = frozen.trust.dropLast() + [release.custodian.recorded["groupKey"].text]
        for proof in proofs {
          try frozen.ask(["verify", proof] + frozen.trust)
          #expect(Program.run(["verify", proof] + otherKey).code == 1, "\(proof)")
        }
      }
      let market: FrozenNetwork = release.market
      let byVotes: [String] = ["--chain", market.recorded["chain"].text, "--genesis", market.path("genesis.json")]
      try market.ask(["verify", market.path("proofs/votes.json")] + byVotes)
    }

    /// One pin is from before the group key was replaced, and the other has followed the succession.
    @Test(arguments: FrozenRelease.versionsFrom2) func aTrustFileNamesItsKey(version: ProtocolVersion) throws {
      let frozen: FrozenNetwork = try FrozenRelease(version).committee
      let (old, new) = (frozen.path("old-certificate.json"), frozen.path("proofs/certificate.json"))
      for (pin, valid, invalid) in [("old-pin.json", old, new), ("pin.json", new, old)] {
        try frozen.ask(["verify", valid, "--trust", frozen.path(pin)])
        #expect(Program.run(["verify", invalid, "--trust", frozen.path(pin)]).code == 1, "\(pin)")
      }
    }

    // MARK: Steps

    /// Every read that the release answered from its ledger still finds its record.
    private func expectRecords(of network: RevivedNetwork) throws {
      let api = network.api("node0")
      let found = network.frozen.json("answers/state.json").list.filter { $0["document"].keys != ["error"] }
      try #require(!found.isEmpty)
      for recorded in found {
        var command = recorded["command"].list.map(\.text)
        // The releases up to 0.6.0 had a second spelling of `trades`.
        if command.starts(with: ["query", "trade"]) { command = ["trades", command[2]] }
        if command.isEmpty {
          let answer = api.get(recorded["path"].text)
          #expect(answer.status == 200, "\(recorded["path"].text): \(answer.summary)")
        } else {
          try network.frozen.ask(command + ["--socket", api.socket])
        }
      }
    }

    /// The stored blocks yield every kind of event that the release streamed from them.
    private func expectEvents(_ topics: String, of network: RevivedNetwork) throws {
      let events: JSON = network.frozen.json("answers/stream.json")
      let socket: Socket = try #require(Socket(unix: network.api("node0").socket))
      socket.send("GET /v1/stream?topics=\(topics)&from=1 HTTP/1.0\r\n\r\n")
      let end: Data = Data("id: \(network.frozen.head(of: "node0").height)".utf8)
      let stream: [UInt8] = socket.receive { Data($0.suffix(70_000)).range(of: end) != nil }.bytes
      let lines: [String] = stream.split(separator: 0x0a).map { String(decoding: $0, as: UTF8.self) }
      #expect(!events.keys.isEmpty)
      #expect(events.keys.filter { !lines.contains("event: " + $0) } == [])
    }

    /// The node runs alone, so its state stays.
    private func expectHistory(of node: String, in network: RevivedNetwork) throws {
      network.stop()
      try network.start([node])
      let answers: [JSON] = network.frozen.json("answers/history-\(node).json").list
      try #require(answers.first?["document"]["orders"].list.isEmpty == false)
      for answer in answers {
        let path: String = answer["path"].text
        try #require(Moment.wait { network.api(node).get(path).status == 200 }, network.logs)
        let today: JSON = network.api(node).get(path).json
        #expect(isKept(answer["document"], in: today), "\(node) \(path): \(today)")
        for order in today["orders"].list {
          #expect(try indexed("/v1/orders/\(order["id"].text)/history?", on: node, in: network)["order"] == order)
        }
      }
    }

    /// Waits for the index. `target` ends where another parameter can follow.
    private func indexed(_ target: String, on node: String, in network: RevivedNetwork) throws -> JSON {
      var answer = Answer()
      _ = Moment.wait {
        answer = network.api(node).get(target + "consistency=local")
        return answer.status != 503
      }
      try #require(answer.status == 200, answer.summary)
      return answer.json
    }

    /// Whether every recorded value is still there. Keys may have been added.
    private func isKept(_ recorded: JSON, in today: JSON) -> Bool {
      if !recorded.keys.isEmpty { return recorded.keys.allSatisfy { isKept(recorded[$0], in: today[$0]) } }
      if recorded.list.isEmpty { return recorded == today }
      return recorded.list.count == today.list.count && zip(recorded.list, today.list).allSatisfy(isKept)
    }
  }
}
