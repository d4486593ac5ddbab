// A leader waits a moment for the decryption shares that open a locked batch (PACE-11 of docs/spec/protocol/blocks.md).
//
// Nothing executes behind a locked batch. A block that is proposed just before the bundles arrive therefore holds its own orders
// back, and they need a second one. The wait uses up a quarter of the voters' timer at most, so voters need not know of it.

import Clearing
import Consensus
import Execution
import Gossip
import Primitives

extension Replica {
  /// The time until which this node does not propose over `parent`; nil if it need not wait.
  mutating func bundleWaitEnd(over parent: Digest, pace: SealingPace?, at now: Moment) -> Instant? {
    guard consensus.leader == index, ordering.nullifiedInARow == 0, consensus.isOrdinaryView,
      !Mutant.has(.leaderIgnoresBundles)
    else { return nil }
    let patience = Mutant.has(.leaderAwaitsBundles) ? 4 * consensus.measuredDelay : consensus.measuredDelay / 2
    let end = consensus.viewEntryTime + patience
    guard now.monotonic < end, let cut = blocks.cut(of: parent) else { return nil }
    guard parent == blocks.executedTip else { return mayCloseBatch(parent) ? end : nil }
    return pace?.expectsBundles(in: lanes, beyond: cut, at: now.wall) == true ? end : nil
  }

  /// Whether a block that is not executed yet may leave a batch locked. Only its execution can tell.
  private mutating func mayCloseBatch(_ hash: Digest) -> Bool {
    if executor.sealing != nil { return true }
    guard let block = blocks[hash], let before = blocks.cut(of: block.header.parentHash) else { return false }
    let batches = lanes.batches(after: before, upTo: block.cut, view: block.header.view) ?? []
    return batches.contains { $0.batch.transactions.contains { Transaction.soleActionTag(of: $0) == .sealed } }
  }
}
