// Combos meet each other and the books of their legs; all legs trade in one event or none (INV-8).

import Ledger
import Primitives

/// A resting order of a leg's book, and what is to be taken of it.
private struct Pick {
  var leg: Int
  /// Of its instrument.
  var number: InstrumentIndex
  var order: BookOrder
  var record: OrderRecord
  var lots: Quantity

  /// As its owner sees it.
  var fill: Hypothesis {
    Hypothesis(instrument: number, lots: record.side.sign * lots, price: record.price, fills: true)
  }
}

/// What the books of the legs said.
private enum LegsAnswer {
  case traded
  /// An order that may not trade left its book, or gives less than it shows: ask again.
  case changed
  case nothing
}

extension ClearingHouse {
  /// SPREAD-4: the better of the combo's own book and the legs' books; at the same price its own.
  mutating func matchCombo(_ taker: inout Taker) {
    comboLimits.removeAll(keepingCapacity: true)
    while taker.remaining > 0, !taker.stopped {
      guard taker.fills < Limits.maxFillsPerOrder, portfolios.hasRoom(taker.account), houseHasRoom() else {
        return taker.stopReason = .limit
      }
      let direct = bestOpposite(taker).flatMap { reaches(taker, $0.0) ? $0 : nil }
      let implied = impliedPrice(taker.instrument, taker.side, within: comboLimits).flatMap {
        reaches(taker, $0) ? $0 : nil
      }
      if let (price, maker) = direct, implied.map({ taker.side == .buy ? price <= $0 : price >= $0 }) ?? true {
        meetCombo(&taker, maker)
      } else if implied != nil, takeLegs(&taker, reporting: true) != .nothing || taker.stopped {
        continue
      } else if let (_, maker) = direct {
        // The legs' books cannot serve it after all.
        meetCombo(&taker, maker)
      } else {
        return
      }
    }
  }

  private func reaches(_ taker: Taker, _ price: Price) -> Bool {
    taker.side == .buy ? price <= taker.price : price >= taker.price
  }

  // MARK: The combo's own book

  private mutating func meetCombo(_ taker: inout Taker, _ maker: BookOrder) {
    guard let record = tables.orders[OrderKey(maker.id)] else { return taker.stopReason = .limit }
    if isSameOwner(maker.account, taker.account) { return preventSelfTrade(&taker, maker.id, record) }
    let most = min(taker.remaining, maker.remaining)
    let lots = tradable(maker, record, taker.instrument, lots: most, price: record.price)
    guard lots > 0, let combo = marks[taker.instrument].combo else { return }
    guard let prices = legPrices(taker.instrument, record.price), areInBand(combo.legs, prices) else {
      // Else it would end everybody who comes to trade with it.
      guard givesTooMuch(record.side, record.price, taker.instrument) else { return taker.stopReason = .band }
      return cancelOrder(maker.id, record, .band)
    }
    guard mayFill(&taker, lots, of: maker, at: record.price) else { return }
    takeFromBook(maker, record, lots, instrument: taker.instrument)
    var trades: [TradeEvent] = []
    trades.reserveCapacity(prices.count)
    for (leg, price) in zip(combo.legs, prices) {
      trades.append(
        novate(
          Deal(
            instrument: leg.number, price: price, lots: lots * Int64(leg.ratio.magnitude),
            takerSide: taker.side.ofLeg(leg.ratio), taker: taker.account, takerOrder: taker.id, maker: maker.account,
            makerOrder: maker.id, isAuction: false, combo: record.instrument)))
    }
    finish(&taker, lots, price: record.price, trades, reporting: true)
    if record.quote { countQuoteFill(record, maker.account, instrument: taker.instrument, lots: lots) }
  }

  /// Prices of the legs that add up to the combo's: the marks, and what is missing on the single legs first. Nil if no
  /// prices between zero and the highest do.
  func legPrices(_ number: InstrumentIndex, _ price: Price) -> [Price]? {
    marks[number].combo.flatMap { legPrices($0.legs, price) }
  }

