// What options on a degraded surface need beyond the initial margin: Y4, SURF-5, CARRY-3 and CARRY-4.

import Clearing
import Primitives

extension Model {
  private func isDegraded(_ id: InstrumentID) -> Bool { hasPendingSmile(id) || isCarriedOption(id) }

  /// Whether its equity is below five quarters of its initial margin. A fully collateralised account needs no reserve.
  private func lacksReserve(_ portfolio: Portfolio, addingMargin more: Int128 = 0) -> Bool {
    let margin = requirement(portfolio)
    return !portfolio.isCollateralised && 4 * margin.equity < 5 * (margin.initial + more)
  }

  /// Y4: for a portfolio after cash or positions have been moved, if it holds or orders a degraded option.
  mutating func requireReserve(of portfolio: Portfolio) throws(Rejection) {
    let held = Array(portfolio.positions.keys) + portfolio.orders.flatMap { legs($0.instrument).map(\.instrument) }
    guard held.contains(where: isDegraded), lacksReserve(portfolio) else { return }
    if held.contains(where: isCarriedOption) { reach(carry: .paymentRefused) }
    throw Rejection(.degradedSurface)
  }

  /// For an order that has passed rule 24 and is not in the book.
  mutating func requireReserve(for order: Order) throws(Rejection) {
    let contracts = legs(order.instrument).map(\.instrument)
    guard contracts.contains(where: isDegraded) else { return }
    let before = portfolio(order.account)
    guard !before.isCollateralised, stillClosable(order.side, order.instrument, before) < order.quantity else { return }
    var resting = before
    resting.orders.append(order)
    guard requirement(resting).excess >= 0 else { return }
    let isCarried = contracts.contains(where: isCarriedOption)
    let isShort = lacksReserve(resting, addingMargin: isCarried ? (max(0, edge(order)) + 4) / 5 : 0)
    guard isShort || contracts.contains(where: isOverdueOption) else { return }
    if isCarried {
      let isExempt =
        isCombo(order.instrument) ? onlyCloses(order, before) : order.side == .buy && !increasesRisk(order, before)
      if isExempt { return reach(carry: .hedgeAdmitted) }
      reach(carry: isShort ? .orderRefused : .overdueOrderRefused)
    }
    throw Rejection(.degradedSurface)
  }

  /// For a party to a trade on firm quotes, after the trade. `before` is its portfolio before it.
  mutating func requireReserve(of party: AccountID, trading contracts: [InstrumentID], since before: Portfolio)
    throws(Rejection)
  {
    guard contracts.contains(where: isDegraded) else { return }
    let after = portfolio(party)
    if contracts.contains(where: { hasPendingSmile($0) && !isCarriedOption($0) }), lacksReserve(after) {
      throw Rejection(.degradedSurface)
    }
    let carried = contracts.filter(isCarriedOption)
    if !carried.isEmpty, addsRisk(in: carried, from: before, to: after), lacksReserve(after) {
      reach(carry: .firmQuoteRefused)
      throw Rejection(.degradedSurface)
    }
    guard contracts.contains(where: isOverdueOption) else { return }
    try refuseOverdueRisk(of: party, in: carried, since: before, .overdueFirmQuoteRefused)
  }

  /// CARRY-3: whether the initial margin has risen, or one of the options has been written.
  private func addsRisk(in options: [InstrumentID], from before: Portfolio, to after: Portfolio) -> Bool {
    func short(_ id: InstrumentID, in portfolio: Portfolio) -> Quantity {
      max(0, -(portfolio.positions[id]?.quantity ?? 0))
    }
    return requirement(after).total > requirement(before).total
      || options.contains { short($0, in: after) > short($0, in: before) }
  }

  /// CARRY-4, after a trade on firm quotes or a position transfer.
  mutating func refuseOverdueRisk(
    of party: AccountID, in options: [InstrumentID], since before: Portfolio, _ reached: CarryCase
  ) throws(Rejection) {
    let after = portfolio(party)
    guard !options.isEmpty, !after.isCollateralised, addsRisk(in: options, from: before, to: after) else { return }
    reach(carry: reached)
    throw Rejection(.degradedSurface)
  }
}
