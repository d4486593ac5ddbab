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
    for slice in slices.prefix(4) where !isCured(requirement(portfolio(id))) && freed(slice.order) != nil {
      trade(slice.order)
    }
  }

  /// The sixteen that lose most in the worst scenario of all that the account holds in their underlying.
  private func worstPositions(_ id: AccountID) -> [InstrumentID] {
    var losses: [(change: Int128, id: InstrumentID)] = []
    for underlying in genesis.underlyings.indices {
      let here = (state.positions[id] ?? [:]).filter { self.underlying($0.key) == UInt8(underlying) }
      let all = scenarios(here)
      guard let worst = all.indices.min(by: { all[$0] < all[$1] }) else { continue }
      for (instrument, position) in here {
        guard state.instruments[instrument]?.state == .open, hasFreshPrice(instrument) else { continue }
        losses.append((scenarios([instrument: position])[worst], instrument))
      }
    }
    return losses.sorted { $0 < $1 }.prefix(16).map(\.id)
  }

  /// At the edge of the band, or if that does not help at the mark; nil if nobody offers it there.
  private func slice(_ account: AccountID, _ id: InstrumentID) -> Slice? {
    let (rules, index) = (genesis.liquidation, Int128(index(underlying(id))))
    let (held, mark) = (state.position(account, id).quantity, (state.values[id]?.mark ?? 0) * 1_000)
    let side: Side = held > 0 ? .sell : .buy
    guard let best = state.best(id, against: side)?.price, let tick = state.instruments[id]?.tick else { return nil }
    let part = Int128(abs(held)) * Int128(rules.sliceShare) / Self.million
    let lots = wholeLots(max(1, part, Int128(rules.sliceAmount) / max(1, index / 1_000)), id, held)
    let band = min(Int128(mark) * Int128(rules.bandOfMark), openIndex(id) * Int128(rules.bandOfIndex)) / Self.million
    for away in [Int64(band), 0] {
      let limit =
        side == .buy
        ? min(Self.maxPrice, mark + away) / tick * tick : max(tick, (mark - away + tick - 1) / tick * tick)
      let order = Order(
        id: 0, account: account, instrument: id, side: side, price: limit, quantity: lots, remaining: lots, priority: 0,
        timeInForce: .ioc, placed: state.timestamp, reduceOnly: false, postOnly: false, slides: false,
        selfTrade: .cancelMaker, label: 0, isQuote: false)
      guard side == .buy ? best <= limit : best >= limit, let freed = freed(order) else { continue }
      let loss = max(0, side == .buy ? best - mark : mark - best) / 1_000
      return Slice(order: order, freed: freed, cost: max(1, Int128(loss) * Int128(lots)))
    }
    return nil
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
  private func freed(_ order: Order) -> Int128? {
    let before = portfolio(order.account)
    let freed =
      requirement(before).maintenance - requirement(filled(before, order, order.remaining)).maintenance
    return freed > 0 && mayReduce(before, before, order, order.remaining) ? freed : nil
  }

  private mutating func trade(_ slice: Order) {
    var order = slice
    (order.id, order.priority) = (state.nextOrder, state.nextOrder)
    state.nextOrder += 1
    state.outcome.fills = []
    _ = match(&order)
    // LIQ-5.
    let (rules, id) = (genesis.liquidation, order.instrument)
    let lots = Int128(order.quantity - order.remaining)
    var fee = openIndex(id) * lots * Int128(rules.fee) / (1_000 * Self.million)
    if Terms(id)?.kind != .future {
      let premium = state.outcome.fills.reduce(Int128(0)) { $0 + Int128($1.price / 1_000) * Int128($1.quantity) }
      fee = min(fee, premium * Int128(rules.feeCap) / Self.million)
    }
    fee = min(fee, requirement(portfolio(order.account)).equity)
    if hasRoom(SystemAccount.insurance.id) { pay(fee, from: order.account, to: SystemAccount.insurance.id) }
  }
}
