// How default management sells an account's positions into the book. Such orders skip admission, never rest, and leave
// the decision of what to sell to the caller.

import Ledger
public import MarketState
public import Primitives

extension Trading {
  /// The largest fill that the best resting order offers for closing a position, or nil if it offers none (STOP-5).
  ///
  /// An order from before a price gap may offer far more than the mark. It then trades at the edge of the band. During
  /// an auction it trades at the mark.
  ///
  /// - Parameter isUrgent: Whether the sale may also take from a book that is post-only or in an auction.
  public func forcedFill(
    closing number: InstrumentIndex, of account: AccountIndex, isUrgent: Bool, in market: MarketState
  ) -> Hypothesis? {
    forcedFill(of: (-market.portfolios.held(account, number), number), for: account, isUrgent: isUrgent, in: market)
  }

  /// The same for up to so many signed lots, which may also reopen a position (STOP-16).
  public func forcedFill(of wanted: Portfolios.Lots, for account: AccountIndex, isUrgent: Bool, in market: MarketState)
    -> Hypothesis?
  {
    let number = wanted.of
    let sold = -wanted.lots
    let state = record(of: number, in: market).state
    let mayTrade = state == .open || state == .reduceOnly || (isUrgent && state.takesOrders)
    guard sold != 0, mayTrade, market.portfolios.hasRoom(account), market.houseHasRoom() else { return nil }
    let makerSide: Side = sold > 0 ? .buy : .sell
    guard let (price, maker) = orderBooks[number, makerSide].head else { return nil }

    // The gain is how much better than the mark the price is for the account. A discount is a negative gain.
    let mark = market.marks[number].price ?? 0
    let width = forcedSaleWidth(number, in: market)
    let gainMax = Self.forcedGainMax(number, state: state, width: width, in: market)
    let roundedWidth = width - width % Limits.pricePerLot
    let gain = min(sold.signum() * (price - mark), gainMax, roundedWidth)
    // While a risk control keeps others from bidding freely, no order earns a discount (HALT-8).
    let isRestricted = market.terms.controls.restricts(market.marks[number].id.underlying)
    let gainMin = isRestricted ? 0 : -width
    guard gain >= gainMin else { return nil }

    let lots = -sold.signum() * min(abs(sold), maker.shown)
    return Hypothesis(instrument: number, lots: lots, price: mark + sold.signum() * gain, fills: true)
  }

  /// How much better than the mark a forced sale may trade: by the width of its band, but not at all during an auction
  /// (STOP-5).
  private static func forcedGainMax(
    _ number: InstrumentIndex, state: InstrumentState, width: Price, in market: MarketState
  ) -> Price {
    guard market.era.protectsBystanders else {
      return EarlierRules.forcedGainMax(number, state: state, width: width, in: market)
    }
    return state == .auction ? 0 : width
  }

  /// Whether the order is a forced sale, which pays no taker fee (STOP-11).
  @inline(__always)
  static func waivesFee(of taker: borrowing Taker, in market: MarketState) -> Bool {
    guard market.era.protectsBystanders else { return false }
    return taker.role == .forced
  }

  /// What a fill of `forcedFill` costs the account against the mark. It pays no taker fee (STOP-11).
  public static func cost(ofForced fill: Hypothesis, in market: MarketState) -> Amount {
    guard market.era.protectsBystanders else { return market.marks.cost(of: fill) }
    return 0 &- fill.lots &* market.marks.lots[fill.instrument].edge(over: fill.price)
  }

  /// Trades a fill that `forcedFill` has offered with the best resting order alone, at the fill's price. Returns the
  /// lots that traded. If none did, that order has left the book.
  public mutating func force(_ fill: Hypothesis, on account: AccountIndex, in market: inout MarketState) -> Quantity {
    let side: Side = fill.lots > 0 ? .buy : .sell
    let order = PlaceOrder(
      instrument: market.marks[fill.instrument].id, side: side, quantity: abs(fill.lots), price: fill.price)
    let id = market.log.takeOrderNumber()
    var taker = Taker(order, id: id, account: account, instrument: fill.instrument, priority: 0)
    taker.role = .forced
    if let (_, maker) = orderBooks[fill.instrument, side.opposite].head, let record = tables.orders[OrderKey(maker.id)]
    {
      matchAgainst(&taker, maker: maker, record: record, in: &market)
    }
    return order.quantity - taker.remaining
  }
}
