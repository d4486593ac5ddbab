// Who gets a turn when more triggers are ready than one block may serve (TRIG-4, REDUCE-2).

import MarketState
import Primitives

extension Trading {
  /// Gives a block's turns to a queue of triggers, which is given by their accounts. Every owner's first comes before any
  /// owner's second, so that one owner's many triggers cannot keep the others waiting (TRIG-4, REDUCE-2).
  ///
  /// - Returns: The places in the queue that have a turn, ascending.
  static func shareTurns(_ turns: Int, among queue: [AccountID], in market: MarketState) -> [Int] {
    guard queue.count > turns else { return Array(queue.indices) }
    // A trigger's rank is the number of the same owner's triggers ahead of it.
    var ranked = queue.indices.map { (rank: 0, place: $0) }
    var countsByOwner: [AccountIndex: Int] = [:]
    for place in queue.indices {
      guard let account = market.portfolios.find(queue[place]) else { continue }
      let owner = market.portfolios[account].owner
      ranked[place].rank = countsByOwner[owner, default: 0]
      countsByOwner[owner, default: 0] += 1
    }
    ranked.sort { $0 < $1 }
    return ranked.prefix(turns).map(\.place).sorted()
  }

  /// Gives a block's attempts to exits, which come ascending by number. Their queue starts at another exit in each second, so
  /// those that are refused again and again cannot keep the others waiting.
  ///
  /// - Returns: The exits that have a turn, in the order of that queue.
  static func takeTurnsInCycle(among ready: [(id: OrderID, account: AccountID)], in market: MarketState) -> [OrderID] {
    let start = startOfQueue(of: ready.count, at: market.now)
    let queue = Array(ready[start...]) + ready[..<start]
    return shareTurns(Limits.maxStopRetries, among: queue.map(\.account), in: market).map { queue[$0].id }
  }

  /// The start moves on by the golden ratio of the queue in each second. A whole number of places would skip the same stops
  /// for ever if rounds came, say, only in every other second.
  private static func startOfQueue(of count: Int, at time: Timestamp) -> Int {
    let goldenRatio: UInt64 = 0x9E37_79B9_7F4A_7C15
    let fraction = UInt64(max(0, time) / Duration64.second) &* goldenRatio
    return Int(fraction.multipliedFullWidth(by: UInt64(count)).high)
  }
}
