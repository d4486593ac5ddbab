// The limits on what default management does in one block, so that a mass liquidation cannot stall the chain (STOP-8).

import Ledger
import Primitives

/// What default management has spent, and may still do, in the open block. It is not stored, and every block starts anew.
///
/// The allowances count down. Work that has begun is finished, so they can end below zero.
struct DefaultBudget: StateTables {
  /// A turn counts `workPerTurn` and one unit for each position. A tear-up counts one for each holder that it asks.
  static let workPerTurn: Int = 8
  static let sliceWorkMax: Int = 2_304
  /// The pools have at least this much work for their turns above the stop level, whatever the traders have used.
  static let poolSliceWorkMin: Int = 144
  /// Turns above the stop level get this much work in every block, and a unit more for each `timePerSliceWork`.
  private static let sliceWorkMin: Int = 576
  private static let timePerSliceWork: Timestamp = 50 * Duration64.microsecond

  var limits: WorkLimits = WorkLimits()
  /// While a block without prices works off a backlog of reviews: the round of the last block that had some (WATCH-4).
  var earlierPrices: Round?
  var priorBreaches: PriorBreaches = PriorBreaches()
  /// What the insurance fund has paid to bidders and backstop providers. Only the rules in `Earlier` let it pay them.
  var drawn: Amount = 0
  /// Whether withdrawals from the default fund are suspended (LIQ-13).
  var isFundHeld: Bool = false
  /// The bids of each owner, whether or not they succeeded.
  var bidAttempts: [AccountIndex: Int] = [:]
  /// The bids that may still execute.
  var bids: Int = Limits.maxBids
  /// The positions that takeovers may still move.
  var moves: Int = Limits.maxLiquidationMoves
  /// The work that is left for cures.
  var cures: Int = WorkLimits().cureWork
  /// The work that is left for turns above the stop level.
  var slices: Int = DefaultBudget.sliceWorkMax
  /// The work that is left for waiting repairs that find nothing to trade (STOP-16).
  var retries: Int = 4_096
  /// The turns above the stop level that may still change nothing and count no work (STOP-15).
  var idleTurns: Int = 256
  /// The forced fills that are left.
  var fills: Int = Limits.maxLiquidationFills
  /// The orders and triggers that may still be cancelled.
  var cancels: Int = Limits.maxLiquidationCancels
  /// What the block's prices left each debtor owing before the waterfall paid. It bounds the cost of its cure (STOP-4).
  var debts: [AccountIndex: Amount] = [:]
  /// What debtors have repaid to the insurance fund, and it has yet to pass on (CHARGE-8).
  var recovered: Amount = 0
  /// How often each holder has been repaired (STOP-6).
  var unwindings: [AccountIndex: Int] = [:]
  /// The futures that a repair has offered to reopen. No other forced trade may enlarge a position (INV-11).
  var reopened: Set<PositionKey> = []
  /// The records and positions that the block has read to find its cures, its repairs, their holders and the last debtor. No
  /// rule depends on it, and it differs between nodes. Tests use it to see that this follows the turns, and not those who wait.
  var entriesRead: Int = 0

  var allowsAnotherTurn: Bool { cures > 0 && fills > 0 && cancels > 0 }

  /// Where blocks follow each other quickly, each takes fewer turns, so that orders do not queue behind them (STOP-15).
  mutating func limitSlices(in market: borrowing MarketState) {
    guard market.era.protectsBystanders else { return }
    let elapsed = market.block.time - market.block.timeBefore
    slices = min(Self.sliceWorkMax, Self.sliceWorkMin + Int(elapsed / Self.timePerSliceWork))
  }

  /// It has no tables. It conforms so that the compiler can check that `DefaultManagement` lists every stored property.
  mutating func list(_ visitor: inout some TableVisitor) {}
}
