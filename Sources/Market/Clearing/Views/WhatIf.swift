// What an account's margin would be after a payment, trades, more orders and a move of the market. The question is played through
// on an `AccountExcerpt`.

import Ledger
public import MarketState
import Oracle
public import Primitives
import Trading

extension ClearingHouse {
  /// The account before and after the changes in `question`. The state of this engine stays as it is.
  ///
  /// - Parameter withVerdict: Whether to fill in the answer's `verdict`, and the `limits` of both views of the account. A pool
  ///   sends no orders, and gets neither.
  public func whatIf(_ id: AccountID, _ question: WhatIf, withVerdict: Bool = false) throws(WhatIfFault) -> WhatIfView {
    guard question.trades.count + question.orders.count <= WhatIf.itemsMax,
      question.moves.count <= market.terms.underlyings.count
    else { throw .tooManyItems }
    guard let account = market.portfolios.find(id), !id.isReserved || id.isPool else { throw .noAccount }
    let isJudged = withVerdict && !id.isReserved
    var excerpt = AccountExcerpt(of: account, for: question, withChecks: isJudged, from: self)
    guard let copy = excerpt.house.market.portfolios.find(id) else { throw .noAccount }
    var judge = isJudged ? WhatIfJudge(of: account, in: self, as: copy) : nil
    var view = try excerpt.answer(question, about: copy, judge: &judge)
    // The length of a notice is a parameter, and the excerpt has none.
    view.before.margin.noticeEnd = marginNoticeEnd
    view.after.margin.noticeEnd = marginNoticeEnd
    return view
  }
}

extension AccountExcerpt {
  /// Applies the payment, then the trades and orders at present prices, and the moves last.
  fileprivate mutating func answer(_ question: WhatIf, about account: AccountIndex, judge: inout WhatIfJudge?)
    throws(WhatIfFault) -> WhatIfView
  {
    let id = house.market.portfolios[account].id
    let isJudged = judge != nil
    guard let before = house.account(id, withLimits: isJudged) else { throw .noAccount }
    guard question.cash.magnitude <= Limits.maxTransfer.magnitude, house.market.portfolios.hasRoom(account) else {
      throw .badCash
    }
    judge?.judge(cash: question.cash, in: &house)
    house.market.portfolios.move(question.cash, from: .external, to: account)
    var fees: Amount = 0
    for (place, trade) in question.trades.enumerated() {
      let (number, price) = try terms(of: trade, by: account)
      judge?.judge(trade, at: price, place: place, in: &house)
      fees += try suppose(trade, in: number, at: price, by: account)
    }
    for (place, order) in question.orders.enumerated() {
      let resting = try terms(of: order, by: account)
      judge?.judge(resting, place: place, in: &house)
      house.trading.supposeOrder(resting, of: id, in: &house.market)
    }
    for move in question.moves { try suppose(move) }
    house.market.refreshMarks()
    // The gap debts of other accounts stay as they are, also after a move.
    if isJudged, !question.moves.isEmpty { house.market.portfolios.revalueGapDebts() }
    if isJudged { house.market.portfolios.recordGapDebts() }
    guard let after = house.account(id, withLimits: isJudged) else { throw .noAccount }
    var view = WhatIfView(before: before, after: after, fees: fees)
    view.verdict = judge?.verdict
    return view
  }

  /// Margin is no fault, because the point is to see it. Only the limits that keep sums from overflowing are checked here.
  private func terms(of trade: WhatIf.Trade, by account: AccountIndex) throws(WhatIfFault) -> (InstrumentIndex, Price) {
    let id = trade.instrument
    guard let number = unexpiredInstrument(id) else { throw .noInstrument(id) }
    try requireMayHold(id, account)
    guard let markPerLot = house.market.marks[number].mark else { throw .noPrice(id) }
    let price = trade.price ?? markPerLot * Limits.pricePerLot
    guard price.magnitude <= Limits.maxPrice.magnitude, price.isMultiple(of: Limits.pricePerLot),
      id.isCombo || price >= 0
    else { throw .badPrice(id) }
    let weight = house.market.marks[number].weight
    guard trade.lots != 0, trade.lots.magnitude <= (Limits.maxOrderQuantity / weight).magnitude,
      house.market.portfolios[account].grossLots + Int64(trade.lots.magnitude) * weight <= Limits.maxAccountLots,
      house.market.portfolios.hasRoom(account)
    else { throw .badQuantity(id) }
    return (number, price)
  }

  private func terms(of order: WhatIf.Order, by account: AccountIndex) throws(WhatIfFault) -> PlaceOrder {
    let id = order.instrument
    guard let number = unexpiredInstrument(id) else { throw .noInstrument(id) }
    guard house.market.marks[number].mark != nil else { throw .noPrice(id) }
    try requireMayHold(id, account)
    let weight = house.market.marks[number].weight
    guard (1...Limits.maxOrderQuantity).contains(order.lots),
      house.market.portfolios[account].grossLots + order.lots * weight <= Limits.maxAccountLots
    else { throw .badQuantity(id) }
    // Only a combo can have a price of zero or less.
    guard order.price.magnitude <= Limits.maxPrice.magnitude, order.price.isMultiple(of: Limits.pricePerLot),
      id.isCombo || order.price > 0
    else { throw .badPrice(id) }
    return PlaceOrder(instrument: id, side: order.side, quantity: order.lots, price: order.price)
  }

  /// Returns the fees.
  private mutating func suppose(
    _ trade: WhatIf.Trade, in number: InstrumentIndex, at price: Price, by account: AccountIndex
  ) throws(WhatIfFault) -> Amount {
    guard trade.instrument.isCombo else {
      return house.trading.supposeTrade(of: trade.lots, in: number, at: price, by: account, in: &house.market)
    }
    let fees = house.trading.supposeComboTrade(of: trade.lots, in: number, at: price, by: account, in: &house.market)
    guard let fees else { throw .badPrice(trade.instrument) }
    return fees
  }

  private mutating func suppose(_ move: WhatIf.Move) throws(WhatIfFault) {
    guard Int(move.underlying) < house.market.terms.underlyings.count, WhatIf.spotRange.contains(move.spot),
      move.volatility.magnitude <= WhatIf.volatilityMax.magnitude, (0...WhatIf.timeMax).contains(move.time)
    else { throw .badMove(move.underlying) }
    let expiries = house.market.listedExpiries
    house.market.oracle.suppose(move, expiries: expiries, under: house.market.rulebook)
  }

  private func requireMayHold(_ id: InstrumentID, _ account: AccountIndex) throws(WhatIfFault) {
    if id.isCombo, house.market.portfolios.isCollateralised(account) { throw .noInstrument(id) }
    do { try house.market.portfolios.requireMayHold(id, account) } catch { throw .perpetualNeedsMargin(id) }
  }

  private func unexpiredInstrument(_ id: InstrumentID) -> InstrumentIndex? {
    guard let number = house.market.marks.numbers[id], let record = house.trading.tables.instruments[id] else {
      return nil
    }
    return record.state.hasExpired ? nil : number
  }
}
