// The one check and the gap allowance: COVER-2, COVER-3, CHARGE-2 and GAP-1 to GAP-3.
//
// Exposures are summed afresh. The engine's sums are the same up to 512 accounts, and lag beyond that.

import Clearing
import Primitives

/// An account before a change. The change is made afterwards, or is supposed as `fills` and a `payment`.
struct Party {
  /// It needs its initial margin, may be no worse covered instead, or is not judged.
  enum Role { case covered, uncovered, forced }

  let id: AccountID
  let role: Role
  let before: Portfolio
  let openGain: Int128
  let fills: [Order]
  let payment: Int128
}

/// GAP-1, for a fall and a rise of each underlying in turn.
struct GapRisk {
  var equity: Int128
  var losses: [Int128]
  /// By underlying: the most that a fall and the opposite rise cost together.
  var twoWayLosses: [Int: Int128] = [:]

  /// GAP-4: the underlyings share the equity in proportion to their worst losses.
  func debt(_ gap: Int) -> Int128 {
    var share = max(0, equity)
    if worst(gap / 2) > 0 { share = share * worst(gap / 2) / (0..<losses.count / 2).map(worst).reduce(0, +) }
    return max(0, losses[gap] - share, twoWayLosses[gap / 2, default: 0] - 2 * share)
  }

  func worst(_ underlying: Int) -> Int128 { max(losses[2 * underlying], losses[2 * underlying + 1]) }
}

extension Order {
  /// So many of its lots, at its own price or another.
  func part(_ lots: Quantity, at price: Price? = nil) -> Order {
    var part = self
    (part.remaining, part.price) = (lots, price ?? self.price)
    return part
  }
}

extension Model {
  typealias Failure = (id: AccountID, code: RejectionCode)

  var countsGaps: Bool { inForce.liquidation.isOn }

  /// Without a role, it is judged by whether it covers its initial margin now.
  func party(_ id: AccountID, _ role: Party.Role? = nil, fills: [Order] = [], payment: Amount = 0) -> Party {
    Party(
      id: id, role: role ?? (isCovered(id) ? .covered : .uncovered), before: held(by: id),
      openGain: openGain(id), fills: fills, payment: Int128(payment))
  }

  /// The first party that lacks margin, or else the first that goes beyond an allowance.
  mutating func failure(_ parties: [Party], fees: [Fees] = []) -> Failure? {
    let isForced = parties.contains { $0.role == .forced }
    for party in parties where party.role != .forced {
      if let code = marginFailure(party, withRaise: !isForced) { return (party.id, code) }
    }
    return beyondAllowance(parties, fees: fees).map { ($0, .insufficientMargin) }
  }

  mutating func require(_ parties: [Party], fees: [Fees] = []) throws(Rejection) {
    if let failure = failure(parties, fees: fees) { throw Rejection(failure.code) }
  }

  /// Judges the fills of resting orders and of the one that takes them. Makers who fail lose those orders, and a taker's
  /// failure is left in `state.takerFailure`.
  mutating func mayFill(_ makers: [Order], by taker: Order, as role: Party.Role?, isAuction: Bool = false) -> Bool {
    state.takerFailure = nil
    var parties: [Party] = []
    for id in makers.map(\.account) where !parties.contains(where: { $0.id == id }) {
      let coversBase = role == .forced && requirement(portfolio(id)).baseExcess >= 0
      parties.append(party(id, coversBase ? .covered : nil, fills: makers.filter { $0.account == id }))
    }
    parties.append(party(taker.account, role, fills: [taker]))
    let fees = makers.flatMap { feesOfFill($0, by: taker.account, isAuction: isAuction, isForced: role == .forced) }
    guard let (id, code) = failure(parties, fees: fees) else { return true }
    if id == taker.account { state.takerFailure = code }
    for order in state.ordersOf(id) where makers.contains(where: { $0.id == order.id }) { remove(order, .margin) }
    return false
  }

  func edge(_ fill: Order) -> Int128 {
    Int128(fill.lots) * (mark(fill.instrument) - Int128(fill.price / 1_000))
  }

  /// Against the mark, with the highest fee.
  func cost(_ fill: Order) -> Int128 {
    let (id, price) = (fill.instrument, Int128(fill.price / 1_000))
    var fee = Int128(contracts(id)) * feePerLot(id.underlying)
    if id.kind == .call || id.kind == .put { fee = min(fee, up6(price * Int128(inForce.fees.premiumCap))) }
    return Int128(fill.remaining) * fee - edge(fill)
  }

