// Margin that new risk needs beyond the initial margin. Neither kind causes a margin call.
//
// The *outage add-on* follows from how long prices have been missing lately (DSR-7). The *reserve* is a quarter of the
// initial margin, and is needed where a volatility surface has failed its checks (Y4) or is carried (CARRY-3).

import Primitives

/// An account's margin before an action that is judged by its result.
public struct MarginBefore {
  let account: AccountIndex
  let requirement: Requirement
}

extension MarketState {
  // MARK: The outage add-on

  /// Whether an order increases risk. It is asked only if the add-on would not be covered with the order resting.
  public mutating func increasesRisk(_ order: Hypothesis, of account: AccountIndex) -> Bool {
    if Mutant.has(.addOnBlocksHedges) { return true }
    // A filled combo is charged for its options without netting, so closing a spread can look like more risk (SPREAD-3).
    if onlyClosesLegs(order, of: account) { return false }
    var fill = order
    fill.fills = true
    let after = portfolios.requirement(account, with: fill)
    return after.initialWithAddOn > portfolios.requirement(account).initialWithAddOn
  }

  /// Notes the margin of a party before it first trades. Unless `always`, it does nothing while there is no add-on.
  public mutating func noteMargin(of account: AccountIndex, in parties: inout [MarginBefore], always: Bool = false) {
    let hasAddOn = marks.rates.contains { $0.outageRate > 0 }
    guard hasAddOn || always, !parties.contains(where: { $0.account == account }) else { return }
    parties.append(MarginBefore(account: account, requirement: portfolios.requirement(account)))
  }

  /// After a negotiated trade or a position transfer, refuses a party that has taken on risk or paid out cash without
  /// covering the add-on. `payer` is the party that sent cash along, if any.
  public mutating func requireOutageAddOn(of parties: [MarginBefore], payer: AccountIndex? = nil) throws(Rejection) {
    for party in parties {
      let before = party.requirement
      let after = portfolios.requirement(party.account)
      guard after.free < 0 else { continue }
      let hasMoreRisk = after.initialWithAddOn > before.initialWithAddOn
      if hasMoreRisk || party.account == payer && after.free < before.free {
        throw Rejection(.insufficientMargin, by: after.excess < 0 ? .initialMargin : .outageAddOn)
      }
    }
  }

  // MARK: The reserve

  /// Whether equity is enough for more risk in one instrument. A fully collateralised account needs no surface. For any other,
  /// no equity is enough once a carried surface is overdue (CARRY-4).
  public func hasReserve(_ requirement: Requirement, _ instrument: InstrumentIndex, _ account: AccountIndex) -> Bool {
    guard marks[instrument].isDegraded, !portfolios.isCollateralised(account) else { return true }
    return requirement.coversReserve && marks[instrument].origin != .overdue
  }

  /// The same for an order that does not only reduce a position. `requirement` is the account's with the order resting.
  ///
  /// A failed check passes within seconds, but a surface can be carried for hours. Traders must be able to close a spread or to buy
  /// protection meanwhile. Writing an option is never exempt, because what it hedges could be cancelled or closed next (CARRY-3).
  public mutating func hasReserve(_ requirement: Requirement, for order: Hypothesis, of account: AccountIndex) -> Bool {
    let number = order.instrument
    guard marks[number].origin.isCarried else { return hasReserve(requirement, number, account) }
    // The margin of an order is net of its gain over the mark. That gain becomes equity, so it counts once and not five quarters.
    let gain = max(0, Int128(order.lots) * Int128(marks.lots[number].edge(over: order.price)))
    var reserved = requirement
    reserved.initial = Amount(clamping: Int128(requirement.initial) + (gain + 4) / 5)
    if hasReserve(reserved, number, account) { return true }
    if marks[number].combo != nil { return onlyClosesLegs(order, of: account) }
    return order.lots > 0 && !increasesRisk(order, of: account)
  }

  /// The same for an action that takes money or positions away, judged by all that the account holds and orders.
  public mutating func hasReserve(_ requirement: Requirement, _ account: AccountIndex) -> Bool {
    requirement.coversReserve || portfolios.isCollateralised(account) || hasSoundSurfaces(account)
  }

  /// The holdings are gone through once a block, and again after a new one has come.
  private mutating func hasSoundSurfaces(_ account: AccountIndex) -> Bool {
    if findings[account, after: portfolios.touched].isSound { return true }
    let isSound = !portfolios.holdsDegraded(account)
    let isKnown = isSound && leavesFindings
    findings[account, after: portfolios.touched].isSound = isKnown
    return isSound
  }
}

extension Requirement {
  /// Whether equity is at least five quarters of the initial margin.
  fileprivate var coversReserve: Bool { Int128(equity) * 4 >= Int128(initial) * 5 }
}
