// Trades: rules 12, 13, 15 and 16, and fee tiers.

import Clearing
package import Primitives

/// A trade between two accounts.
struct Deal {
  var instrument: InstrumentID
  var price: Price
  var lots: Quantity
  /// The one that takes; of two resting orders the younger.
  var side: Side
  var taker: AccountID
  var maker: AccountID
  var takerOrder: OrderID = 0
  var makerOrder: OrderID = 0
  /// Both pay as makers (PHASE-2).
  var isAuction = false
  /// The taker pays nothing, and the maker gets no rebate (STOP-11).
  var waivesTakerFee: Bool = false
}

extension Model {
  /// Lets an order trade. Why it stopped, if what is left may not rest.
  mutating func match(_ taker: inout Order, as role: Party.Role) -> CancelReason? {
    var fills = 0
    var shares: [Share] = []
    // M4: fills before the last sharing, and sharings without any.
    var (before, inVain) = (-1, 0)
    while taker.remaining > 0 {
      if shares.isEmpty {
        if fills == before { inVain += 1 }
        before = fills
        shares = self.shares(of: taker, byTime: inVain >= 16)
        if !shares.isEmpty, let best = state.best(taker.instrument, against: taker.side),
          !isInBand(taker.instrument, best.price)
        {
          // Only own orders are met beyond the band: they give way, and nothing trades.
          // What the order trades after that goes by time (M4).
          inVain = 16
          guard owner(best.account) == owner(taker.account) else {
            guard yieldsBeyondBand(best, to: taker) else { return .band }
            remove(best, .band)
            shares = []
            continue
          }
          shares = [Share(order: best.id, lots: best.shown)]
        }
      }
      guard !shares.isEmpty else { return nil }
      let share = shares.removeFirst()
      guard fills < 500, hasRoom(taker.account), houseHasRoom else { return .limit }
      guard let maker = state.orders[share.order] else { continue }
      if owner(maker.account) == owner(taker.account) {
        let most = inForce.trading.firstShare < 1_000_000 ? share.lots : .max
        if let stop = preventSelfTrade(&taker, maker, most: most) { return stop }
        continue
      }
      let most = min(taker.remaining, maker.remaining, share.lots)
      if meet(&taker, maker, upTo: most, at: maker.price, as: role) > 0 { fills += 1 }
      if state.takerFailure != nil { return .margin }
    }
    return nil
  }

  var houseHasRoom: Bool { hasRoom(SystemAccount.variation.id) && hasRoom(SystemAccount.fees.id) }

  /// Rule 13, by the choice of the arriving order. Why that one stops, if it does.
  mutating func preventSelfTrade(_ taker: inout Order, _ maker: Order, most: Quantity = .max) -> CancelReason? {
    if taker.selfTrade == .decrement {
      let lots = min(taker.remaining, maker.remaining, most)
      if lots < maker.remaining { shrink(maker, to: maker.remaining - lots) } else { giveWay(maker, to: taker) }
      taker.quantity -= lots
      taker.remaining -= lots
      return taker.remaining == 0 ? .selfTrade : nil
    }
    if taker.selfTrade != .cancelTaker { giveWay(maker, to: taker) }
    return taker.selfTrade == .cancelMaker ? nil : .selfTrade
  }

  /// Rule 15: the receipt names those of the same account.
  mutating func giveWay(_ maker: Order, to taker: Order) {
    remove(maker, .selfTrade)
    if maker.account == taker.account, state.prevented.count < 500 { state.prevented.append(maker) }
  }

  /// How many of the lots a resting order may trade by rules 11, 24 and Q2. One that may trade none has gone.
  package mutating func tradable(_ maker: Order, _ most: Quantity) -> Quantity {
    var lots = most
    if maker.reduceOnly || isRestricted(maker.instrument.underlying) {
      lots = min(lots, isCombo(maker.instrument) ? closableLegs(maker) : closable(maker))
      guard lots > 0 else {
        remove(maker, .reduceOnly)
        return 0
      }
    }
    lots = min(lots, allowed(maker))
    guard lots > 0 else {
      withdrawQuotes(maker)
      return 0
    }
    guard hasRoom(maker.account) else {
      remove(maker, .margin)
      return 0
    }
    if isShortOfAddOn(maker.account) { reach(.exemption(.restingOrder)) }
    return lots
  }

