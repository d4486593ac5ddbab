// The barrier as a rule of the state machine (SEAL-8 to SEAL-12), on blocks that the tests compose.

import Clearing
import CommitteeKey
import Consensus
import Execution
import Gossip
import Governance
import Ledger
import Primitives
import ReplicaCluster
import SealQueue
import Sodium
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

/// An executor that continues the ledger of a network with a sealing key, and knows every validator's secrets.
private final class Chain {
  let cluster: Cluster
  let committee: Committee
  var executor: BlockExecutor
  var time: Timestamp
  private var view: View
  /// Every record of the state after each applied block.
  private var states: [[[UInt8]: RecordChange]]

  init() throws {
    cluster = try Cluster.withSealingKey()
    let state = try LedgerState(of: cluster.nodes[0].store, genesis: cluster.genesis, scheme: .standIn)
    executor = BlockExecutor(clearing: state.clearing, system: state.system, tree: state.tree)
    committee = Committee(of: state.clearing)
    time = cluster.moment.wall
    view = try #require(state.head).proposal.header.view
    states = [[:]]
    note(cluster.nodes[0].store.allRecords())
  }

  private func note(_ changes: [RecordChange]) {
    for change in changes {
      states[states.count - 1][[change.table.rawValue] + change.key] = change.value == nil ? nil : change
    }
  }

  /// One batch for each element of `lanes`, in that order.
  @discardableResult func apply(
    _ lanes: [(lane: Int, entries: [[UInt8]])] = [], after delay: Int64 = Duration64.millisecond, leader: Int? = nil
  ) -> ExecutedBlock {
    let parentView = view
    repeat { view += 1 } while leader.map { Int(committee.leader(of: view)) != $0 } ?? false
    time += delay
    var header = Proposal.genesis(chain: committee.chain).header
    (header.view, header.height, header.timestamp) = (view, executor.clearing.height + 1, time)
    var block = OrderedBlock(header: header, cut: LaneCut(), parentView: parentView, parentCut: LaneCut())
    for (lane, entries) in lanes {
      let batch = LaneBatch(lane: ValidatorIndex(lane), sequence: view, previousHash: .zero, transactions: entries)
      block.append(
        HeldBatch(batch, chain: committee.chain),
        checked: TransactionCheck.run(all: entries, chain: committee.chain, scheme: .standIn), validators: 4)
    }
    let executed = executor.apply(block, orderedBy: committee)
    states.append(states[states.count - 1])
    note(executed.result.changes)
    let fault = executor.fault(at: header.height, sumsEvery: 1)
    #expect(fault == nil)
    return executed
  }

  /// Returns the envelope's hash.
  @discardableResult func close() throws -> Digest {
    let envelope = try cluster.envelope(lifetime: 25 * Duration64.second)
    let closing = apply([(0, [envelope])], after: 20 * Duration64.millisecond)
    try #require(closing.result.outcomes.isEmpty && executor.sealing?.batch != nil)
    return TransactionCheck.hash(of: envelope)
  }

  /// Applies a block, takes it back, and restores the clock and the view.
  func trying(_ body: () throws -> ExecutedBlock) rethrows -> ExecutedBlock {
    let before = (time, view, executor.tree.root)
    let executed = try body()
    executor.rollBack()
    states.removeLast()
    #expect(executor.tree.root == before.2)
    (time, view) = (before.0, before.1)
    return executed
  }

