// Sends what is no message, what only validators may say, and transactions that nobody has signed.

import Primitives
import Replica
import Wire

final class InvalidFlood: Stranger {
  private var tools: StrangerTools

  init(_ tools: StrangerTools) { self.tools = tools }

  func speaks(at wall: Timestamp) -> [[UInt8]] {
    (0..<40).map { _ in
      switch tools.random.below(3) {
      case 0: return (0..<1 + tools.random.below(200)).map { _ in UInt8(truncatingIfNeeded: tools.random.next()) }
      case 1: return PeerMessage.echoed(Instant(tools.random.below(1 << 40))).wireBytes
      default:
        var bytes = tools.transfer(by: tools.poor[0], to: tools.poor[1], nonce: tools.random.next(), at: wall)
        bytes[bytes.count - 1] ^= 1
        return PeerMessage.transaction(bytes).wireBytes
      }
    }
  }
}
