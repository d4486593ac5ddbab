// Fee tiers: an owner's rates depend on the turnover of all its accounts in the days before today (F1, F2).
//
// Today's trades do not change today's tier. The tier is therefore computed once a day, at the owner's first trade, and
// kept in the owner's account record together with today's turnover. Every later trade reads only that record.

import Ledger
public import MarketState
import Primitives

extension Trading {
  // MARK: Rates

  /// The rates that the parties of a trade pay. Nobody takes liquidity in an auction, so there both pay their maker's
  /// rate, and neither gets a rebate (F2). Nor does a maker whose taker pays nothing (STOP-11).
  func feeRates(
    taker: AccountIndex, maker: AccountIndex, isAuction: Bool = false, waivesTakerFee: Bool = false,
    in market: MarketState
  ) -> FeeRates {
    let ofTaker = tierRates(of: taker, in: market)
    let ofMaker = tierRates(of: maker, in: market)
    if waivesTakerFee { return FeeRates(taker: 0, maker: max(0, ofMaker.maker)) }
    if isAuction { return FeeRates(taker: max(0, ofTaker.maker), maker: max(0, ofMaker.maker)) }
    return FeeRates(taker: ofTaker.taker, maker: ofMaker.maker)
  }

  private func tierRates(of account: AccountIndex, in market: MarketState) -> FeeRates {
    guard !market.terms.fees.tiers.isEmpty else { return market.terms.fees.rates(ofTier: 0) }
    let owner = market.portfolios[account].owner
    let record = market.portfolios.record(owner)
    let tier: Int
    if record.tradingDay == market.feeDay {
      tier = Int(record.feeTier)
    } else {
      let turnover = pastTurnover(of: account, in: market).total
      tier = market.terms.fees.tier(at: turnover)
    }
    return market.terms.fees.rates(ofTier: tier)
  }

  /// The account's tier and rates, and the turnover that they rest on.
  public func feeView(_ account: AccountIndex, in market: MarketState) -> FeeView {
    let record = market.portfolios.record(market.portfolios[account].owner)
    let turnover = pastTurnover(of: account, in: market).total
    let tier = market.terms.fees.tier(at: turnover)
    let turnoverToday = record.tradingDay == market.feeDay ? record.turnover : 0
    return FeeView(tier: tier, rates: market.terms.fees.rates(ofTier: tier), turnover: turnover, today: turnoverToday)
  }

  /// Recomputes the tiers of those who have traded today, after governance has changed the schedule (GOV-3).
  public mutating func refreshFeeTiers(in market: inout MarketState) {
    guard !market.terms.fees.tiers.isEmpty else { return }
    let today = market.feeDay
    for account in market.portfolios.all {
      let record = market.portfolios.record(account)
      guard record.tradingDay == today else { continue }
      let turnover = pastTurnover(of: account, in: market).total
      let tier = UInt8(truncatingIfNeeded: market.terms.fees.tier(at: turnover))
      market.portfolios.setTurnover(record.turnover, on: today, tier: tier, of: account)
    }
  }

  // MARK: Turnover

  /// Counts a trade towards both owners' tiers on the coming days (F1).
  ///
  /// A tier must not be had for nothing. So where the cap lowers an option's fee, the trade counts only for the
  /// turnover that this fee pays for at the base rate. Auction trades do not count at all, because anybody can start an
  /// auction (B2), and two makers in a high tier may pay no fee there.
  mutating func countTurnover(_ deal: Deal, in market: inout MarketState) {
    guard !market.terms.fees.tiers.isEmpty, !deal.isAuction else { return }
    let index = Int128(market.marks.index(under: deal.instrument))
    var turnover = index * Int128(deal.lots) / Int128(Limits.lotsPerContract)
    let baseRatePpm = market.terms.fees.taker
    if market.marks[deal.instrument].kind.isOption, baseRatePpm > 0 {
      let paidFor = Int128(deal.premium) * Int128(market.terms.fees.premiumCap) / Int128(baseRatePpm)
      turnover = min(turnover, paidFor)
    }
    let amount = Int64(clamping: turnover)
    addTurnover(amount, for: deal.taker, in: &market)
    addTurnover(amount, for: deal.maker, in: &market)
  }

  private mutating func addTurnover(_ amount: Amount, for account: AccountIndex, in market: inout MarketState) {
    let owner = market.portfolios[account].owner
    if market.portfolios.record(owner).tradingDay != market.feeDay { beginTradingDay(of: owner, in: &market) }
    let record = market.portfolios.record(owner)
    let turnover = record.turnover.saturatingAdding(amount)
    market.portfolios.setTurnover(turnover, on: record.tradingDay, tier: record.feeTier, of: owner)
  }

  /// Moves the owner's last trading day into its history, and fixes its tier for today.
  private mutating func beginTradingDay(of owner: AccountIndex, in market: inout MarketState) {
    let past = pastTurnover(of: owner, in: market)
    let key = market.portfolios[owner].key
    if past.days.isEmpty {
      tables.turnovers.remove(key)
    } else {
      tables.turnovers.put(TurnoverRecord(days: past.days), for: key)
    }
    let tier = UInt8(truncatingIfNeeded: market.terms.fees.tier(at: past.total))
    let today = market.feeDay
    market.portfolios.setTurnover(0, on: today, tier: tier, of: owner)
  }

  /// The past days that count for the tier of the account's owner today, and their total turnover.
  private func pastTurnover(of account: AccountIndex, in market: MarketState) -> (
    days: [TurnoverRecord.Day], total: Amount
  ) {
    let today = market.feeDay
    let owner = market.portfolios[account].owner
    var days = tables.turnovers[market.portfolios[owner].key]?.days ?? []
    // The owner's last trading day stays in its account record until it trades on another day.
    let record = market.portfolios.record(owner)
    if record.tradingDay != today, record.turnover > 0 {
      days.append(TurnoverRecord.Day(day: record.tradingDay, amount: record.turnover))
    }
    let windowDays = market.terms.fees.days
    days.removeAll { Int64($0.day) + windowDays < Int64(today) }
    return (days, days.reduce(0) { $0.saturatingAdding($1.amount) })
  }
}

extension MarketState {
  /// Today's number, in UTC days of market time.
  fileprivate var feeDay: DayNumber { DayNumber(truncatingIfNeeded: marketNow / Duration64.day) }
}

extension FeeSchedule {
  /// Tiers are numbered from 1. Tier 0 pays the base rates.
  fileprivate func rates(ofTier tier: Int) -> FeeRates {
    guard tiers.indices.contains(tier - 1) else { return FeeRates(taker: taker, maker: maker) }
    return tiers[tier - 1].rates
  }

  /// The highest tier that this turnover reaches.
  fileprivate func tier(at turnover: Amount) -> Int { tiers.count { $0.turnover <= turnover } }
}