  /// Replaces the executor by one that is loaded from the records alone, as after a restart or state sync.
  func reload() throws {
    var clearing = ClearingHouse(
      restoring: cluster.genesis.market, chain: committee.chain, parameters: cluster.genesis.initialParameters)
    var system = SystemState(genesis: cluster.genesis, chain: committee.chain, scheme: .standIn)
    let records = states[states.count - 1].sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value)
    for record in records {
      var loader = LoadRecord(table: record.table, key: record.key, value: record.value ?? [])
      clearing.visitTables(&loader)
      if !loader.isTaken { system.visitTables(&loader) }
      try #require(loader.isTaken && loader.error == nil)
    }
    clearing.rebuildIndices()
    system.rebuild()
    var tree = StateTree()
    tree.update(records)
    try #require(tree.root == executor.tree.root)
    executor = BlockExecutor(clearing: clearing, system: system, tree: tree)
  }

  var barrierRecords: Int { states[states.count - 1].values.count { (75...77).contains($0.table.rawValue) } }

  func bundle(of node: Int) throws -> [UInt8] {
    let batch = try #require(executor.sealing?.batch)
    let keeper = try #require(cluster.nodes[node].secrets.flatMap { ShareKeeper(contents: $0) })
    guard let share = CommitteeKeyHolder.share(of: batch.key, heldBy: cluster.key(node), in: keeper),
      let bundle = batch.decryption.bundle(from: Participant(node + 1), share: share)
    else { throw NoShare() }
    return BundleEntry(closedHeight: batch.lock.height, bundle: bundle).wireBytes
  }

  func denial(of node: Int) throws -> [UInt8] {
    let key = try #require(executor.sealing?.batch).lock.key
    return CommitteeKeyEntry.lostShare(
      LostShareReport(purpose: .sealing, key: key, signedBy: cluster.identities[node])
    ).entry
  }

  private struct NoShare: Error {}
}

private func hashes(_ transactions: [UInt8]...) -> [Digest] { transactions.map { TransactionCheck.hash(of: $0) } }

@Suite struct SealBarrierTests {
  @Test func seal8_seal9_aWaitingBlockHoldsWhatTheOpeningRunsBehindTheBatch() throws {
    let chain = try Chain()
    let envelope = try chain.close()
    let (first, second, own) = (chain.cluster.payment(1), chain.cluster.payment(2), chain.cluster.payment(3))
    let cancel = chain.cluster.transaction(101, [.cancel(.all)])
    var forged = chain.cluster.payment(4)
    forged[forged.count - 1] ^= 1
    let closedAt = chain.executor.clearing.timestamp

    let waiting = chain.apply([(2, [first, forged, [9, 9], ProbeMarker.encode(number: 1)])])
    #expect(waiting.barrier?.decision == .wait && waiting.barrier?.held == hashes(first))
    #expect(waiting.result.outcomes.map(\.hash).sorted() == hashes(forged, [9, 9]).sorted())
    #expect(waiting.result.outcomes.allSatisfy { $0.status == .rejected })
    let later = chain.apply([(1, [second, try chain.bundle(of: 1), cancel])])
    #expect(later.barrier?.decision == .wait && later.result.outcomes.isEmpty)
    #expect(chain.executor.clearing.timestamp == closedAt && chain.executor.sealing?.bundlesMissing == 1)

    let opening = chain.apply([(0, [own]), (3, [try chain.bundle(of: 3)])])
    #expect(opening.barrier?.decision == .open)
    #expect(opening.result.outcomes.map(\.hash) == [envelope] + hashes(cancel, first, second, own))
    #expect(opening.result.outcomes.allSatisfy { $0.status == .executed })
    #expect(opening.result.outcomes[0].sealed?.state == .opened)
    #expect(chain.executor.sealing == nil && chain.barrierRecords == 0)
    #expect(chain.apply().barrier == nil)
  }

  @Test func seal7_aBundleCountsOnceAndOnlyInItsOwnersLane() throws {
    let chain = try Chain()
    try chain.close()
    let bundle = try chain.bundle(of: 0)
    chain.apply([(1, [bundle]), (2, [bundle])])
    #expect(chain.executor.sealing?.bundlesMissing == 2)
    chain.apply([(0, [bundle, bundle]), (0, [bundle])])
    #expect(chain.apply([(0, [bundle])]).barrier?.decision == .wait)
    #expect(chain.executor.sealing?.bundlesMissing == 1)
  }

