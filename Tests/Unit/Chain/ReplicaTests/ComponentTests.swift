// Contracts of the replica's public components, each driven without a replica around it.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import ReplicaCluster
import Sodium
import StateSync
import Testing

@testable import ReplicaFixtures

private func genesisState(of cluster: Cluster) throws -> LedgerState {
  try LedgerState(of: InMemoryStore(), genesis: cluster.genesis, scheme: .standIn)
}

@Suite struct BlockExecutorTests {
  private let cluster: Cluster = Cluster()
  private let payee: AccountID = AccountID(Cluster.key(101))

  private func makeExecutor() throws -> BlockExecutor {
    let state: LedgerState = try genesisState(of: cluster)
    return BlockExecutor(clearing: state.clearing, system: state.system, tree: state.tree)
  }

  private func transfer(_ amount: Amount) -> [UInt8] {
    cluster.transaction(100, [.transfer(to: payee, amount: amount)])
  }

  private func apply(_ entries: [[UInt8]], at height: Height, to executor: inout BlockExecutor) -> ExecutedBlock {
    let chain: Digest = cluster.genesis.chain
    let committee: Committee = Committee(of: executor.clearing)
    var header: Header = Proposal.genesis(chain: chain).header
    header.view = height
    header.height = height
    header.timestamp = cluster.moment.wall + Timestamp(height)
    var block: OrderedBlock = OrderedBlock(header: header, cut: LaneCut(), parentView: height - 1, parentCut: LaneCut())
    let batch: LaneBatch = LaneBatch(lane: 0, sequence: height, previousHash: .zero, transactions: entries)
    block.append(
      HeldBatch(batch, chain: chain), checked: entries.map { TransactionCheck.run($0, chain: chain, scheme: .standIn) },
      validators: committee.n)
    return executor.apply(block, orderedBy: committee)
  }

  @Test func aRolledBackBlockLeavesNoTraceAndCanBeAppliedAgain() throws {
    var executor: BlockExecutor = try makeExecutor()
    let before: Digest = executor.tree.root
    let payment: [UInt8] = transfer(5)

    let first: ExecutedBlock = apply([payment], at: 1, to: &executor)
    #expect(first.result.outcomes.map(\.status) == [.executed])
    #expect(first.stateRoot == executor.tree.root)
    #expect(first.stateRoot != before)
    #expect(executor.undoableBlocks == 1)

    executor.rollBack()
    #expect(executor.tree.root == before)
    #expect(executor.undoableBlocks == 0)

    let second: ExecutedBlock = apply([payment], at: 1, to: &executor)
    #expect(second.stateRoot == first.stateRoot)
    #expect(second.receipts == first.receipts)
    #expect(second.events == first.events)
  }

  @Test func releaseKeepsTheOldestBlockWhileTheNewestIsReplaced() throws {
    let (kept, abandoned, replacement): ([UInt8], [UInt8], [UInt8]) = (transfer(1), transfer(2), transfer(3))
    var executor: BlockExecutor = try makeExecutor()
    let released: ExecutedBlock = apply([kept], at: 1, to: &executor)
    let undone: ExecutedBlock = apply([abandoned], at: 2, to: &executor)

    executor.release()
    #expect(executor.undoableBlocks == 1)
    #expect(executor.tree.root == undone.stateRoot)
    executor.rollBack()
    #expect(executor.tree.root == released.stateRoot)

    var direct: BlockExecutor = try makeExecutor()
    _ = apply([kept], at: 1, to: &direct)
    let expected: ExecutedBlock = apply([replacement], at: 2, to: &direct)
    let actual: ExecutedBlock = apply([replacement], at: 2, to: &executor)
    #expect(actual.stateRoot == expected.stateRoot)
    #expect(actual.stateRoot != undone.stateRoot)
    let fault: String? = executor.fault(at: 2, sumsEvery: 1)
    #expect(fault == nil)
  }

  @Test func aKeyMessageInABatchGetsNoReceipt() throws {
    let (payment, keyMessage): ([UInt8], [UInt8]) = (transfer(5), [0xf0, 1, 2, 3])
    try #require(KeyMessageEnvelope.isOne(keyMessage))
    var executor: BlockExecutor = try makeExecutor()
    let executed: ExecutedBlock = apply([keyMessage, payment], at: 1, to: &executor)
    #expect(executed.result.outcomes.map(\.hash) == [TransactionCheck.hash(of: payment)])
    #expect(executed.receipts.count == 1)
  }
}

