// A gateway that keeps within its allowance, and forwards transfers that their payer has not signed (OBS-11).

import Primitives
import Replica
import Wire

final class ForgingGateway: Stranger {
  private var tools: StrangerTools

  init(_ tools: StrangerTools) { self.tools = tools }

  func speaks(at wall: Timestamp) -> [[UInt8]] {
    var bytes = tools.transfer(by: tools.paying, to: tools.poor[0], nonce: tools.random.next(), at: wall)
    bytes[bytes.count - 1] ^= 1
    return [PeerMessage.transaction(bytes).wireBytes]
  }
}
