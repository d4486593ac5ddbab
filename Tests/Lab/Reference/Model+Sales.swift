// Forced sales to the book, the backstop or a bidder: STOP-4, STOP-5, STOP-7 and STOP-11.

import Clearing
import Primitives

/// One account's sale in one turn.
struct Sale {
  enum Cause: Equatable {
    case gradual, stop, victim
    case debt(Int128)
  }

  let firm: Firm
  let cause: Cause
  let margin: Int128
  /// What freeing all of the margin may cost, without the liquidation fee and with it.
  let offer: Int128
  let limit: Int128
  var spent: Int128 = 0
  var gained: Int128 = 0
  /// STOP-16: what the repairs' limit has left for a victim whose repair waits.
  var costMax: Int128 = .max

  func part(of whole: Int128, freeing freed: Int128) -> Int128 {
    min(max(0, limit - spent), whole * freed / max(1, margin))
  }
}

extension Model {
  private var rules: LiquidationParameters { inForce.liquidation }

  func lot(_ id: InstrumentID) -> Quantity { state.instruments[id]?.lot ?? 1 }

  private func size(_ id: InstrumentID, _ sale: Sale) -> Quantity { abs(state.position(sale.firm.id, id).quantity) }

  /// STOP-4, STOP-11
  func sale(_ firm: Firm, _ cause: Sale.Cause, costMax: Int128 = .max) -> Sale {
    let margin = cover(firm).maintenance
    let limit: Int128 =
      switch cause {
      case .gradual, .stop: min(means(firm), margin * Int128(min(300_000, rules.discountEnd)) / Self.million)
      case .victim: min(means(firm), margin / 100, costMax)
      case .debt(let debt):
        min(max(debt, margin / 100), margin / 10, max(0, Int128(funds) - state.recovered))
      }
    let rising = margin * discount(after: state.liquidations[firm.id]?.turns ?? 0) / Self.million
    let offer = cause == .gradual ? min(limit, rising) : limit
    return Sale(firm: firm, cause: cause, margin: margin, offer: offer, limit: limit, costMax: costMax)
  }

  /// The share of every position, in millionths, whose transfer for its part of `whole` ends the shortfall.
  private func curingShare(_ sale: Sale, paying whole: Int128) -> Int128 {
    let now = cover(sale.firm)
    let (missing, kept) = (shortfall(sale.firm, now), now.equity - sale.part(of: whole, freeing: now.maintenance))
    guard kept > 0, !owesWaterfall(sale.firm.id) else { return Self.million }
    return (missing * Self.million + missing + kept - 1) / (missing + kept)
  }

  private func lots(_ share: Int128, of id: InstrumentID, _ sale: Sale) -> Quantity {
    wholeLots(up6(Int128(size(id, sale)) * share), id, size(id, sale))
  }

  private mutating func give(_ lots: Quantity, of id: InstrumentID, _ sale: Sale, to taker: AccountID) -> Bool {
    lots == 0 || handOver(id, state.position(sale.firm.id, id).quantity.signum() * lots, from: sale.firm.id, to: taker)
  }

  // MARK: Single legs

  /// The shortfall and the fee after closing so many lots, at a price or else for nothing. Nil if that costs too much.
  private func outcome(_ lots: Quantity, of id: InstrumentID, at price: Price?, _ sale: Sale, from now: Cover)
    -> (shortfall: Int128, fee: Int128)?
  {
    let order = closing(lots, of: id, sale.firm.id).part(lots, at: price)
    let after = lots == 0 ? now : cover(sale.firm, after: order)
    guard let price else { return (shortfall(sale.firm, after), 0) }
    let (freed, cost) = (now.maintenance - after.maintenance, -edge(order))
    guard freed >= 0, cost <= sale.part(of: sale.offer, freeing: freed) else { return nil }
    var fee = liquidationFee(id, Int128(lots), premium: Int128(price / 1_000) * Int128(lots))
    fee = min(fee, sale.part(of: sale.limit, freeing: freed) - max(0, cost))
    if ![.gradual, .stop].contains(sale.cause) || !hasRoom(SystemAccount.insurance.id) { fee = 0 }
    return (shortfall(sale.firm, after.paying(cost + fee)), fee)
  }

  /// The most lots of which the last still lowers the shortfall.
  func usefulLots(of id: InstrumentID, upTo most: Quantity, at price: Price?, _ sale: Sale) -> Quantity {
    let now = cover(sale.firm)
    func left(_ steps: Int64) -> Int128 {
      outcome(steps * lot(id), of: id, at: price, sale, from: now)?.shortfall ?? .max
    }
    func isUseful(_ steps: Int64) -> Bool { left(steps) < left(steps - 1) }
    return most >= lot(id) && isUseful(1) ? Self.last(from: 1, to: most / lot(id), where: isUseful) * lot(id) : 0
  }

  /// The end if it holds there, and otherwise by bisection.
  static func last(from start: Int64, to end: Int64, where holds: (Int64) -> Bool) -> Int64 {
    var (low, high) = (holds(end) ? end : start, end)
    while case let middle = (low + high) / 2, middle > low {
      if holds(middle) { low = middle } else { high = middle }
    }
    return low
  }