  func marginFailure(_ party: Party, withRaise: Bool = true) -> RejectionCode? {
    func excess(_ held: Portfolio) -> Int128 { withRaise ? requirement(held).excess : requirement(held).baseExcess }
    func coversInitial(and gain: Int128) -> Bool {
      if party.fills.isEmpty { return excess(portfolio(party.id)) >= gain + party.payment }
      guard party.role == .covered, gain > 0 else { return party.role == .covered }
      return party.fills.allSatisfy { fill in
        var with = portfolio(party.id)
        with.orders.append(fill)
        let closes = party.fills.count == 1 && fill.remaining <= closable(fill)
        return excess(with) >= gain || (closes && isCoveredWithoutOrders(fill))
      }
    }
    var gain = openGain(party.id)
    if coversInitial(and: max(0, gain)) { return nil }
    let code: RejectionCode = gain > 0 && coversInitial(and: 0) ? .stalePrice : .insufficientMargin
    let fill = party.fills.first
    guard fill.map({ party.fills.count == 1 && !isCombo($0.instrument) }) ?? (party.role == .uncovered) else {
      return code
    }
    if let fill, !protocolRules.tradesOnlyOnUsablePrices, countsPrice(fill.instrument) {
      guard cost(fill) + edge(fill) <= max(0, stepEquity(party.id)) else { return code }
      gain += edge(fill)
    }
    let old = cover(party.before)
    var new = cover(held(by: party.id), after: fill).paying(fill.map(cost) ?? 0)
    if let fill, new.collateral != nil {
      var after = filled(held(by: party.id), fill, fill.remaining)
      after.cash += Int128(fill.remaining) * feePerLot(fill.instrument.underlying) - cost(fill) - edge(fill)
      new.collateral = cover(after).collateral
    }
    let former = old.equity - party.openGain - min(0, deferred(party.id))
    guard stepEquity(party.id) >= min(0, former) else { return code }
    func isNoWorse(reserving reserve: Int128, formerly formerReserve: Int128) -> Bool {
      var (old, new) = (old, new)
      old.equity -= max(0, formerReserve)
      new.equity -= max(0, reserve)
      guard new.isNoWorse(than: old) else { return false }
      if withRaise { (old.initial, new.initial) = (old.initial + old.raise, new.initial + new.raise) }
      return new.isNoWorse(than: old)
    }
    if gain < party.openGain, !isNoWorse(reserving: 0, formerly: 0) { return code }
    return isNoWorse(reserving: gain, formerly: party.openGain) ? nil : code
  }

  // MARK: Gaps

  /// The fills count at their prices, without fees.
  func gapRisk(_ held: Portfolio, fills: [Order] = []) -> GapRisk {
    let none = [Int128](repeating: 0, count: 2 * inForce.underlyings.count)
    var risk = GapRisk(equity: equity(held), losses: none)
    var lines = held.positions.map { (id: $0.key, lots: $0.value.quantity) }
    for fill in fills {
      risk.equity += edge(fill)
      lines += legs(fill.instrument).map { ($0.instrument, fill.lots * $0.ratio) }
    }
    for first in Set(lines.map(\.id.series)) {
      var losses = [Int128](repeating: 0, count: 8)
      for (id, lots) in lines where id.underlying == first.underlying && id.expiry >= first.expiry {
        guard let value = state.values[id], let after = value.curve?.afterGaps else { continue }
        for move in 0..<8 { losses[move] += Int128(lots) * Int128(value.mark - after[move]) }
      }
      for move in 0..<4 {
        let underlying = Int(first.underlying)
        risk.twoWayLosses[underlying] = max(risk.twoWayLosses[underlying] ?? 0, losses[move] + losses[move + 4])
      }
      for move in 0..<8 {
        let gap = 2 * Int(first.underlying) + move / 4
        risk.losses[gap] = max(risk.losses[gap], losses[move])
      }
    }
    return risk
  }

  /// After a fall and a rise of each underlying in turn.
  func gapExposures(without parties: [AccountID] = []) -> [Int128] {
    let risks = state.positions.keys.filter { !parties.contains($0) }.map { gapRisk(held(by: $0)) }
    return (0..<2 * inForce.underlyings.count).map { gap in risks.reduce(0) { $0 + $1.debt(gap) } }
  }

  /// What pays before the members do.
  var funds: Amount { state.cash(SystemAccount.houseCapital.id) + state.cash(SystemAccount.insurance.id) }

  /// GAP-2
  func gapAllowance(_ underlying: Int) -> Amount { inForce.gapAllowance(of: UInt8(underlying)) ?? funds }

}
