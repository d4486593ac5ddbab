// A gateway that nearly uses up its burst of 8,400 messages at 0.2 s, and exceeds it at 0.5 s (OBS-11). It repeats that every 20 s.

import Primitives
import Replica
import Wire

final class GreedyGateway: Stranger {
  private static let messagesByTurn: [Int: Int] = [2: 8_000, 5: 1_500]

  private let tools: StrangerTools
  private var turn: Int = 0

  init(_ tools: StrangerTools) { self.tools = tools }

  func speaks(at wall: Timestamp) -> [[UInt8]] {
    turn += 1
    guard let count = Self.messagesByTurn[turn % 200] else { return [] }
    let bytes = tools.transfer(by: tools.poor[0], to: tools.paying, nonce: UInt64(turn), at: wall)
    return Array(repeating: PeerMessage.transaction(bytes).wireBytes, count: count)
  }
}
