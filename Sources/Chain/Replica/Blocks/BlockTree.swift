// The blocks that a node holds in memory, from the last one in its ledger upwards.

import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Threshold

/// A block enters as a proposal. It is then ordered (`orderFinal`) and executed (`noteExecuted`), in either order. With both it is
/// released to clients (`release`), and once it is in the ledger it leaves (`removeCommitted`).
struct BlockTree {
  /// Blocks above the last committed one, and that one.
  private var blocks: [Digest: Block]
  /// Executed blocks above `finalTip`, oldest first: speculation that a rollback may undo.
  private(set) var speculative: [Digest] = []
  /// Last block that is final and executed.
  private(set) var finalTip: FinalTip
  /// Final blocks above the last committed one, oldest first, executed or not yet.
  private(set) var finalChain: [Digest] = []
  /// The notarised or final block that execution follows.
  private(set) var target: Digest
  /// The block that was added last.
  private var newest: Digest
  /// The last answer of `cut(of:)`.
  private var cachedCut: (hash: Digest, cut: LaneCut)?

  /// `base` is the ledger's last block.
  init(base: Block) {
    invariant(base.$executed != nil, "the tree grows from an executed block")
    blocks = [base.hash: base]
    finalTip = FinalTip(base)
    target = base.hash
    newest = base.hash
  }

  // MARK: Queries

  subscript(hash: Digest) -> Block? { blocks[hash] }

  func contains(_ hash: Digest) -> Bool { blocks.index(forKey: hash) != nil }

  /// Includes abandoned blocks.
  var count: Int { blocks.count }

  /// The last executed block, final or not.
  var executedTip: Digest { speculative.last ?? finalTip.hash }

  /// Height of the last block of `finalChain`; nil if every final block is in the ledger.
  var orderedHeight: Height? { finalChain.last.flatMap { blocks[$0]?.header.height } }

  /// The hashes of all batches that are attached to a block.
  var batchHashes: Set<Digest> { Set(blocks.values.lazy.flatMap { $0.batches ?? [] }.map(\.hash)) }

  /// Whether a block that is not final yet has queued, closed, opened or dropped envelopes, which it can do with an empty cut.
  var hasSpeculativeSealing: Bool { speculative.contains { blocks[$0]?.$executed?.value.barrier != nil } }

  func hasCertifiedState(at height: Height) -> Bool {
    blocks.values.contains { $0.header.height == height && $0.stateCertificate != nil }
  }

  /// Cached, because every step asks, and mostly about the same block.
  mutating func cut(of hash: Digest) -> LaneCut? {
    if cachedCut?.hash != hash || !contains(hash) { cachedCut = blocks[hash].map { ($0.hash, $0.cut) } }
    return cachedCut?.cut
  }

  func progress(of lane: ValidatorIndex) -> LaneProgress {
    func sequence(in hash: Digest) -> UInt64 { blocks[hash]?.cut.sequence(of: lane) ?? 0 }
    return LaneProgress(
      proposed: sequence(in: newest), notarized: sequence(in: target), executed: sequence(in: executedTip),
      final: sequence(in: finalTip.hash))
  }

  func isAncestor(_ hash: Digest, of descendant: Digest) -> Bool {
    guard let height = blocks[hash]?.header.height else { return false }
    var current = descendant
    while let block = blocks[current], block.header.height >= height {
      if current == hash { return true }
      current = block.header.parentHash
    }
    return false
  }

  /// The blocks above `finalTip` up to `goal`, oldest first; nil if `goal` does not descend from it.
  func path(to goal: Digest) -> [Digest]? {
    var path: [Digest] = []
    var current: Digest = goal
    while current != finalTip.hash {
      guard let block = blocks[current], block.header.height > finalTip.height else { return nil }
      path.append(current)
      current = block.header.parentHash
    }
    path.reverse()
    return path
  }

  /// CONS-15: the state that a child of `hash` names. The last certified one, which every voter can check without
  /// executing anything between proposal and vote; the closest executed one when the certified one is too old.
  func executedAncestor(of hash: Digest, committed: Height) -> (Height, Digest)? {
    guard let height = blocks[hash].map({ $0.header.height + 1 }) else { return nil }
    var closest: (Height, Digest)?
    var current = hash
    while let block = blocks[current], block.header.height + ConsensusLimits.executionLag >= height {
      if let executed = block.executed {
        closest = closest ?? (block.header.height, executed.stateRoot)
        if block.stateCertificate != nil || block.header.height <= committed {
          return (block.header.height, executed.stateRoot)
        }
      }
      current = block.header.parentHash
    }
    return closest
  }

  // MARK: Ordering

