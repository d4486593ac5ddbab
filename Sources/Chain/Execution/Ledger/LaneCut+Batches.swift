// Checks the cut of a block that came from a peer, the ledger or a shard's segment.

public import Gossip
public import Primitives
import Wire

extension LaneCut {
  /// Nil unless the bytes are the one encoding of a cut.
  public init?(canonical bytes: [UInt8]) {
    guard let cut = try? WireReader.decode(LaneCut.self, from: bytes) else { return nil }
    self = cut
  }

  /// Whether exactly these batches, in the order of execution (D6), are what the chains of this cut's tips hold above the
  /// parent's sequences. As in the lanes, the link into the parent's tip is not asked for: a forked lane may change
  /// branches with a proof.
  public func isExtended(from parent: LaneCut, by batches: [LaneBatch], chain: Digest, view: View, lanes: Int) -> Bool {
    var rest = batches[...]
    for offset in 0..<lanes {
      let lane = ValidatorIndex(truncatingIfNeeded: (Int(view % UInt64(lanes)) + offset) % lanes)
      guard let tip = tip(of: lane) else {
        if parent.tip(of: lane) != nil { return false }
        continue
      }
      var sequence = parent.sequence(of: lane)
      var hash = parent.tip(of: lane)?.hash ?? .zero
      var isFirst = true
      guard tip.sequence >= sequence else { return false }
      while sequence < tip.sequence {
        guard let batch = rest.popFirst(), batch.lane == lane, batch.sequence == sequence + 1,
          isFirst || batch.previousHash == hash
        else { return false }
        isFirst = false
        sequence = batch.sequence
        hash = batch.hash(chain: chain)
      }
      guard hash == tip.hash else { return false }
    }
    return rest.isEmpty
  }
}
