// What only the house has to know about the open block. None of it is stored.

import Primitives

package struct BlockProgress: Sendable {
  /// Whether positions were open since the previous block, and in all that time nobody could close one (PERIOD-4).
  var wasMarketStopped: Bool = false
  /// Whether a resumed chain holds back all accounts, or those that still owe something (RESUME-6, RESUME-7).
  var holdsAnyAccount: Bool = false
  /// What deliveries have brought to a shard, and the block's prices have yet to apply (SHARD-2).
  var anchorNews: [AnchorNews] = []
  /// How many of the block's events have been searched for changes in the books of perpetuals (PERP-6).
  var measuredEvents: Int = 0
  /// A bit for each underlying whose perpetual has to be measured again.
  var changedPerpetuals: UInt64 = 0
  /// Whether the systems behind the port were in use before this block, or have got a request in it.
  var isPortInUse: Bool = true
  /// Set by `HousePort.refuse`, and cleared before each request.
  var refusal: RejectionCode?

  // The audits read these after the block has closed.
  /// The sequence number of the first event that follows the time-driven work and the liquidation at the block's start.
  package internal(set) var firstOfCommands: UInt64 = 0
  /// The sequence numbers of the events of the house's turns in liquidation.
  var forcedEvents: [Range<UInt64>] = []

  package func isForced(_ event: UInt64) -> Bool { forcedEvents.contains { $0.contains(event) } }
}