  /// Adds a block under its parent; false if it is malformed. A block whose parent is unknown is left out.
  mutating func add(_ hash: Digest, _ proposal: Proposal) -> Bool {
    guard let parent = blocks[proposal.header.parentHash] else { return true }
    // Else a made-up height would keep the block from being forgotten.
    guard proposal.header.height == parent.header.height + 1 else { return false }
    guard let cut = LaneCut(canonical: proposal.cut) else { return false }
    var history: HistoryTree = parent.history
    history.append(hash)
    blocks[hash] = Block(
      hash: hash, proposal: proposal, cut: cut, history: history, batches: nil, executed: nil, certificate: nil,
      stateCertificate: nil)
    newest = hash
    return true
  }

  mutating func noteNotarized(_ hash: Digest) {
    guard let block = blocks[hash] else { return }
    // Only one notarised block a view can have notarised descendants; the highest view is the one that is built on.
    if block.header.view > (blocks[target]?.header.view ?? 0) { target = hash }
  }

  /// Appends a block to `finalChain` if it has the next height. `records`: see `Block.restsOn`.
  mutating func orderFinal(_ hash: Digest, _ certificate: Certificate, restsOn records: UInt64, committed: Height) {
    guard var block = blocks[hash], block.certificate == nil, block.header.view > 0,
      block.header.height == (orderedHeight ?? committed) + 1
    else { return }
    block.certificate = certificate
    block.restsOn = records
    blocks[hash] = block
    finalChain.append(hash)
    if !isAncestor(hash, of: target) { target = hash }
  }

  // MARK: Execution

  /// Stores a block of the tree with the results of its execution.
  mutating func noteExecuted(_ block: Block) {
    invariant(block.$executed != nil, "an executed block has a result")
    invariant(block.header.parentHash == executedTip, "executed blocks form a chain")
    blocks[block.hash] = block
    speculative.append(block.hash)
  }

  /// The newest speculative block was rolled back.
  mutating func noteRollback() {
    invariant(!speculative.isEmpty, "only a speculative block can be rolled back")
    if let hash = speculative.popLast() { blocks[hash]?.executed = nil }
  }

  /// The oldest speculative block becomes the final tip.
  mutating func release(_ block: Block) {
    invariant(block.hash == speculative.first, "blocks are released in the order of execution")
    invariant(block.header.parentHash == finalTip.hash, "a released block extends the final tip")
    invariant(block.$certificate != nil, "a released block is final")
    speculative.removeFirst()
    finalTip = FinalTip(block)
  }

  // MARK: Data and certificates

  /// Keeps the batches that came with a block. Returns false, and keeps nothing, if the block is already executed.
  mutating func attach(_ batches: [HeldBatch], to hash: Digest) -> Bool {
    guard blocks[hash]?.$executed == nil else { return false }
    blocks[hash]?.batches = batches
    return true
  }

  mutating func attach(stateCertificate: Certificate, to hash: Digest) {
    blocks[hash]?.stateCertificate = stateCertificate
  }

  mutating func attach(_ certificate: GroupCertificate) {
    guard blocks[certificate.headerHash]?.header.height == certificate.height else { return }
    blocks[certificate.headerHash]?.groupCertificate = certificate
  }

  /// REKEY-2: a new group key took over at `height`, so signatures from there on are under the wrong key.
  mutating func forgetGroupCertificates(from height: Height) {
    for hash in blocks.filter({ $0.value.header.height >= height }).keys { blocks[hash]?.groupCertificate = nil }
  }

  /// What made the last block of a committee final may be the certificate of a void one above it. That of its state proves
  /// as much, and needs nothing that the ledger does not hold.
  mutating func ownLastBlock() {
    guard finalTip.endsCommittee, let last = blocks[finalTip.hash], let proof = last.stateCertificate,
      proof.kind == .state,
      last.certificate?.block != last.hash
    else { return }
    blocks[finalTip.hash]?.certificate = proof
  }

  // MARK: Leaving

  /// Takes the oldest block out of `finalChain` if the ledger, which ends at `height`, has it. Its parent is dropped.
  mutating func removeCommitted(through height: Height) -> Block? {
    guard let hash = finalChain.first, let block = blocks[hash], block.header.height <= height else { return nil }
    finalChain.removeFirst()
    blocks[block.header.parentHash] = nil
    return block
  }

  /// Drops abandoned blocks below the committed height, once enough of them have gathered.
  mutating func prune(below floor: Height) {
    guard blocks.count > finalChain.count + speculative.count + 64 else { return }
    let keep: Digest = finalTip.hash
    blocks = blocks.filter { $0.key == keep || $0.value.header.height >= floor }
  }
}