  /// Those whose first lot lowers the shortfall, the most effective first.
  func usefulLegs(_ sale: Sale, onBook: Bool) -> [InstrumentID] {
    let now = cover(sale.firm)
    var legs: [(change: Int128, id: InstrumentID)] = []
    for id in closable(sale.firm) where size(id, sale) > 0 && shortfall(sale.firm, now) > 0 {
      let price = onBook ? bestFill(id, sale)?.price : nil
      guard price != nil || !onBook, let after = outcome(lot(id), of: id, at: price, sale, from: now) else { continue }
      let change = after.shortfall - shortfall(sale.firm, now)
      if change < 0 { legs.append((change / Int128(lot(id)), id)) }
    }
    return legs.sorted { $0 < $1 }.map(\.id)
  }

  /// What the best order would close, within the band and in an auction at no more than the mark.
  private func bestFill(_ id: InstrumentID, _ sale: Sale) -> Order? {
    bestFill(for: closing(size(id, sale), of: id, sale.firm.id), isUrgent: sale.cause != .gradual)
  }

  /// The same for any order at the mark.
  func bestFill(for order: Order, isUrgent: Bool) -> Order? {
    let id = order.instrument
    guard order.remaining > 0, let phase = state.instruments[id]?.state, hasRoom(order.account), houseHasRoom,
      isUrgent ? phase.isTrading : phase == .open || phase == .reduceOnly, !isHalted(id.underlying),
      let best = state.best(id, against: order.side)
    else { return nil }
    let (sign, width) = (best.lots.signum(), bandWidth(id) ?? Self.maxPrice)
    var gain = min(sign * (best.price - order.price), width / 1_000 * 1_000)
    if phase == .auction { gain = min(gain, 0) }
    let least = isRestricted(id.underlying) ? 0 : -width
    return gain < least ? nil : order.part(min(order.remaining, best.shown), at: order.price + sign * gain)
  }

  /// Returns the lots that traded. If none did, the best order has left the book.
  mutating func force(_ fill: Order, _ sale: inout Sale) -> Quantity {
    guard let maker = state.best(fill.instrument, against: fill.side) else { return 0 }
    var taker = fill
    taker.id = state.nextOrder
    state.nextOrder += 1
    if owner(maker.account) == owner(taker.account) {
      remove(maker, .selfTrade)
      return 0
    }
    let lots = meet(&taker, maker, upTo: fill.remaining, at: fill.price, as: .forced)
    sale.spent += max(0, -edge(fill.part(lots)))
    sale.gained += max(0, edge(fill.part(lots)))
    return lots
  }

  mutating func sellOnBook(_ sale: inout Sale) {
    for _ in 0..<(sale.cause == .gradual ? 1 : 4) {
      for id in usefulLegs(sale, onBook: true) {
        var left = sale.cause == .gradual ? sliceLots(id, size(id, sale)) : .max
        while let best = bestFill(id, sale),
          case let lots = usefulLots(of: id, upTo: min(left, best.remaining), at: best.price, sale), lots > 0,
          let whole = outcome(lots, of: id, at: best.price, sale, from: cover(sale.firm))?.fee
        {
          let sold = force(best.part(lots), &sale)
          let fee = whole * Int128(sold) / Int128(lots)
          pay(fee, from: sale.firm.id, to: SystemAccount.insurance.id)
          sale.spent += fee
          left -= sold
        }
      }
    }
  }

  // MARK: Packages

  /// Offers the book a package that ends the shortfall. Its fills stand if they are affordable together. Returns what is left.
  mutating func sellPackage(_ sale: inout Sale, isWhole: Bool) -> [(id: InstrumentID, lots: Quantity)] {
    let (firm, nobody) = (sale.firm, SystemAccount.rounding.id)
    var trial = self
    for _ in 0..<4 where !isWhole || awaitsSmile(firm) {
      for id in trial.usefulLegs(sale, onBook: false) {
        _ = trial.give(trial.usefulLots(of: id, upTo: trial.size(id, sale), at: nil, sale), of: id, sale, to: nobody)
      }
    }
    var share = isWhole ? Self.million : trial.shortfall(firm) > 0 ? trial.curingShare(sale, paying: 0) : 0
    // STOP-12: beside an option that has to wait, only single legs are closed.
    if awaitsSmile(firm) { share = 0 }
    for id in firm.usable { _ = trial.give(trial.lots(share, of: id, sale), of: id, sale, to: nobody) }
    var package = firm.usable.map { (id: $0, lots: size($0, sale) - trial.size($0, sale)) }
    let allowed = sale.part(of: sale.offer, freeing: max(0, cover(firm).maintenance - trial.cover(firm).maintenance))
    let risks = firm.usable.map { Int128((state.values[$0]?.changes ?? []).map(abs).reduce(1, max)) }
    let risk: Int128 = zip(package, risks).reduce(0) { $0 + Int128($1.0.lots) * $1.1 }
    let before = (state: state, sale: sale, package: package, margin: cover(firm).maintenance)
    for (index, id) in firm.usable.enumerated() {
      while package[index].lots > 0, let best = bestFill(id, sale),
        -edge(best.part(1)) * risk <= allowed * risks[index]
      {
        package[index].lots -= force(best.part(min(package[index].lots, best.remaining)), &sale)
      }
    }
    let affordable = before.sale.part(of: sale.offer, freeing: max(0, before.margin - cover(firm).maintenance))
    if sale.spent - before.sale.spent > affordable {
      (state, sale, package) = (before.state, before.sale, before.package)
    }
    return package
  }

