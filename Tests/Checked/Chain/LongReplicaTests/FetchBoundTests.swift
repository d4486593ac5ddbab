// What a returning node fetches fits a message: blocks (BOUND-1), chunks of a state (BOUND-2) and proofs of finality (BOUND-3).

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import StateSync
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

@Suite struct FetchBoundTests {
  private static let second: Instant = Duration64.second
  /// The smallest `limits.peer_message`.
  private static let messageBytesMin: Int = 8 << 20

  private func trade(_ cluster: Cluster, for count: Height) {
    let goal = cluster.heights[0] + count
    while cluster.heights[0] < goal {
      let ticket = cluster.submit(
        cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 5)]), to: 0)
      guard cluster.run(for: 5 * Self.second, until: { cluster.nodes[0].receipts[ticket] != nil }) else { return }
    }
  }

  /// A block with a certified state, from a running network.
  private func certifiedBlock() throws -> (block: StoredBlock, store: InMemoryStore) {
    let cluster = Cluster(seed: 1)
    trade(cluster, for: 2)
    cluster.run(for: Self.second / 2)
    let store = cluster.nodes[0].store
    let head = try #require(try store.head())
    return (try #require(try store.block(at: head.height)), store)
  }

  /// Everything beside the batches is as large as decoders and the validity rule allow, for the largest committee.
  @Test func bound1_theLargestValidBlockFitsTheSmallestMessageLimit() throws {
    var block = try #require(FinalBlock(try certifiedBlock().block))
    var largest = block.certificate
    largest.kind = .final
    largest.entries = Array(repeating: largest.entries[0], count: ConsensusLimits.validators)
    let tips = (0..<ConsensusLimits.validators).map { lane -> LaneTip in
      let point = LanePoint(lane: ValidatorIndex(lane), sequence: 1, hash: .zero)
      let vouchers = Array(
        repeating: LaneProof.Voucher(voter: 0, signature: .zero), count: ConsensusLimits.validators / 3 + 1)
      let isProven = lane < BlockLoad.bytesMax / LaneLimits.batchBytes
      return LaneTip(point: point, proof: isProven ? LaneProof(point: point, vouchers: vouchers) : nil)
    }
    block.proposal.cut = try #require(LaneCut(tips: tips)).wireBytes
    block.proposal.frostPlan = Array(repeating: 0, count: ConsensusLimits.frostPlanBytes)
    block.proposal.parentCertificate = largest
    block.proposal.nullifications = Array(repeating: largest, count: ConsensusLimits.nullifications)
    (block.certificate, block.stateCertificate, block.batches) = (largest, largest, [])
    let groupCertificateBytes = 1024
    #expect(
      PeerMessage.blocks([block]).wireBytes.count + groupCertificateBytes + BlockLoad.bytesMax <= Self.messageBytesMin)
  }

  @Test func bound2_groundKeysDoNotMakeAChunkTooLarge() throws {
    let source = try certifiedBlock()
    var block = source.block
    var records: [RecordChange] = []
    for number in UInt64(0)... {
      let key = withUnsafeBytes(of: number.bigEndian) { Array($0) }
      guard StateManifest.chunk(of: StateTree.path(table: TableID(1), key: key), depth: 7) == 0 else { continue }
      records.append(RecordChange(table: TableID(1), key: key, value: Array(repeating: 1, count: 64 << 10)))
      if records.count == 120 { break }
    }
    var tree = StateTree()
    tree.update(records)
    block.stateRoot = tree.root
    let store = InMemoryStore()
    let history = try #require(try source.store.meta(LedgerMeta.history))
    try store.commit(LedgerCommit(blocks: [block], changes: records, meta: [LedgerMeta.history: history]))
    let manifest = try #require(StateManifest(of: tree, recordsPerChunk: 8))
    func areChunksSendable(_ checkpoint: Checkpoint, _ archive: InMemoryArchive) -> Bool {
      checkpoint.manifest.chunks.allSatisfy { chunk in
        let bytes = archive.read(UInt32(chunk)) ?? []
        let message = PeerMessage.state(StateQuery(manifest: .zero, chunk: 0), bytes).wireBytes
        return (try? WireReader.decode(PeerMessage.self, from: message)) != nil
          && checkpoint.manifest.holds(bytes, as: chunk)
      }
    }
    // Without splitting, as version 1 cuts it.
    let (whole, archive) = (InMemoryArchive(), InMemoryArchive())
    let unsplit = try Checkpoint(of: store, manifest: manifest, into: whole, chunkBytesMax: .max) {}
    #expect(!areChunksSendable(unsplit, whole))
    let checkpoint = try Checkpoint(of: store, manifest: manifest, into: archive) {}
    #expect(areChunksSendable(checkpoint, archive))
    var shelf = CheckpointShelf()
    shelf.add(checkpoint, in: archive)
    let served = (0..<manifest.subtrees.count + 2 * checkpoint.manifest.splits.count).filter {
      shelf.answer(StateQuery(manifest: checkpoint.manifest.name, chunk: UInt32($0)), store: store) != nil
    }
    #expect(served == checkpoint.manifest.chunks)
    // The ledger is made within the memory limit, although one prefix has all records.
    var loading = try StateLoading(of: checkpoint, in: archive, for: InMemoryStore(), chain: .zero, bytesMax: 1 << 20)
    var loaded: [RecordChange] = []
    while let commit = try loading.next() {
      #expect(commit.changes.count <= 17)
      loaded += commit.changes
    }
    #expect(loaded == records)
  }

  @Test func bound2_aNodeSyncsFromSplitChunks() throws {
    let cluster = Cluster(seed: 2, accounts: 60)
    for node in cluster.nodes { node.keptBlocks = 20 }
    trade(cluster, for: 60)
    cluster.run(for: Self.second / 2)
    let store = cluster.nodes[0].store
    // The history must give the range before its last block, which it does at every second height.
    while (try? Cluster.checkpoint(of: store, into: InMemoryArchive())) == nil, cluster.heights[0] < 80 {
      trade(cluster, for: 1)
    }
    let manifest = try #require(StateManifest(of: try StateTree(of: store), recordsPerChunk: 64))
    let archive = InMemoryArchive()
    let checkpoint = try Checkpoint(of: store, manifest: manifest, into: archive, chunkBytesMax: 1_000) {}
    try #require(!checkpoint.manifest.splits.isEmpty)
    for node in cluster.nodes { node.shelf.add(checkpoint, in: archive) }
    var offers: Set<ProtocolVersion> = []
    cluster.forge = { message, _, _ in
      switch message {
      case .splitCheckpoint, .state(.newest, .some): offers.insert(message.minimumVersion)
      default: break
      }
      return message
    }
    trade(cluster, for: 2)
    cluster.catchUpBy = .stateIfNeeded
    let observer = cluster.addObserver()
    #expect(cluster.run(for: 30 * Self.second) { cluster.heights[observer] > checkpoint.height })
    #expect(try cluster.nodes[observer].store.firstHeight() == checkpoint.height && offers == [2])
    #expect(cluster.nodes[observer].halted == nil && cluster.nodes[observer].reports.isEmpty)
  }

  @Test func bound3_aRunBeyondTheReachOfAProofIsAnsweredAsPruned() throws {
    let last = try certifiedBlock().block
    let certificates = try WireReader.decode(Certificates.self, from: last.certificates)
    var proposal = try WireReader.decode(Proposal.self, from: last.proposal)
    let top = Height(DescendantProof.headersMax) + 2
    var final = certificates.state ?? certificates.final
    final.view = top
    let blocks = (0...top).map { height -> StoredBlock in
      proposal.header.height = height
      proposal.header.view = height
      return StoredBlock(
        height: height, hash: height == top ? last.hash : Cluster.digest(height), timestamp: 0, stateRoot: .zero,
        proposal: proposal.wireBytes, batches: [],
        certificates: Certificates(final: final, state: nil).wireBytes,
        transactions: [], receipts: [])
    }
    let store = InMemoryStore()
    try store.commit(LedgerCommit(blocks: blocks))
    #expect(FinalBlock.answer(from: 1, store: store, blocksMax: 1).isEmpty)
    let reached = FinalBlock.answer(from: 2, store: store, blocksMax: 1)
    #expect(reached.last?.descendantProof?.headers.count == DescendantProof.headersMax)
  }

  enum Answer: CaseIterable { case whole, withoutProof, brokenChain, forgedCertificate }

  /// Five of seven validators notarise blocks, and their Finalize votes are lost for longer than one answer reaches.
  /// `withoutProof` is how version 1 answers.
  @Test(arguments: Answer.allCases) func bound3_aRunThatIsFinalThroughADescendantIsFetched(answer: Answer) throws {
    let cluster = Cluster(validators: 7, seed: 3)
    cluster.crash(5)
    cluster.crash(6)
    let lastLostView: View = 28
    cluster.forge = { message, _, _ in
      switch (message, answer) {
      case (.consensus(.vote(let vote)), _):
        return (vote.kind == .finalize || vote.kind == .attest) && vote.view <= lastLostView ? nil : message
      case (.ancestorBlocks(let blocks, _), .withoutProof): return .blocks(blocks)
      case (.ancestorBlocks(let blocks, var proof), .brokenChain):
        proof.headers[0].timestamp += 1
        return .ancestorBlocks(blocks, proof)
      case (.ancestorBlocks(let blocks, var proof), .forgedCertificate):
        proof.certificate.entries[0].signature = .zero
        return .ancestorBlocks(blocks, proof)
      default: return message
      }
    }
    try #require(cluster.run(for: 300 * Self.second) { cluster.heights[0] > 0 })
    cluster.run(for: Self.second)
    try #require(FinalBlock.answer(from: 1, store: cluster.nodes[0].store, blocksMax: 16).last?.descendantProof != nil)
    let height = cluster.heights[0]
    let observer = cluster.addObserver()
    cluster.run(for: 2 * Self.second)
    #expect(
      answer == .whole
        ? cluster.nodes[observer].replica?.committedHeight ?? 0 >= height : cluster.heights[observer] == 0)
    #expect(cluster.nodes[observer].halted == nil)
  }
}
