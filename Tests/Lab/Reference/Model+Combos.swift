// Combos: rules SPREAD-1 to SPREAD-7.

package import Clearing
package import Primitives

/// What the books of a combo's legs said.
private enum LegsAnswer: Equatable {
  case traded
  /// An order that may not trade has gone: ask again.
  case changed
  /// The combo's order ends, by its self-trade rule or by COVER-3.
  case stopped(CancelReason)
  /// All legs cannot be had.
  case nothing
}

/// An order for a leg, and what it gives at most.
package struct Most {
  var order: Order
  var lots: Quantity
}

extension Model {
  package func underlying(_ id: InstrumentID) -> UnderlyingID { UInt8(id.raw >> 56) }

  /// Whether the number is one of a combo, be there such a one or not.
  func isCombo(_ id: InstrumentID) -> Bool { id.raw >> 54 & 3 == 3 }

  /// Of a combo; a contract is its own leg.
  package func legs(_ id: InstrumentID) -> [ComboLeg] { state.combos[id]?.legs ?? [ComboLeg(instrument: id, ratio: 1)] }

  /// In one of it.
  func contracts(_ id: InstrumentID) -> Int64 { contracts(legs(id)) }

  func contracts(_ legs: [ComboLeg]) -> Int64 { legs.reduce(0) { $0 + abs($1.ratio) } }

  /// SPREAD-3: of a combo the sum of its legs'. Nil while one has no mark.
  package func value(of id: InstrumentID) -> Valuation? {
    guard let combo = state.combos[id] else { return state.values[id] }
    var sum = Valuation()
    for leg in combo.legs {
      guard let value = state.values[leg.instrument] else { return nil }
      sum.mark += leg.ratio * value.mark
      sum.delta += leg.ratio * value.delta
      sum.point += leg.ratio * value.point
      for slot in 0..<40 { sum.changes[slot] += leg.ratio * value.changes[slot] }
    }
    return sum
  }

  // MARK: SPREAD-1

  mutating func createCombo(_ legs: [ComboLeg], _ account: AccountID) throws(Rejection) {
    let lot = try lot(legs)
    guard !state.combos.values.contains(where: { $0.legs == legs }) else { throw Rejection(.alreadyListed) }
    let id = InstrumentID(raw: UInt64(underlying(legs[0].instrument)) << 56 | 3 << 54 | UInt64(state.nextCombo))
    state.nextCombo += 1
    let tick = legs.compactMap { state.instruments[$0.instrument]?.tick }.min() ?? 1
    state.combos[id] = Combo(legs: legs, used: state.timestamp, maker: owner(account))
    state.instruments[id] = Instrument(tick: tick, lot: lot)
    state.outcome.combos.append(id)
    state.emit(.comboCreated(id, legs))
  }

  /// The smallest quantity that is whole in every leg, if these make a combo.
  func lot(_ legs: [ComboLeg]) throws(Rejection) -> Quantity {
    func divisor(_ a: Int64, _ b: Int64) -> Int64 { b == 0 ? a : divisor(b, a % b) }
    let ids = legs.map(\.instrument)
    guard (2...8).contains(legs.count), ids == Set(ids).sorted(), !ids.contains(where: { isCombo($0) }),
      Set(ids.map { underlying($0) }).count == 1, legs.allSatisfy({ $0.ratio != 0 && (-10...10).contains($0.ratio) }),
      legs.reduce(0, { divisor($0, abs($1.ratio)) }) == 1, legs[0].ratio > 0,
      protocolRules.extendsCombos || legs.contains(where: { abs($0.ratio) == 1 })
    else { throw Rejection(.badTerms) }
    var lot: Quantity = 1
    for leg in legs {
      guard let instrument = state.instruments[leg.instrument], !instrument.state.isOver else {
        throw Rejection(.unknownInstrument)
      }
      let part = instrument.lot / divisor(instrument.lot, abs(leg.ratio))
      lot = lot / divisor(lot, part) * part
      guard lot <= Self.maxQuantity else { throw Rejection(.badTerms) }
    }
    return lot
  }

  /// SPREAD-6.
  mutating func retireCombos() {
    for (id, combo) in state.combos.sorted(by: { $0.key < $1.key }) {
      let orders = state.orders.values.filter { $0.instrument == id }.sorted { $0.id < $1.id }
      let isOver = combo.legs.contains { state.instruments[$0.instrument]?.state.isOver ?? true }
      guard isOver || orders.isEmpty && state.timestamp - combo.used > Self.hour else { continue }
      for order in orders { remove(order, .expiry) }
      state.combos[id] = nil
      state.instruments[id] = nil
      state.emit(.comboRetired(id))
    }
  }

  // MARK: SPREAD-2

