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

  /// Whether an order needs no reserve, because its surface is carried and it adds no risk. A failed check passes within seconds,
  /// but a surface can be carried for hours, and traders have to be able to hedge meanwhile (CARRY-3).
  public mutating func hedgesOnCarriedSurface(_ order: Hypothesis, of account: AccountIndex) -> Bool {
    marks[order.instrument].origin.isCarried && !increasesRisk(order, of: account)
  }

  /// After a trade off the book in an option whose surface is carried, refuses a party that has taken on risk without the reserve.
  public mutating func requireReserve(of parties: [MarginBefore], in instrument: InstrumentIndex) throws(Rejection) {
    for party in parties {
      let after = portfolios.requirement(party.account)
      guard after.initialWithAddOn > party.requirement.initialWithAddOn else { continue }
      guard hasReserve(after, instrument, party.account) else { throw Rejection(.degradedSurface) }
    }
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
