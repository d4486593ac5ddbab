// The blocks that a stopped validator's journal holds above its ledger (RESUME-11 of docs/spec/protocol/validators.md).

import Consensus
public import Execution
import Gossip
public import Ledger
public import Primitives
public import Sodium
import Threshold
import Wire

/// A receipt leaves a node when its block is final, but the block enters the ledger only once a quorum has voted on the state after
/// it. If the quorum is lost in between, the journal alone has the block. This executes such blocks again, without consensus and
/// without any secret.
public struct JournaledBlocks: Sendable {
  /// Which blocks to execute. The one that halted a chain may crash the engine, so a caller asks for no more than it needs.
  public enum Extent: Sendable {
    case all
    case nothing
    /// The block with this hash, and those that lead to it. Nothing if the journal has no such block above the ledger.
    case through(Digest)
  }

  /// Consecutive blocks above the ledger that a certificate proves to be final.
  public private(set) var final: [UnstoredBlock] = []
  /// The blocks after those that this node voted for, on every branch, ascending by view. A validator that is lost may have seen any
  /// of them become final: a vote in a later view does not show that an earlier block lost.
  public private(set) var undecided: [UnstoredBlock] = []
  /// Whether this node voted for a block that is not in `undecided`, because the journal lacks its data or one of its ancestors.
  public private(set) var lacksUndecidedBlock: Bool = false
  /// The group's signatures on the states after `final` and after the ledger's last block.
  public private(set) var certificates: [StoredCertificate] = []
  /// Of the last block that the ledger has or the journal proves to be final, whether or not it was executed.
  public private(set) var finalHeight: Height = 0
  /// Whether the journal proves that a block after `final` is final, and lacks that block or its data. Only for `Extent.all`.
  public private(set) var lacksFinalBlock: Bool = false
  /// Why blocks were left out with all that follows them, although their data is there; as sentences.
  public private(set) var faults: [String] = []

  /// Loads the ledger's state if there is anything to execute. Throws only if the ledger is damaged.
  public init(
    in journal: [JournalRecord], above store: any LedgerStore, genesis: Genesis, scheme: SignatureScheme,
    extent: Extent = .all
  ) throws(StoreError) {
    guard let head = try store.head() else { return }
    let stored: Header? = try store.block(at: head.height).flatMap { FinalBlock($0) }?.proposal.header
    var index: JournalIndex = JournalIndex(journal, chain: genesis.chain)
    let wanted: Set<Digest> = index.hashes(in: extent, above: head.hash)
    var endsCommittee: Bool = false
    if !wanted.isEmpty {
      var replay: BlockReplay = BlockReplay(after: try LedgerState(of: store, genesis: genesis, scheme: scheme))
      // RECONF-1: what a committee orders above its last block is void.
      index.keepProposals(of: replay.committee.epoch)
      let batches: [Digest: HeldBatch] = index.batches(of: replay.committee)
      let proven: [JournalIndex.Block] = index.finalBlocks(above: head.hash)
      for block in proven where wanted.contains(block.hash) && !endsCommittee {
        guard let executed = execute(block, with: batches, on: &replay, scheme) else { break }
        final.append(executed)
        endsCommittee = executed.executed.endsCommittee
      }
      if final.count == proven.count, !endsCommittee {
        executeBranches(above: final.last?.hash ?? head.hash, of: index, wanted, with: batches, from: replay, scheme)
      }
    }
    let last: Header? = final.last?.proposal.header ?? stored
    let proven: Header? = endsCommittee ? last : index.finalBlocks(above: head.hash).last?.proposal.header
    finalHeight = proven?.height ?? head.height
    if case .all = extent, !endsCommittee {
      let view: View = last?.view ?? 0
      lacksFinalBlock = faults.isEmpty && journal.finalView > view
      if index.lacksParent(after: view) { lacksUndecidedBlock = true }
    }
    let roots = [(head.hash, head.stateRoot)] + final.map { ($0.hash, $0.executed.stateRoot) }
    for case .groupCertificate(let certificate) in journal
    where roots.contains(where: { $0 == (certificate.headerHash, certificate.stateRoot) }) {
      certificates.append(StoredCertificate(height: certificate.height, bytes: certificate.wireBytes))
    }
  }

