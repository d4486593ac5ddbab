// Many at once who mean no harm: each wants the whole chain, and wants it again.

import Primitives
import Replica
import Wire

final class FlashCrowd: Stranger {
  /// Nearly as many as have places at a validator.
  static let size = 50
  private var turn = 0

  func speaks(at wall: Timestamp) -> [[UInt8]] {
    turn += 1
    return turn % 50 == 1 ? [PeerMessage.getBlocks(from: 1).wireBytes] : []
  }
}