@Suite struct CheckpointScheduleTests {
  @Test func aPlannedCheckpointIsCutOnceByTheCommitOfItsHeight() throws {
    let tree: StateTree = try genesisState(of: Cluster()).tree
    let manifest: StateManifest = try #require(StateManifest(of: tree, recordsPerChunk: 8))
    var schedule: CheckpointSchedule = CheckpointSchedule()
    schedule.request(committed: 10, at: 0)
    schedule.beginCommit(through: 16, manifest: manifest)
    let cuts: [Digest?] = [Height(15), 16, 16].map { schedule.finishCommit(through: $0, at: 0)?.name }
    #expect(cuts == [nil, manifest.name, nil])
    #expect(!schedule.isWanted)
  }

  @Test func aCheckpointIsRenewedOnlyWhenOldInBothBlocksAndTime() {
    let (farHeight, hour): (Height, Instant) = (100_000, 60 * Duration64.minute)
    var schedule: CheckpointSchedule = CheckpointSchedule()
    schedule.beginCut(at: 16, now: 0)
    schedule.request(committed: farHeight, at: Duration64.second)
    #expect(!schedule.isWanted)
    schedule.request(committed: 17, at: hour)
    #expect(!schedule.isWanted)
    schedule.request(committed: farHeight, at: hour)
    #expect(schedule.isWanted)
  }

  @Test func `CKPT-2: a former committee's checkpoint is renewed at once`() {
    var schedule = CheckpointSchedule()
    schedule.beginCut(at: 16, now: 0)
    schedule.changeCommittee()
    schedule.request(committed: 17, at: Duration64.second)
    #expect(schedule.isWanted)
  }
}

@Suite struct StateSynchronizerTests {
  private let node: SyncContext = SyncContext(finalHeight: 0, networkHeight: 100, givers: [1, 2, 3])

  private func makeSynchronizer(_ catchUpBy: CatchUpBy) throws -> StateSynchronizer {
    let committee: Committee = Committee(of: try genesisState(of: Cluster()).clearing)
    return StateSynchronizer(
      chain: committee.chain, committee: committee, scheme: .standIn, catchUpBy: catchUpBy, observersMax: 0)
  }

  /// Ticks and returns the peers that are asked for their newest checkpoint.
  private func peersAsked(by sync: inout StateSynchronizer, atSecond second: Int64) -> [ValidatorIndex] {
    var effects: [SyncEffect] = []
    sync.tick(node, at: second * Duration64.second, into: &effects)
    return effects.compactMap { effect -> ValidatorIndex? in
      guard case .ask(let peer, let query) = effect, query == StateQuery.newest else { return nil }
      return peer
    }
  }

  @Test func aNodeThatMustExecuteEveryBlockNeverAsksForAState() throws {
    var sync: StateSynchronizer = try makeSynchronizer(.blocks)
    for peer: ValidatorIndex in 1...3 { sync.noteMissingBlocks(at: peer) }
    let asked: [ValidatorIndex] = peersAsked(by: &sync, atSecond: 1)
    #expect(asked.isEmpty)
  }

  @Test func aPeerWithAMalformedOfferIsRefusedOnceAndNotAskedAgain() throws {
    var sync: StateSynchronizer = try makeSynchronizer(.stateIfNeeded)
    let whileBlocksExist: [ValidatorIndex] = peersAsked(by: &sync, atSecond: 1)
    #expect(whileBlocksExist.isEmpty)
    for peer: ValidatorIndex in 1...3 { sync.noteMissingBlocks(at: peer) }
    let first: [ValidatorIndex] = peersAsked(by: &sync, atSecond: 2)
    #expect(first == [1, 2, 3])

    // The second offer was not requested, so it is ignored.
    var effects: [SyncEffect] = []
    let trusted = try #require(Cluster().invitation())
    for _ in 0..<2 {
      sync.consider([0], from: 1, node, trusting: trusted, at: 2 * Duration64.second, into: &effects)
    }
    let refused: [ValidatorIndex?] = effects.map { if case .refuse(let peer, _) = $0 { peer } else { nil } }
    #expect(refused == [1])
    let second: [ValidatorIndex] = peersAsked(by: &sync, atSecond: 4)
    #expect(second == [2, 3])
  }
}