  func legPrices(_ legs: [LiveCombo.Leg], _ price: Price) -> [Price]? {
    let highest = Limits.maxPrice / Limits.pricePerLot
    var prices = legs.map { marks[$0.number].mark ?? 0 }
    var missing = price / Limits.pricePerLot
    for (leg, mark) in zip(legs, prices) { missing -= leg.ratio * mark }
    // The single legs, then all, then the single ones for what the others cannot divide: as far as each may trade, then beyond.
    for pass in (terms.trading.hasBand ? 0 : 3)..<6 {
      for place in legs.indices where missing != 0 && (pass % 3 == 1 || legs[place].ratio.magnitude == 1) {
        let ratio = legs[place].ratio
        var (least, most) = (0 as Price, highest)
        if pass < 3 {
          let band = tradeBand(legs[place].number)
          least = (band.lowerBound + Limits.pricePerLot - 1) / Limits.pricePerLot
          most = min(most, band.upperBound / Limits.pricePerLot)
        }
        let moved = min(max(prices[place] + missing / ratio, least), most)
        missing -= ratio * (moved - prices[place])
        prices[place] = moved
      }
    }
    guard missing == 0 else { return nil }
    for place in prices.indices { prices[place] *= Limits.pricePerLot }
    return prices
  }

  /// SPREAD-4: whether the order gives more than the mark, and so much that a leg may not trade at its price.
  func givesTooMuch(_ side: Side, _ price: Price, _ number: InstrumentIndex) -> Bool {
    let instrument = marks[number]
    let mark = instrument.price ?? 0
    guard side == .buy ? price > mark : price < mark, let legs = instrument.combo?.legs else { return false }
    return legPrices(legs, price).map { !areInBand(legs, $0) } ?? true
  }

  func areInBand(_ legs: [LiveCombo.Leg], _ prices: [Price]) -> Bool {
    guard terms.trading.hasBand else { return true }
    return zip(legs, prices).allSatisfy { tradeBand($0.number).contains($1) }
  }

  // MARK: The legs' books

  /// What a combo costs (`buy`) or brings (`sell`) on the best prices of its legs' books; nil if one has none. `limits`: of
  /// orders that give less than they show.
  func impliedPrice(_ number: InstrumentIndex, _ side: Side, within limits: [OrderLimit] = []) -> Price? {
    guard let combo = marks[number].combo, areLegsOpen(number) else { return nil }
    var sum: Price = 0
    for leg in combo.legs {
      guard let best = offer(leg, side, after: 0, limits)?.price else { return nil }
      sum += leg.ratio * best
    }
    return sum
  }

  func areLegsOpen(_ number: InstrumentIndex) -> Bool {
    (marks[number].combo?.legs ?? []).allSatisfy {
      record(of: $0.number).state == .open
    }
  }

  /// Of the orders at a leg's best price the one that comes after so many others.
  private func offer(
    _ leg: LiveCombo.Leg, _ side: Side, after others: Int, _ limits: [OrderLimit]
  ) -> (price: Price, order: BookOrder)? {
    orderBooks[leg.number, side.ofLeg(leg.ratio).opposite].offer(after: others, within: limits)
  }

  /// SPREAD-5: as many as the best prices of all legs give, in whole ratios.
  private mutating func takeLegs(_ taker: inout Taker, reporting: Bool) -> LegsAnswer {
    guard let combo = marks[taker.instrument].combo else { return .nothing }
    let lots = lotsOfLegs(combo.legs, taker)
    guard lots > 0 else { return .nothing }
    var picks: [Pick] = []
    picks.reserveCapacity(combo.legs.count)
    for (index, leg) in combo.legs.enumerated() {
      var wanted = lots * Int64(leg.ratio.magnitude)
      var others = 0
      while wanted > 0, let order = offer(leg, taker.side, after: others, comboLimits)?.order {
        guard let record = tables.orders[OrderKey(order.id)] else { return .nothing }
        let pick = Pick(leg: index, number: leg.number, order: order, record: record, lots: min(wanted, order.shown))
        if let answer = fault(pick, &taker, picks) { return answer }
        picks.append(pick)
        wanted -= pick.lots
        others += 1
      }
    }
    if checksSolvency, let failure = failure(of: picks, for: taker, lots: lots) {
      if failure.account == taker.account { taker.stop(failure.code) }
      cancelOrders(picks.filter { $0.order.account == failure.account }.map(\.order.id), .margin)
      return taker.stopped ? .nothing : .changed
    }
    execute(picks, combo, &taker, lots, reporting)
    return .traded
  }

