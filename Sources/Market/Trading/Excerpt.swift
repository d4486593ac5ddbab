// Operations for an excerpt: a scratch copy of the records that one account depends on, in which what-if queries trade.
// They bypass admission and matching, so they must never be applied to the replicated state.

public import Ledger
public import MarketState
public import Primitives

// MARK: Copying

// These write only the tables. The records count once the excerpt's indices have been rebuilt.
extension Trading {
  public mutating func reserveInstruments(_ count: Int) { tables.instruments.reserveCapacity(count) }

  /// Copies an instrument or a combo, without the combo's legs. False if it is not listed, or is here already.
  public mutating func copyInstrument(_ id: InstrumentID, from source: Trading) -> Bool {
    guard !tables.instruments.contains(id), let record = source.tables.instruments[id] else { return false }
    tables.instruments.load(record, for: id)
    if let combo = source.tables.combos[id] { tables.combos.load(combo, for: id) }
    return true
  }

  public mutating func copyOrder(_ id: OrderID, from source: Trading) {
    if let record = source.tables.orders[OrderKey(id)] { tables.orders.load(record, for: OrderKey(id)) }
  }

  /// Gives an account the past turnover of its owner. That sets its fee tier, and the owner is not in the excerpt.
  public mutating func copyTurnover(of owner: AccountKey, to account: AccountKey, from source: Trading) {
    if let record = source.tables.turnovers[owner] { tables.turnovers.load(record, for: account) }
  }

  /// Adds an instrument that is only to be valued, so its tick and lot size do not matter.
  public mutating func supposeInstrument(_ id: InstrumentID, settledAt price: Price?) {
    var record = InstrumentRecord(tick: 1, lot: 1)
    if let price {
      record.state = .settled
      record.settlementPrice = price
    }
    tables.instruments.load(record, for: id)
  }
}

// MARK: Judging

extension Trading {
  /// Checks an order's terms as its arrival would, and returns the instrument's state. It only reads, so it may be asked
  /// of the replicated state.
  public func judgeTerms(of order: PlaceOrder, _ account: AccountIndex, in market: MarketState) throws(Rejection)
    -> InstrumentState
  {
    guard let number = market.marks.numbers[order.instrument] else { throw Rejection(.unknownInstrument) }
    var order = order
    return try checkTerms(of: &order, account, number, in: market)
  }

  /// Checks an order's risk as its arrival would. If it `fills`, also checks the taker of one fill of all of it.
  public func judgeRisk(
    of order: PlaceOrder, _ account: AccountIndex, state: InstrumentState, fills: Bool, in market: inout MarketState
  ) throws(Rejection) {
    guard let number = market.marks.numbers[order.instrument] else { throw Rejection(.unknownInstrument) }
    market.portfolios.beginStep()
    let role = try Self.admitRisk(of: order, at: (account, number), state: state, in: &market)
    guard fills else { return }
    guard market.mayChangeHands(number) else { throw Rejection(.stalePrice) }
    let fill = Hypothesis(instrument: number, lots: order.side.sign * order.quantity, price: order.price, fills: true)
    var check = SolvencyCheck()
    market.include((account, role), filling: [fill], in: &check)
    check.count(fees(of: fill, taker: account, maker: .external, in: market), taker: account)
    guard let failure = market.failure(of: check, askedBy: account) else { return }
    throw market.namingDeposit(forOrder: fill, of: account, in: failure.rejection)
  }
}

// MARK: Trading without a counterparty

extension Trading {
  /// Lets an account buy (positive `lots`) or sell as the taker, and returns its fee. The house's external account takes the other
  /// side, so that premium, entry value and fees come about as in any trade.
  public mutating func supposeTrade(
    of lots: Quantity, in instrument: InstrumentIndex, at price: Price, by account: AccountIndex,
    in market: inout MarketState
  ) -> Amount {
    invariant(lots != 0, "a what-if trade of no lots")
    let deal = Deal(
      instrument: instrument, price: price, lots: Int64(lots.magnitude), takerSide: lots > 0 ? .buy : .sell,
      taker: account, takerOrder: 0, maker: .external, makerOrder: 0, isAuction: false)
    return novate(deal, in: &market).takerFee
  }

  /// The same for a combo, whose price is divided among its legs as that of a firm quote is. Nil if it cannot be divided.
  public mutating func supposeComboTrade(
    of lots: Quantity, in combo: InstrumentIndex, at price: Price, by account: AccountIndex,
    in market: inout MarketState
  ) -> Amount? {
    guard let legs = market.marks[combo].combo?.legs, let prices = legPrices(legs, price, in: market) else {
      return nil
    }
    var fees: Amount = 0
    for (leg, price) in zip(legs, prices) {
      fees += supposeTrade(of: lots * leg.ratio, in: leg.number, at: price, by: account, in: &market)
    }
    return fees
  }

  /// Lets an order rest without matching it, even if it crosses the book.
  public mutating func supposeOrder(_ order: PlaceOrder, of account: AccountID, in market: inout MarketState) {
    let id = market.log.takeOrderNumber()
    let record = OrderRecord(order, account: account, priority: id, placed: market.now)
    tables.orders.put(record, for: OrderKey(id))
    indexOrder(id, record, in: &market)
  }
}
