// The working state of an order while it is being matched.

import MarketState
import Primitives

/// An order on its way through the book.
struct Taker {
  let id: OrderID
  let account: AccountIndex
  let instrument: InstrumentIndex
  let side: Side
  /// The limit price.
  let price: Price
  let selfTrade: SelfTradePrevention
  /// The time priority that its remainder will have in the book.
  let priority: UInt64
  var placed: Timestamp = 0
  /// The lots that it has come with. An exit has been cut to its position by then (REDUCE-1).
  let quantity: Quantity
  /// The lots that have neither traded nor been decremented.
  var remaining: Quantity
  /// How many fills it has had.
  var fills: Int = 0
  /// Set once the remainder may neither trade nor rest.
  var stopReason: CancelReason?
  /// Whether the remainder has come to rest in the book.
  var rests: Bool = false
  /// Whether matching ended because the next trade would have been outside the trading band (B2).
  var isStoppedAtBand: Bool = false
  /// Whether it is an exit that cannot rest, and so cannot start an auction either (REDUCE-1).
  var isImmediateExit: Bool = false
  /// The lots that self-trade prevention took away.
  var decremented: Quantity = 0
  /// How the solvency check judges its fills (COVER-3).
  var role: SolvencyCheck.Role = .covered
  /// Why the solvency check refused a fill.
  private var solvencyFailure: Rejection?

  init(_ order: PlaceOrder, id: OrderID, account: AccountIndex, instrument: InstrumentIndex, priority: UInt64) {
    self.id = id
    self.priority = priority
    self.account = account
    self.instrument = instrument
    side = order.side
    price = order.price
    selfTrade = order.selfTrade
    quantity = order.quantity
    remaining = order.quantity
  }

  /// The lots that have traded.
  var filled: Quantity { quantity - remaining - decremented }

  var stopped: Bool { stopReason != nil }

  /// Why the remainder was cancelled, for the receipt. It is nil if the order's own time in force is the reason
  /// (rule 15).
  var refusal: RejectionCode? {
    switch stopReason {
    case .selfTrade: .selfTrade
    case .band: .outsideBand
    case .limit: .limitReached
    case .bookFull: .bookFull
    default: solvencyFailure?.code
    }
  }

  /// What stopped a fill, if the solvency check did.
  var stoppingFailure: Rejection? { stopReason == .margin ? solvencyFailure : nil }

  /// Ends the order because its account failed the solvency check.
  mutating func stop(_ failure: Rejection, in market: inout MarketState) {
    stopReason = .margin
    let rest = Hypothesis(instrument: instrument, lots: side.sign * remaining, price: price, fills: true)
    solvencyFailure = market.namingDeposit(forOrder: rest, of: account, in: failure)
  }
}
