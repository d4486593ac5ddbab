// States of instruments, bands and call auctions: rules PHASE-1 to PHASE-5 and B1 to B3.

package import Clearing
import Governance
package import Primitives

extension Model {
  // MARK: Bands

  /// The larger of two shares, of the mark and of the index; for an option what so many points change it by, and at least a tick.
  /// Nil where there is none.
  private func width(
    _ id: InstrumentID, _ ofMark: Int64, _ ofIndex: Int64, _ ofVolatility: Int64
  ) -> (mark: Price, width: Price)? {
    guard let value = value(of: id) else { return nil }
    let mark = value.mark * 1_000
    if ofVolatility > 0, let terms = Terms(id), terms.kind != .future {
      let width = Int128(value.point) * 1_000 * Int128(ofVolatility) / 10_000
      return (mark, max(state.instruments[id]?.tick ?? 1, Int64(clamping: min(width, Int128(Self.maxPrice)))))
    }
    guard ofMark > 0 || ofIndex > 0 else { return nil }
    let width = max(Int128(abs(mark)) * Int128(ofMark), Int128(index(underlying(id))) * Int128(ofIndex)) / 1_000_000
    let whole = min(width, Int128(Self.maxPrice))
    // MARK-1: it narrows with the part of the settlement price that is open, but not below a tick.
    let open = whole * (state.sources[id]?.expectation?.open ?? 1_000_000) / 1_000_000
    return (mark, Int64(min(whole, max(open, Int128(state.instruments[id]?.tick ?? 1)))))
  }

  /// With BAND-1.
  private func bounds(
    _ id: InstrumentID, _ ofMark: Int64, _ ofIndex: Int64, _ ofVolatility: Int64
  ) -> (low: Price, high: Price)? {
    guard let (mark, width) = width(id, ofMark, ofIndex, ofVolatility) else { return nil }
    guard min(ofVolatility, ofIndex) > 0, [.call, .put].contains(Terms(id)?.kind) else {
      return (mark - width, mark + width)
    }
    let move = Int128(index(underlying(id))) * Int128(ofIndex)
    let delta = Int128(abs(value(of: id)?.delta ?? 0))
    let shares: [Int128] = [Int128(mark) * Int128(ofMark), move / 100, move * delta / 10 / Self.million]
    let widths = shares.map { min(Price($0 / Self.million), Self.maxPrice) } + [state.instruments[id]?.tick ?? 1]
    let below = Price(Int128(mark) * Int128(width) / Int128(mark + width))
    return (mark - widths.reduce(below, max), mark + widths.reduce(width, max))
  }

  func band(_ id: InstrumentID) -> (low: Price, high: Price)? {
    bounds(id, inForce.trading.bandOfMark, inForce.trading.bandOfIndex, inForce.trading.bandOfVolatility)
  }

  /// B1.
  func isWithinLimit(_ order: PlaceOrder) -> Bool {
    let rules = inForce.trading
    let found = bounds(order.instrument, rules.limitOfMark, rules.limitOfIndex, rules.limitOfVolatility)
    guard let (low, high) = found else { return true }
    return order.side == .buy ? order.price <= high : order.price >= low
  }

  /// B2.
  func isInBand(_ id: InstrumentID, _ price: Price) -> Bool {
    band(id).map { $0.low <= price && price <= $0.high } ?? true
  }

  /// Of a forced sale.
  func bandWidth(_ id: InstrumentID) -> Price? {
    let rules = inForce.trading
    let general = rules.bandOfIndex > 0 ? width(id, rules.bandOfMark, rules.bandOfIndex, 0)?.width : nil
    return band(id).map { max($0.high - Price(mark(id)) * 1_000, general ?? 0) }
  }

  package var hasBand: Bool {
    inForce.trading.bandOfMark > 0 || inForce.trading.bandOfIndex > 0 || inForce.trading.bandOfVolatility > 0
  }

  /// Least and highest price that are in the band, in thousandths of a USD.
  package func tradable(_ id: InstrumentID) -> (Price, Price) {
    let highest = Self.maxPrice / 1_000
    guard let (low, high) = band(id) else { return (0, highest) }
    return ((max(0, low) + 999) / 1_000, min(highest, high / 1_000))
  }

  /// AUCTION-1.
  package func isCoolingDown(_ id: InstrumentID) -> Bool { state.timestamp < state.cooldowns[id] ?? .min }