  @Test func seal8_aLaneHasOneAttemptABlockAndAStaleBundleIsNone() throws {
    let chain = try Chain()
    try chain.close()
    let stale = try chain.bundle(of: 2)
    chain.apply([(0, [try chain.bundle(of: 0)]), (1, [try chain.bundle(of: 1)])])
    // Without a lock, bundles and their look-alikes get no receipt.
    #expect(chain.apply([(2, [stale, [0xf2], [0xf2, 1, 2]])]).result.outcomes.isEmpty)
    try chain.close()
    let good = try chain.bundle(of: 2)
    let relabelled = Array(good[...8] + stale[9...])
    for wrong in [relabelled, Array(good.dropLast()), Array(good[...8])] {
      let block = chain.trying { chain.apply([(2, [wrong]), (2, [good])]) }
      #expect(block.barrier?.status?.bundlesMissing == 2 && block.result.outcomes.isEmpty)
    }
    chain.apply([(2, [stale, [0xf2], good])])
    #expect(chain.executor.sealing?.bundlesMissing == 1)
  }

  @Test func seal8_anyThresholdOfBundlesGivesTheSameState() throws {
    let chain = try Chain()
    try chain.close()
    let bundles = try (0..<4).map { (lane: $0, entries: [try chain.bundle(of: $0)]) }
    let roots = [[0, 1], [3, 1], [2, 0], [0, 1, 2, 3]].map { senders in
      chain.trying { chain.apply(senders.map { bundles[$0] }) }
    }
    #expect(roots.allSatisfy { $0.barrier?.decision == .open } && Set(roots.map(\.stateRoot)).count == 1)
  }

  @Test func seal8_aLaneBeyondItsShareLosesOnlyItsOwnTransactions() throws {
    let chain = try Chain()
    try chain.close()
    let large = (0..<70).map { _ in chain.cluster.bulkyTransaction() }
    let fitting = SealBarrier.heldBytesMax / large[0].count
    let other = chain.cluster.payment()
    chain.apply(large[..<40].map { (1, [$0]) })
    let block = chain.apply(large[40...].map { (1, [$0]) } + [(1, [try chain.bundle(of: 1)]), (2, [other])])
    #expect(block.barrier?.dropped.map(\.transaction) == large[fitting...].map { TransactionCheck.hash(of: $0) })
    #expect(block.result.outcomes.isEmpty && chain.executor.sealing?.bundlesMissing == 1)
    #expect(chain.executor.sealing?.heldBytes(of: chain.cluster.key(1)) == fitting * large[0].count)
    #expect(block.result.changes.allSatisfy { $0.value?.count ?? 0 <= LaneLimits.batchBytes })
    let opening = chain.apply([(0, [try chain.bundle(of: 0)])])
    #expect(opening.result.outcomes.count == fitting + 2 && opening.result.outcomes.last?.hash == hashes(other)[0])
  }

  @Test func seal12_heldTransactionsGiveTheSameResultAfterARollbackOrAReload() throws {
    let chain = try Chain()
    try chain.close()
    let (next, spoiled) = (try chain.cluster.envelope(101), chain.cluster.bulkyTransaction(payloadBytes: 400))
    chain.apply([(1, [chain.cluster.payment(), next, spoiled]), (2, [try chain.bundle(of: 2)])])
    _ = chain.trying { chain.apply([(3, [chain.cluster.payment(9)])]) }
    let last = [(lane: 0, entries: [try chain.bundle(of: 0)])]
    let expected = chain.trying { chain.apply(last, after: Duration64.second) }
    #expect(expected.result.outcomes.map(\.rejection) == [nil, nil, .badSeal])
    #expect(expected.barrier?.status?.batch?.envelopes.map(\.transaction) == hashes(next))

    #expect(chain.trying { chain.apply(last, after: Duration64.second) }.stateRoot == expected.stateRoot)
    try chain.reload()
    let reloaded = chain.apply(last, after: Duration64.second)
    #expect(reloaded.stateRoot == expected.stateRoot && reloaded.receipts == expected.receipts)
  }