  /// Lots of the owner's position that the order's side closes.
  func closable(_ order: Order) -> Quantity {
    let held = state.position(order.account, order.instrument).quantity
    return max(0, order.side == .buy ? -held : held)
  }

  func isCovered(_ account: AccountID) -> Bool { requirement(portfolio(account)).excess >= 0 }

  /// Returns the lots that traded. If none did, the maker's order has gone or the taker has failed.
  mutating func meet(_ taker: inout Order, _ maker: Order, upTo most: Quantity, at price: Price, as role: Party.Role)
    -> Quantity
  {
    let lots = tradable(maker, most)
    guard lots > 0, mayFill([maker.part(lots, at: price)], by: taker.part(lots, at: price), as: role) else { return 0 }
    takeFromBook(maker, lots)
    let trade = exchange(
      Deal(
        instrument: maker.instrument, price: price, lots: lots, side: taker.side, taker: taker.account,
        maker: maker.account, takerOrder: taker.id, makerOrder: maker.id,
        waivesTakerFee: role == .forced))
    taker.remaining -= lots
    state.emit(.trade(trade))
    state.outcome.fills.append(report(trade))
    countFill(maker, lots)
    return lots
  }

  /// Lots of a resting order trade. The next slice of an iceberg goes to the end of the queue; in an auction all of it trades at
  /// its place (I2).
  mutating func takeFromBook(_ order: Order, _ lots: Quantity, isAuction: Bool = false) {
    var rest = order
    rest.remaining -= lots
    if isAuction {
      rest.slice = min(rest.slice, rest.remaining)
    } else if rest.display > 0, rest.remaining > 0 {
      rest.slice -= lots
      if rest.slice <= 0 {
        rest.slice = min(rest.display, rest.remaining)
        rest.priority = state.nextOrder
        state.nextOrder += 1
      }
    }
    state.orders[order.id] = rest.remaining > 0 ? rest : nil
    emitBook(order)
    followFill(order.id, lots)
  }

  func report(_ trade: TradeEvent) -> FillOutcome {
    FillOutcome(
      order: trade.takerOrder, trade: trade.trade, instrument: trade.instrument, side: trade.takerSide,
      price: trade.price, quantity: trade.quantity, fee: trade.takerFee, makerOrder: trade.makerOrder,
      maker: trade.maker)
  }

  /// Money, positions and fees of a trade.
  mutating func exchange(_ deal: Deal) -> TradeEvent {
    let (id, lots) = (deal.instrument, deal.lots)
    let premium = deal.price / 1_000 * lots
    let number = state.nextTrade
    var trade = TradeEvent(
      trade: number, instrument: id, price: deal.price, quantity: lots, takerSide: deal.side, taker: deal.taker,
      maker: deal.maker, takerOrder: deal.takerOrder, makerOrder: deal.makerOrder, takerFee: 0, makerFee: 0)
    guard let terms = Terms(id) else { return trade }
    let (takerRates, makerRates) = (rates(deal.taker), rates(deal.maker))
    trade.takerFee = fee(terms, deal.isAuction ? max(0, takerRates.maker) : takerRates.taker, lots, premium)
    trade.makerFee = fee(terms, deal.isAuction ? max(0, makerRates.maker) : makerRates.maker, lots, premium)
    if deal.waivesTakerFee { (trade.takerFee, trade.makerFee) = (0, max(0, trade.makerFee)) }
    for party in [deal.taker, deal.maker] where !deal.isAuction { countTurnover(party, terms, lots, premium) }
    let (buyer, seller) = deal.side == .buy ? (deal.taker, deal.maker) : (deal.maker, deal.taker)
    countInStep(id, lots, at: deal.price / 1_000, buyer: buyer, seller: seller)
    if terms.kind != .future { state.move(premium, from: buyer, to: seller) }
    let sign: Int64 = deal.side == .buy ? 1 : -1
    let booked = premium - lots * funded(id)
    self.trade(deal.taker, id, terms, sign * lots, sign * booked)
    self.trade(deal.maker, id, terms, -sign * lots, -sign * booked)
    noteMove(of: sign * lots, id, to: deal.taker)
    noteMove(of: -sign * lots, id, to: deal.maker)
    state.move(trade.takerFee, from: deal.taker, to: SystemAccount.fees.id)
    state.move(trade.makerFee, from: deal.maker, to: SystemAccount.fees.id)
    state.nextTrade += 1
    state.volume += UInt64(lots)
    state.turnover += UInt64(premium / 1_000_000)
    state.instruments[id]?.volume += lots
    state.instruments[id]?.lastPrice = deal.price
    return trade
  }

