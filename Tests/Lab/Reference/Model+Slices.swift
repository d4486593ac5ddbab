// Slices of positions in liquidation, traded on the book: rules LIQ-4 and LIQ-5.

import Clearing
import Primitives

extension Model {
  /// An immediate order that closes a part of a position, the margin that it frees, and what it costs against the mark.
  private struct Slice {
    var order: Order
    var freed: Int128
    var cost: Int128
  }

  mutating func tradeSlices(_ id: AccountID) {
    let slices = worstPositions(id).compactMap { slice(id, $0) }.sorted { a, b in
      let (first, second) = (a.freed * b.cost, b.freed * a.cost)
      return first == second ? a.order.instrument < b.order.instrument : first > second
    }
    for slice in slices.prefix(4) where !isCured(requirement(portfolio(id))) {
      if boundsDefaults {
        if let again = self.slice(id, slice.order.instrument) { trade(again.order) }
      } else if freed(slice.order) != nil {
        trade(slice.order)
      }
    }
  }

  /// The sixteen that lose most in the worst scenario of all that the account holds in their underlying.
  private func worstPositions(_ id: AccountID) -> [InstrumentID] {
    var losses: [(change: Int128, id: InstrumentID)] = []
    for underlying in inForce.underlyings.indices {
      let here = (state.positions[id] ?? [:]).filter { self.underlying($0.key) == UInt8(underlying) }
      let all = scenarios(here)
      guard let worst = all.indices.min(by: { all[$0] < all[$1] }) else { continue }
      for (instrument, position) in here {
        guard tradesFreely(instrument), hasFreshPrice(instrument) else { continue }
        losses.append((scenarios([instrument: position])[worst], instrument))
      }
    }
    return losses.sorted { $0 < $1 }.prefix(16).map(\.id)
  }

  /// At the edge of the band, or if that does not help at the mark; nil if nobody offers it there.
  private func slice(_ account: AccountID, _ id: InstrumentID) -> Slice? {
    let rules = inForce.liquidation
    let (held, mark) = (state.position(account, id).quantity, (state.values[id]?.mark ?? 0) * 1_000)
    let side: Side = held > 0 ? .sell : .buy
    guard let best = state.best(id, against: side)?.price, let tick = state.instruments[id]?.tick else { return nil }
    let lots = sliceLots(id, held)
    let band = min(Int128(mark) * Int128(rules.bandOfMark), openIndex(id) * Int128(rules.bandOfIndex)) / Self.million
    let now = requirement(portfolio(account))
    let isFunded = boundsDefaults && now.equity < closeOutTerms(account, now).limit
    func affordable(_ lots: Quantity) -> (Quantity, Price) {
      (lots, Int64(self.affordable(closing(lots, of: id, account), band: band, isFunded: isFunded)))
    }
    var attempts = [(lots, Int64(band)), (lots, 0)]
    if boundsDefaults { attempts.insert(affordable(lots), at: 1) }
    if isExcused(account, now) { attempts.removeFirst() }
    if isFunded { attempts = [affordable(abs(held)), affordable(lots)] }
    for (lots, away) in attempts {
      let limit =
        side == .buy
        ? min(Self.maxPrice, mark + away) / tick * tick : max(tick, (mark - away + tick - 1) / tick * tick)
      var order = closing(lots, of: id, account)
      order.price = limit
      guard side == .buy ? best <= limit : best >= limit, let freed = freed(order, isFunded: isFunded) else { continue }
      let loss = max(0, side == .buy ? best - mark : mark - best) / 1_000
      return Slice(order: order, freed: freed, cost: max(1, Int128(loss) * Int128(lots)))
    }
    return nil
  }

  func sliceLots(_ id: InstrumentID, _ held: Quantity) -> Quantity {
    let part = Int128(abs(held)) * Int128(inForce.liquidation.sliceShare) / Self.million
    let amount = inForce.liquidation.sliceAmount / max(1, index(underlying(id)) / 1_000)
    return wholeLots(max(1, part, Int128(amount)), id, held)
  }

