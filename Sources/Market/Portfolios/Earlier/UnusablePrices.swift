// Trades at unusable prices, which versions 1 to 6 allowed for closing a position.
//
// From version 4 on, what such a trade gained against the firm mark belonged to the open step. A bad price then lowered the open
// gain instead of the firm equity, and the solvency check needed further clauses against giving that gain away.

public import Primitives

extension Portfolios {
  /// Records what a trade gained against the firm mark. `buyer` got the signed lots from `seller` for `perLot` each,
  /// while their price was not usable. The record stays until its step ends, also across an upgrade.
  public mutating func countInOpenStep(_ trade: Lots, at perLot: Amount, buyer: AccountIndex, seller: AccountIndex) {
    let gain = trade.lots &* (firmMark(of: trade.of).perLot &- perLot)
    let expiry = marks[trade.of].id.series
    guard gain != 0, !Mutant.has(.stepForgetsTrades) else { return }
    tables.steps.add(StepGain(step: expiry, amount: gain), to: self[buyer].key)
    tables.steps.add(StepGain(step: expiry, amount: 0 &- gain), to: self[seller].key)
  }
}

extension EarlierRules {
  /// An order that only reduced a position could use a price of up to 10 s, or one in doubt of up to 7 s.
  static func permitsOrder(isReducing: Bool, on price: PriceStanding, at moment: Timestamp, under rules: ProtocolRules)
    -> Bool
  {
    guard isReducing else { return price.permits(.trade, at: moment, under: rules) }
    return moment - price.apparentTime <= Limits.cancelOnlyAfter
  }

  @inline(never)
  static func marginFailure(of check: SolvencyCheck, in all: inout Portfolios) -> SolvencyCheck.Failure? {
    for party in check.parties where party.role != .forced {
      let gain = all.openGain(party.account)
      if check.coversInitial(party, and: max(0, gain), &all) { continue }
      if isNoWorse(party, reserving: gain, withRaise: check.countsRaise, &all) { continue }
      return (party.account, gain > 0 && check.coversInitial(party, and: 0, &all) ? .stalePrice : .insufficientMargin)
    }
    return nil
  }

  private static func isNoWorse(
    _ party: SolvencyCheck.Party, reserving gain: Amount, withRaise: Bool, _ all: inout Portfolios
  ) -> Bool {
    if let (before, stepEquity) = party.before {
      let after: SolvencyCheck.Standing = (all.cover(party.account), gain)
      return isNoWorse(after, than: before, withRaise: withRaise, in: all.marks.era)
        && all.stepEquity(party.account) >= min(0, stepEquity)
    }
    guard party.fills.count == 1, let fill = party.fills.first, !all.marks.lots[fill.instrument].isCombo else {
      return false
    }
    // Without a trusted mark, a good price is an open gain, so it cannot pay the fee.
    let edge = party.countsPrice ? fill.lots &* all.marks.lots[fill.instrument].edge(over: fill.price) : 0
    guard !party.countsPrice || all.marks.cost(of: fill) &+ edge <= max(0, all.stepEquity(party.account)) else {
      return false
    }
    func coverIfNoWorse(findsStop: Bool) -> Cover? {
      let before = (all.cover(party.account, findsStop: findsStop), gain)
      let after = (
        cover: all.cover(party.account, filling: fill, findsStop: findsStop), gain: gain.saturatingAdding(edge)
      )
      guard isNoWorse(after, than: before, withRaise: withRaise, in: all.marks.era) else { return nil }
      return after.cover.reserving(after.gain)
    }
    guard let after = coverIfNoWorse(findsStop: false) else { return false }
    return after.equity >= after.maintenance || coverIfNoWorse(findsStop: true) != nil
  }

  /// A bad price lowers the equity and the open gain alike, and so passes if that gain is only set aside. In version 6 such a
  /// change also had to leave the account no worse covered at the marks.
  private static func isNoWorse(
    _ after: SolvencyCheck.Standing, than before: SolvencyCheck.Standing, withRaise: Bool, in era: Era
  ) -> Bool {
    let firm = after.cover.reserving(after.gain)
    guard firm.isNoWorse(than: before.cover.reserving(before.gain), withRaise: withRaise) else { return false }
    return !era.keepsOutcomes || after.gain >= before.gain
      || after.cover.isNoWorse(than: before.cover, withRaise: withRaise)
  }
}
