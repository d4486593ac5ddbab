// Sends transactions that are well formed and well signed, of accounts that hold nothing: each costs a check of a signature,
// and would cost everybody a place in a block.

import Primitives
import Replica
import Wire

final class UnpaidFlood: Stranger {
  private var tools: StrangerTools

  init(_ tools: StrangerTools) { self.tools = tools }

  func speaks(at wall: Timestamp) -> [[UInt8]] {
    (0..<20).map { _ in
      let signer = tools.poor[Int(tools.random.below(UInt64(tools.poor.count)))]
      let bytes = tools.transfer(by: signer, to: tools.paying, nonce: tools.random.next(), at: wall)
      return PeerMessage.transaction(bytes).wireBytes
    }
  }
}
