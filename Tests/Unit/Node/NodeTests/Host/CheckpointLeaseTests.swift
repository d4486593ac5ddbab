// SYNC-4: checkpoints are kept while a peer uses them, and no longer.

import Node
import Primitives
import Testing

struct CheckpointLeaseTests {
  private static let second: Instant = Duration64.second

  @Test func aLargerStateGetsALongerTerm() {
    var lease: CheckpointLease = CheckpointLease()
    lease.begin(checkpointBytes: 0, at: 5 * Self.second)
    #expect(lease.expiry == 65 * Self.second)
    lease.begin(checkpointBytes: 600_000_000, at: 0)
    #expect(lease.expiry == 660 * Self.second)
    lease.begin(checkpointBytes: .max, at: 0)
    #expect(lease.expiry == Duration64.day + Duration64.minute)
  }

  @Test func servingAChunkRenewsIt() {
    var lease: CheckpointLease = CheckpointLease()
    lease.begin(checkpointBytes: 0, at: 0)
    lease.renew(at: 50 * Self.second)
    #expect(lease.expiry == 110 * Self.second)
  }

  @Test(arguments: [(999, false), (1_000, true), (1_999, true), (2_000, false)] as [(Height, Bool)])
  func onlyBlocksThatTheCheckpointKeepsRenewIt(height: Height, renews: Bool) {
    var lease: CheckpointLease = CheckpointLease()
    lease.begin(checkpointBytes: 0, at: 0)
    lease.noteRetention(startingAt: 2_000)
    lease.noteBlockRequest(from: height, checkpoint: 1_000, at: 50 * Self.second)
    #expect(lease.expiry == (renews ? 110 : 60) * Self.second)
  }
}
