// When a node cuts a checkpoint outside the schedule of CKPT-2, which would leave a lagging node without a usable state
// (SYNC-2 and SYNC-3 of docs/spec/protocol/blocks.md).

import Consensus
import Primitives
import Threshold
import Wire

struct CheckpointRenewal {
  /// SYNC-2: a chain counts as stalled when a checkpoint has been wanted at one height for this long.
  private static let stallMin: Instant = 5 * Duration64.second
  /// SYNC-2: a cut that has left nothing to offer after this long has failed.
  private static let cutPatience: Instant = Duration64.minute
  /// SYNC-3: how long the group's signature on a checkpoint's block may take.
  private static let signaturePatience: Instant = 30 * Duration64.second

  /// The ledger's height at the last request while a checkpoint was wanted, and the first such request at that height.
  private var waiting: (height: Height, since: Instant)?
  /// SYNC-3: the next checkpoint is cut at the first block that the group has signed.
  private(set) var needsSignature: Bool = false

  /// Whether the last checkpoint that was begun has to be replaced, given what the host offers now.
  mutating func replaces(
    _ made: (height: Height, at: Instant), offering offer: [UInt8]?, highestCertified: Height, at now: Instant
  ) -> Bool {
    guard let offer else { return now - made.at >= Self.cutPatience }
    guard now - made.at >= Self.signaturePatience, highestCertified > made.height,
      Self.heightIfUnsigned(offer) == made.height
    else { return false }
    needsSignature = true
    return true
  }

  /// Called for each request while a checkpoint is wanted.
  mutating func isStalled(at committed: Height, now: Instant) -> Bool {
    guard let waiting, waiting.height == committed else {
      waiting = (committed, now)
      return false
    }
    return now - waiting.since >= Self.stallMin
  }

  /// Of an encoded checkpoint without the group's signature. The manifest, which may be large, is not decoded.
  private static func heightIfUnsigned(_ checkpoint: [UInt8]) -> Height? {
    var reader: WireReader = WireReader(checkpoint)
    do throws(WireError) {
      let proposal: Proposal = try Proposal(from: &reader)
      _ = try Certificate(from: &reader)
      let group: GroupCertificate? = try reader.readOptional()
      return group == nil ? proposal.header.height : nil
    } catch {
      return nil
    }
  }
}
