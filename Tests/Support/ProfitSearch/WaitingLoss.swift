// Outcomes 4 and 5 conflict when a holder loses its hedge and the house doubts the price of what is left. The house then
// does not trade, and the holder bears the next move. This adds up what such steps have cost it, over a whole run.

import Primitives

struct WaitingLoss {
  private(set) var total: Amount = 0
  private var wasBehind: Amount = 0
  private var hadToWait: Bool = false

  /// Call it after each block.
  /// - Parameters:
  ///   - behind: How much less the holder has than it would have without the tear-ups.
  ///   - mustWait: Whether the house now doubts the price of something that it holds.
  mutating func note(behind: Amount, mustWait: Bool) {
    if hadToWait { total += max(0, behind - wasBehind) }
    wasBehind = behind
    hadToWait = mustWait
  }
}
