// How orders, fills and payments come to the `SolvencyCheck` (COVER-3).
//
// The check lets an account act if it is covered afterwards, or at least no worse off than before, and if the debts
// that a large price gap would leave stay within the underlying's allowance.

public import Primitives

extension MarketState {
  /// An account, with the standard by which its fills are judged.
  public typealias Party = (account: AccountIndex, role: SolvencyCheck.Role)
  /// The party that has failed a solvency check, and why.
  public typealias Refusal = (account: AccountIndex, rejection: Rejection)

  /// The party for an account whose orders are all in the book.
  public mutating func trader(_ account: AccountIndex) -> Party {
    (account, portfolios.isCovered(account) ? .covered : .uncovered)
  }

  /// Why `taker` may not get the signed lots of `fill` from the owner of a resting order, or nil if it may.
  ///
  /// - Parameter fees: What the two would pay. Few fills come near enough to a limit to ask for that.
  public mutating func failure(
    of fill: Hypothesis, for taker: Party, from maker: AccountIndex, fees: (borrowing MarketState) -> TradeFees
  ) -> Refusal? {
    var makerRole = Mutant.has(.makerFillUnchecked) ? .covered : trader(maker).role
    // A margin raise must not keep a maker from buying in a forced sale.
    if taker.role == .forced, portfolios.coversBase(maker) { makerRole = .covered }
    var makerFill = fill
    makerFill.lots.negate()

    // Nearly all fills pass on bounds that are much cheaper than the check itself.
    if taker.role == .covered, makerRole == .covered, portfolios.isClearlySolvent(maker, after: makerFill, parties: 2),
      portfolios.isClearlySolvent(taker.account, after: fill, parties: 2)
    {
      return nil
    }
    var check = SolvencyCheck()
    include((maker, makerRole), filling: [makerFill], in: &check)
    include(taker, filling: [fill], in: &check)
    check.count(fees(self), taker: taker.account, maker: maker)
    return failure(of: check, askedBy: taker.account)
  }

  /// Whether an account that does not cover its initial margin would be no worse off after the fill.
  public mutating func isNoWorse(_ account: AccountIndex, after fill: Hypothesis) -> Bool {
    var check = SolvencyCheck()
    include((account, .uncovered), filling: [fill], in: &check)
    return check.marginFailure(in: &portfolios) == nil
  }

  /// Refuses an order that the gap allowance would not let fill at the mark, so that its sender learns why (GAP-3).
  public mutating func requireGapRoom(for lots: Quantity, limit: Price, at place: OrderPlace) throws(Rejection) {
    let mark = marks[place.instrument].price ?? 0
    var fill = Hypothesis(instrument: place.instrument, lots: lots, price: mark, fills: true)
    guard !portfolios.isClearlySolvent(place.account, after: fill, parties: 1) else { return }
    let check = check(of: fill, by: place.account)
    guard let failure = check.gapFailure(in: &portfolios) else { return }
    fill.price = limit
    throw namingDeposit(forOrder: fill, of: place.account, in: Rejection(failure.code, by: .gapAllowance))
  }

  /// If a gap allowance has refused an order or one of its fills, names a deposit with which all of `order` can trade, at
  /// any price up to its limit (GAP-6).
  public mutating func namingDeposit(forOrder order: Hypothesis, of account: AccountIndex, in rejection: Rejection)
    -> Rejection
  {
    guard era.boundsExposureByFees else { return rejection }
    guard rejection.rule == .gapAllowance else { return rejection }
    // An order whose limit is better than the mark is still judged at the mark when it arrives.
    let mark = marks[order.instrument].price ?? 0
    var worstFill = order
    worstFill.price = order.lots > 0 ? max(mark, order.price) : min(mark, order.price)
    let deposit = check(of: worstFill, by: account).gapDeposit(for: account, in: &portfolios) ?? 0
    return Rejection(rejection.code, by: .gapAllowance, deposit: max(deposit, rejection.deposit ?? 0))
  }

  /// The check of a fill whose counterparty is not known yet, at the highest fee.
  private mutating func check(of fill: Hypothesis, by account: AccountIndex) -> SolvencyCheck {
    var check = SolvencyCheck()
    check.include(account, as: .covered, fills: [fill], in: &portfolios)
    check.count((taker: marks.highestFee(of: fill), maker: 0), taker: account)
    return check
  }

  /// Checks an account before cash leaves it.
  public mutating func requireSolvency(
    of account: AccountIndex, paying amount: Amount, as role: SolvencyCheck.Role = .covered, withRaise: Bool = true
  ) throws(Rejection) {
    var check = SolvencyCheck(withRaise: withRaise)
    check.include(account, as: role, payment: amount, in: &portfolios)
    try require(check)
  }

  /// Whether the gap allowance lets this much cash leave an account, whatever the other rules say.
  public mutating func hasGapRoom(_ account: AccountIndex, paying amount: Amount) -> Bool {
    var check = SolvencyCheck()
    check.include(account, as: .covered, payment: amount, in: &portfolios)
    return check.gapFailure(in: &portfolios) == nil
  }

  /// Notes an account's present state, before an action that is judged by its result.
  public mutating func include(_ account: AccountIndex, in check: inout SolvencyCheck) {
    guard era.checksSolvency else { return }
    let role = trader(account).role
    check.include(account, as: role, in: &portfolios)
  }

  /// Adds a party with fills that have not happened yet.
  public mutating func include(_ party: Party, filling fills: [Hypothesis], in check: inout SolvencyCheck) {
    guard era.rules.tradesOnlyOnUsablePrices, !Mutant.has(.closingOnUnusablePrice) else {
      return EarlierRules.include(party, filling: fills, in: &check, of: &self)
    }
    check.include(party.account, as: party.role, fills: fills, in: &portfolios)
  }

  /// The first party that is judged must be the one that has asked for the change.
  public mutating func require(_ check: SolvencyCheck) throws(Rejection) {
    if let failure = failure(of: check, askedBy: check.firstJudged) { throw failure.rejection }
  }

  /// The check's failure, with the name of the rule behind it. If a gap allowance refuses the `sender` itself, the failure
  /// also names a deposit that would help. Only a failure pays for finding these.
  public mutating func failure(of check: SolvencyCheck, askedBy sender: AccountIndex?) -> Refusal? {
    guard let (account, code) = check.failure(in: &portfolios) else { return nil }
    guard check.marginFailure(in: &portfolios) != nil else {
      let deposit = account == sender ? check.gapDeposit(for: account, in: &portfolios) : nil
      return (account, Rejection(code, by: .gapAllowance, deposit: deposit))
    }
    return (account, Rejection(code, by: code == .stalePrice ? .openGain : .initialMargin))
  }
}
