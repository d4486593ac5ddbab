// The size of the final blocks that no commit has taken yet.

import Clearing
import Execution
import Gossip
import Primitives

/// Counts each block once, so that a step does not have to go through all of them.
struct CommitBacklog {
  /// The last block counted.
  private(set) var height: Height
  private var bytes: Int = 0
  private var changes: Int = 0
  private var batchesByLane: [ValidatorIndex: Int] = [:]
  private var batchesMost: Int = 0

  init(above height: Height) { self.height = height }

  /// Counts the block after `height`.
  mutating func add(_ block: Block?) {
    height += 1
    changes += block?.$executed?.value.result.changes.count ?? 0
    for held in block?.batches ?? [] {
      bytes += held.batch.encodedBytes
      batchesByLane[held.batch.lane, default: 0] += 1
      batchesMost = max(batchesMost, batchesByLane[held.batch.lane] ?? 0)
    }
  }

  /// STORE-10: whether it would take noticeable time to look up the former values of the changed records.
  var hasManyChanges: Bool { changes > 1_024 }

  func isLarge(for settings: ReplicaSettings) -> Bool { bytes >= settings.commitBytes || fillsALane(under: settings) }

  /// D9 bounds what a lane holds above the ledger. The backlog takes at most half of that, and leaves the rest to what comes
  /// during its commit.
  func fillsALane(under settings: ReplicaSettings) -> Bool {
    bytes >= settings.lanes.bytesAhead / 2 || 2 * batchesMost >= LaneLimits.unstoredBatches
  }
}
