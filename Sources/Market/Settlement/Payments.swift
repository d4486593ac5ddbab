// Paying all positions of an expiry in one block, through the variation account (rule 28).

import MarketState
import Primitives

/// The payoff of one position.
private struct Payment {
  let account: AccountIndex
  let instrument: InstrumentIndex
  let quantity: Quantity
  /// Negative if the account pays.
  let amount: Amount
}

extension Settlement {
  /// Pays and closes every position in the instruments. The longs receive what the shorts pay, to the unit, because the
  /// price is a whole amount for each lot (INV-16).
  ///
  /// - Returns: The number of positions. Nil, with nothing changed, if a balance would exceed its limit. Only an absurd
  ///   price can cause that, and the expiry then waits for people to decide.
  static func payAtOnce(_ instruments: [InstrumentIndex], at price: Price, in market: inout MarketState) -> Int? {
    let payments = payments(for: instruments, at: price, in: market)
    guard balancesStayWithinLimit(during: payments, in: market) else { return nil }
    for payment in payments {
      let accountID = market.portfolios[payment.account].id
      market.portfolios.move(payment.amount, from: .variation, to: payment.account)
      market.portfolios.setPosition(payment.account, payment.instrument, lots: 0, entry: 0)
      let instrumentID = market.marks[payment.instrument].id
      market.emit(
        .settled(account: accountID, instrument: instrumentID, quantity: payment.quantity, amount: payment.amount))
    }
    return payments.count
  }

  /// Every position's payoff, ascending by account and then by instrument.
  private static func payments(for instruments: [InstrumentIndex], at price: Price, in market: MarketState) -> [Payment]
  {
    var payments: [Payment] = []
    for holding in market.portfolios.positions(in: instruments) {
      let instrument = market.marks[holding.instrument]
      let value = market.bookedPayoff(of: instrument.id, at: price).value(of: holding.quantity)
      // An option's premium was paid when it traded. A future cost nothing then, so its entry value is due now.
      let amount = instrument.kind == .future ? value &- holding.entry : value
      payments.append(
        Payment(account: holding.account, instrument: holding.instrument, quantity: holding.quantity, amount: amount))
    }
    return payments.sorted {
      ($0.account, market.marks[$0.instrument].id.raw) < ($1.account, market.marks[$1.instrument].id.raw)
    }
  }

  /// Whether the payee's balance and the variation account's are within the limit on cash after every single payment.
  /// The payments of one account must be adjacent.
  private static func balancesStayWithinLimit(during payments: [Payment], in market: MarketState) -> Bool {
    let limit = Int128(Limits.maxCash).magnitude
    var variation = Int128(market.portfolios.cash(.variation))
    var account: AccountIndex?
    var balance: Int128 = 0
    for payment in payments {
      if payment.account != account {
        account = payment.account
        balance = Int128(market.portfolios.cash(payment.account))
      }
      balance += Int128(payment.amount)
      variation -= Int128(payment.amount)
      if balance.magnitude > limit || variation.magnitude > limit { return false }
    }
    return true
  }
}
