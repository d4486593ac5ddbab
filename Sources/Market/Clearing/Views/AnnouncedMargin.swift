// Warns an account of the maintenance margin that it will need once the running notices of new margins have ended: those of the
// floor (MARGIN-5), the stop level (STOP-9), the shapes of smiles (MARGIN-9) and risk parameters (GOV-2).

import MarketState
public import Primitives

extension ClearingHouse {
  /// The highest maintenance margin that an account will need at present prices as the notices end. Nil unless one is running.
  /// Mutating because it may bring the account's risk arrays up to date, which no outcome sees.
  public mutating func announcedMaintenance(of id: AccountID) -> Amount? {
    guard marginNoticeEnd != nil, let account = market.portfolios.find(id) else { return nil }
    guard let riskNoticeEnd = market.rulebook.riskNoticeEnd, market.portfolios[account].holdingCount > 0 else {
      return market.portfolios.statement(account, .announced).maintenance
    }
    var excerpt = AccountExcerpt(of: account, for: WhatIf(), from: self)
    let highest = excerpt.highestMaintenance(of: id, through: market.rulebook.amendments)
    // If an upgrade's notice ends first, its margin applies under the present risk parameters for a while.
    guard let floorNoticeEnd = market.rulebook.floorNoticeEnd, floorNoticeEnd < riskNoticeEnd else { return highest }
    return max(highest ?? 0, market.portfolios.statement(account, .announced).maintenance)
  }
}

extension AccountExcerpt {
  /// Enacts the announced changes of margin in their order, and returns the highest maintenance margin on the way. A later change
  /// may undo an earlier one, so the last terms alone would not tell.
  fileprivate mutating func highestMaintenance(of id: AccountID, through amendments: MarketAmendments) -> Amount? {
    var amendments = amendments
    var highest: Amount?
    while let start = amendments.announced.first(where: { $0.setting.changesMargin })?.from {
      _ = amendments.enact(at: start)
      guard let terms = amendments.terms(over: house.market.genesis), let account = house.market.portfolios.find(id)
      else { break }
      house.market.adopt(terms)
      highest = max(highest ?? 0, house.market.portfolios.statement(account, .announced).maintenance)
    }
    return highest
  }
}
