// Whose trades cost what: tiers by what an owner turned over in the days before. A day's tier is fixed by the days before
// it, so a trade looks at one record; sums are made once a day, when the owner first trades.

public import Ledger
public import Primitives
public import Wire

/// Days of market time since 1970.
public typealias DayNumber = UInt32

/// F1: what an owner turned over on days before its last one, as far as it may still count.
public struct TurnoverRecord: TableRecord {
  public struct Day: Hashable, Sendable, WireCodable {
    public var day: DayNumber
    public var amount: Amount

    init(day: DayNumber, amount: Amount) {
      self.day = day
      self.amount = amount
    }
    public func encode(to writer: inout WireWriter) {
      writer.write(day)
      writer.write(amount)
    }
    public init(from reader: inout WireReader) throws(WireError) {
      day = try reader.read()
      amount = try reader.read()
    }
  }

  /// Ascending.
  public var days: [Day]

  init(days: [Day]) { self.days = days }
  public func encode(to writer: inout WireWriter) { writer.write(days) }
  public init(from reader: inout WireReader) throws(WireError) {
    days = try reader.readArray(limit: Int(FeeSchedule.maxDays))
  }
}

/// What trades cost an account today, and why.
public struct FeeView: Hashable, Sendable {
  /// 0 below the first tier.
  public var tier: Int
  public var rates: FeeRates
  /// Of its owner, in the days that count for today.
  public var turnover: Amount
  /// Of its owner, today.
  public var today: Amount
}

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
    guard !genesis.fees.tiers.isEmpty else { return genesis.fees.rates(ofTier: 0) }
    let (day, tier) = tables.accounts.read(slot: ownerSlot(account)) { ($0.tradingDay, $0.feeTier) }
    return genesis.fees.rates(ofTier: day == today ? Int(tier) : genesis.fees.tier(at: turnover(account).before))
  }

  private func ownerSlot(_ account: Int32) -> Int32 { live.accounts[Int(owner(account))].slot }

  /// The days that still count today, and their sum.
  private func turnover(_ account: Int32) -> (days: [TurnoverRecord.Day], before: Amount) {
    let slot = ownerSlot(account)
    var days = tables.turnovers[tables.accounts.key(at: slot)]?.days ?? []
    let last = tables.accounts.read(slot: slot) { TurnoverRecord.Day(day: $0.tradingDay, amount: $0.turnover) }
    if last.day != today, last.amount > 0 { days.append(last) }
    days.removeAll { Int64($0.day) + genesis.fees.days < Int64(today) }
    return (days, days.reduce(0) { $0.saturatingAdding($1.amount) })
  }

  /// F1: counts a trade for the tiers of the days to come: as much as its taker's fee without a tier pays for, or contracts
  /// that are worth nothing would buy the best tier for nothing. So would auctions, which anybody can call (B2) and in which
  /// two makers of a tier trade without a fee.
  mutating func countTurnover(_ deal: Deal) {
    guard !genesis.fees.tiers.isEmpty, !deal.isAuction else { return }
    let place = Int(deal.instrument)
    let index = Int128(live.index[live.instruments[place].underlying])
    var turnover = index * Int128(deal.lots) / Int128(Limits.lotsPerContract)
    if live.instruments[place].kind.isOption, genesis.fees.taker > 0 {
      turnover = min(turnover, Int128(deal.premium) * Int128(genesis.fees.premiumCap) / Int128(genesis.fees.taker))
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
    let (day, tier) = (today, UInt8(truncatingIfNeeded: genesis.fees.tier(at: past.before)))
    tables.accounts.update(slot: slot) { ($0.tradingDay, $0.feeTier, $0.turnover) = (day, tier, 0) }
  }

  func feeView(_ account: Int32) -> FeeView {
    let (day, traded) = tables.accounts.read(slot: ownerSlot(account)) { ($0.tradingDay, $0.turnover) }
    let before = turnover(account).before
    let tier = genesis.fees.tier(at: before)
    return FeeView(
      tier: tier, rates: genesis.fees.rates(ofTier: tier), turnover: before, today: day == today ? traded : 0)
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
