// A busy network signs only some blocks (TSS-11 to TSS-13), and stores the others with less (STORE-7, STORE-8).

import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

@Suite struct SparseSigningTests: GroupedCommitFixture {
  private static let millisecond: Instant = Duration64.millisecond

  let cluster: Cluster

  init() throws { try self.init(version: newestProtocolVersion) }

  private init(version: ProtocolVersion) throws {
    let cluster = Cluster(seed: 5, epochBlocks: 4_000, version: version)
    try #require(cluster.run(for: 30 * Duration64.second) { cluster.nodes.allSatisfy { $0.certified > 0 } })
    self.cluster = cluster
  }

  private func signed(_ receipts: [Receipt]) throws -> Int {
    cluster.run(for: Duration64.second)
    return try receipts.count { try cluster.nodes[0].store.certificate(at: $0.height) != nil }
  }

  /// Trades until the last block has no plan, and returns all receipts.
  private func tradeToAnUnsignedBlock() throws -> [Receipt] {
    var receipts: [Receipt] = try trade(count: 20)
    while cluster.nodes[0].finalized.last?.header.hasPlan == true {
      try #require(receipts.count < 30)
      receipts += try trade(count: 1)
    }
    return receipts
  }

  private func expectProofs(of receipts: [Receipt], at node: Int) throws {
    let store: InMemoryStore = cluster.nodes[node].store
    let reader = ReceiptReader(store: store, underlyings: cluster.genesis.market.underlyings)
    for receipt in receipts {
      let covering = try #require(try store.certificate(covering: receipt.height))
      let route = try #require(try reader.route(to: receipt.height, certified: covering.height))
      let place = TransactionPlace(height: receipt.height, index: receipt.index)
      let proof = try #require(try reader.inclusion(of: place, by: route))
      #expect(
        proof.recordPath.verify(
          root: receipt.stateRoot, table: BlockRecord.table, key: SystemKey().wireBytes, value: proof.record.wireBytes))
      // A reader who trusts only the genesis checks the votes.
      let votes = try #require(try store.block(at: covering.height).flatMap { FinalBlock($0) }?.stateCertificate)
      #expect(votes.verify(committee: cluster.genesis.committee, scheme: .standIn))
    }
  }

  @Test func tss11_aBusyNetworkSignsFewBlocksAndProvesAll() throws {
    let receipts: [Receipt] = try trade(count: 100)
    #expect(try (6...16).contains(signed(receipts)))
    try expectProofs(of: receipts, at: 1)
    try cluster.nodes[2].store.prune(below: receipts[50].height, limit: 1_000)
    try expectProofs(of: Array(receipts[50...]), at: 2)
  }

  @Test func tss11_version4SignsEveryBlock() throws {
    let released = try Self(version: 4)
    let receipts: [Receipt] = try released.trade(count: 30)
    #expect(try released.signed(receipts) == receipts.count)
    let stored = try #require(try released.cluster.nodes[0].store.block(at: receipts[20].height))
    #expect(FinalBlock(stored)?.proposal.cutMatchesHeader == true)
  }

  @Test func pace9_theLastBlockOfABusyTimeIsCoveredByOneEmptyBlock() throws {
    let height: Height = try #require(try tradeToAnUnsignedBlock().last).height
    #expect(cluster.run(for: 200 * Self.millisecond) { cluster.nodes.allSatisfy { $0.certified > height } })
    cluster.run(for: 500 * Self.millisecond)
    #expect(cluster.heights.allSatisfy { $0 == height + 1 })
    let views: [View] = cluster.nodes[0].finalized.suffix(2).map(\.header.view)
    #expect(views[1] == views[0] + 1)
  }

  @Test func pace9_aClosingBlockWithoutACertificateIsFollowedByAnother() throws {
    let height: Height = try #require(try tradeToAnUnsignedBlock().last).height
    let spoiled: View = try #require(cluster.nodes[0].replica?.consensus.view)
    cluster.forge = { message, _, _ in
      if case .share(let late) = message, late.view == spoiled { return nil }
      guard case .consensus(.vote(var vote)) = message, vote.view == spoiled else { return message }
      vote.frostShare = []
      return .consensus(.vote(vote))
    }
    #expect(cluster.run(for: 320 * Self.millisecond) { cluster.nodes[0].certified > height })
    #expect(cluster.nodes[0].certified == height + 2)
  }

  @Test func pace9_aDeadLeaderIsSkippedForTheClosingBlock() throws {
    let height: Height = try #require(try tradeToAnUnsignedBlock().last).height
    let leader = Int(try #require(cluster.nodes[0].replica?.consensus.leader))
    let witness: Cluster.Node = cluster.nodes[(leader + 1) % 4]
    cluster.crash(leader)
    #expect(cluster.run(for: 900 * Self.millisecond) { witness.height > height })
  }

  @Test func pace9_theLastBlocksAreProvenAfterACrashOfAllValidators() throws {
    let receipts: [Receipt] = try tradeToAnUnsignedBlock()
    restartAll()
    cluster.run(for: 5 * Duration64.second)
    try expectProofs(of: receipts, at: 0)
  }

  @Test func resume2_theGroupKeyDoesNotVouchForAStateThatOnlyIdentityKeysSigned() throws {
    let key: PublicKey = try #require(cluster.groupKey())
    _ = try tradeToAnUnsignedBlock()
    cluster.run(for: 5 * Self.millisecond)
    for node in [2, 3] { cluster.crash(node) }
    cluster.run(for: Duration64.second)
    let store: InMemoryStore = cluster.nodes[0].store
    let exported = try ExportedState(of: store, chain: cluster.genesis.chain)
    // Release 0.5.0 appended a certified header of the same committee.
    let certified = try #require(try store.latestCertificate())
    let proof = CommitteeProof(
      certificate: try WireReader.decode(GroupCertificate.self, from: certified.bytes),
      header: try #require(try store.block(at: certified.height).flatMap { FinalBlock($0) }).proposal.header)
    #expect(proof.proves(cluster.genesis.committee.keys, chain: cluster.genesis.chain, groupKey: key))
    let bytes: [UInt8] = exported.wireBytes + proof.wireBytes
    var state = try WireReader.decode(ExportedState.self, from: bytes)
    #expect(state.wireBytes == bytes && state.group == nil)
    #expect(state.fault(anchor: .groupKey(key), scheme: .standIn)?.contains("--config") == true)
    let head = try #require(try store.head())
    #expect(state.fault(anchor: .ledger(block: head.hash, stateRoot: head.stateRoot), scheme: .standIn) == nil)

    // Nor does the group's signature on another state.
    state.group = proof.certificate
    #expect(state.fault(anchor: .groupKey(key), scheme: .standIn) != nil)
  }

  @Test(arguments: [false, true]) func tss13_aReaderDoesNotWait(throughObserver: Bool) throws {
    let node: Int = throughObserver ? cluster.addObserver() : 2
    cluster.run(for: Duration64.second)
    let height: Height = try #require(try tradeToAnUnsignedBlock().last).height
    cluster.wantProof(at: node)
    #expect(cluster.run(for: 15 * Self.millisecond) { cluster.nodes[0].certified > height })
    #expect(try signed(trade(count: 20) { _ in cluster.wantProof(at: node) }) == 20)
    // The request has run out by now.
    #expect(try signed(trade(count: 20)) < 10)
    #expect(cluster.nodes.allSatisfy { $0.reports.isEmpty && $0.dismissals.isEmpty })
  }

  @Test func tss13_twoProofsASecondLeaveMostBlocksUnsigned() throws {
    var asked: [Height] = []
    var nextRequest = cluster.now + 200 * Self.millisecond
    let receipts: [Receipt] = try trade(count: 600) { receipt in
      guard cluster.now >= nextRequest else { return }
      nextRequest += 500 * Self.millisecond
      asked.append(receipt.height)
      cluster.wantProof(at: 2)
    }
    #expect(try signed(receipts) < receipts.count / 4)
    #expect(asked.count >= 3)
    for height in asked {
      #expect(try #require(try cluster.nodes[2].store.certificate(covering: height)).height <= height + 2)
    }
  }

  @Test func tss13_anObserverThatAsksWithoutPauseKeepsItsSessions() throws {
    let observer: Int = cluster.addObserver()
    cluster.run(for: Duration64.second)
    for _ in 0..<3_000 {
      cluster.wantProof(at: observer)
      cluster.run(for: Self.millisecond)
    }
    #expect(cluster.nodes.allSatisfy { $0.dismissals.isEmpty && $0.replica?.counters.observerMessagesRefused == 0 })
  }

  @Test func store7_store8_aLateNodeCatchesUpFromLeanBlocks() throws {
    let receipts: [Receipt] = try trade(count: 100)
    cluster.run(for: Duration64.second)
    let blocks = try receipts.compactMap { try cluster.nodes[0].store.block(at: $0.height) }
    #expect(Set(blocks.map(\.certificates)).count < blocks.count / 4)
    #expect(blocks.allSatisfy { FinalBlock($0)?.proposal.frostPlan.isEmpty == true })

    let observer: Int = cluster.addObserver()
    let goal: Height = cluster.heights[0]
    #expect(cluster.run(for: 2 * Duration64.second) { stored(observer) >= goal })
    #expect(cluster.nodes.allSatisfy { $0.reports.isEmpty && $0.halted == nil })
    // SCRUB-3: the copies of all nodes agree, although their votes may differ.
    for receipt in receipts {
      let copies = try [0, 1, observer].compactMap { try BlockCopy(at: receipt.height, in: cluster.nodes[$0].store) }
      #expect(copies.count == 3 && Set(copies.map(\.contentHash)).count == 1)
    }
  }

  @Test func store8_onlyAnEmptyPlanMayStandForTheOneInTheHeader() throws {
    cluster.run(for: Duration64.second)
    let stored = try #require(try cluster.nodes[0].store.block(at: cluster.nodes[0].certified - 1))
    var proposal: Proposal = try #require(FinalBlock(stored)).proposal
    proposal.header.frostPlanHash = stored.hash
    #expect(proposal.matchesFinalHeader && !proposal.cutMatchesHeader)
    var other: Proposal = proposal
    other.frostPlan = [1]
    #expect(!other.matchesFinalHeader)
    proposal.header.extensionSlot = Header.extensionSlot(under: ProtocolRules(version: 4))
    #expect(!proposal.matchesFinalHeader)
  }
}
