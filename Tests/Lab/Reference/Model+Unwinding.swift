// What version 5 closes for a holder after a tear-up has taken its hedge: STOP-13.
//
// The model has no work limits, so only a pending smile takes an unwinding beyond the block of its tear-up.

import Clearing
package import Primitives

/// What a holder had before it lost lots.
struct Hedges {
  /// The expiries that have been looked at.
  var known: Set<Series> = []
  /// The expiries in which it was riskless, in the order in which it lost lots there.
  var riskless: [Series] = []
  /// Its maintenance margin in each underlying, in the same order.
  var margins: [(underlying: UnderlyingID, amount: Int128)] = []
  /// All of its lots when its unwinding was put off for a smile, or zero.
  var lotsWhenPostponed: Quantity = 0

  var isEmpty: Bool { riskless.isEmpty && margins.isEmpty }

  /// What is known already stays.
  mutating func add(_ later: Hedges) {
    riskless += later.riskless.filter { !known.contains($0) && !riskless.contains($0) }
    known.formUnion(later.known)
    margins += later.margins.filter { new in !margins.contains { $0.underlying == new.underlying } }
  }
}

extension Model {
  private typealias Leg = (id: InstrumentID, lots: Quantity)

  /// The future first, and then the call and the put of each strike, ascending. The lots are signed.
  private func legs(of holder: AccountID, in series: Series) -> [Leg] {
    let legs: [Leg] = (state.positions[holder] ?? [:]).filter { $0.key.series == series }.map { ($0, $1.quantity) }
    return legs.sorted { ($0.id.strike, $0.id.kind == .put ? 1 : 0) < ($1.id.strike, $1.id.kind == .put ? 1 : 0) }
  }

  /// Whether the positions pay the same at every price. The payoff bends only at the strikes, so those and one price on either
  /// side of them tell.
  package func isRiskless(_ holder: AccountID, in series: Series) -> Bool {
    let legs = legs(of: holder, in: series)
    let strikes = legs.map(\.id.strike)
    let payoffs = (strikes + [0, strikes.reduce(0, max) + 1_000]).map { price in
      legs.reduce(Int128(0)) { $0 + Int128($1.lots) * Int128(payoff($1.id, price)) }
    }
    return Set(payoffs).count == 1
  }

  private func maintenance(of holder: AccountID, in underlying: UnderlyingID) -> Int128 {
    let scope = (state.positions[holder] ?? [:]).keys.filter { $0.underlying == underlying }
    return cover(held(by: holder), scope: scope).maintenance
  }

  /// What a holder has now that a tear-up in this contract may take.
  func hedges(of holder: AccountID, in id: InstrumentID) -> Hedges {
    guard protectsBystanders, !keepsOutcomes else { return Hedges() }
    return Hedges(
      known: [id.series], riskless: isRiskless(holder, in: id.series) ? [id.series] : [],
      margins: [(id.underlying, maintenance(of: holder, in: id.underlying))])
  }

  /// Of what it had, the expiries that are no longer riskless, and the margins that have more than doubled to over a tenth of
  /// its equity.
  func lost(of before: Hedges, by holder: AccountID) -> Hedges {
    Hedges(
      riskless: before.riskless.filter { !isRiskless(holder, in: $0) },
      margins: before.margins.filter {
        maintenance(of: holder, in: $0.underlying) > max(2 * $0.amount, equity(held(by: holder)) / 10)
      })
  }

  /// A holder that has more lots than when its unwinding was put off has chosen a new margin.
  mutating func forgetMarginsIfGrown(_ holder: AccountID) {
    guard let lots = state.lostHedges[holder]?.lotsWhenPostponed, lots > 0, gross(held(by: holder)) > lots else {
      return
    }
    state.lostHedges[holder]?.margins = []
    state.lostHedges[holder]?.lotsWhenPostponed = 0
  }

  // MARK: The turn

