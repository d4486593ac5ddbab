// Whose trades cost what: tiers by what an owner turned over in the days before. A day's tier is fixed by the days before
// it, so a trade looks at one record; sums are made once a day, when the owner first trades.

import Ledger
import Primitives

extension ClearingHouse {
  private var today: DayNumber {
    DayNumber(truncatingIfNeeded: marketTime(at: totals.timestamp) / Duration64.day)
  }

  /// F1, F2: what the parties of a trade pay. Nobody takes in an auction: both pay as makers, and nobody is paid.
  func feeRates(taker: Int32, maker: Int32, isAuction: Bool = false) -> FeeRates {
    guard isAuction else { return FeeRates(taker: rates(of: taker).taker, maker: rates(of: maker).maker) }
    return FeeRates(taker: max(0, rates(of: taker).maker), maker: max(0, rates(of: maker).maker))
  }

  private func rates(of account: Int32) -> FeeRates {
    guard !terms.fees.tiers.isEmpty else { return terms.fees.rates(ofTier: 0) }
    let (day, tier) = tables.accounts.read(slot: ownerSlot(account)) { ($0.tradingDay, $0.feeTier) }
    return terms.fees.rates(ofTier: day == today ? Int(tier) : terms.fees.tier(at: turnover(account).before))
  }

  private func ownerSlot(_ account: Int32) -> Int32 { live.accounts[Int(owner(account))].slot }

  /// The days that still count today, and their sum.
  private func turnover(_ account: Int32) -> (days: [TurnoverRecord.Day], before: Amount) {
    let slot = ownerSlot(account)
    var days = tables.turnovers[tables.accounts.key(at: slot)]?.days ?? []
    let last = tables.accounts.read(slot: slot) { TurnoverRecord.Day(day: $0.tradingDay, amount: $0.turnover) }
    if last.day != today, last.amount > 0 { days.append(last) }
    days.removeAll { Int64($0.day) + terms.fees.days < Int64(today) }
    return (days, days.reduce(0) { $0.saturatingAdding($1.amount) })
  }

  /// F1: counts a trade for the tiers of the days to come: as much as its taker's fee without a tier pays for, or contracts
  /// that are worth nothing would buy the best tier for nothing. So would auctions, which anybody can call (B2) and in which
  /// two makers of a tier trade without a fee.
  mutating func countTurnover(_ deal: Deal) {
    guard !terms.fees.tiers.isEmpty, !deal.isAuction else { return }
    let place = Int(deal.instrument)
    let index = Int128(live.index[live.instruments[place].underlying])
    var turnover = index * Int128(deal.lots) / Int128(Limits.lotsPerContract)
    if live.instruments[place].kind.isOption, terms.fees.taker > 0 {
      turnover = min(turnover, Int128(deal.premium) * Int128(terms.fees.premiumCap) / Int128(terms.fees.taker))
    }
    let amount = Int64(clamping: turnover)
    for account in [deal.taker, deal.maker] {
      let slot = ownerSlot(account)
      if tables.accounts.read(slot: slot, { $0.tradingDay }) != today { beginDay(account, slot) }
      tables.accounts.update(slot: slot) { $0.turnover = $0.turnover.saturatingAdding(amount) }
    }
  }

  private mutating func beginDay(_ account: Int32, _ slot: Int32) {
    let past = turnover(account)
    let key = tables.accounts.key(at: slot)
    if past.days.isEmpty {
      tables.turnovers.remove(key)
    } else {
      tables.turnovers.put(TurnoverRecord(days: past.days), for: key)
    }
    let (day, tier) = (today, UInt8(truncatingIfNeeded: terms.fees.tier(at: past.before)))
    tables.accounts.update(slot: slot) { ($0.tradingDay, $0.feeTier, $0.turnover) = (day, tier, 0) }
  }

  /// GOV-3: those who have traded today get their tiers under the new schedule.
  mutating func refreshFeeTiers() {
    guard !terms.fees.tiers.isEmpty else { return }
    let day = today
    for number in 0..<Int32(clamping: totals.nextAccount) {
      let slot = live.accounts[Int(number)].slot
      guard tables.accounts.read(slot: slot, { $0.tradingDay == day }) else { continue }
      let tier = UInt8(truncatingIfNeeded: terms.fees.tier(at: turnover(number).before))
      tables.accounts.update(slot: slot) { $0.feeTier = tier }
    }
  }

  func feeView(_ account: Int32) -> FeeView {
    let (day, traded) = tables.accounts.read(slot: ownerSlot(account)) { ($0.tradingDay, $0.turnover) }
    let before = turnover(account).before
    let tier = terms.fees.tier(at: before)
    return FeeView(
      tier: tier, rates: terms.fees.rates(ofTier: tier), turnover: before, today: day == today ? traded : 0)
  }

  /// Another house's account becomes one here, as its own owner.
  mutating func takeTurnover(of account: Int32, for record: inout AccountRecord, _ id: AccountID, from other: Self) {
    let slot = other.ownerSlot(account)
    other.tables.accounts.read(slot: slot) {
      (record.tradingDay, record.turnover, record.feeTier) = ($0.tradingDay, $0.turnover, $0.feeTier)
    }
    if let past = other.tables.turnovers[other.tables.accounts.key(at: slot)] {
      tables.turnovers.put(past, for: AccountKey(id))
    }
  }
}

extension FeeSchedule {
  /// Tier 0 is below the first one.
  func rates(ofTier tier: Int) -> FeeRates {
    tiers.indices.contains(tier - 1) ? tiers[tier - 1].rates : FeeRates(taker: taker, maker: maker)
  }

  func tier(at turnover: Amount) -> Int { tiers.count { $0.turnover <= turnover } }
}