  /// Just before a tear-up, at the account's present share of equity. Returns the lots that are left.
  mutating func sellLast(_ lots: Quantity, of id: InstrumentID, _ sale: inout Sale) -> Quantity {
    var left = lots
    while left > 0, let best = bestFill(id, sale) {
      let own = self.sale(sale.firm, sale.cause == .victim ? .victim : .stop)
      let funded: Sale? = if case .debt = sale.cause { sale } else { nil }
      let rate = sale.cause == .victim ? 10_000 : min(300_000, rules.discountEnd)
      let ceiling = min(sale.margin * Int128(rate) / Self.million, sale.costMax)
      let (margin, unspent) = (own.margin, ceiling - sale.spent + sale.gained)
      let steps = Self.last(from: 0, to: min(left, best.remaining) / lot(id)) {
        let fill = best.part($0 * lot(id))
        let freed = max(0, margin - cover(own.firm, after: fill).maintenance)
        let budget = funded.map { $0.part(of: $0.offer, freeing: freed) } ?? 0
        return -edge(fill) <= max(budget, min(unspent, own.part(of: own.offer, freeing: freed)))
      }
      guard steps > 0 else { break }
      left -= force(best.part(steps * lot(id)), &sale)
    }
    return left
  }

  // MARK: STOP-7

  mutating func callBackstop(_ sale: inout Sale) {
    guard sale.offer > 0 else { return }
    let providers = providers(but: sale.firm.id)
    var left = providers.reduce(0) { $0 + $1.capacity }
    for (provider, capacity) in providers where shortfall(sale.firm) > 0 {
      let wanted = (curingShare(sale, paying: sale.offer) * capacity + left - 1) / left
      let (most, saved) = (capacity * Self.million / max(1, cover(sale.firm).maintenance), state)
      do { sale.spent += try takeOver(wanted, atMost: most, sale, by: provider, leastReward: 0) } catch {
        state = saved
      }
      left -= capacity
    }
  }

  mutating func takeOver(_ bid: LiquidationBid, by bidder: AccountID) throws(Rejection) {
    let sale = sale(outsideGraces(firm(bid.account)), .gradual)
    let isPriced = !sale.firm.usable.isEmpty && !awaitsSmile(sale.firm)
    guard isPriced, held(by: bidder).positions.keys.allSatisfy(hasFreshPrice) else {
      throw Rejection(.stalePrice)
    }
    guard shortfall(sale.firm) > 0 else { throw Rejection(.notInLiquidation) }
    guard sale.offer >= bid.leastReward else { throw Rejection(.badPrice) }
    let share = min(Int128(bid.share), curingShare(sale, paying: sale.offer))
    guard requirement(portfolio(bidder)).baseExcess >= sale.margin * share / Self.million else {
      throw Rejection(.insufficientMargin)
    }
    _ = try takeOver(share, atMost: Self.million, sale, by: bidder, leastReward: bid.leastReward)
  }

  /// `share` is rounded up to whole lots, and `most` down. Returns the reward.
  private mutating func takeOver(
    _ share: Int128, atMost most: Int128, _ sale: Sale, by taker: AccountID, leastReward: Amount
  )
    throws(Rejection) -> Int128
  {
    let (old, parties) = (cover(sale.firm), [party(sale.firm.id, .forced), party(taker, .covered)])
    guard !transferable(sale.firm).isEmpty else { throw Rejection(.instrumentNotOpen) }
    for id in transferable(sale.firm) {
      try requireMayHold(id, taker)
      let cap = Int64(clamping: Int128(size(id, sale)) * most / Self.million) / lot(id) * lot(id)
      let lots = min(lots(share, of: id, sale), cap)
      guard gross(portfolio(taker)) + lots <= 1_000_000_000, give(lots, of: id, sale, to: taker) else {
        throw Rejection(.tooLarge)
      }
    }
    let new = cover(sale.firm)
    let reward = sale.part(of: sale.offer, freeing: old.maintenance - new.maintenance)
    guard new.maintenance < old.maintenance, sale.cause != .gradual || new.paying(reward).isNoWorse(than: old) else {
      throw Rejection(.badQuantity)
    }
    guard reward >= leastReward else { throw Rejection(.badPrice) }
    pay(reward, from: sale.firm.id, to: taker)
    try require(parties)
    return reward
  }
}