  func checkTerms(_ order: PlaceOrder, _ combo: Combo) throws(Rejection) {
    guard areOpen(combo.legs) else { throw Rejection(.instrumentNotOpen) }
    guard (1...Self.maxQuantity / contracts(combo.legs)).contains(order.quantity) else { throw Rejection(.badQuantity) }
    let isPriced = value(of: order.instrument) != nil
    guard !isPriced || legPrices(combo.legs, order.price) != nil else { throw Rejection(.badPrice) }
  }

  private func areOpen(_ legs: [ComboLeg]) -> Bool {
    legs.allSatisfy { tradesFreely($0.instrument) }
  }

  // MARK: SPREAD-4

  /// Lets an order for a combo trade. Why it stopped, if what is left may not rest.
  mutating func matchCombo(_ taker: inout Order) -> CancelReason? {
    var (fills, most) = (0, [Most]())
    func isGood(_ price: Price) -> Bool { taker.side == .buy ? price <= taker.price : price >= taker.price }
    while taker.remaining > 0 {
      guard fills < 500, hasRoom(taker.account), houseHasRoom else { return .limit }
      let own = state.best(taker.instrument, against: taker.side).flatMap { isGood($0.price) ? $0 : nil }
      let implied = impliedPrice(taker.instrument, taker.side, most).flatMap { isGood($0) ? $0 : nil }
      if let implied, own.map({ taker.side == .buy ? implied < $0.price : implied > $0.price }) ?? true {
        let answer = takeLegs(&taker, &fills, &most)
        if case .stopped(let reason) = answer { return reason }
        if answer != .nothing { continue }
      }
      guard let own else { return nil }
      if owner(own.account) == owner(taker.account) {
        if let stop = preventSelfTrade(&taker, own) { return stop }
        continue
      }
      let lots = tradable(own, min(taker.remaining, own.remaining))
      guard lots > 0 else { continue }
      let legs = legs(taker.instrument)
      guard let prices = tradablePrices(legs, own.price) else {
        guard givesTooMuch(own) else { return .band }
        remove(own, .band)
        continue
      }
      guard mayFill([own.part(lots)], by: taker.part(lots, at: own.price), as: .covered) else {
        if state.takerFailure != nil { return .margin }
        continue
      }
      takeFromBook(own, lots)
      var trades: [TradeEvent] = []
      for (leg, price) in zip(legs, prices) {
        trades.append(exchange(deal(leg, price, lots * abs(leg.ratio), taker, own)))
      }
      finish(&taker, lots, own.price, trades)
      fills += trades.count
      countFill(own, lots)
    }
    return nil
  }

  private func deal(_ leg: ComboLeg, _ price: Price, _ lots: Quantity, _ taker: Order, _ maker: Order) -> Deal {
    Deal(
      instrument: leg.instrument, price: price, lots: lots, side: side(leg, taker.side), taker: taker.account,
      maker: maker.account, takerOrder: taker.id, makerOrder: maker.id)
  }

  /// What who trades the combo on this side does with a leg.
  func side(_ leg: ComboLeg, _ side: Side) -> Side { leg.ratio > 0 ? side : side == .buy ? .sell : .buy }

  /// Marks, and what is missing to the price on the legs with ratio 1, then on any, as far as their bands go, and then as far as
  /// prices do; nil if they do not. Without a ratio of 1, two legs share what each of these two rounds leaves.
  func legPrices(_ legs: [ComboLeg], _ price: Price) -> [Price]? {
    var prices = legs.map { state.values[$0.instrument]?.mark ?? 0 }
    func missing() -> Int64 { price / 1_000 - zip(legs, prices).reduce(0) { $0 + $1.0.ratio * $1.1 } }
    let single = legs.indices.filter { abs(legs[$0].ratio) == 1 }
    let order = single + Array(legs.indices) + single
    if hasBand {
      for place in order {
        let wanted = prices[place] + missing() / legs[place].ratio
        let (least, most) = tradable(legs[place].instrument)
        prices[place] = min(max(least, wanted), most)
      }
      if single.isEmpty, missing() != 0 {
        prices = shared(missing(), legs, prices, legs.map { tradable($0.instrument) }) ?? prices
      }
    }
    for place in order {
      prices[place] = min(max(0, prices[place] + missing() / legs[place].ratio), Self.maxPrice / 1_000)
    }
    if single.isEmpty, missing() != 0 {
      prices = shared(missing(), legs, prices, legs.map { _ in (0, Self.maxPrice / 1_000) }) ?? prices
    }
    return missing() == 0 ? prices.map { $0 * 1_000 } : nil
  }

