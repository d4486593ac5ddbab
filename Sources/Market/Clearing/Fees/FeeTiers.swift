// Whose trades cost what: tiers by what an owner turned over in the days before. A day's tier is fixed by the days before
// it, so a trade looks at one record; sums are made once a day, when the owner first trades.

import Ledger
import Primitives

extension ClearingHouse {
  private var today: DayNumber {
    DayNumber(truncatingIfNeeded: marketTime(at: totals.timestamp) / Duration64.day)
  }

  /// F1, F2: what the parties of a trade pay. Nobody takes in an auction: both pay as makers, and nobody is paid.
  func feeRates(taker: AccountIndex, maker: AccountIndex, isAuction: Bool = false) -> FeeRates {
    guard isAuction else { return FeeRates(taker: rates(of: taker).taker, maker: rates(of: maker).maker) }
    return FeeRates(taker: max(0, rates(of: taker).maker), maker: max(0, rates(of: maker).maker))
  }

  private func rates(of account: AccountIndex) -> FeeRates {
    guard !terms.fees.tiers.isEmpty else { return terms.fees.rates(ofTier: 0) }
    let own = portfolios.record(portfolios[account].owner)
    return terms.fees.rates(
      ofTier: own.tradingDay == today ? Int(own.feeTier) : terms.fees.tier(at: turnover(account).before))
  }

  /// The days that still count today, and their sum.
  private func turnover(_ account: AccountIndex) -> (days: [TurnoverRecord.Day], before: Amount) {
    let owner = portfolios[account].owner
    var days = tables.turnovers[portfolios[owner].key]?.days ?? []
    let last = TurnoverRecord.Day(day: portfolios.record(owner).tradingDay, amount: portfolios.record(owner).turnover)
    if last.day != today, last.amount > 0 { days.append(last) }
    days.removeAll { Int64($0.day) + terms.fees.days < Int64(today) }
    return (days, days.reduce(0) { $0.saturatingAdding($1.amount) })
  }

  /// F1: counts a trade for the tiers of the days to come: as much as its taker's fee without a tier pays for, or contracts
  /// that are worth nothing would buy the best tier for nothing. So would auctions, which anybody can call (B2) and in which
  /// two makers of a tier trade without a fee.
  mutating func countTurnover(_ deal: Deal) {
    guard !terms.fees.tiers.isEmpty, !deal.isAuction else { return }
    let place = deal.instrument
    let index = Int128(marks.index(under: place))
    var turnover = index * Int128(deal.lots) / Int128(Limits.lotsPerContract)
    if marks[place].kind.isOption, terms.fees.taker > 0 {
      turnover = min(turnover, Int128(deal.premium) * Int128(terms.fees.premiumCap) / Int128(terms.fees.taker))
    }
    let amount = Int64(clamping: turnover)
    for owner in [portfolios[deal.taker].owner, portfolios[deal.maker].owner] {
      if portfolios.record(owner).tradingDay != today { beginDay(owner) }
      let own = portfolios.record(owner)
      portfolios.setTurnover(own.turnover.saturatingAdding(amount), on: own.tradingDay, tier: own.feeTier, of: owner)
    }
  }

  private mutating func beginDay(_ owner: AccountIndex) {
    let (past, key) = (turnover(owner), portfolios[owner].key)
    if past.days.isEmpty {
      tables.turnovers.remove(key)
    } else {
      tables.turnovers.put(TurnoverRecord(days: past.days), for: key)
    }
    portfolios.setTurnover(0, on: today, tier: UInt8(truncatingIfNeeded: terms.fees.tier(at: past.before)), of: owner)
  }

  /// GOV-3: those who have traded today get their tiers under the new schedule.
  mutating func refreshFeeTiers() {
    guard !terms.fees.tiers.isEmpty else { return }
    let day = today
    for number in portfolios.all where portfolios.record(number).tradingDay == day {
      let tier = UInt8(truncatingIfNeeded: terms.fees.tier(at: turnover(number).before))
      portfolios.setTurnover(portfolios.record(number).turnover, on: day, tier: tier, of: number)
    }
  }

  func feeView(_ account: AccountIndex) -> FeeView {
    let (own, before) = (portfolios.record(portfolios[account].owner), turnover(account).before)
    let tier = terms.fees.tier(at: before)
    return FeeView(
      tier: tier, rates: terms.fees.rates(ofTier: tier), turnover: before,
      today: own.tradingDay == today ? own.turnover : 0)
  }
}

extension FeeSchedule {
  /// Tier 0 is below the first one.
  func rates(ofTier tier: Int) -> FeeRates {
    tiers.indices.contains(tier - 1) ? tiers[tier - 1].rates : FeeRates(taker: taker, maker: maker)
  }

  func tier(at turnover: Amount) -> Int { tiers.count { $0.turnover <= turnover } }
}