  /// Does nothing unless the holder has lost a hedge. A debtor is left to its cure, unless a smile holds that up.
  mutating func unwind(_ holder: AccountID, _ queues: inout Queues) {
    forgetMarginsIfGrown(holder)
    guard let lost = state.lostHedges.removeValue(forKey: holder) else { return }
    let (firm, firstEvent) = (firm(holder), state.nextEvent)
    let wasInBreach = isInBreachDuringBacklog(holder)
    if owesWaterfall(holder), !awaitsSmile(firm) { return }
    queues.unwindings[holder, default: 0] += 1
    for series in lost.riskless { closeMatchingLegs(of: firm, in: series, since: firstEvent, &queues) }
    if awaitsSmile(firm), !lost.margins.isEmpty {
      state.lostHedges[holder] = Hedges(margins: lost.margins, lotsWhenPostponed: gross(held(by: holder)))
      reach(.unwindingAwaitsSmile)
    } else {
      for (underlying, margin) in lost.margins { restore(margin, of: firm, in: underlying, since: firstEvent, &queues) }
    }
    guard state.nextEvent > firstEvent else { return }
    _ = isHit(holder, wasInBreach: wasInBreach)
    if state.liquidations[holder]?.stage ?? .warned == .warned { state.emit(.liquidationEnded(account: holder)) }
    if queues.closed.contains(where: { !self.lost(of: queues.hedges[$0] ?? Hedges(), by: $0).isEmpty }) {
      reach(.unwindingPassedOn)
    }
  }

  /// The third attempt, and the holder's third turn in a block, close the whole expiry.
  private mutating func closeMatchingLegs(
    of firm: Firm, in series: Series, since firstEvent: UInt64, _ queues: inout Queues
  ) {
    var sale = sale(firm, .matching)
    for attempt in 1...3 where !isRiskless(firm.id, in: series) {
      let all = legs(of: firm.id, in: series)
      var closed = Self.unmatched(all)
      guard closed.allSatisfy({ firm.usable.contains($0.id) }) else { return }
      reach(Set(closed.map(\.id.strike)).subtracting([0]).count > 1 ? .boxUnwound : .conversionUnwound)
      if attempt == 3 || queues.unwindings[firm.id, default: 0] >= 3 {
        closed = all
        reach(.wholeExpiryClosed)
      }
      for (id, lots) in closed {
        let whole = wholeLots(Int128(abs(lots)), id, state.position(firm.id, id).quantity)
        close(whole, of: id, &sale, since: firstEvent, &queues)
      }
    }
  }

  /// What is left over when as many lots as possible are kept in a riskless position.
  ///
  /// A future is kept, or a call with a put of the other side, which together pay what a future pays. The long and the short ones
  /// must be equal in number, and those of the highest strikes are kept first.
  private static func unmatched(_ legs: [Leg]) -> [Leg] {
    var futures: [Price: Quantity] = [:]
    for (id, lots) in legs where id.kind != .put {
      let puts = legs.first { $0.id.kind == .put && $0.id.strike == id.strike }?.lots ?? 0
      futures[id.strike] = id.kind == .future ? lots : [0, lots, -puts].sorted()[1]
    }
    let matched = min(futures.values.reduce(0) { $0 + max(0, $1) }, futures.values.reduce(0) { $0 + max(0, -$1) })
    var kept: [Price: Quantity] = [:]
    for side in [1, -1] as [Quantity] {
      var left = matched
      for (strike, lots) in futures.sorted(by: { $0.key > $1.key }) where lots.signum() == side {
        kept[strike] = min(left, abs(lots))
        left -= min(left, abs(lots))
      }
    }
    return legs.map { ($0.id, abs($0.lots) - kept[$0.id.strike, default: 0]) }.filter { $0.lots > 0 }
  }

  /// Closes single legs, the most effective first, until the margin is no higher than it was.
  private mutating func restore(
    _ margin: Int128, of firm: Firm, in underlying: UnderlyingID, since firstEvent: UInt64, _ queues: inout Queues
  ) {
    var sale = sale(firm, .victim)
    sale.lowersAllMargin = true
    for _ in 0..<4 {
      for id in usefulLegs(sale, onBook: false) where id.underlying == underlying {
        guard maintenance(of: firm.id, in: underlying) > margin else { return }
        let lots = usefulLots(of: id, upTo: abs(state.position(firm.id, id).quantity), at: nil, sale)
        guard lots > 0 else { continue }
        close(lots, of: id, &sale, since: firstEvent, &queues)
        reach(.marginRestored)
      }
    }
  }

  /// Offers the lots to the book, and tears up the rest. The first leg of a turn is announced.
  private mutating func close(
    _ lots: Quantity, of id: InstrumentID, _ sale: inout Sale, since firstEvent: UInt64, _ queues: inout Queues
  ) {
    if state.nextEvent == firstEvent { announce(.tearUp, sale.firm) }
    let unsold = sellLast(lots, of: id, &sale)
    if unsold < lots { reach(.unwindingSold) }
    guard unsold > 0 else { return }
    // CARRY-5
    guard sale.cause == .matching || !isCarriedOption(id) else { return reach(carry: .hedgeLeftOpen) }
    tearUp(unsold, of: id, sale.firm.id, &queues)
  }
}
