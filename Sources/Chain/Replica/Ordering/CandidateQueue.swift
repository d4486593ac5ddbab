// The candidates of an election that await a verdict (ASYNC-4, BOUND-5).

import Consensus
import Gossip
import Primitives

/// No timer ends an election, so a candidate stays here until it is judged or its view is over. Consensus bounds how many there
/// are. They are kept out of the block tree, which only needs the winner.
struct CandidateQueue {
  struct Entry {
    let hash: Digest
    let header: Header
    let cut: LaneCut
    /// A batch without which it cannot be judged.
    var awaitedBatch: Digest?
  }

  /// What may have made a verdict possible.
  enum Change {
    case proposed(block: Digest)
    case held(batch: Digest)
    case anything
  }

  private var entries: [Entry] = []

  var isEmpty: Bool { entries.isEmpty }

  mutating func add(_ entry: Entry) {
    if !entries.contains(where: { $0.hash == entry.hash }) { entries.append(entry) }
  }

  /// Drops the candidates of earlier views, and takes out those of `view` that `change` concerns. A batch concerns few of them,
  /// which keeps an election from costing n verdicts for each of its n batches.
  mutating func take(in view: View, after change: Change) -> [Entry] {
    func isDue(_ entry: Entry) -> Bool {
      guard entry.header.view == view else { return false }
      return switch change {
      case .proposed(let block): entry.hash == block
      case .held(let batch): entry.awaitedBatch == batch
      case .anything: true
      }
    }
    let due: [Entry] = entries.filter(isDue)
    entries.removeAll { $0.header.view < view || isDue($0) }
    return due
  }
}
