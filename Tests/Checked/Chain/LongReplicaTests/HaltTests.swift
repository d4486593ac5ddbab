// What the survivors of a lost quorum still find (ANSWER-4), export (RESUME-11, CLOCK-4) and prove (PROOF-3).

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

@Suite struct HaltTests: GroupedCommitFixture {
  private static let second: Instant = Duration64.second
  private static let helper: PublicKey = Cluster.key(120)

  let cluster: Cluster

  init() throws { try self.init(version: newestProtocolVersion) }

  private init(version: ProtocolVersion, accounts: Int = 4) throws {
    let cluster = Cluster(seed: 5, epochBlocks: 4_000, accounts: accounts, version: version)
    cluster.willCommit = { commit, node in commit.keepCertifiedState(of: node.store) }
    try #require(cluster.run(for: 30 * Self.second) { cluster.nodes.allSatisfy { $0.certified > 0 } })
    self.cluster = cluster
  }

  private func send(_ actions: [Action], to node: Int = 0) throws -> Receipt {
    let ticket = cluster.submit(cluster.transaction(100, actions), to: node)
    cluster.run(for: 5 * Self.second) { cluster.nodes[node].receipts[ticket] != nil }
    let receipt = try #require(cluster.nodes[node].receipts[ticket])
    try #require(receipt.outcome.status == .executed)
    return receipt
  }

  private func loseQuorum() {
    for node in [2, 3] { cluster.crash(node) }
    cluster.run(for: 10 * Self.second)
  }

  /// Loses the quorum after a withdrawal and a revocation have become final, and before anybody's vote on their state arrives.
  private func haltAfterReceipts() throws -> [Receipt] {
    _ = try send([.delegate(Delegation(key: Self.helper, scope: .trade, until: 100_000))])
    try trade(count: 10)
    cluster.forge = { message, from, _ in
      guard from >= 2 else { return message }
      if case .consensus(.vote(let vote)) = message, vote.kind == .attest || vote.kind == .finalize { return nil }
      if case .consensus(.certificate(let certificate)) = message, certificate.kind == .state { return nil }
      if case .blocks = message { return nil }
      return message
    }
    let receipts = [try send([.withdraw(amount: 7, destination: [1])]), try send([.revoke(Self.helper)])]
    loseQuorum()
    try #require(stored(0) < receipts[1].height && stored(1) < receipts[1].height)
    return receipts
  }

  private func journaled(_ node: Int, extent: JournaledBlocks.Extent = .all) throws -> JournaledBlocks {
    try JournaledBlocks(
      in: cluster.nodes[node].journal, above: cluster.nodes[node].store, genesis: cluster.genesis, scheme: .standIn,
      extent: extent)
  }

