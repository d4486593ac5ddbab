// What an account's margin would be after a payment, trades, more orders and a move of the market. The question is played through
// on an `AccountExcerpt`.

import Ledger
public import MarketState
import Oracle
public import Primitives
import Trading

extension ClearingHouse {
  /// The account before and after the changes in `question`. The state of this engine stays as it is.
  public func whatIf(_ id: AccountID, _ question: WhatIf) throws(WhatIfFault) -> WhatIfView {
    guard question.trades.count + question.orders.count <= WhatIf.itemsMax,
      question.moves.count <= market.terms.underlyings.count
    else { throw .tooManyItems }
    guard let account = market.portfolios.find(id), !id.isReserved || id.isPool else { throw .noAccount }
    var excerpt = AccountExcerpt(of: account, for: question, from: self)
    var view = try excerpt.answer(question, about: id)
    // The length of a notice is a parameter, and the excerpt has none.
    view.before.margin.noticeEnd = marginNoticeEnd
    view.after.margin.noticeEnd = marginNoticeEnd
    return view
  }
}

extension AccountExcerpt {
  /// Applies the payment, then the trades and orders at present prices, and the moves last.
  fileprivate mutating func answer(_ question: WhatIf, about id: AccountID) throws(WhatIfFault) -> WhatIfView {
    guard let before = house.account(id), let account = house.market.portfolios.find(id) else { throw .noAccount }
    guard question.cash.magnitude <= Limits.maxTransfer.magnitude, house.market.portfolios.hasRoom(account) else {
      throw .badCash
    }
    house.market.portfolios.move(question.cash, from: .external, to: account)
    var fees: Amount = 0
    for trade in question.trades { fees += try suppose(trade, of: account) }
    for order in question.orders { try suppose(order, of: account, id) }
    for move in question.moves { try suppose(move) }
    house.market.refreshMarks()
    guard let after = house.account(id) else { throw .noAccount }
    return WhatIfView(before: before, after: after, fees: fees)
  }

  /// Returns the fee. Margin is not checked, because the point is to see it. Only the limits that keep sums from overflowing are.
  private mutating func suppose(_ trade: WhatIf.Trade, of account: AccountIndex) throws(WhatIfFault) -> Amount {
    let id = trade.instrument
    guard !id.isCombo, let number = unexpiredInstrument(id) else { throw .noInstrument(id) }
    guard let markPerLot = house.market.marks[number].mark else { throw .noPrice(id) }
    let price = trade.price ?? markPerLot * Limits.pricePerLot
    guard (0...Limits.maxPrice).contains(price), price.isMultiple(of: Limits.pricePerLot) else { throw .badPrice(id) }
    guard trade.lots != 0, trade.lots.magnitude <= Limits.maxOrderQuantity.magnitude,
      house.market.portfolios[account].grossLots + Int64(trade.lots.magnitude) <= Limits.maxAccountLots,
      house.market.portfolios.hasRoom(account)
    else { throw .badQuantity(id) }
    return house.trading.supposeTrade(of: trade.lots, in: number, at: price, by: account, in: &house.market)
  }

  private mutating func suppose(
    _ order: WhatIf.Order, of account: AccountIndex, _ accountID: AccountID
  ) throws(WhatIfFault) {
    let id = order.instrument
    guard let number = unexpiredInstrument(id) else { throw .noInstrument(id) }
    guard house.market.marks[number].mark != nil else { throw .noPrice(id) }
    if id.isCombo, house.market.portfolios.isCollateralised(account) { throw .noInstrument(id) }
    let weight = house.market.marks[number].weight
    guard (1...Limits.maxOrderQuantity).contains(order.lots),
      house.market.portfolios[account].grossLots + order.lots * weight <= Limits.maxAccountLots
    else { throw .badQuantity(id) }
    // Only a combo can have a price of zero or less.
    guard order.price.magnitude <= Limits.maxPrice.magnitude, order.price.isMultiple(of: Limits.pricePerLot),
      id.isCombo || order.price > 0
    else { throw .badPrice(id) }
    let resting = PlaceOrder(instrument: id, side: order.side, quantity: order.lots, price: order.price)
    house.trading.supposeOrder(resting, of: accountID, in: &house.market)
  }

  private mutating func suppose(_ move: WhatIf.Move) throws(WhatIfFault) {
    guard Int(move.underlying) < house.market.terms.underlyings.count, WhatIf.spotRange.contains(move.spot),
      move.volatility.magnitude <= WhatIf.volatilityMax.magnitude, (0...WhatIf.timeMax).contains(move.time)
    else { throw .badMove(move.underlying) }
    let expiries = house.market.listedExpiries
    house.market.oracle.suppose(move, expiries: expiries, under: house.market.rulebook)
  }

  private func unexpiredInstrument(_ id: InstrumentID) -> InstrumentIndex? {
    guard let number = house.market.marks.numbers[id], let record = house.trading.tables.instruments[id] else {
      return nil
    }
    return record.state.hasExpired ? nil : number
  }
}
