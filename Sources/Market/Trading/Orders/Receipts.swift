// What a transaction's receipt says about its orders and their fills.

import MarketState
import Primitives

extension Trading {
  /// Reports an order that has just been matched, followed by the account's own orders that gave way to it.
  mutating func report(_ order: PlaceOrder, _ taker: Taker, at actionIndex: UInt16, in market: inout MarketState) {
    let filled = taker.filled
    let state: OrderOutcomeState
    var error: RejectionCode?
    if taker.remaining == 0, taker.decremented == 0 {
      state = .filled
    } else if taker.rests {
      state = .open
    } else {
      state = .cancelled
      error = taker.refusal
      if error == nil, filled == 0 { error = .cannotFill }
    }
    let outcome = OrderOutcome(
      action: actionIndex, id: taker.id, clientID: order.clientID, instrument: order.instrument,
      price: taker.rests ? taker.price : nil, filled: filled, remaining: taker.remaining, state: state, error: error,
      rule: taker.stoppingFailure?.rule, deposit: taker.stoppingFailure?.deposit)
    market.transaction.outcome.orders.append(outcome)
    for var cancelled in prevented {
      cancelled.action = actionIndex
      market.transaction.outcome.orders.append(cancelled)
    }
  }

  /// Reports an order that was resting before this action.
  mutating func report(
    _ record: OrderRecord, _ id: OrderID, remaining: Quantity, _ state: OrderOutcomeState, at actionIndex: UInt16,
    in market: inout MarketState
  ) {
    let outcome = OrderOutcome(
      action: actionIndex, id: id, clientID: record.clientID, instrument: record.instrument,
      price: state == .open ? record.price : nil, filled: record.quantity - record.remaining, remaining: remaining,
      state: state, error: nil)
    market.transaction.outcome.orders.append(outcome)
  }

  /// Notes, for the taker's receipt, a resting order that was cancelled to make way for it. Orders of the owner's other
  /// accounts are left out, because the key that signed the transaction may be meant to know only one account.
  mutating func reportPreventedOrder(
    _ taker: Taker, _ id: OrderID, _ record: OrderRecord, because code: RejectionCode = .selfTrade,
    in market: MarketState
  ) {
    guard prevented.count < Limits.maxFillsPerOrder, record.account == market.portfolios[taker.account].id else {
      return
    }
    prevented.append(
      OrderOutcome(
        action: 0, id: id, clientID: record.clientID, instrument: record.instrument,
        filled: record.quantity - record.remaining, remaining: record.remaining, state: .cancelled, error: code))
  }
}

extension TradeEvent {
  /// The trade as it appears in the taker's receipt.
  var fill: FillOutcome {
    FillOutcome(
      order: takerOrder, trade: trade, instrument: instrument, side: takerSide, price: price, quantity: quantity,
      fee: takerFee, makerOrder: makerOrder, maker: maker)
  }
}