  private func export(_ node: Int) throws -> ExportedState {
    let view = LedgerView(cluster.nodes[node].store, adding: try journaled(node).final)
    let state = try WireReader.decode(
      ExportedState.self, from: try ExportedState(of: view, chain: cluster.genesis.chain).wireBytes)
    let final = try #require(cluster.nodes[node].finalized.last)
    #expect(
      state.fault(anchor: .ledger(block: final.hash, stateRoot: final.executed.stateRoot), scheme: .standIn) == nil)
    return state
  }

  @Test(arguments: [4, newestProtocolVersion]) func answer4_aSurvivorFindsWhatWasAcknowledged(version: ProtocolVersion)
    throws
  {
    let halted = try Self(version: version)
    let (cluster, receipts) = (halted.cluster, try halted.haltAfterReceipts())
    func expectFound(on node: Int) throws {
      let view = LedgerView(
        cluster.nodes[node].store, adding: try #require(cluster.nodes[node].replica?.unstoredBlocks))
      for receipt in receipts {
        #expect(
          try view.place(of: receipt.transaction) == TransactionPlace(height: receipt.height, index: receipt.index))
        #expect(try view.block(at: receipt.height)?.receipts[Int(receipt.index)] == receipt.outcome.wireBytes)
      }
    }
    for node in [0, 1] { try expectFound(on: node) }

    // It needs nobody for that after a restart, and knows until then that it cannot say what is missing.
    for node in [0, 1] { cluster.crash(node) }
    cluster.start(0)
    #expect(cluster.nodes[0].replica?.isRecoveringBlocks == true)
    cluster.run(for: Self.second)
    #expect(cluster.nodes[0].replica?.isRecoveringBlocks == false)
    try expectFound(on: 0)
  }

  @Test func answer4_aValidatorJournalsTheFinalBlocksThatItDidNotVoteFor() throws {
    cluster.heldBack = { message, _, to in
      if case .consensus(.proposal) = message, to == 1 { 100 * Duration64.millisecond } else { 0 }
    }
    let base = cluster.nodes[1].store.copy()
    try trade(count: 12)
    cluster.run(for: Self.second / 2)
    var voted: Set<Digest?> = []
    for case .consensus(.vote(let vote)) in cluster.nodes[1].journal where vote.kind == .first || vote.kind == .fallback
    {
      voted.insert(vote.block)
    }
    let blocks = try JournaledBlocks(
      in: cluster.nodes[1].journal, above: base, genesis: cluster.genesis, scheme: .standIn)
    #expect(blocks.final.contains { !voted.contains($0.hash) })
    #expect(blocks.final.last?.hash == cluster.nodes[1].finalized.last?.hash)
  }

  @Test(arguments: [4, newestProtocolVersion]) func resume11_aResumptionKeepsWhatWasAcknowledged(
    version: ProtocolVersion
  ) throws {
    let halted = try Self(version: version)
    let receipts = try halted.haltAfterReceipts()
    let state = try halted.export(0)
    #expect(try state.height >= receipts[1].height && state.resumePoint == halted.export(1).resumePoint)
    #expect(try !state.hasStateVotes && !halted.journaled(0).lacksFinalBlock)
    #expect(state.fault(anchor: .genesis(halted.cluster.genesis), scheme: .standIn)?.contains("--config") == true)

    var genesis = halted.cluster.genesis
    (genesis.market.accounts, genesis.resume, genesis.version) = ([], state.resumePoint, 1)
    let resumed = try Cluster(resuming: genesis, from: state, after: halted.cluster)
    #expect(resumed.run(for: 10 * Self.second) { resumed.heights.allSatisfy { $0 > state.height + 2 } })
    #expect(resumed.nodes[0].replica?.clearing.withdrawal(1)?.amount == 7)
    #expect(resumed.nodes[0].replica?.account(AccountID(Cluster.key(100)))?.delegations.isEmpty == true)
  }

  @Test func resume11_aBlockWhoseFinalityWasNotJournaledIsUndecided() throws {
    let receipt = try haltAfterReceipts()[1]
    let view = try #require(cluster.nodes[0].finalized.last { $0.header.height == receipt.height }).header.view
    cluster.nodes[0].journal.removeAll {
      if case .consensus(.certificate(let certificate)) = $0 { certificate.view >= view } else { false }
    }
    let blocks = try journaled(0)
    #expect(blocks.final.allSatisfy { $0.height < receipt.height })
    #expect(blocks.undecided.first { $0.height == receipt.height }?.executed.stateRoot == receipt.stateRoot)
  }

  /// Halts, and takes the proof that the last receipt's block is final out of node 0's journal. Returns that block.
  private func haltWithAnUndecidedBlock() throws -> UnstoredBlock {
    let receipt: Receipt = try haltAfterReceipts()[1]
    let block: UnstoredBlock = try #require(try journaled(0).final.first { $0.height == receipt.height })
    let view: View = block.proposal.header.view
    cluster.nodes[0].journal.removeAll {
      if case .consensus(.certificate(let certificate)) = $0 { certificate.view >= view } else { false }
    }
    return block
  }

  @Test func resume11_theUndecidedBlocksOfEveryBranchAreListed() throws {
    let block: UnstoredBlock = try haltWithAnUndecidedBlock()
    // A later leader built on the same parent, and ordered nothing.
    var rival: Proposal = block.proposal
    rival.header.view += 1_000
    rival.cut = try parent(of: block).cut
    cluster.nodes[0].journal.append(.consensus(.proposal(rival)))
    let blocks: JournaledBlocks = try journaled(0)
    let rivalHash: Digest = rival.header.hash(chain: cluster.genesis.chain)
    #expect(blocks.undecided.first { $0.hash == block.hash }?.executed.stateRoot == block.executed.stateRoot)
    #expect(blocks.newestBranch.last?.hash == rivalHash)
    #expect(!blocks.newestBranch.contains { $0.hash == block.hash })
    // `verify --config` reaches the state on the older branch too.
    let older: JournaledBlocks = try journaled(0, extent: .through(block.hash))
    #expect(older.newestBranch.last?.hash == block.hash && older.finalHeight < block.height)
  }

  private func parent(of block: UnstoredBlock) throws -> Proposal {
    let blocks: JournaledBlocks = try journaled(0)
    let view: LedgerView = LedgerView(cluster.nodes[0].store, adding: blocks.final + blocks.newestBranch)
    let parent: StoredBlock = try #require(try view.block(at: block.height - 1))
    return try WireReader.decode(Proposal.self, from: parent.proposal)
  }

  @Test func resume11_anUndecidedBlockWithoutItsDataIsReported() throws {
    let block: UnstoredBlock = try haltWithAnUndecidedBlock()
    #expect(try !journaled(0).lacksUndecidedBlock)
    let lost: [LaneBatch] = block.batches.map { $0.batch }
    cluster.nodes[0].journal.removeAll {
      if case .lane(.batch(let batch)) = $0 { lost.contains(batch) } else { false }
    }
    let blocks: JournaledBlocks = try journaled(0)
    #expect(blocks.lacksUndecidedBlock && !blocks.undecided.contains { $0.hash == block.hash })
  }

  @Test func resume11_aVoteAboveAnUnknownBlockIsReported() throws {
    var orphan: Proposal = try haltWithAnUndecidedBlock().proposal
    orphan.header.parentHash = Digest.zero
    orphan.header.parentView = orphan.header.view + 1_000
    orphan.header.view += 1_001
    cluster.nodes[0].journal.append(.consensus(.proposal(orphan)))
    #expect(try journaled(0).lacksUndecidedBlock)
  }

  @Test func resume11_aJournalWithoutABlocksDataSaysSo() throws {
    _ = try haltAfterReceipts()
    cluster.nodes[0].journal.removeAll { if case .lane = $0 { true } else { false } }
    #expect(try journaled(0).lacksFinalBlock)
  }

  @Test func resume11_onlyTheBlocksThatAreAskedForAreExecuted() throws {
    let receipts: [Receipt] = try haltAfterReceipts()
    let all: JournaledBlocks = try journaled(0)
    let first: UnstoredBlock = try #require(all.final.first)
    let head: LedgerHead = try #require(try cluster.nodes[0].store.head())
    let cases: [(JournaledBlocks.Extent, Int)] = [
      (.nothing, 0), (.through(head.hash), 0), (.through(Digest.zero), 0), (.through(first.hash), 1),
    ]
    for (extent, count) in cases {
      let blocks: JournaledBlocks = try journaled(0, extent: extent)
      #expect(blocks.final.count == count && blocks.undecided.isEmpty && !blocks.lacksFinalBlock)
      #expect(blocks.finalHeight == all.finalHeight && blocks.finalHeight >= receipts[1].height)
    }
  }

  @Test func resume11_aBlockThatGivesAnUnsoundStateIsLeftOut() throws {
    _ = try haltAfterReceipts()
    // No block of a correct engine breaks an invariant, so the ledger is given a total that its accounts do not add up to.
    let sound: InMemoryStore = cluster.nodes[0].store
    var records: [RecordChange] = sound.allRecords()
    let place: Int = try #require(records.firstIndex { $0.table == ClearingTable.totals })
    var totals: TotalsRecord = try WireReader.decode(TotalsRecord.self, from: records[place].value ?? [])
    totals.deposits += 1
    records[place] = RecordChange(table: ClearingTable.totals, key: records[place].key, value: totals.wireBytes)
    var tree: StateTree = StateTree()
    tree.update(records)
    var head: StoredBlock = try #require(try sound.block(at: stored(0)))
    head.stateRoot = tree.root
    let history: [UInt8] = try #require(try sound.meta(LedgerMeta.history))
    let unsound: InMemoryStore = InMemoryStore()
    try unsound.commit(LedgerCommit(blocks: [head], changes: records, meta: [LedgerMeta.history: history]))

    let blocks: JournaledBlocks = try JournaledBlocks(
      in: cluster.nodes[0].journal, above: unsound, genesis: cluster.genesis, scheme: .standIn)
    #expect(blocks.final.isEmpty && blocks.undecided.isEmpty && !blocks.lacksFinalBlock)
    #expect(blocks.faults.count == 1 && blocks.faults.contains { $0.contains("INV-1 ") })
  }

  @Test func resume11_aBlockThatGivesAnotherStateThanTheVotedOneIsLeftOut() throws {
    let receipt: Receipt = try haltAfterReceipts()[1]
    let block: FinalizedBlock = try #require(cluster.nodes[0].finalized.last { $0.header.height == receipt.height })
    var votes: Certificate = block.certificate
    votes.kind = .state
    votes.block = block.hash
    votes.stateRoot = Digest.zero
    cluster.nodes[0].journal.append(.consensus(.certificate(votes)))
    let blocks: JournaledBlocks = try journaled(0)
    #expect(blocks.faults.count == 1 && blocks.undecided.isEmpty)
    #expect(blocks.final.allSatisfy { $0.height < receipt.height })
    if let last = blocks.final.last { #expect(last.certificates?.state != nil) }
  }

  @Test func resume2_aJournalConfirmsOnlyAFinalBlockWithItsVotedRoot() throws {
    let base: Digest = try #require(try cluster.nodes[0].store.head()).hash
    let receipt: Receipt = try trade(count: 3)[2]
    cluster.run(for: Self.second / 10)
    let block: FinalizedBlock = try #require(cluster.nodes[0].finalized.last { $0.header.height == receipt.height })
    var journal: [JournalRecord] = cluster.nodes[0].journal
    let vote: Vote = Vote(
      kind: .finalize, epoch: block.header.epoch, view: block.header.view, block: block.hash,
      stateRoot: receipt.stateRoot, voter: 0)
    journal.append(.consensus(.vote(vote)))
    func confirms(_ hash: Digest, _ root: Digest) -> Bool {
      JournaledBlocks.confirms(hash, root: root, in: journal, above: base, chain: cluster.genesis.chain)
    }
    #expect(confirms(block.hash, receipt.stateRoot))
    #expect(!confirms(block.hash, Digest.zero) && !confirms(Digest.zero, receipt.stateRoot))
    journal.removeAll { if case .consensus(.certificate) = $0 { true } else { false } }
    #expect(!confirms(block.hash, receipt.stateRoot))
  }

  @Test func resume11_aLateSurvivorCatchesUpWithoutAQuorum() throws {
    cluster.crash(1)
    try trade(count: 30)
    loseQuorum()
    cluster.start(1)
    cluster.run(for: 20 * Self.second)
    #expect(try export(0).resumePoint == export(1).resumePoint)
  }

  @Test func clock4_allNodesExportTheSameEarlierState() throws {
    cluster.crash(3)
    let receipts = try trade(count: 40)
    cluster.start(3)
    cluster.run(for: 5 * Self.second)
    func earlier(on node: Int, before time: Timestamp) throws -> ExportedState {
      try EarlierState(
        of: cluster.nodes[node].store, before: time, base: InMemoryStore(), genesis: cluster.genesis, scheme: .standIn
      ).state
    }
    for receipt in [receipts[17], receipts[30]] {
      let time = try #require(try cluster.nodes[0].store.block(at: receipt.height + 1)).timestamp
      for node in [0, 3] {
        let state = try earlier(on: node, before: time)
        #expect(state.height == receipt.height && state.root() == receipt.stateRoot)
      }
    }
    // A ledger that ends earlier cannot know which block is the last one before that time.
    #expect(throws: StoreError.self) { try earlier(on: 0, before: cluster.moment.wall + 1) }
  }

  /// Withdraws until neither that block nor its parent is to be signed, and lets the votes on their states arrive. Returns the last
  /// withdrawal's number, given that there was one before.
  private func withdrawAboveTheLastPlan() throws -> UInt64 {
    var found: UInt64?
    for number in UInt64(2)...20 where found == nil {
      // After a pause every block is signed, until the network is busy again.
      try trade(count: 5)
      let receipt: Receipt = try send([.withdraw(amount: 8, destination: [1])])
      cluster.run(for: 12 * Duration64.millisecond)
      let isSigned: Bool = cluster.nodes[0].finalized.contains {
        $0.header.height + 1 >= receipt.height && $0.header.hasPlan
      }
      if !isSigned { found = number }
    }
    return try #require(found)
  }

  @Test(arguments: [21, 26, 31]) func proof3_theLastCertifiedStateStaysProvable(trades: Int) throws {
    _ = try send([.withdraw(amount: 7, destination: [1])])
    try trade(count: trades)
    let unsigned: UInt64 = try withdrawAboveTheLastPlan()
    loseQuorum()
    let store = cluster.nodes[0].store
    let certificate = try WireReader.decode(
      GroupCertificate.self, from: try #require(try store.latestCertificate()).bytes)
    try #require(certificate.height + 1 < stored(0))

    let view = try #require(try LedgerView(store, rewoundTo: certificate.height))
    let state = try LedgerState(of: view, genesis: cluster.genesis, scheme: .standIn)
    let replica = Replica(showing: state, chain: cluster.genesis.chain)
    #expect(replica.finalHeight == certificate.height && replica.clearing.withdrawal(unsigned) == nil)
    let (table, key) = (ClearingTable.withdrawals, WithdrawalKey(1).wireBytes)
    let record = try #require(replica.clearing.withdrawal(1))
    let path = replica.tree.proof(table: table, key: key)
    #expect(path.verify(root: certificate.stateRoot, table: table, key: key, value: record.wireBytes))

    // A certificate may still arrive for any later block.
    for height in certificate.height...stored(0) {
      let earlier = try #require(try LedgerView(store, rewoundTo: height))
      #expect(try StateTree(of: earlier).root == cluster.root(0, at: height))
    }
    #expect(try LedgerView(store, rewoundTo: 1) == nil)
  }

  @Test func proof3_everyCommitKeepsTheWayBack() throws {
    var checked = 0
    try trade(count: 120) { _ in
      // Hurried commits end anywhere, so the way back spans several of them.
      _ = cluster.nodes[0].replica?.hurryCommit()
      let store = cluster.nodes[0].store
      guard let certified = (try? store.latestCertificate())?.height, certified < stored(0) else { return }
      let view = try? LedgerView(store, rewoundTo: certified)
      #expect(view.flatMap { try? StateTree(of: $0).root } == cluster.root(0, at: certified))
      checked += 1
    }
    #expect(checked > 30)
  }

  @Test func store10_largeCommitsEndWithASignedBlock() throws {
    let busy = try Self(version: newestProtocolVersion, accounts: 256)
    var ends: [Bool] = []
    busy.cluster.willCommit = { commit, _ in
      guard commit.changes.count > 1_024 else { return }
      ends.append(commit.certificates.contains { $0.height == commit.blocks.last?.height })
    }
    // Five such blocks pass the threshold, and a commit has about sixteen.
    let transfers: [Action] = (4..<256).map { .transfer(to: AccountID(words: (1, 0, 0, $0)), amount: 1) }
    let last = try (0..<150).map { _ in try busy.send(transfers) }[149]
    #expect(ends.count >= 4 && !ends.contains(false))
    #expect(busy.cluster.run(for: Self.second) { (0..<4).allSatisfy { busy.stored($0) >= last.height } })
  }
}
