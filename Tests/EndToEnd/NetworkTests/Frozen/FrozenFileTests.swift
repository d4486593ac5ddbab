// Today's code at work on the files that a released executable kept beside its ledger: shares, probes, wallets and archives.

import APIModel
import BookWallet
import Books
import Clearing
import Client
import CommitteeKey
import Execution
import Feeder
import InterchainServices
import Node
import Platform
import Primitives
import Reliability
import Replica
import Shards
import Sodium
import Storage
import Testing
import Threshold
import Wire
import ZeroKnowledge

@testable import NetworkFixtures

@Suite struct FrozenFileTests {
  @Test(arguments: FrozenRelease.versions) func theSharesAreThoseOfTheActiveKeys(version: ProtocolVersion) throws {
    let network = try FrozenRelease(version).market
    let (system, identity) = (try network.state().system, try network.key("node0/keys/identity.key"))
    let keeper = try SecretsFile(home: network.path("node0"), identity: identity, chain: network.genesis().chain).load()
    let group = try #require(system.keys.active)
    let point = keeper.share(of: group.epoch)?.timesBase()
    #expect(point != nil && point == group.publicShares[0])
    for schedule in version >= 2 ? [system.sealingKeys, system.coinKeys] : [] {
      let keys = try #require(schedule.active).keys
      let label = CeremonySecrets.Label(purpose: schedule.purpose.rawValue, kind: .share, ceremony: keys.epoch)
      let secret = try #require(keeper.committee[label])
      let point = SecretScalar(canonical: secret)?.timesBase()
      #expect(point != nil && point == keys.publicShares[0], "\(schedule.purpose)")
    }
  }

  /// `init` writes this file from release 3 on.
  @Test(arguments: FrozenRelease.versionsFrom3) func aFeedersConfigurationIsRead(version: ProtocolVersion) throws {
    let network = try FrozenRelease(version).custodian
    let configuration = try FeederConfiguration.load(from: network.path("node0/oracle.toml"))
    #expect(configuration.socket == network.path("node0/novation.sock"))
  }

  /// A file that was written at a stop is one record, and so has the bytes of its whole log.
  @Test(arguments: FrozenRelease.versionsFrom2) func aProbeFileHasItsResults(version: ProtocolVersion) throws {
    let network = try FrozenRelease(version).market
    func read(_ node: String) throws -> (log: ProbeLog, format: ProbeFileFormat) {
      let validator = try network.key(node + "/keys/identity.key").publicKey
      let format = ProbeFileFormat(chain: try network.genesis().chain, validator: validator)
      return (try format.decode(network.bytes(node + "/probes")), format)
    }
    let (stopped, killed) = (try read("node0"), try read("node1"))
    #expect(stopped.format.encode(stopped.log) == network.bytes("node0/probes"))
    for log in [stopped.log, killed.log] {
      #expect(log.seconds.count { log[$0]?.outcome == .measured && log[$0]?.latency ?? 0 > 0 } >= 20)
    }
    let hasClosedMarket = stopped.log.seconds.contains { stopped.log[$0]?.isMarketClosed == true }
    #expect(hasClosedMarket == (version >= 3))
  }

  /// SERVICE-1. The hold stands although the clock has jumped since its last report.
  @Test(arguments: FrozenRelease.versionsFrom3) func aSignersHoldIsRead(version: ProtocolVersion) throws {
    let (network, file) = (try FrozenRelease(version).shard, "node0/ledger/holds.json")
    let holds = network.json(file)
    let name = try #require(holds.keys.first)
    let asRecorded = try #require(DutyBoard(ledger: network.path("node0/ledger")).servicesKeepFrom)
    #expect(Int(asRecorded) == holds[name]["from"].integer)
    // From release 4 a checksum covers the time, so the aged copy has to do without it.
    let unsealed = network.text(file).replacing(/"checksum" *: *"\w+",/, with: "")
    let aged = unsealed.replacing(/"renewedAt" *: *\d+/, with: "\"renewedAt\": 1")
    try FileAccess.write(Array(aged.utf8), to: network.path(file), mode: 0o600)
    let kept = try #require(DutyBoard(ledger: network.path("node0/ledger")).servicesKeepFrom)
    #expect(Int(kept) == holds[name]["from"].integer)
  }