  /// LIQ-5.
  func liquidationFee(_ id: InstrumentID, _ lots: Int128, premium: Int128) -> Int128 {
    let fee = openIndex(id) * lots * Int128(inForce.liquidation.fee) / (1_000 * Self.million)
    return id.kind == .future ? fee : min(fee, premium * Int128(inForce.liquidation.feeCap) / Self.million)
  }

  /// An immediate order at the mark.
  func closing(_ lots: Quantity, of id: InstrumentID, _ account: AccountID) -> Order {
    Order(
      id: 0, account: account, instrument: id, side: state.position(account, id).quantity > 0 ? .sell : .buy,
      price: (state.values[id]?.mark ?? 0) * 1_000, quantity: lots, remaining: lots, priority: 0,
      timeInForce: .ioc, placed: state.timestamp, reduceOnly: false, postOnly: false, slides: false,
      selfTrade: .cancelMaker, label: 0, isQuote: false)
  }

  /// DEFAULT-2, DEFAULT-3, DEFAULT-8: how far from the mark the order's share of the budget, or of the equity, reaches.
  private func affordable(_ order: Order, band: Int128, isFunded: Bool) -> Int128 {
    let (now, freed) = (requirement(portfolio(order.account)), freed(order, isFunded: true) ?? 0)
    func share(_ amount: Int128) -> Int128 { amount * freed / max(1, now.maintenance) / Int128(order.quantity) }
    var fee = (Int128(index(underlying(order.instrument))) * Int128(inForce.fees.taker) + 999_999_999) / 1_000_000_000
    guard isFunded else {
      let means = isExcused(order.account, now) ? min(now.equity, now.maintenance / 100) : now.equity
      return min(band, 1_000 * (share(means) - fee))
    }
    if Terms(order.instrument)?.kind != .future {
      let premium = (Int128(order.price) + band) / 1_000
      fee = min(fee, (premium * Int128(inForce.fees.premiumCap) + 999_999) / Self.million)
    }
    let (offer, limit) = closeOutTerms(order.account, now)
    return min(band, 1_000 * min(share(max(offer, now.equity)), share(limit) - fee))
  }

  /// MARK-1: the part of the index that can still move the instrument.
  private func openIndex(_ id: InstrumentID) -> Int128 {
    Int128(index(underlying(id))) * (state.sources[id]?.expectation?.open ?? 1_000_000) / 1_000_000
  }

  /// So many lots of a position, up to whole lots of the instrument.
  func wholeLots(_ lots: Int128, _ id: InstrumentID, _ held: Quantity) -> Quantity {
    let lot = Int128(state.instruments[id]?.lot ?? 1)
    return Int64(min(Int128(abs(held)), (lots + lot - 1) / lot * lot))
  }

  /// By how much the order lowers the maintenance margin; nil if it does not, or makes the account worse by rule 24.
  private func freed(_ order: Order, isFunded: Bool = false) -> Int128? {
    let before = portfolio(order.account)
    let freed =
      requirement(before).maintenance - requirement(filled(before, order, order.remaining)).maintenance
    return freed > 0 && (isFunded || mayReduce(before, before, order, order.remaining)) ? freed : nil
  }

  private mutating func trade(_ slice: Order) {
    var order = slice
    (order.id, order.priority) = (state.nextOrder, state.nextOrder)
    state.nextOrder += 1
    state.outcome.fills = []
    let old = requirement(portfolio(order.account))
    _ = match(&order, as: .forced)
    state.sliced += state.outcome.fills
    let new = requirement(portfolio(order.account))
    state.closeOuts[order.account]?.slippage += max(0, min(0, old.equity) - new.equity)
    if isExcused(order.account, old) { return }
    let premium = state.outcome.fills.reduce(Int128(0)) { $0 + Int128($1.price / 1_000) * Int128($1.quantity) }
    var fee = liquidationFee(order.instrument, Int128(order.quantity - order.remaining), premium: premium)
    // DEFAULT-3.
    let kept = boundsDefaults ? min(new.maintenance, max(0, old.equity) * new.maintenance / old.maintenance) : 0
    fee = min(fee, new.equity - kept)
    if hasRoom(SystemAccount.insurance.id) { pay(fee, from: order.account, to: SystemAccount.insurance.id) }
  }
}
