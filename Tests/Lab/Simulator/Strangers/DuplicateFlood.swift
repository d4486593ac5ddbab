// Sends one good transaction over and over, and the same question.

import Primitives
import Replica
import Wire

final class DuplicateFlood: Stranger {
  private var tools: StrangerTools
  private var message: [UInt8] = []
  private var madeAt: Timestamp = .min

  init(_ tools: StrangerTools) { self.tools = tools }

  func speaks(at wall: Timestamp) -> [[UInt8]] {
    if wall - 5 * Duration64.second > madeAt {
      madeAt = wall
      let bytes = tools.transfer(by: tools.paying, to: tools.poor[0], nonce: tools.random.next(), at: wall)
      message = PeerMessage.transaction(bytes).wireBytes
    }
    return Array(repeating: message, count: 100)
      + Array(repeating: PeerMessage.readProbe(nonce: 7).wireBytes, count: 100)
  }
}
