// Follows an account's open repairs through a turn in which the house may sell its positions (STOP-16).
//
// A cure lowers the margin, but it does not restore a hedge. For example, it closes the carried calls for which a repair has
// waited, and leaves the futures that hedged them. Such sales are not the owner's choice, so the repair answers for what they leave.

import Trading

struct WaitingRepairs {
  private let account: AccountIndex
  /// The positions before the turn, in each underlying that has an open repair.
  private var before: [(underlying: UnderlyingID, held: [Portfolios.Lots])] = []

  init(
    of account: AccountIndex, records: borrowing RepairRecords, trading: borrowing Trading,
    in market: borrowing MarketState
  ) {
    self.account = account
    guard records.count > 0 else { return }
    for underlying in market.marks.rates.indices.map(UnderlyingID.init) {
      let holder = TornHolder(account, in: underlying, records: records, market)
      if holder.record.isOpen { before.append((underlying, holder.held(trading: trading, in: market))) }
    }
  }

  /// Counts the turn's sales as trades of the repairs, and makes those due again in which it has sold a doubted leg or left
  /// none. Returns whether there are any. A repair reopens only futures, and only beside a doubted leg, so an account's turns in
  /// one block come to an end.
  func noteSales(in records: inout RepairRecords, trading: Trading, _ market: MarketState) -> Bool {
    var isDue = false
    for (underlying, held) in before {
      let changes: [Portfolios.Lots] = held.map { (market.portfolios.held(account, $0.of) - $0.lots, $0.of) }
      let sales = changes.filter { $0.lots != 0 }
      guard !sales.isEmpty else { continue }
      var holder = TornHolder(account, in: underlying, records: records, market)
      for sale in sales { holder.noteTrade(sale, in: market) }
      let hasSoldDoubtedLeg = sales.contains { !trading.mayRepair(with: $0.of, in: market) }
      if hasSoldDoubtedLeg || !holder.holdsDoubtedLeg(trading: trading, in: market) {
        holder.makeDue()
        isDue = true
      }
      records.put(holder.record, for: holder.key)
    }
    return isDue
  }
}