  /// One leg moves by 1, -1, 2, -2 and so on up to 10, until another can take exactly the rest.
  private func shared(_ missing: Int64, _ legs: [ComboLeg], _ prices: [Price], _ bounds: [(Price, Price)]) -> [Price]? {
    for step in (1...10).flatMap({ (size: Int64) in [size, -size] }) {
      for one in legs.indices {
        for other in legs.indices where other != one {
          var moved = prices
          moved[one] += step
          let rest = missing - step * legs[one].ratio
          moved[other] += rest / legs[other].ratio
          let isWithin = [one, other].allSatisfy { bounds[$0].0 <= moved[$0] && moved[$0] <= bounds[$0].1 }
          if isWithin, rest % legs[other].ratio == 0 { return moved }
        }
      }
    }
    return nil
  }

  /// Nil if a leg would trade beyond its band.
  private func tradablePrices(_ legs: [ComboLeg], _ price: Price) -> [Price]? {
    legPrices(legs, price).flatMap { prices in
      zip(legs, prices).allSatisfy { isInBand($0.instrument, $1) } ? prices : nil
    }
  }

  /// Who gives more than the mark is at fault where the legs may not trade.
  func givesTooMuch(_ order: Order) -> Bool {
    guard let combo = state.combos[order.instrument], let mark = value(of: order.instrument)?.mark else { return false }
    let isWorse = order.side == .buy ? order.price > mark * 1_000 : order.price < mark * 1_000
    return isWorse && tradablePrices(combo.legs, order.price) == nil
  }

  /// All legs are one event.
  private mutating func finish(_ taker: inout Order, _ lots: Quantity, _ price: Price, _ trades: [TradeEvent]) {
    state.instruments[taker.instrument]?.volume += lots
    state.instruments[taker.instrument]?.lastPrice = price
    state.emit(
      .comboTrade(
        ComboTradeEvent(
          combo: taker.instrument, price: price, quantity: lots, takerSide: taker.side, legs: trades)))
    taker.remaining -= lots
    state.outcome.fills += trades.map { report($0) }
  }

  // MARK: SPREAD-7

  /// The whole lots of a combo that close a position in every leg.
  func closableLegs(_ order: Order) -> Quantity {
    let lots = legs(order.instrument).map { (leg: ComboLeg) -> Quantity in
      let held = state.position(order.account, leg.instrument).quantity
      return max(0, side(leg, order.side) == .buy ? -held : held) / abs(leg.ratio)
    }
    let lot = state.instruments[order.instrument]?.lot ?? 1
    return (lots.min() ?? 0) / lot * lot
  }

  // MARK: SPREAD-5

  /// What a combo costs, or brings, at the best prices of its legs' books; nil if one has none, and for a contract.
  package func impliedPrice(_ id: InstrumentID, _ side: Side, _ most: [Most] = []) -> Price? {
    guard let legs = state.combos[id]?.legs, areOpen(legs) else { return nil }
    var sum: Price = 0
    for leg in legs {
      guard let best = offers(leg, side, most).first else { return nil }
      sum += leg.ratio * best.order.price
    }
    return sum
  }

  /// The first eight orders at the best price of a leg at which something can be had, with what each gives.
  private func offers(_ leg: ComboLeg, _ side: Side, _ most: [Most]) -> [Most] {
    let side = self.side(leg, side)
    let there = state.orders.values.filter { $0.instrument == leg.instrument && $0.side != side }.map { order in
      Most(order: order, lots: min(order.shown, most.last { $0.order.id == order.id }?.lots ?? .max))
    }
    let open = there.filter { $0.lots > 0 }
    let prices = open.map(\.order.price)
    let best = side == .buy ? prices.min() : prices.max()
    return Array(open.filter { $0.order.price == best }.sorted { $0.order.priority < $1.order.priority }.prefix(8))
  }

