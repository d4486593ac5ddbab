// The gap allowance, which only fees can exceed: GAP-6.

import Clearing
import Primitives

/// What one trade costs its parties. An order that has only arrived has no maker yet.
struct Fees {
  let taker: AccountID
  let takerFee: Int128
  var maker: AccountID?
  var makerFee: Int128 = 0

  fileprivate func paid(by id: AccountID) -> Int128 { id == taker ? takerFee : id == maker ? makerFee : 0 }

  /// What the house earns from a party. A rebate is taken from the taker's fee.
  fileprivate func earned(from id: AccountID) -> Int128 {
    guard makerFee < 0 else { return paid(by: id) }
    return id == taker ? takerFee + makerFee : 0
  }
}

extension Model {
  /// The fees of the trades that would fill a resting order, which are one for each leg.
  func feesOfFill(_ order: Order, by taker: AccountID, isAuction: Bool, isForced: Bool) -> [Fees] {
    let legs = legs(order.instrument)
    let prices = isCombo(order.instrument) ? legPrices(legs, order.price) ?? [] : [order.price]
    let takerRate = isForced ? 0 : isAuction ? max(0, rates(taker).maker) : rates(taker).taker
    let makerRate = isForced || isAuction ? max(0, rates(order.account).maker) : rates(order.account).maker
    return zip(legs, prices).compactMap { leg, price in
      guard let terms = Terms(leg.instrument) else { return nil }
      let lots = order.remaining * abs(leg.ratio)
      return Fees(
        taker: taker, takerFee: Int128(fee(terms, takerRate, lots, price / 1_000 * lots)), maker: order.account,
        makerFee: Int128(fee(terms, makerRate, lots, price / 1_000 * lots)))
    }
  }

  /// The first party that adds more than twice its fees to an exposure beyond the allowance, unless the others make up for it.
  mutating func beyondAllowance(_ parties: [Party], fees: [Fees] = []) -> AccountID? {
    guard countsGaps else { return nil }
    let after = parties.map { party in
      var held = held(by: party.id)
      held.cash -= party.payment
      if !party.fills.isEmpty { held.cash -= fees.reduce(0) { $0 + $1.paid(by: party.id) } }
      return gapRisk(held, fills: party.fills)
    }
    guard after.contains(where: { risk in risk.losses.indices.contains { risk.debt($0) > 0 } }) else { return nil }
    let before = parties.map { gapRisk($0.before) }
    func growth(_ place: Int, _ gap: Int) -> Int128 { after[place].debt(gap) - before[place].debt(gap) }
    func slack(_ place: Int) -> Int128 {
      let earned: Int128 = fees.reduce(0) { $0 + $1.earned(from: parties[place].id) }
      return earned > 0 ? 2 * (earned + Int128(after[place].losses.count / 2 - 1)) : 0
    }
    let ofOthers = gapExposures(without: parties.map(\.id))
    let exceeded = ofOthers.indices.filter { gap in
      after.reduce(ofOthers[gap]) { $0 + $1.debt(gap) } > gapAllowance(gap / 2)
    }
    func addTooMuch(_ places: [Int], in direction: Int) -> Bool {
      let added = exceeded.filter { $0 % 2 == direction }.map { gap in places.reduce(0) { $0 + growth($1, gap) } }
      return added.reduce(0) { $0 + max(0, $1) } > places.reduce(0) { $0 + slack($1) }
    }
    let barred = [0, 1].filter { addTooMuch(Array(parties.indices), in: $0) }

    let judged = parties.indices.filter { parties[$0].role != .forced }
    if let place = judged.first(where: { place in barred.contains { addTooMuch([place], in: $0) } }) {
      if after[place].losses.allSatisfy({ $0 <= after[place].equity }) { reach(.jointGapRefused) }
      return parties[place].id
    }
    if judged.contains(where: { place in exceeded.contains { growth(place, $0) > 0 } }) { reach(.feesBeyondAllowance) }
    return nil
  }
}
