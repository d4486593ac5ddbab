// Whether the house may act on a debtor although some of its prices are old or in doubt (LIQ-2, DOUBT-4).

import Primitives
import Trading

extension EarlierRules {
  /// The standing of each underlying's index.
  private static func indexStandings(in market: MarketState) -> [PriceStanding?] {
    market.marks.rates.indices.map { market.priceStanding(of: FeedKey(UnderlyingID($0))) }
  }

  /// By underlying, whether the house may act on its index.
  private static func freshIndexes(in market: MarketState) -> [Bool] {
    indexStandings(in: market).map { market.mayLiquidate(on: $0) }
  }

  /// Whether the mark of one of the account's positions is in doubt. That is never so before version 3 (DOUBT-4).
  static func holdsPriceInDoubt(_ account: AccountIndex, in market: MarketState) -> Bool {
    guard market.era.rules.separatesDoubtFromAge else { return false }
    return market.portfolios.positions(of: account).contains {
      market.priceStanding(of: $0.instrument)?.isInDoubt == true
    }
  }

  /// Whether an index is in doubt or in its grace. One that has stopped does not count, since it may never return (DOUBT-4).
  static func isAnyIndexContested(in market: MarketState) -> Bool {
    let now = market.now
    let known = indexStandings(in: market).compactMap { $0 }
    return known.contains { now - $0.time <= Limits.haltAfter && $0.isContested(at: now, under: market.era.rules) }
  }

  /// Whether the debtor's shortfall is certain enough to act on (LIQ-2).
  ///
  /// At least one of its indexes has to be fresh. Prices that are old or in doubt do not protect it as long as more equity is
  /// missing than the positions at those prices lose in their worst scenario. A mark in doubt can be further off than any
  /// scenario, so such a position is also credited with what it may be off by (DOUBT-4).
  static func mayAct(on account: AccountIndex, trading: Trading, in market: inout MarketState) -> Bool {
    guard !market.portfolios.isFlat(account) else { return true }
    let isIndexFresh = freshIndexes(in: market)
    var hasFreshIndex = false
    var credit: Int128 = 0
    // The uncertain positions are summed by underlying and scenario, so that a hedged portfolio loses little in any of them.
    var changes: [[Int128]] = isIndexFresh.map { _ in [] }
    for position in market.portfolios.positions(of: account) {
      let number = position.instrument
      let lots = position.quantity
      let underlying = market.marks[number].underlying
      if trading.record(of: number, in: market).state.hasExpired { return false }
      let standing = market.priceStanding(of: number)
      if isIndexFresh[underlying] {
        hasFreshIndex = true
        if market.mayLiquidate(on: standing) { continue }
      }
      if market.era.rules.separatesDoubtFromAge, standing?.isInDoubt == true {
        let errorPerLot =
          if isIndexFresh[underlying] { markErrorPerLot(number, in: market) } else { market.notionalPerLot(number) }
        credit += Int128(lots.magnitude) * errorPerLot
      }
      if changes[underlying].isEmpty { changes[underlying] = Array(repeating: 0, count: Marks.scenarios) }
      for scenario in 0..<Marks.scenarios {
        changes[underlying][scenario] += Int128(lots) * Int128(market.marks.lots.change(of: number, in: scenario))
      }
    }
    guard hasFreshIndex, changes.contains(where: { !$0.isEmpty }) else { return hasFreshIndex }

    let state = market.portfolios.requirement(account)
    // Others pay only for a debt that is certain.
    if state.equity < 0, Int128(state.equity) + credit >= 0 { return false }
    var missing = Int128(state.maintenance) - Int128(state.equity) - credit
    for (underlying, scenarios) in changes.enumerated() {
      guard let worst = scenarios.min() else { continue }
      missing += min(0, worst)
      // Without an index nobody knows what its positions need, so only what is missing for the others counts.
      guard !isIndexFresh[underlying] else { continue }
      missing -= market.portfolios.margin(account, in: underlying).maintenance
    }
    return missing > 0
  }

  /// How far a lot's mark may be off where only its expiry's feed is in doubt. Crediting the whole notional would let cheap
  /// options shield any shortfall (DOUBT-4).
  private static func markErrorPerLot(_ number: InstrumentIndex, in market: MarketState) -> Int128 {
    let id = market.marks[number].id
    let mark = market.marks[number].mark ?? 0
    let index = market.marks.index(under: number)
    guard id.kind != .future else { return Int128(abs(mark - index / Limits.pricePerLot)) }
    let intrinsic = id.kind == .call ? index - id.strike : id.strike - index
    return Int128(max(mark, intrinsic / Limits.pricePerLot))
  }
}