  /// Whether the journal shows that `block`, above the ledger's last block `base`, is final and gives `root`. Nothing is executed,
  /// so this needs no genesis: the root must be in the node's own vote, in a quorum's votes or in the group's signature.
  public static func confirms(
    _ block: Digest, root: Digest, in journal: [JournalRecord], above base: Digest, chain: Digest
  ) -> Bool {
    let proven: [JournalIndex.Block] = JournalIndex(journal, chain: chain).finalBlocks(above: base)
    guard proven.contains(where: { $0.hash == block }) else { return false }
    for record in journal {
      switch record {
      case .consensus(.vote(let vote)):
        let hasRoot: Bool = vote.kind == .finalize || vote.kind == .attest
        if hasRoot, vote.block == block, vote.stateRoot == root { return true }
      case .consensus(.certificate(let votes)):
        if votes.kind == .state, votes.block == block, votes.stateRoot == root { return true }
      case .groupCertificate(let certificate):
        if certificate.headerHash == block, certificate.stateRoot == root { return true }
      default: break
      }
    }
    return false
  }

  /// The part of `undecided` that leads to the block with the highest view, oldest first.
  public var newestBranch: [UnstoredBlock] {
    var branch: [UnstoredBlock] = []
    for block in undecided.reversed() where branch.isEmpty || branch.last?.proposal.header.parentHash == block.hash {
      branch.append(block)
    }
    return branch.reversed()
  }

  /// Goes depth first, so that a copy of the state is kept only for each branch that is still to come.
  private mutating func executeBranches(
    above base: Digest, of index: JournalIndex, _ wanted: Set<Digest>, with batches: [Digest: HeldBatch],
    from start: BlockReplay, _ scheme: SignatureScheme
  ) {
    var waiting: [(block: JournalIndex.Block, replay: BlockReplay)] = []
    for child in index.children(of: base) where wanted.contains(child.hash) { waiting.append((child, start)) }
    while let next = waiting.popLast() {
      var replay: BlockReplay = next.replay
      let faultsBefore: Int = faults.count
      guard let executed = execute(next.block, with: batches, on: &replay, scheme) else {
        if faults.count == faultsBefore { lacksUndecidedBlock = true }
        continue
      }
      undecided.append(executed)
      if executed.executed.endsCommittee { continue }
      for child in index.children(of: executed.hash) where wanted.contains(child.hash) {
        waiting.append((child, replay))
      }
    }
    undecided.sort { $0.proposal.header.view < $1.proposal.header.view }
  }

  /// Nil if the journal lacks some of the block's data, if this release lacks its rules, or if it gives a state that must not be
  /// used. The replay cannot go on then.
  private mutating func execute(
    _ block: JournalIndex.Block, with known: [Digest: HeldBatch], on replay: inout BlockReplay,
    _ scheme: SignatureScheme
  ) -> UnstoredBlock? {
    let committee: Committee = replay.committee
    let header: Header = block.proposal.header
    guard replay.executor.nextProtocolVersion <= newestProtocolVersion,
      let cut = LaneCut(canonical: block.proposal.cut),
      let batches = cut.batches(after: replay.cut, among: known, view: header.view, lanes: committee.n)
    else { return nil }
    let executed: ExecutedBlock = replay.apply(header, cut: cut, batches: batches) {
      TransactionCheck.run(
        all: $0.batch.transactions, chain: committee.chain, scheme: scheme, rules: committee.protocolRules)
    }
    if let fault = replay.fault() {
      faults.append("block \(header.height) of the journal gives an unsound state (\(fault))")
      return nil
    }
    if let votes = block.certificates?.state, votes.stateRoot != executed.stateRoot {
      faults.append("block \(header.height) of the journal does not give the state that a quorum voted for")
      // Any block since the last one with such votes may be the one that went wrong.
      while let last = final.last, last.certificates?.state == nil { final.removeLast() }
      return nil
    }
    return UnstoredBlock(
      hash: block.hash, proposal: block.proposal, batches: batches, certificates: block.certificates, executed: executed
    )
  }
}

/// The records of a journal, by what they are about. The node verified each of them before it wrote it.
private struct JournalIndex {
  struct Block {
    let hash: Digest
    let proposal: Proposal
    /// Nil unless it is final.
    var certificates: Certificates?
  }