  @Test func seal10_abandonmentNeedsTheDeadlineDistinctLeadersAndDenials() throws {
    let chain = try Chain()
    let envelope = try chain.close()
    let payment = chain.cluster.payment()
    chain.apply([(0, [try chain.denial(of: 0), payment]), (1, [try chain.denial(of: 1)])])
    for leader in 0..<4 { #expect(chain.apply(leader: leader).barrier?.decision == .wait) }
    #expect(chain.apply(after: BarrierRule.patience, leader: 0).barrier?.decision == .wait)
    for _ in 0..<3 { #expect(chain.apply(leader: 0).barrier?.decision == .wait) }
    #expect(chain.apply(leader: 1).barrier?.decision == .wait)
    try chain.reload()

    let bundles = try [2, 3].map { (lane: $0, entries: [try chain.bundle(of: $0)]) }
    #expect(chain.trying { chain.apply(bundles) }.barrier?.decision == .open)
    let abandoning = chain.apply([bundles[0]])
    #expect(abandoning.barrier?.decision == .abandon)
    #expect(abandoning.result.outcomes.map(\.hash) == [envelope] + hashes(payment))
    #expect(abandoning.result.outcomes.map(\.status) == [.rejected, .executed])
    #expect(chain.barrierRecords == 0 && chain.executor.system.sealingKeys.active == nil)
  }

  @Test func seal10_oneValidatorCannotAbandonABatch() throws {
    let chain = try Chain()
    try chain.close()
    // The second denial is genuine, but in the wrong lane.
    chain.apply([(0, [try chain.denial(of: 0), try chain.denial(of: 1)])], after: BarrierRule.patience)
    for leader in 0..<8 { #expect(chain.apply(leader: leader % 4).barrier?.decision == .wait) }
    #expect(chain.apply([(1, [try chain.denial(of: 1)])]).barrier?.decision == .abandon)
  }

  @Test func seal5_theCheckVerifiesTheProofOnlyBehindAValidSignature() throws {
    let cluster = try Cluster.withSealingKey()
    let bytes = try cluster.envelope()
    var relabelled = try WireReader.decode(Transaction.self, from: bytes)
    relabelled.expiry += 1
    let unsigned = relabelled.wireBytes
    relabelled.signature = Signer.standIn(relabelled.signer).sign(relabelled.signingBytes)
    let inputs = TransactionCheck.run(
      all: [bytes, relabelled.wireBytes, unsigned, cluster.payment()], chain: cluster.genesis.chain, scheme: .standIn)
    #expect(inputs.map(\.signatureValid) == [true, true, false, true])
    #expect(inputs.map(\.isSealValid) == [true, false, false, false])
    relabelled.clientID = 7
    let costs = [bytes, relabelled.wireBytes, cluster.payment(), []].map(TransactionCheck.cost)
    #expect(costs[0] > 1 && costs == [costs[0], costs[0], 1, 1])
  }

  @Test(arguments: 1...newestProtocolVersion)
  func seal7_aBundleIsAMalformedTransactionUnderVersion1(version: ProtocolVersion) throws {
    let genesis = Cluster(version: version).genesis
    let state = try LedgerState(of: InMemoryStore(), genesis: genesis, scheme: .standIn)
    var executor = BlockExecutor(clearing: state.clearing, system: state.system, tree: state.tree)
    let committee = Committee(of: state.clearing)
    var header = Proposal.genesis(chain: genesis.chain).header
    (header.view, header.height, header.timestamp) = (1, 1, genesis.market.time + 1)
    var block = OrderedBlock(header: header, cut: LaneCut(), parentView: 0, parentCut: LaneCut())
    let entries: [[UInt8]] = [[0xf2] + [UInt8](repeating: 0, count: 108)]
    block.append(
      HeldBatch(LaneBatch(lane: 0, sequence: 1, previousHash: .zero, transactions: entries), chain: genesis.chain),
      checked: TransactionCheck.run(
        all: entries, chain: genesis.chain, scheme: .standIn, rules: committee.protocolRules), validators: 4)
    let outcomes = executor.apply(block, orderedBy: committee).result.outcomes
    #expect(outcomes.map(\.rejection) == (version == 1 ? [.malformed] : []))
  }
}
