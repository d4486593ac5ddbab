// DSR-7: which trades must leave the outage add-on covered. Cash that leaves an account always must (`requireFree`).

import Primitives

/// An account's margin before an action that is judged by its result.
struct MarginBefore {
  let account: AccountIndex
  let requirement: Requirement
}

extension ClearingHouse {
  /// Whether an order increases risk. It is asked only if the add-on would not be covered with the order resting.
  mutating func increasesRisk(_ order: Hypothesis, of account: AccountIndex) -> Bool {
    if Mutant.has(.addOnBlocksHedges) { return true }
    if onlyClosesLegs(order, of: account) { return false }
    var fill: Hypothesis = order
    fill.fills = true
    return portfolios.requirement(account, with: fill).initialWithAddOn
      > portfolios.requirement(account).initialWithAddOn
  }

  /// RAISE-2: COVER-3 admits no combo, and neither leg of a spread may be closable alone.
  mutating func closesSpread(_ order: Hypothesis, of account: AccountIndex) -> Bool {
    guard onlyClosesLegs(order, of: account) else { return false }
    var fill = order
    (fill.fills, fill.closesLegs) = (true, true)
    let (before, after) = (portfolios.requirement(account), portfolios.requirement(account, with: fill))
    let cost = marks.cost(of: fill)
    return after.maintenance <= before.maintenance && after.initial.saturatingAdding(cost) <= before.initial
  }

  /// A filled combo is charged for its options without netting (SPREAD-3), so closing a spread can look like more risk.
  private func onlyClosesLegs(_ order: Hypothesis, of account: AccountIndex) -> Bool {
    guard let combo = marks[order.instrument].combo else { return false }
    let side: Side = order.lots > 0 ? .buy : .sell
    let resting = portfolios.lots(account, order.instrument).open(side)
    for leg in combo.legs
    where portfolios.lots(account, leg.number).closable(side.ofLeg(leg.ratio)) < (resting + abs(order.lots))
      * abs(leg.ratio)
    {
      return false
    }
    return true
  }

  /// Notes the margin of a party before it first trades. Unless `always`, it does nothing while there is no add-on.
  mutating func noteMargin(of account: AccountIndex, in parties: inout [MarginBefore], always: Bool = false) {
    let hasAddOn = marks.rates.contains { $0.outageRate > 0 }
    guard hasAddOn || always, !parties.contains(where: { $0.account == account }) else { return }
    parties.append(MarginBefore(account: account, requirement: portfolios.requirement(account)))
  }

  /// After a negotiated trade or a position transfer. `payer` is the party that sent cash along, if any.
  mutating func requireOutageAddOn(of parties: [MarginBefore], payer: AccountIndex? = nil) throws(Rejection) {
    for party in parties {
      let (before, after) = (party.requirement, portfolios.requirement(party.account))
      guard after.free < 0 else { continue }
      if after.initialWithAddOn > before.initialWithAddOn || party.account == payer && after.free < before.free {
        throw Rejection(.insufficientMargin)
      }
    }
  }
}