  private let journal: [JournalRecord]
  private var proposals: [Digest: Proposal] = [:]
  private var finality: [Digest: Certificate] = [:]
  private var stateVotes: [Digest: Certificate] = [:]

  init(_ journal: [JournalRecord], chain: Digest) {
    self.journal = journal
    for case .consensus(let entry) in journal {
      switch entry {
      case .proposal(let proposal): proposals[proposal.header.hash(chain: chain)] = proposal
      case .certificate(let certificate):
        guard certificate.provesFinality, let block = certificate.block else { continue }
        finality[block] = certificate
        if certificate.kind == .state { stateVotes[block] = certificate }
      default: break
      }
    }
  }

  func batches(of committee: Committee) -> [Digest: HeldBatch] {
    let laneChain = Committee.laneChain(committee.chain, committee.epoch)
    var found: [Digest: HeldBatch] = [:]
    for case .batch(let batch) in JournalEntries(journal, of: committee.epoch).lanes {
      let held = HeldBatch(batch, chain: laneChain)
      found[held.hash] = held
    }
    return found
  }

  mutating func keepProposals(of epoch: Epoch) { proposals = proposals.filter { $0.value.header.epoch == epoch } }

  func hashes(in extent: JournaledBlocks.Extent, above base: Digest) -> Set<Digest> {
    switch extent {
    case .all: return Set(descendants(of: base))
    case .nothing: return []
    case .through(let last):
      guard descendants(of: base).contains(last) else { return [] }
      return Set(path(from: base, to: last).map { $0.hash })
    }
  }

  /// The descendants of `base` up to the last final one, oldest first.
  func finalBlocks(above base: Digest) -> [Block] {
    path(from: base, to: descendants(of: base).last { finality[$0] != nil } ?? base)
  }

  /// Of a block that no final one follows. Ascending by hash, so that every run has the same order.
  func children(of parent: Digest) -> [Block] {
    var found: [Block] = []
    for (hash, proposal) in proposals where proposal.header.parentHash == parent {
      found.append(Block(hash: hash, proposal: proposal, certificates: nil))
    }
    return found.sorted { $0.hash < $1.hash }
  }

  /// Whether some block builds on one of a later view than this that is not in the journal.
  func lacksParent(after view: View) -> Bool {
    proposals.values.contains { $0.header.parentView > view && proposals[$0.header.parentHash] == nil }
  }

  /// The blocks after `base` up to `last`, which is `base` or one of its descendants.
  private func path(from base: Digest, to last: Digest) -> [Block] {
    var blocks: [Block] = []
    var proof: Certificate?
    var hash: Digest = last
    while hash != base, let proposal = proposals[hash] {
      // CONS-7, CONS-8: a block is final by its own certificate or by a descendant's.
      proof = finality[hash] ?? proof
      let certificates = proof.map { Certificates(final: $0, state: stateVotes[hash]) }
      blocks.append(Block(hash: hash, proposal: proposal, certificates: certificates))
      hash = proposal.header.parentHash
    }
    return blocks.reversed()
  }

  /// Ascending by view, so that parents come first.
  private func descendants(of base: Digest) -> [Digest] {
    var reached: Set<Digest> = [base]
    let ascending = proposals.sorted { ($0.value.header.view, $0.key) < ($1.value.header.view, $1.key) }
    return ascending.filter { reached.contains($0.value.header.parentHash) && reached.insert($0.key).inserted }
      .map(\.key)
  }
}

extension LaneCut {
  /// The batches that this cut adds to `parent`, in the order of execution (D6); nil if one of them is not `known`.
  fileprivate func batches(after parent: LaneCut, among known: [Digest: HeldBatch], view: View, lanes: Int)
    -> [HeldBatch]?
  {
    var ordered: [HeldBatch] = []
    for offset in 0..<lanes {
      let lane = ValidatorIndex(truncatingIfNeeded: (Int(view % UInt64(lanes)) + offset) % lanes)
      guard let tip = tip(of: lane) else { continue }
      var path: [HeldBatch] = []
      while parent.sequence(of: lane) + UInt64(path.count) < tip.sequence {
        guard let held = known[path.last?.batch.previousHash ?? tip.hash] else { return nil }
        path.append(held)
      }
      ordered += path.reversed()
    }
    return ordered
  }
}
