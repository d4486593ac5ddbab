// The tear-up of version 3: whom it closes (DEFAULT-5), and who pays what the funds cannot (DEFAULT-6). Nothing here depends on an
// entry price, because a holder can reset that.

import Primitives
import Trading

extension EarlierRules {
  /// A holder that a tear-up has closed against.
  private struct Counterparty {
    /// Its requirement before the tear-up.
    let before: Requirement
    /// The sum of the stakes of its closed lots.
    var staked: Int128 = 0
  }

  /// The holders that one tear-up examines before it leaves further instruments to the next turn.
  private static let holdersMax: Int = 16_384

  /// A lot's *stake* is the most that layer 7 takes for it (DEFAULT-6). An option counts for no more than its mark, or the debtor
  /// could pass its debt to whoever sold it worthless ones.
  static func stakePerLot(_ number: InstrumentIndex, in market: MarketState) -> Int128 {
    let range = priceRangePerLot(number, in: market)
    guard market.marks[number].kind.isOption else { return range }
    return min(range, Int128(market.marks[number].mark ?? 0))
  }

  /// Closes the lots at their marks, and then collects their part of the debt. `stakes` also counts the lots that have to wait,
  /// whose holders pay in a later turn.
  static func deleverage(
    _ debtor: AccountIndex, _ instruments: [InstrumentIndex], lots: [Quantity], debt: Int128, stakes: Int128,
    defaults: DefaultManagement, trading: inout Trading, in market: inout MarketState
  ) {
    let limitsBefore = debt > 0 ? haircutLimitsByMargin(except: debtor, defaults: defaults, in: &market) : []
    let parties = closeUnhedgedFirst(lots, of: instruments, for: debtor, trading: &trading, in: &market)
    let closedStakes = parties.values.reduce(Int128(0)) { $0 + $1.staked }
    let leftToHaircut = shareOfOpenPositions(
      in: debt, of: debtor, limitsBefore: limitsBefore, defaults: defaults, in: &market)
    // The part of the closed lots is scaled up to all stakes, because each party pays its fraction of those.
    let shared = min(debt, (debt - leftToHaircut) * stakes / max(1, closedStakes))
    var unpaid = shared
    for (account, party) in parties.sorted(by: { $0.key < $1.key }) {
      let after = market.portfolios.requirement(account)
      let proRata = (party.staked * min(shared, stakes) + stakes - 1) / max(1, stakes)
      var due = min(unpaid, proRata, Int128(after.equity))
      // A hedged holder has lost on one leg what it gained on the other, so its former margin limits what it pays.
      if after.maintenance > party.before.maintenance {
        due = min(due, Int128(ownMargin(of: account, party.before, in: market)))
      } else if !market.portfolios.isCollateralised(account) {
        due = min(due, Int128(party.before.initial))
      }
      collect(due, from: account, for: debtor, &unpaid, in: &market)
      grantRelief(to: account, since: party.before, in: &market)
    }
  }

  /// Moves the lots of each instrument to the holders of the opposite side, and returns those that were closed.
  private static func closeUnhedgedFirst(
    _ lots: [Quantity], of instruments: [InstrumentIndex], for debtor: AccountIndex, trading: inout Trading,
    in market: inout MarketState
  ) -> [AccountIndex: Counterparty] {
    var parties: [AccountIndex: Counterparty] = [:]
    var examined = 0
    for (place, sides) in otherSides(of: debtor, instruments, in: market).enumerated() where examined < holdersMax {
      examined += sides.count
      let number = instruments[place]
      let stake = stakePerLot(number, in: market)
      let parts = allocate(lots[place], of: number, among: sides, trading: trading, in: &market)
      for (side, part) in zip(sides, parts) where part > 0 {
        var party = parties[side.account] ?? Counterparty(before: market.portfolios.requirement(side.account))
        guard trading.exchange(number, lots: part, from: debtor, to: side.account, in: &market) else { continue }
        party.staked += stake * Int128(part)
        parties[side.account] = party
      }
    }
    return parties
  }

  /// The part of the debt that a tear-up leaves to layer 8, so that moving a position out of its reach saves nothing. It is in
  /// proportion to the haircut limits that have survived the tear-up (DEFAULT-6).
  private static func shareOfOpenPositions(
    in debt: Int128, of debtor: AccountIndex, limitsBefore: [HaircutLimit], defaults: DefaultManagement,
    in market: inout MarketState
  ) -> Int128 {
    let total = limitsBefore.reduce(Int128(0)) { $0 + Int128($1.limit) }
    guard total > 0 else { return 0 }
    let limitsAfter = haircutLimitsByMargin(except: debtor, defaults: defaults, in: &market)
    let limitAfter = Dictionary(limitsAfter.map { ($0.account, $0.limit) }) { first, _ in first }
    var surviving: Amount = 0
    for (account, limit) in limitsBefore {
      surviving = surviving.saturatingAdding(min(limit, limitAfter[account] ?? 0))
    }
    return min(debt, total) * Int128(surviving) / total
  }

  /// Divides the lots among the holders: over their unhedged lots first and then over the others, both pro-rata (DEFAULT-5).
  /// Nobody is closed beyond flat (INV-13).
  private static func allocate(
    _ lots: Quantity, of number: InstrumentIndex, among sides: [OtherSide], trading: Trading,
    in market: inout MarketState
  ) -> [Quantity] {
    // The division is in units of the instrument's lot size.
    let lotSize = trading.lotSize(of: number, in: market)
    let units = lots / lotSize
    let unhedged = sides.map { unhedgedLots(of: $0.account, number, in: &market) / lotSize }
    let firstParts = ProRata.split(units, over: unhedged)
    let stillHeld = zip(sides, firstParts).map { side, first in side.lots / lotSize - first }
    let secondParts = ProRata.split(units - firstParts.reduce(0, +), over: stillHeld)
    return zip(firstParts, secondParts).map { ($0 + $1) * lotSize }
  }

  /// The largest of a position, its half, its quarter and its eighth that can be closed without raising the holder's margin.
  private static func unhedgedLots(of account: AccountIndex, _ number: InstrumentIndex, in market: inout MarketState)
    -> Quantity
  {
    let held = market.portfolios.held(account, number)
    let underlying = market.marks[number].underlying
    let marginBefore = market.portfolios.margin(account, in: underlying).maintenance
    let mark = market.marks[number].price ?? 0
    for lots in [held, held / 2, held / 4, held / 8] where lots != 0 {
      let fill = Hypothesis(instrument: number, lots: -lots, price: mark, fills: true)
      guard market.portfolios.margin(account, in: underlying, with: fill).maintenance <= marginBefore else { continue }
      // A fully collateralised account must also stay covered (W4).
      if !market.portfolios.isCollateralised(account) { return abs(lots) }
      if market.portfolios.requirement(account, with: fill).maintenance == 0 { return abs(lots) }
    }
    return 0
  }
}