  /// AUCTION-1: in a cooldown, an order beyond the band that gives more than the mark goes when it is met. REDUCE-1: it
  /// always does for an ioc or fok exit.
  func yieldsBeyondBand(_ order: Order, to taker: Order) -> Bool {
    let isImmediateExit = taker.reduceOnly && [.ioc, .fok].contains(taker.timeInForce)
    guard isImmediateExit || isCoolingDown(order.instrument), let mark = value(of: order.instrument)?.mark else {
      return false
    }
    return (order.price > mark * 1_000) == (order.side == .buy)
  }

  // MARK: Begin

  mutating func callAuction(_ id: InstrumentID, _ reason: AuctionReason, lasting span: Timestamp?) {
    let until = span.map { state.timestamp + $0 } ?? .max
    state.instruments[id]?.state = .auction
    state.auctions[id] = Auction(reason: reason, until: until)
    state.emit(.auctionCalled(id, reason, until: until))
  }

  private func isFresh(_ id: InstrumentID) -> Bool { priceAge(id).map { $0 <= 3 * Self.second } ?? false }

  /// PHASE-3: by the bytes of their numbers, the lowest of which is first.
  private var auctionsInOrder: [InstrumentID] {
    state.auctions.keys.sorted { $0.raw.byteSwapped < $1.raw.byteSwapped }
  }

  /// PHASE-4: new instruments, with their first fresh mark.
  mutating func openPending() {
    for id in auctionsInOrder
    where state.instruments[id]?.state == .pending && state.values[id] != nil && isFresh(id) && !isHalted(id.underlying)
    {
      callAuction(id, .opening, lasting: inForce.trading.openingAuction)
    }
  }

  /// PHASE-4: what stands on the feed.
  mutating func callAfterOutage(of series: Series) {
    guard inForce.trading.outageAuction > 0, !isHalted(series.underlying) else { return }
    let ids = state.instruments.filter { $0.value.state == .open }.keys.filter {
      guard let terms = Terms($0) else { return false }
      return series.expiry == 0 ? terms.underlying == series.underlying : terms.series == series
    }
    for id in ids.sorted(by: { ($0.expiry, $0) < ($1.expiry, $1) }) {
      callAuction(id, .outage, lasting: inForce.trading.outageAuction)
    }
  }

  /// PHASE-5.
  mutating func setState(_ id: InstrumentID, _ new: InstrumentState) throws(Rejection) {
    guard let old = state.instruments[id]?.state else { throw Rejection(.unknownInstrument) }
    guard !old.isOver, !new.isOver, state.combos[id] == nil else { throw Rejection(.instrumentNotOpen) }
    guard old != new else { return }
    let (bid, ask) = (state.best(id, against: .sell), state.best(id, against: .buy))
    let isCrossed = bid.map { bid in ask.map { bid.price >= $0.price } ?? false } ?? false
    let resumes = inForce.trading.outageAuction > 0 && (old == .halted || old == .pending)
    switch new {
    case .auction: callAuction(id, .called, lasting: nil)
    case .open where old == .auction: state.auctions[id]?.until = state.timestamp
    case .open where isCrossed || resumes: callAuction(id, .called, lasting: inForce.trading.outageAuction)
    case .postOnly where isCrossed, .reduceOnly where isCrossed: throw Rejection(.instrumentNotOpen)
    default:
      if [.open, .postOnly, .reduceOnly].contains(new) { removeAuctionOnly(id) }
      state.auctions[id] = nil
      state.instruments[id]?.state = new
      state.emit(.stateChanged(id, new))
    }
  }

  // MARK: End

  /// PHASE-3.
  mutating func endAuctions() {
    for id in auctionsInOrder {
      guard let auction = state.auctions[id], auction.until <= state.timestamp, isFresh(id), mayChangeHands(id),
        !isHalted(id.underlying)
      else { continue }
      for _ in 0..<8 {
        dropUnable(id)
        guard let price = callPrice(id) else { break }
        let lots = trade(id, at: price)
        state.emit(.auctionEnded(id, price: price, quantity: lots))
      }
      while let (bid, ask) = crossing(id, at: nil) {
        remove(bid.priority > ask.priority ? bid : ask, .limit)
      }
      removeAuctionOnly(id)
      state.auctions[id] = nil
      state.instruments[id]?.state = .open
      state.emit(.stateChanged(id, .open))
      if auction.reason == .volatility {
        state.cooldowns[id] = state.timestamp + parameter(.auctionCooldownFactor) * inForce.trading.volatilityAuction
      }
    }
  }

  private mutating func removeAuctionOnly(_ id: InstrumentID) {
    let orders = state.orders.values.filter { $0.instrument == id && $0.timeInForce == .auctionOnly }
    for order in orders.sorted(by: { $0.id < $1.id }) { remove(order, .timeInForce) }
  }

