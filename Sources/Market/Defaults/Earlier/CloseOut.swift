// How the turns of a liquidation use its close-out budget, from version 3 (DEFAULT-1 to DEFAULT-4). `CloseOutRecord` has the
// budget's arithmetic.

import Ledger
import Primitives
import Trading

/// What the house pays for closing all of an account's positions.
struct CloseOutTerms {
  /// What it offers in this turn, as slippage or as a reward.
  var offer: Amount = 0
  /// The most that it pays, including trading fees.
  var limit: Amount = 0
}

extension EarlierRules {
  /// Waiting behind others defers a tear-up for at most this many times the turns of the last stage.
  private static let queuedStagesMax: Int64 = 10

  /// A close-out ends with its liquidation.
  static func forgetCloseOut(of key: AccountKey, defaults: inout DefaultManagement) {
    if defaults.closeOuts.contains(key) { defaults.closeOuts.remove(key) }
  }

  /// The turns without equity, or those after the auction if they are more.
  private static func closeOutTurns(of key: AccountKey, defaults: DefaultManagement, in market: MarketState) -> Int64 {
    guard let record = defaults.liquidations[key] else { return 0 }
    let terms = market.terms.liquidation
    let afterAuction = Int64(record.turns) - terms.bookTurns - terms.auctionTurns
    return max(Int64(record.insolventTurns), afterAuction)
  }

  /// Call this after the account's orders are cancelled, because they would inflate its margin.
  static func beginCloseOutTurn(
    of account: AccountIndex, defaults: inout DefaultManagement, trading: Trading, in market: inout MarketState
  ) {
    let key = market.portfolios[account].key
    guard market.era.rules.boundsDefaultCosts, closeOutTurns(of: key, defaults: defaults, in: market) > 0 else {
      return
    }
    var record = defaults.closeOuts[key] ?? CloseOutRecord()
    let margin = market.portfolios.requirement(account).maintenance
    let isQueued = isQueuedBehindOthers(account, defaults: defaults, trading: trading, in: market)
    record.beginTurn(margin: margin, isQueued: isQueued)
    defaults.closeOuts.put(record, for: key)
  }

  /// Whether this block's slices have closed, for other accounts, more than 1 % of what this one holds. They have then used up
  /// the orders that it could have traded with (DEFAULT-4).
  private static func isQueuedBehindOthers(
    _ account: AccountIndex, defaults: DefaultManagement, trading: Trading, in market: MarketState
  ) -> Bool {
    let key = market.portfolios[account].key
    let turns = closeOutTurns(of: key, defaults: defaults, in: market)
    let lastTurns = market.terms.liquidation.lastTurns
    guard turns >= lastTurns, turns < queuedStagesMax * lastTurns else { return false }
    var sold: Int128 = 0
    for fill in market.transaction.outcome.fills {
      guard let number = market.marks.numbers[fill.instrument],
        market.portfolios.held(account, number).signum() == -fill.side.sign
      else { continue }
      sold += Int128(fill.quantity) * stakePerLot(number, in: market)
    }
    var held: Int128 = 0
    for number in closableInstruments(of: account, trading: trading, in: market) {
      held += Int128(market.portfolios.held(account, number).magnitude) * stakePerLot(number, in: market)
    }
    return Int128(CloseOutRecord.progressDivisor) * sold > held
  }

  /// The book, the backstop and bidders all get the same rising offer, so the cheapest of them accepts it first (DEFAULT-2).
  static func closeOutTerms(
    for account: AccountIndex, _ state: Requirement, defaults: DefaultManagement, in market: MarketState
  ) -> CloseOutTerms {
    let key = market.portfolios[account].key
    guard !state.isOnSale, let record = defaults.closeOuts[key] else { return CloseOutTerms() }
    let funds = market.portfolios.cash(.houseCapital)
      .saturatingAdding(market.portfolios.cash(.insurance))
      .saturatingAdding(market.portfolios.cash(.defaultFund))
    let limit = record.limit(debt: state.debt, margin: state.maintenance, funds: max(0, funds))
    let lastTurns = market.terms.liquidation.lastTurns
    let turn = min(closeOutTurns(of: key, defaults: defaults, in: market), lastTurns)
    let offer = Int128(limit) * Int128(turn) / Int128(lastTurns)
    return CloseOutTerms(offer: Amount(clamping: offer), limit: limit)
  }

  /// A tear-up does not begin while the positions are selling (DEFAULT-4). A liquidation that an upgrade found at its last turn
  /// has no record yet, and gets one turn with a budget.
  static func defersTearUp(
    of account: AccountIndex, after stage: LiquidationStage, defaults: DefaultManagement, in market: inout MarketState
  ) -> Bool {
    guard market.era.rules.boundsDefaultCosts, stage != .tearUp else { return false }
    let margin = market.portfolios.requirement(account).maintenance
    let key = market.portfolios[account].key
    return defaults.closeOuts[key]?.isProgressing(margin: margin) ?? true
  }
}