  private mutating func takeLegs(_ taker: inout Order, _ fills: inout Int, _ most: inout [Most]) -> LegsAnswer {
    let legs = legs(taker.instrument)
    let offers = legs.map { self.offers($0, taker.side, most) }
    var lots = taker.remaining
    for (leg, orders) in zip(legs, offers) { lots = min(lots, orders.reduce(0) { $0 + $1.lots } / abs(leg.ratio)) }
    lots -= lots % (state.instruments[taker.instrument]?.lot ?? 1)
    guard lots > 0, offers.allSatisfy({ isInBand($0[0].order.instrument, $0[0].order.price) }) else { return .nothing }
    var picks: [(leg: ComboLeg, order: Order, lots: Quantity)] = []
    for (leg, orders) in zip(legs, offers) {
      var wanted = lots * abs(leg.ratio)
      for offer in orders where wanted > 0 {
        let (order, part) = (offer.order, min(wanted, offer.lots))
        let others = picks.filter { $0.order.account == order.account }
        var less = part
        let answer = look(
          at: order, &less, taker, sameLeg: others.filter { $0.leg == leg }.reduce(0) { $0 + $1.lots },
          quotes: others.filter { $0.order.isQuote }.map { ($0.order, $0.lots) })
        if let answer { return answer }
        if less < part {
          guard most.count < 8 else { return .nothing }
          let lot = state.instruments[order.instrument]?.lot ?? 1
          most.append(Most(order: order, lots: max(0, less) / lot * lot))
          return .changed
        }
        picks.append((leg, order, part))
        wanted -= part
      }
    }
    let price = zip(legs, offers).reduce(0) { $0 + $1.0.ratio * $1.1[0].order.price }
    guard mayFill(picks.map { $0.order.part($0.lots) }, by: taker.part(lots, at: price), as: .covered) else {
      return state.takerFailure == nil ? .changed : .stopped(.margin)
    }
    var trades: [TradeEvent] = []
    for pick in picks {
      takeFromBook(pick.order, pick.lots)
      trades.append(exchange(deal(pick.leg, pick.order.price, pick.lots, taker, pick.order)))
    }
    finish(&taker, lots, price, trades)
    fills += trades.count
    for pick in picks { countFill(pick.order, pick.lots) }
    return .traded
  }

  /// Rules 11, 13, 24 and Q2 for an order that would give so many lots, beside those that its account gives already: they become
  /// as many as it may. Nil if it stays.
  private mutating func look(
    at order: Order, _ lots: inout Quantity, _ taker: Order, sameLeg: Quantity,
    quotes: [(order: Order, lots: Quantity)]
  ) -> LegsAnswer? {
    if owner(order.account) == owner(taker.account) {
      guard taker.selfTrade == .cancelMaker || taker.selfTrade == .cancelBoth else { return .stopped(.selfTrade) }
      giveWay(order, to: taker)
      return taker.selfTrade == .cancelMaker ? .changed : .stopped(.selfTrade)
    }
    if order.reduceOnly, closable(order) == 0 {
      remove(order, .reduceOnly)
      return .changed
    }
    if allowed(order) == 0 {
      withdrawQuotes(order)
      return .changed
    }
    if hasRoom(order.account), !isCovered(order.account), closable(order) == 0 {
      remove(order, .margin)
      return .changed
    }
    if order.reduceOnly { lots = min(lots, closable(order) - sameLeg) }
    if order.isQuote { lots = min(lots, allowed(order) - quotes.reduce(0) { $0 + $1.lots }) }
    if order.isQuote, !mayTrade(order, after: quotes) { lots = 0 }
    if !hasRoom(order.account) || !isCovered(order.account) { lots = 0 }
    return nil
  }

  /// At the end of a block resting combos take what the legs' books offer, in 500 attempts at most. Each block begins 27
  /// combos further on.
  mutating func sweepCombos() {
    var left = 500
    let ids = state.combos.keys.sorted()
    for place in ids.indices {
      let id = ids[(place + 27 * Int(state.height)) % ids.count]
      guard let age = priceAge(id), age <= 3 * Self.second, mayChangeHands(id) else { continue }
      for side in [Side.buy, .sell] {
        while left > 0, sweep(id, side, &left) {}
      }
    }
  }

  /// The best resting order of a side. Whether anything has happened.
  private mutating func sweep(_ id: InstrumentID, _ side: Side, _ left: inout Int) -> Bool {
    guard let order = state.best(id, against: side == .buy ? .sell : .buy), let implied = impliedPrice(id, side),
      side == .buy ? implied <= order.price : implied >= order.price, hasRoom(order.account), houseHasRoom
    else { return false }
    left -= 1
    guard isCovered(order.account) else {
      remove(order, .margin)
      return true
    }
    if order.reduceOnly, closableLegs(order) == 0 {
      remove(order, .reduceOnly)
      return true
    }
    guard allowed(order) > 0 else {
      withdrawQuotes(order)
      return true
    }
    var taker = order
    taker.remaining = min(order.remaining, allowed(order), order.reduceOnly ? closableLegs(order) : .max)
    let most = taker.remaining
    var (fills, limits) = (0, [Most]())
    var answer = takeLegs(&taker, &fills, &limits)
    while answer == .changed, left > 0, let implied = impliedPrice(id, side, limits),
      side == .buy ? implied <= order.price : implied >= order.price
    {
      left -= 1
      answer = takeLegs(&taker, &fills, &limits)
    }
    if answer == .traded {
      takeFromBook(order, most - taker.remaining)
      countFill(order, most - taker.remaining)
    }
    guard case .stopped(let reason) = answer else { return answer == .traded }
    remove(order, reason)
    return true
  }
}