  /// COVER-3: the taker gets the combo at the sum of the prices, and each maker all of its fills at once.
  private mutating func failure(of picks: [Pick], for taker: Taker, lots: Quantity) -> SolvencyCheck.Failure? {
    let paid: Amount = picks.reduce(0) { $0 - $1.fill.lots * ($1.record.price / Limits.pricePerLot) }
    let signed = taker.side.sign * lots
    let whole = Hypothesis(
      instrument: taker.instrument, lots: signed, price: paid / signed * Limits.pricePerLot, fills: true)
    var isClear = portfolios.isClearlySolvent(taker.account, after: whole, parties: picks.count + 1)
    for pick in picks where isClear {
      // Gap debts are convex, so several fills together add no more than the worst of them so many times over.
      var fill = pick.fill
      fill.lots *= Int64(picks.count { $0.order.account == pick.order.account })
      isClear =
        abs(fill.lots) <= Limits.maxOrderQuantity
        && portfolios.isClearlySolvent(pick.order.account, after: fill, parties: picks.count + 1)
    }
    guard !isClear else { return nil }
    var check = SolvencyCheck()
    for maker in picks.map(\.order.account) {
      include((maker, .covered), filling: picks.filter { $0.order.account == maker }.map(\.fill), in: &check)
    }
    check.include(taker.account, as: .covered, fills: [whole], in: &portfolios)
    return check.failure(in: &portfolios)
  }

  /// Lots of the combo that the best prices of its legs have; none where one of them is out of its band.
  private func lotsOfLegs(_ legs: [LiveCombo.Leg], _ taker: Taker) -> Quantity {
    var lots = taker.remaining
    for leg in legs {
      var (room, orders) = (Quantity(0), 0)
      while orders < Limits.maxComboMakers, let order = offer(leg, taker.side, after: orders, comboLimits)?.order {
        room += order.shown
        orders += 1
      }
      lots = min(lots, room / Int64(leg.ratio.magnitude))
    }
    lots -= lots % max(1, record(of: taker.instrument).lot)
    guard lots > 0, terms.trading.hasBand else { return lots }
    return areInBand(legs, legs.map { offer($0, taker.side, after: 0, comboLimits)?.price ?? 0 }) ? lots : 0
  }

  /// Nil if the order may serve; else it left its book, gives less from now on, or the legs cannot be had.
  private mutating func fault(
    _ pick: Pick, _ taker: inout Taker, _ before: [Pick]
  ) -> LegsAnswer? {
    let (order, record) = (pick.order, pick.record)
    if isSameOwner(order.account, taker.account) {
      guard taker.selfTrade == .cancelMaker || taker.selfTrade == .cancelBoth else {
        taker.stopReason = .selfTrade
        return .nothing
      }
      cancelOrder(order.id, record, .selfTrade)
      tell(taker, order.id, record)
      if taker.selfTrade == .cancelBoth { taker.stopReason = .selfTrade }
      return .changed
    }
    var most = pick.lots
    /// What its owner gives beside it already.
    func given(where isCounted: (Pick) -> Bool) -> Quantity {
      before.reduce(0) { $1.order.account == order.account && isCounted($1) ? $0 + $1.lots : $0 }
    }
    let held = reducible(record, order.account, pick.number)
    if record.reduceOnly {
      if held == 0 {
        cancelOrder(order.id, record, .reduceOnly)
        return .changed
      }
      most = min(most, held - given(where: { $0.leg == pick.leg }))
    }
    if record.quote, let limit = protectedLots(record) {
      if limit == 0 {
        withdrawQuotes(ProtectionKey(record.account, record.instrument.underlying), order.account)
        return .changed
      }
      let others = before.filter { $0.order.account == order.account && $0.record.quote }.map {
        QuoteFill(side: $0.record.side, instrument: $0.number, lots: $0.lots)
      }
      most = mayTrade(record, after: others) ? min(most, limit - given(where: \.record.quote)) : 0
    }
    if !portfolios.hasRoom(order.account) {
      most = 0
    } else if !portfolios.isCovered(order.account) {
      // INV-9. An owner without margin may only reduce, which is looked at one fill at a time: not here.
      if held == 0 {
        cancelOrder(order.id, record, .margin)
        return .changed
      }
      most = 0
    }
    guard most < pick.lots else { return nil }
    guard comboLimits.count < Limits.maxComboLimits else { return .nothing }
    let lot = max(1, self.record(of: pick.number).lot)
    comboLimits.append(OrderLimit(order: order.id, lots: max(0, most) / lot * lot))
    return .changed
  }

