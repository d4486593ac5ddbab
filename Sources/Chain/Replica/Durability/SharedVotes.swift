// Which blocks of a commit keep their own votes in the ledger (STORE-7 of docs/spec/protocol/blocks.md).

import Consensus
import Ledger
import Primitives
import StateSync

/// The votes for a block also prove that its ancestors are final. So most blocks of a busy network are stored with the votes
/// of a later block of their commit, and a run compresses those copies to a few bytes.
struct SharedVotes {
  /// Beside a block of this size the votes cost little, and a peer that fetches it should not need its descendants as proof.
  private static let largeBlockBytes: Int = 16 << 10
  /// CLOCK-4: a chain whose time has jumped resumes from the last block before the jump, which takes that block's own votes.
  private static let timeJump: Timestamp = Duration64.second

  private var blocks: [(needsOwnVotes: Bool, hasStateVotes: Bool)] = []

  /// Takes the commit's next block. A certificate is served with its block's votes, and so is a checkpoint.
  mutating func add(_ block: Block) {
    blocks.append(
      (block.header.hasPlan || CheckpointSchedule.isScheduled(block.history), block.$stateCertificate != nil))
  }

  /// `stored` holds the blocks that were added. The last one keeps its votes, since the ledger ends with it.
  func apply(to stored: inout [StoredBlock]) {
    invariant(stored.count == blocks.count, "every block of the commit was added")
    var later: [UInt8]?
    for place in stored.indices.reversed() {
      if let later, !blocks[place].needsOwnVotes, stored[place].expectedBytes < Self.largeBlockBytes,
        stored[place + 1].timestamp - stored[place].timestamp < Self.timeJump
      {
        stored[place].certificates = later
      } else if blocks[place].hasStateVotes {
        later = stored[place].certificates
      }
    }
  }
}
