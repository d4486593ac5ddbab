// The steps of an expiry: trading ends, every instrument settles at one price, and later the instruments are delisted.

import Ledger
public import MarketState
import Oracle
public import Primitives
public import Trading

extension Settlement {
  // MARK: End of trading

  /// Stops trading in the instruments whose market time has come, and cancels their orders and triggers (rule 26).
  public mutating func expireInstruments(trading: inout Trading, in market: inout MarketState) {
    holdExpiriesInGap(in: market)
    let due = Self.dueExpiries(where: { !$0.hasExpired }, trading: trading, in: market)
    for expiry in due {
      for number in expiry.instruments { trading.expire(number, in: &market) }
    }
    Self.endPerpetuals(trading: &trading, in: &market)
  }

  /// The expiries whose time has come, each with those of its instruments whose state is wanted, sorted.
  ///
  /// The parts arrive as read-only parameters, because a closure that captured them as `inout` would copy them.
  private static func dueExpiries(
    where isWanted: (InstrumentState) -> Bool, trading: Trading, in market: MarketState
  ) -> [ExpiryGroup] {
    let now = market.marketNow
    var found: [ExpiryGroup] = []
    for group in market.marks.groups where group.key.expiry <= now {
      var due = group
      due.instruments = instruments(of: group, where: isWanted, trading: trading, in: market)
      if !due.instruments.isEmpty { found.append(due) }
    }
    return found
  }

  private static func instruments(
    of group: ExpiryGroup, where isWanted: (InstrumentState) -> Bool, trading: Trading, in market: MarketState
  ) -> [InstrumentIndex] {
    let wanted = group.instruments.filter { isWanted(trading.record(of: $0, in: market).state) }
    return market.marks.sorted(wanted)
  }

  // MARK: Settling

  /// Settles every expiry whose price is final, unless a hold is still running for it (CLOCK-2).
  ///
  /// - Parameter roundsMin: The fewest oracle rounds that the settlement average takes (SETTLE-1).
  public mutating func settleExpiries(roundsMin: Int, trading: inout Trading, in market: inout MarketState) {
    guard !market.isShard else { return }
    let due = Self.dueExpiries(where: { $0 == .settling }, trading: trading, in: market)
    for expiry in due {
      let hold = tables.expiryHolds[expiry.key]
      guard Self.isPriceFinal(of: expiry.key, in: market),
        let mean = hold?.mean ?? Self.settlementPrice(of: expiry.key, roundsMin: roundsMin, in: market)
      else { continue }
      if let hold, market.now < hold.until {
        if hold.mean == nil { tables.expiryHolds.update(expiry.key) { $0.mean = mean } }
        continue
      }
      settle(expiry.key, expiry.instruments, at: mean, trading: &trading, in: &market)
    }
    settlePerpetuals(trading: &trading, in: &market)
  }

  /// Settles an expiry of a shard at its anchor's price. The shard's own clock may be a moment behind, so this first
  /// expires the instruments that still trade (SHARD-2).
  public mutating func settle(_ key: FeedKey, at price: Price, trading: inout Trading, in market: inout MarketState) {
    guard Limits.observedPrices.contains(price), price.isMultiple(of: Limits.pricePerLot),
      let group = market.marks.group(key)
    else { return }
    let unsettled = Self.instruments(of: group, where: { $0 != .settled }, trading: trading, in: market)
    guard !unsettled.isEmpty else { return }
    for number in unsettled where trading.record(of: number, in: market).state != .settling {
      trading.expire(number, in: &market)
    }
    trading.retireCombos(in: &market)
    settle(key, unsettled, at: SettlementMean(price: price, observations: 0), trading: &trading, in: &market)
  }

  /// The price is final once a round at or after the expiry is complete. So that a silent oracle cannot hold an expiry
  /// for ever, it is also final a minute of real time after the expiry.
  private static func isPriceFinal(of key: FeedKey, in market: MarketState) -> Bool {
    guard let index = market.feed(FeedKey(key.underlying)) else { return false }
    if index.marketTime >= key.expiry { return true }
    return market.marketTime(at: market.now - Limits.haltAfter) >= key.expiry
  }

  private static func settlementPrice(of key: FeedKey, roundsMin: Int, in market: MarketState) -> SettlementMean? {
    market.oracle.settlementPrice(key, roundsMin: roundsMin, under: market.era.rules)
  }

  /// Pays the holders, now or over the next blocks, and marks the instruments as settled. If neither way of paying is
  /// possible, nothing changes.
  mutating func settle(
    _ key: FeedKey, _ instruments: [InstrumentIndex], at mean: SettlementMean, trading: inout Trading,
    in market: inout MarketState
  ) {
    invariant(!instruments.isEmpty, "an expiry settles without instruments")
    guard
      let positionCount = Self.spreadPayments(key, instruments, at: mean.price, in: &market)
        ?? Self.payAtOnce(instruments, at: mean.price, in: &market)
    else { return }
    for number in instruments { trading.markSettled(number, at: mean.price, in: &market) }
    dropFeedAndHold(of: key, in: &market)
    market.emit(
      .expirySettled(
        underlying: key.underlying, expiry: key.expiry, price: mean.price,
        observations: UInt32(truncatingIfNeeded: mean.observations),
        positions: UInt32(truncatingIfNeeded: positionCount)))
  }

  // MARK: Afterwards

  /// Delists settled instruments once they have been visible for long enough (rule 28). The instruments of an underlying
  /// that never had a price cannot settle, but nobody can hold them either, so they go at the same time.
  public mutating func pruneInstruments(trading: inout Trading, in market: inout MarketState) {
    let cutoff = market.marketNow - Limits.pruneAfter
    Self.prunePerpetuals(endedBy: cutoff, trading: &trading, in: &market)
    guard market.marks.groups.contains(where: { $0.key.expiry <= cutoff }) else { return }
    for group in market.marks.groups where group.key.expiry <= cutoff {
      let indexKey = FeedKey(group.key.underlying)
      let isPriced = market.feed(indexKey) != nil
      if !isPriced { dropFeedAndHold(of: group.key, in: &market) }
      for number in group.instruments where !isPriced || trading.record(of: number, in: market).state == .settled {
        if !market.portfolios.isUnpaid(number) { trading.delist(number, in: &market) }
      }
    }
  }

  private mutating func dropFeedAndHold(of key: FeedKey, in market: inout MarketState) {
    let validatorCount = market.rulebook.validators.count
    market.oracle.dropFeed(key, validators: validatorCount)
    tables.expiryHolds.remove(key)
  }
}
