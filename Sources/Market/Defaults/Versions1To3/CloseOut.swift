// DEFAULT-1 to DEFAULT-4: connects the turns of a liquidation to its `CloseOutRecord`.

import Ledger
import Primitives

/// What the house pays for all of an account's positions.
struct CloseOutTerms {
  /// In this turn, as slippage or as a reward.
  var offer: Amount = 0
  /// At most, with trading fees.
  var limit: Amount = 0
}

extension ReleasedRules {
  /// Turns without equity, or after the auction if those are more.
  private func closeOutTurns(_ key: AccountKey) -> Int64 {
    guard let record = tables.liquidations[key] else { return 0 }
    let rules = terms.liquidation
    return max(Int64(record.insolventTurns), Int64(record.turns) - rules.bookTurns - rules.auctionTurns)
  }

  /// Called after the account's orders are cancelled, because they would inflate its margin.
  func beginCloseOutTurn(_ account: AccountIndex) {
    let key = self[account].key
    guard rules.boundsDefaultCosts, closeOutTurns(key) > 0 else { return }
    var record = tables.closeOuts[key] ?? CloseOutRecord()
    record.beginTurn(margin: portfolios.requirement(account).maintenance, isQueued: isQueued(account))
    tables.closeOuts.put(record, for: key)
  }

  /// DEFAULT-4: whether this block's slices have closed, for other accounts, more than 1 % of what this one holds.
  private func isQueued(_ account: AccountIndex) -> Bool {
    let (turns, last) = (closeOutTurns(self[account].key), terms.liquidation.lastTurns)
    guard turns >= last, turns < 10 * last else { return false }
    var (sold, held) = (Int128(0), Int128(0))
    for fill in house.fills {
      guard let number = read({ $0.marks.numbers[fill.instrument] }),
        heldLots(account, number).signum() == -fill.side.sign
      else { continue }
      sold += Int128(fill.quantity) * stake(number)
    }
    for number in closable(account) { held += Int128(heldLots(account, number).magnitude) * stake(number) }
    return 100 * sold > held
  }

  /// DEFAULT-2: the book, the backstop and bidders get the same rising offer, so the cheapest of them accepts it first.
  func closeOutTerms(_ account: AccountIndex, _ state: Requirement) -> CloseOutTerms {
    let key = self[account].key
    guard !state.isOnSale, let record = tables.closeOuts[key] else { return CloseOutTerms() }
    let funds = cash(.houseCapital).saturatingAdding(cash(.insurance)).saturatingAdding(
      cash(.defaultFund))
    let limit = record.limit(debt: state.debt, margin: state.maintenance, funds: max(0, funds))
    let turns = terms.liquidation.lastTurns
    let turn = Mutant.has(.wholeBudgetOfferedAtOnce) ? turns : min(closeOutTurns(key), turns)
    return CloseOutTerms(offer: Amount(clamping: Int128(limit) * Int128(turn) / Int128(turns)), limit: limit)
  }

  /// DEFAULT-4: a tear-up does not begin while the positions sell. A liquidation that an upgrade found at its last turn has no
  /// record yet, and gets one turn with a budget.
  func defersTearUp(_ account: AccountIndex, after stage: LiquidationStage) -> Bool {
    guard rules.boundsDefaultCosts, stage != .tearUp, !Mutant.has(.tearUpInterruptsSale) else { return false }
    let margin = portfolios.requirement(account).maintenance
    return tables.closeOuts[self[account].key]?.isProgressing(margin: margin) ?? true
  }
}
