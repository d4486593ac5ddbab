// When the rules of version 4 may take over from the earlier ones (STOP-9).

import Ledger
import Primitives

extension DefaultManagement {
  /// A grace and the turns of DEFAULT-4 take at most so many rounds. After them the earlier rules find no more winners.
  private static let lossSharingRoundsMax: Round = 900

  /// Whether recent debtors owe more than the house's capital and the insurance fund. Version 4 then has to wait, because only
  /// the earlier rules know who won from that gap.
  public func isSharingLoss(in market: inout MarketState) -> Bool {
    var funds = Int128(market.portfolios.cash(.houseCapital)) + Int128(market.portfolios.cash(.insurance))
    let now = market.currentRound
    for key in liquidations.sortedKeys() {
      let found = liquidations[key]?.found ?? 0
      guard found.saturatingAdding(Self.lossSharingRoundsMax) >= now, let account = market.portfolios.find(key.id)
      else { continue }
      funds -= Int128(market.portfolios.requirement(account).debt)
    }
    return funds < 0
  }
}
