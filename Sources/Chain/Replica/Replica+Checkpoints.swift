// What a node does for others who begin with a state: rule CKPT-2.

import Execution
import Ledger
import Primitives
import StateSync
import Threshold
import Wire

extension Replica {
  /// CKPT-2: somebody wants a checkpoint.
  mutating func wantCheckpoint(at now: Instant) { checkpoints.request(committed: committed, at: now) }

  /// CKPT-2: the place in `finalChain` at which the next commit is to end so that a checkpoint can be made; nil for
  /// none.
  func checkpointPlace(through last: Int) -> Int? {
    guard checkpoints.isWanted else { return nil }
    let needsSignature: Bool = isCuttingAtSignedBlock
    return blocks.finalChain[...last].firstIndex { hash in
      guard let block = blocks[hash], block.stateCertificate != nil, block.manifest != nil else { return false }
      return !needsSignature || block.groupCertificate != nil
    }
  }

  /// CKPT-2: whether a checkpoint is wanted of the state after this block. Its manifest is taken from the state tree
  /// when that is in this state: to hash all records of the ledger anew takes as long as to read them.
  func mayCut(_ block: Block) -> Bool {
    checkpoints.isWanted && (isCuttingAtSignedBlock || CheckpointSchedule.isScheduled(block.history))
  }

  /// SYNC-3
  private var isCuttingAtSignedBlock: Bool {
    checkpoints.needsSignedBlock(highestCertified: certifier.highestCertified, finalHeight: finalHeight)
  }

  /// CKPT-2: the ledger ends where a checkpoint is to be made.
  mutating func makeCheckpoint(at height: Height, now: Instant, into effects: inout [Effect]) {
    guard let manifest = checkpoints.finishCommit(through: height, at: now) else { return }
    effects.append(.makeCheckpoint(manifest))
  }

  /// Somebody has asked for the newest checkpoint, and the host has answered with `offer`. Cuts or requests another one where
  /// the schedule of CKPT-2 would leave that node without a usable state.
  private mutating func renewCheckpoint(after offer: [UInt8]?, at now: Instant, into effects: inout [Effect]) {
    let signed: Height = certifier.highestCertified
    // SYNC-2. The genesis has no state certificate, so no checkpoint either.
    guard checkpoints.isStalled(offering: offer, committed: committed, highestCertified: signed, at: now),
      !commits.isCommittingBlocks, !isBehind, blocks.hasCertifiedState(at: committed),
      !Mutant.has(.stalledChainNotCut)
    else { return }
    checkpoints.beginCut(at: committed, now: now)
    // The state tree may be ahead of the ledger, and final blocks cannot be undone.
    effects.append(.makeCheckpoint(nil))
  }

  /// REKEY-8: they come from the state, so a pruned node has them all.
  private func certifiedSuccessions(from key: PublicKey) -> SuccessionPage? {
    SuccessionPage(from: key, activated: system.finalKeys.successions) {
      system.tables.certifiedSuccessions[GenerationKey($0)]
    }
  }

  mutating func loaded(
    _ stored: [UInt8]?, _ query: StateQuery, for peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    let bytes = SuccessionPage.key(of: query).map { certifiedSuccessions(from: $0)?.wireBytes } ?? stored
    if query == .newest { renewCheckpoint(after: bytes, at: now, into: &effects) }
    if isObserver(peer) {
      guard observerService.loadedState(bytes: bytes?.count ?? 0, for: peer) else { return }
    } else {
      peers.loadedState(bytes: bytes?.count ?? 0, for: peer, at: now, into: &effects)
    }
    let successions = system.finalKeys.successions.suffix(PeerMessage.successionsMax)
    if query == .newest, bytes != nil, !successions.isEmpty {
      effects.append(.send(to: peer, .successions(successions.map(\.succession))))
    }
    if query == .newest, let bytes, bytes.count <= PeerMessage.stateBytesMax, Checkpoint.hasSplits(bytes) {
      return effects.append(.send(to: peer, .splitCheckpoint(bytes)))  // BOUND-2
    }
    effects.append(.send(to: peer, .state(query, bytes.flatMap { $0.count <= PeerMessage.stateBytesMax ? $0 : nil })))
  }
}