  /// Alice has committed two calls, and signed for one more at the next strike. Bob has sold one there.
  @Test(arguments: FrozenRelease.versionsFrom2) func theWalletsOpenTheirSeatsAndProve(version: ProtocolVersion)
    async throws
  {
    let network = try FrozenRelease(version).anchor
    let (chain, books) = (try network.genesis().chain, try network.state().system.tables.interchain.books)
    let (book, sheet) = (try #require(books.book(0)), try #require(books.sheet(of: 0)))
    let state = BookState(
      height: 0, time: sheet.time, book: book, seats: books.seats(of: 0), sheet: sheet, pending: nil, isProven: true)
    func check(_ name: String) throws -> SeatReport {
      try ClientWallet(directory: network.path("wallets/" + name), chain: chain, book: 0)
        .check(client: network.key("keys/\(name).key").publicKey, state: state)
    }
    let (alice, bob) = (try check("alice"), try check("bob"))
    #expect(alice.position == SeatPosition(cash: -24_000_000_000, long: [2_000, 0], short: [0, 0]))
    #expect(bob.position == SeatPosition(cash: 8_000_000_000, long: [0, 0], short: [0, 1_000]))
    #expect(alice.uncommitted.count == 1 && bob.uncommitted.isEmpty)

    let member = MemberWallet(directory: network.path("wallets/maker"), chain: chain, book: 0)
    let batch = try await member.draft(state: state, pool: nil).prove()
    #expect(batch.states.map(\.state.seat) == [alice.seat.number])
    let judged = BatchCase(chain: chain, book: book, sheet: sheet, seats: state.seats, batch: batch.wireBytes)
    #expect(judged.verdict(scheme: .ed25519) == .proven(rolledCash: []))

    let terms = try NetworkTerms(chain: chain, underlyings: network.genesis().market.underlyings)
    let signed = try Offer(file: network.bytes("signed.json"), name: "signed.json", terms: terms)
    #expect(signed.state() == batch.states.first?.state && signed.clientSignature == batch.states.first?.signature)

    let pending = try #require(books.pending.first)
    #expect(books.batchCase(of: pending, chain: chain)?.verdict(scheme: .ed25519) == .proven(rolledCash: []))
  }

  /// The first archive starts at the genesis, and the second at a snapshot.
  @Test(arguments: FrozenRelease.versionsFrom2) func everySegmentOfAnArchiveIsValid(version: ProtocolVersion) throws {
    let network = try FrozenRelease(version).shard
    let period = Int64(network.recorded["segmentMilliseconds"].integer) * Duration64.millisecond
    for (name, isCompacted) in [("early", false), ("signer", true)] {
      let archive = ShardArchive(reading: network.path(name + "/archive"))
      #expect(archive.items.count == FileAccess.names(in: archive.directory).count)
      let start = isCompacted ? try #require(archive.snapshots.first) : 0
      let checkpoints = (start + 1...start + UInt64(archive.items.count)).compactMap(archive.checkpoint)
      try #require(checkpoints.first?.number == start + 1, "\(name)")
      var worker = ReplayWorker(directory: archive.directory)
      for checkpoint in checkpoints {
        let report = worker.replay(ReplayJob(id: checkpoint.id, period: period)) { _ in }
        #expect(report == .valid, "\(name), checkpoint \(checkpoint.number)")
      }
    }
  }
}

extension FrozenNetwork {
  fileprivate func genesis() throws -> Genesis { try GenesisFile.read(path("genesis.json")) }
  fileprivate func key(_ name: String) throws -> SigningKey { try SigningKey.read(path(name)) }

  /// At the end of node0's ledger.
  fileprivate func state() throws -> LedgerState {
    let store = try LMDBStore(path: path("node0/ledger/state"), chain: genesis().chain, opening: .existing)
    defer { store.close() }
    return try LedgerState(of: store, genesis: genesis(), scheme: .ed25519)
  }
}