  /// The best orders of both sides, if they can trade, or can at this price.
  private func crossing(_ id: InstrumentID, at price: Price?) -> (bid: Order, ask: Order)? {
    guard let bid = state.best(id, against: .sell), let ask = state.best(id, against: .buy),
      bid.price >= price ?? ask.price, ask.price <= price ?? bid.price
    else { return nil }
    return (bid, ask)
  }

  /// Orders that cross and could trade at no price.
  private mutating func dropUnable(_ id: InstrumentID) {
    guard let (bid, ask) = crossing(id, at: nil) else { return }
    let orders = state.orders.values.filter {
      $0.instrument == id && ($0.side == .buy ? $0.price >= ask.price : $0.price <= bid.price)
    }
    for order in orders.sorted(by: { $0.priority < $1.priority }) where closable(order) == 0 {
      if order.reduceOnly || isRestricted(order.instrument.underlying) {
        remove(order, .reduceOnly)
      } else if !isCovered(order.account) {
        remove(order, .margin)
      }
    }
  }

  /// PHASE-2: what trades and what is left over changes only at the prices of orders, so these and their neighbours are
  /// all that has to be looked at, beside the mark.
  private func callPrice(_ id: InstrumentID) -> Price? {
    guard let (bid, ask) = crossing(id, at: nil) else { return nil }
    let tick = state.instruments[id]?.tick ?? 1
    let orders = state.orders.values.filter { $0.instrument == id }
    func wanted(_ price: Price) -> Quantity {
      orders.filter { $0.side == .buy && $0.price >= price }.reduce(0) { $0 + $1.remaining }
    }
    func given(_ price: Price) -> Quantity {
      orders.filter { $0.side == .sell && $0.price <= price }.reduce(0) { $0 + $1.remaining }
    }
    let mark = (state.values[id]?.mark ?? 0) * 1_000 / tick * tick
    let prices = Set(orders.flatMap { [$0.price - tick, $0.price, $0.price + tick] } + [mark])
      .filter { (ask.price...bid.price).contains($0) }
    let most = prices.map { min(wanted($0), given($0)) }.max() ?? 0
    let good = prices.filter { min(wanted($0), given($0)) == most }
    let least = good.map { abs(wanted($0) - given($0)) }.min()
    let best = good.filter { abs(wanted($0) - given($0)) == least }
    if best.allSatisfy({ wanted($0) > given($0) }) { return best.max() }
    if best.allSatisfy({ wanted($0) < given($0) }) { return best.min() }
    return best.min { (abs($0 - mark), $0) < (abs($1 - mark), $1) }
  }

  /// Better prices first, then earlier orders. The lots that traded.
  private mutating func trade(_ id: InstrumentID, at price: Price) -> Quantity {
    var traded: Quantity = 0
    while let (bid, ask) = crossing(id, at: price), houseHasRoom {
      let (older, younger) = bid.priority < ask.priority ? (bid, ask) : (ask, bid)
      if owner(bid.account) == owner(ask.account) {
        preventSelfTrade(older, younger)
        continue
      }
      // What the seller may not give the buyer may be unable to take less of.
      let most = tradable(bid, min(bid.remaining, ask.remaining))
      let lots = most > 0 ? tradable(ask, most) : 0
      guard lots > 0, lots == most || tradable(bid, lots) == lots else { continue }
      guard mayFill([bid.part(lots, at: price)], by: ask.part(lots, at: price), as: nil, isAuction: true) else {
        if state.takerFailure != nil { remove(ask, .margin) }
        continue
      }
      takeFromBook(bid, lots, isAuction: true)
      takeFromBook(ask, lots, isAuction: true)
      let trade = exchange(
        Deal(
          instrument: id, price: price, lots: lots, side: younger.side, taker: younger.account, maker: older.account,
          takerOrder: younger.id, makerOrder: older.id, isAuction: true))
      state.emit(.trade(trade))
      for order in [bid, ask] { countFill(order, lots) }
      traded += lots
    }
    return traded
  }

  /// The younger order's rule counts.
  private mutating func preventSelfTrade(_ older: Order, _ younger: Order) {
    if younger.selfTrade == .decrement {
      let lots = min(older.remaining, younger.remaining)
      for order in [older, younger] {
        if lots < order.remaining { shrink(order, to: order.remaining - lots) } else { remove(order, .selfTrade) }
      }
      return
    }
    if younger.selfTrade != .cancelTaker { remove(older, .selfTrade) }
    if younger.selfTrade != .cancelMaker { remove(younger, .selfTrade) }
  }
}
