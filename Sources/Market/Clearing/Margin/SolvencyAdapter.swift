// COVER-3: how orders, fills and payments come to the `SolvencyCheck`. Before version 4 everything passes here.

import Primitives

extension ClearingHouse {
  typealias Trader = (account: AccountIndex, role: SolvencyCheck.Role)

  var checksSolvency: Bool { @inline(__always) get { marks.stopStage != .scenarios } }

  /// Of an account whose orders are all in the book.
  mutating func trader(_ account: AccountIndex) -> Trader {
    (account, portfolios.isCovered(account) ? .covered : .uncovered)
  }

  /// Before `taker` gets the signed lots of a fill from the owner of a resting order.
  mutating func failure(of fill: Hypothesis, for taker: Trader, from maker: AccountIndex) -> SolvencyCheck.Failure? {
    var role = Mutant.has(.makerFillUnchecked) ? .covered : trader(maker).role
    if taker.role == .forced, portfolios.coversBase(maker) { role = .covered }
    var opposite = fill
    opposite.lots.negate()
    if taker.role == .covered, role == .covered, portfolios.isClearlySolvent(maker, after: opposite, parties: 2),
      portfolios.isClearlySolvent(taker.account, after: fill, parties: 2)
    {
      return nil
    }
    var check = SolvencyCheck()
    include((maker, role), filling: [opposite], in: &check)
    include(taker, filling: [fill], in: &check)
    return check.failure(in: &portfolios)
  }

  /// The same for an arriving order. Whoever fails loses the rest of its order.
  @inline(__always) mutating func mayFill(_ taker: inout Taker, _ lots: Quantity, of maker: BookOrder, at price: Price)
    -> Bool
  {
    guard checksSolvency else { return true }
    let fill = Hypothesis(instrument: taker.instrument, lots: taker.side.sign * lots, price: price, fills: true)
    guard let failure = failure(of: fill, for: (taker.account, taker.role), from: maker.account) else { return true }
    if failure.account == maker.account { cancelOrders([maker.id], .margin) } else { taker.stop(failure.code) }
    return false
  }

  /// For an order that the initial margin does not cover.
  mutating func isNoWorse(_ account: AccountIndex, after fill: Hypothesis) -> Bool {
    var check = SolvencyCheck()
    include((account, .uncovered), filling: [fill], in: &check)
    return check.marginFailure(in: &portfolios) == nil
  }

  /// GAP-3: refuses an order that could not fill at the mark, so that its sender learns why.
  mutating func requireGapRoom(for lots: Quantity, at numbers: OrderPlace) throws(Rejection) {
    let (account, number) = numbers
    let fill = Hypothesis(instrument: number, lots: lots, price: marks[number].price ?? 0, fills: true)
    guard !portfolios.isClearlySolvent(account, after: fill, parties: 1) else { return }
    var check = SolvencyCheck()
    check.include(account, as: .covered, fills: [fill], in: &portfolios)
    if let failure = check.gapFailure(in: &portfolios) { throw Rejection(failure.code) }
  }

  /// Before cash leaves an account.
  mutating func requireSolvency(
    of account: AccountIndex, paying amount: Amount, as role: SolvencyCheck.Role = .covered, withRaise: Bool = true
  ) throws(Rejection) {
    var check = SolvencyCheck(withRaise: withRaise)
    check.include(account, as: role, payment: amount, in: &portfolios)
    try require(check)
  }

  /// Before an action that is judged by its result.
  mutating func include(_ account: AccountIndex, in check: inout SolvencyCheck) {
    if checksSolvency { check.include(account, as: trader(account).role, in: &portfolios) }
  }

  mutating func include(_ trader: Trader, filling fills: [Hypothesis], in check: inout SolvencyCheck) {
    // A closure would copy the house.
    var isUntrusted = false
    for fill in fills where countsPrice(of: fill.instrument) { isUntrusted = true }
    check.include(trader.account, as: trader.role, fills: fills, countsPrice: isUntrusted, in: &portfolios)
  }

  mutating func require(_ check: SolvencyCheck) throws(Rejection) {
    if let failure = check.failure(in: &portfolios) { throw Rejection(failure.code) }
  }
}