  private mutating func execute(
    _ picks: [Pick], _ combo: LiveCombo, _ taker: inout Taker, _ lots: Quantity, _ reporting: Bool
  ) {
    var trades: [TradeEvent] = []
    trades.reserveCapacity(picks.count)
    var price: Price = 0
    var last = -1
    for pick in picks {
      let leg = combo.legs[pick.leg]
      if pick.leg != last { price += leg.ratio * pick.record.price }
      last = pick.leg
      takeFromBook(pick.order, pick.record, pick.lots, instrument: pick.number)
      trades.append(
        novate(
          Deal(
            instrument: pick.number, price: pick.record.price, lots: pick.lots,
            takerSide: taker.side.ofLeg(leg.ratio), taker: taker.account, takerOrder: taker.id,
            maker: pick.order.account, makerOrder: pick.order.id, isAuction: false,
            combo: marks[taker.instrument].id)))
    }
    finish(&taker, lots, price: price, trades, reporting: reporting)
    for pick in picks where pick.record.quote {
      countQuoteFill(pick.record, pick.order.account, instrument: pick.number, lots: pick.lots)
    }
  }

  /// The one event of all legs, and the taker's receipt.
  private mutating func finish(
    _ taker: inout Taker, _ lots: Quantity, price: Price, _ trades: [TradeEvent], reporting: Bool
  ) {
    let id = marks[taker.instrument].id
    tables.instruments.update(slot: marks[taker.instrument].slot) {
      $0.volume &+= lots
      $0.lastPrice = price
    }
    emit(
      .comboTrade(
        ComboTradeEvent(combo: id, price: price, quantity: lots, takerSide: taker.side, legs: trades)))
    taker.remaining -= lots
    taker.fills += trades.count
    if reporting { transaction.outcome.fills += trades.lazy.map { $0.fill } }
  }

  // MARK: Resting combos

  /// SPREAD-5: at the end of a block resting combos take what orders for their legs offer by then.
  mutating func sweepCombos() {
    guard marks.combos.contains(where: { hasOrders($0) }) else { return }
    portfolios.beginStep()
    var work = Limits.maxComboSweeps
    let combos = marks.sorted(marks.combos)
    // Attempts can be used up by orders that never trade: so each block begins with other combos.
    let first = Int(totals.height % UInt64(combos.count)) * Limits.combosSwept % combos.count
    for number in combos[first...] + combos[..<first] {
      guard hasOrders(number), permits(.trade, priceStanding(of: number)) else { continue }
      for side in [Side.buy, .sell] {
        while work > 0, sweep(number, side, &work) {}
      }
    }
  }

  /// One step with the best resting order of a side; false if there is nothing for it.
  private mutating func sweep(_ number: InstrumentIndex, _ side: Side, _ work: inout Int) -> Bool {
    let best = orderBooks[number, side].bestOrder(after: 0)
    guard let order = best, let record = tables.orders[OrderKey(order.id)], let implied = impliedPrice(number, side),
      side == .buy ? implied <= record.price : implied >= record.price, portfolios.hasRoom(order.account),
      houseHasRoom()
    else { return false }
    work -= 1
    guard portfolios.isCovered(order.account) else {
      cancelOrder(order.id, record, .margin)
      return true
    }
    let most = record.quote ? min(record.remaining, protectedLots(record) ?? .max) : record.remaining
    guard most > 0 else {
      withdrawQuotes(ProtectionKey(record.account, record.instrument.underlying), order.account)
      return true
    }
    let place = PlaceOrder(
      instrument: record.instrument, side: side, quantity: most, price: record.price, selfTrade: record.selfTrade)
    var taker = Taker(place, id: order.id, account: order.account, instrument: number, priority: record.priority)
    comboLimits.removeAll(keepingCapacity: true)
    var answer = takeLegs(&taker, reporting: false)
    while answer == .changed, work > 0, !taker.stopped,
      let implied = impliedPrice(number, side, within: comboLimits), reaches(taker, implied)
    {
      work -= 1
      answer = takeLegs(&taker, reporting: false)
    }
    let lots = most - taker.remaining
    if lots > 0 {
      takeFromBook(order, record, lots, instrument: number)
      if record.quote { countQuoteFill(record, order.account, instrument: number, lots: lots) }
    }
    if taker.stopped, let rest = tables.orders[OrderKey(order.id)] {
      cancelOrder(order.id, rest, taker.stopReason == .margin ? .margin : .selfTrade)
      return true
    }
    return answer == .traded
  }
}

extension Side {
  /// The side that a leg of this sign is traded on when the combo is traded on this one.
  func ofLeg(_ ratio: Int64) -> Side { ratio > 0 ? self : opposite }
}