  /// Rule 16: fees are rounded up, rebates down.
  func fee(_ terms: Terms, _ rate: Int64, _ lots: Quantity, _ premium: Amount) -> Amount {
    let exact = Int128(index(terms.underlying)) * Int128(lots) * Int128(rate)
    let whole = exact < 0 ? -(-exact / 1_000_000_000) : (exact + 999_999_999) / 1_000_000_000
    let cap = Int128(premium) * Int128(inForce.fees.premiumCap) / 1_000_000
    return Int64(clamping: terms.kind == .future ? whole : max(-cap, min(whole, cap)))
  }

  /// The day of market time.
  private var today: Int64 { marketTime(state.timestamp) / 86_400 / Self.second }

  /// F1, outside auctions: contracts times index; of an option no more than the premium's cap leaves a fee for.
  private mutating func countTurnover(_ account: AccountID, _ terms: Terms, _ lots: Quantity, _ premium: Amount) {
    guard !inForce.fees.tiers.isEmpty else { return }
    var amount = Int128(index(terms.underlying)) * Int128(lots) / 1_000
    let (cap, taker) = (Int128(inForce.fees.premiumCap), Int128(inForce.fees.taker))
    if terms.kind != .future, taker > 0 { amount = min(amount, Int128(premium) * cap / taker) }
    // A window that grows later does not bring back what it had dropped.
    if state.turnovers[owner(account)]?[today] == nil {
      state.turnovers[owner(account)] = state.turnovers[owner(account)]?.filter { $0.key >= today - inForce.fees.days }
    }
    state.turnovers[owner(account), default: [:]][today, default: 0] += amount
  }

  /// F1: what the owner turned over in the days before today that count.
  func turnover(_ account: AccountID) -> Int128 {
    let days = state.turnovers[owner(account)] ?? [:]
    return days.reduce(0) { $1.key < today && $1.key >= today - inForce.fees.days ? $0 + $1.value : $0 }
  }

  func rates(_ account: AccountID) -> FeeRates {
    let reached = inForce.fees.tiers.last { Int128($0.turnover) <= turnover(account) }
    return reached?.rates ?? FeeRates(taker: inForce.fees.taker, maker: inForce.fees.maker)
  }

  /// The position takes `lots` for `value`. What it closes takes its share of the entry value along, cut towards zero;
  /// a future is paid what that share gained.
  mutating func trade(
    _ account: AccountID, _ id: InstrumentID, _ terms: Terms, _ lots: Quantity, _ value: Amount
  ) {
    var position = state.position(account, id)
    let isClosing = position.quantity.signum() == -lots.signum()
    let closed = isClosing ? min(abs(position.quantity), abs(lots)) : 0
    if closed > 0 {
      let old = Int64(Int128(position.entry) * Int128(closed) / Int128(abs(position.quantity)))
      let new = Int64(Int128(value) * Int128(closed) / Int128(abs(lots)))
      position.entry += value - new - old
      if terms.kind == .future, old + new != 0 {
        state.move(-(old + new), from: SystemAccount.variation.id, to: account)
        state.emit(.gainPaid(account: account, instrument: id, amount: -(old + new)))
      }
    } else {
      position.entry += value
    }
    position.quantity += lots
    set(position, account, id)
  }

  mutating func set(_ position: Position, _ account: AccountID, _ id: InstrumentID) {
    state.positions[account, default: [:]][id] = position.quantity == 0 ? nil : position
  }
}
