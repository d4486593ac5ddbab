// Margin: rules 19 to 25, from positions and orders each time anew.

package import Clearing
package import Primitives

/// What an account has, or would have.
package struct Portfolio {
  var cash: Int128
  var positions: [InstrumentID: Position]
  var orders: [Order]
  /// W1.
  var isCollateralised = false
  /// SPREAD-3: a combo order that is supposed filled. Only the scenarios net its legs with what is held.
  var filledCombo: Order?
}

package struct Requirement {
  var equity: Int128 = 0
  var initial: Int128 = 0
  var maintenance: Int128 = 0
  /// STOP-1. Only `statement` sets it.
  var stop: Int128?
  /// Z3, part of `initial`.
  var haircut: Int128 = 0
  /// DSR-7, not part of `initial`.
  package var outageAddOn: Int128 = 0
  package var excess: Int128 { equity - initial }
  /// RAISE-1, part of `initial`.
  var raise: Int128 = 0
  /// RAISE-3
  var baseExcess: Int128 { excess + raise }
  /// What the add-on leaves of the excess.
  package var free: Int128 { excess - outageAddOn }
  /// Initial margin and add-on together.
  var total: Int128 { initial + outageAddOn }
}

extension Model {
  package func portfolio(_ account: AccountID) -> Portfolio {
    var portfolio = held(by: account)
    portfolio.orders = state.ordersOf(account)
    return portfolio
  }

  /// 0 before the first round.
  package func index(_ underlying: UnderlyingID) -> Price { state.feeds[Series(underlying: underlying)]?.price ?? 0 }

  /// Fee of one lot at the taker's rate, rounded up: what each open lot and each supposed fill is charged.
  func feePerLot(_ underlying: UnderlyingID) -> Int128 {
    (Int128(index(underlying)) * Int128(inForce.fees.taker) + 999_999_999) / 1_000_000_000
  }

  package func requirement(_ portfolio: Portfolio) -> Requirement {
    var sum = Requirement(equity: portfolio.cash)
    for underlying in inForce.underlyings.indices {
      let part = requirement(portfolio, UInt8(underlying))
      sum.equity += part.equity
      sum.initial += part.initial
      sum.maintenance += part.maintenance
      sum.haircut += part.haircut
      if portfolio.isCollateralised { sum.initial -= part.raise } else { sum.raise += part.raise }
      if !portfolio.isCollateralised { sum.outageAddOn += part.outageAddOn }
    }
    return portfolio.isCollateralised ? collateralised(portfolio, sum) : sum
  }

  /// W2, W4.
  private func collateralised(_ portfolio: Portfolio, _ scenarios: Requirement) -> Requirement {
    let most = greatestLoss(portfolio)
    if let most, most <= portfolio.cash { return Requirement(equity: portfolio.cash, initial: most, maintenance: 0) }
    let missing = most.map { $0 - portfolio.cash } ?? 4_000_000_000_000_000_000
    var held = portfolio
    held.orders = []
    if let loss = greatestLoss(held), loss <= portfolio.cash {
      return Requirement(equity: portfolio.cash, initial: portfolio.cash + missing, maintenance: 0)
    }
    var result = scenarios
    result.initial = max(result.initial, result.equity + missing)
    result.haircut = 0
    return result
  }

  /// Every expiry at every price that can matter: zero, each strike, and one far beyond, where nothing may fall any more.
  private func greatestLoss(_ portfolio: Portfolio) -> Int128? {
    let used = Set(portfolio.positions.keys).union(portfolio.orders.map(\.instrument))
    guard used.count <= 128 else { return nil }
    var loss: Int128 = 0
    for order in portfolio.orders {
      loss += Int128(order.remaining) * feePerLot(Terms(order.instrument)?.underlying ?? 0)
    }
    for series in Set(used.compactMap { Terms($0)?.series }) {
      let far: Int128 = 1_000_000_000_000_000
      let strikes = used.compactMap { Terms($0) }.filter { $0.series == series }.map { Int128($0.strike / 1_000) }
      if settled(portfolio, series, far) < settled(portfolio, series, far - 1) { return nil }
      let least: Int128 = (strikes + [0]).map { settled(portfolio, series, $0) }.reduce(.max, min)
      loss += max(outlays(portfolio, series), -least)
    }
    return loss
  }

  /// What the orders of an expiry may take out of the cash before it settles.
  private func outlays(_ portfolio: Portfolio, _ series: Series) -> Int128 {
    var sum: Int128 = 0
    for order in portfolio.orders {
      guard let terms = Terms(order.instrument), terms.series == series else { continue }
      sum += max(0, outlay(terms, order.lots, order.price, portfolio.positions[order.instrument]))
    }
    return sum
  }

  /// Cash that a trade takes at once: the premium, or the loss of the part of a future that it closes and a unit for each lot.
  private func outlay(_ terms: Terms, _ lots: Quantity, _ price: Price, _ held: Position?) -> Int128 {
    let paid = Int128(lots) * Int128(price / 1_000)
    guard terms.kind == .future else { return paid }
    guard let held, held.quantity.signum() == -lots.signum() else { return 0 }
    let closed = Int128(min(abs(held.quantity), abs(lots)))
    return Int128(held.entry) * closed / Int128(abs(held.quantity)) + paid * closed / Int128(abs(lots)) + closed
  }

  /// What the account has at a settlement price, if only orders that lose by it are filled.
  func settled(_ portfolio: Portfolio, _ series: Series, _ price: Int128) -> Int128 {
    func payoff(_ id: InstrumentID) -> Int128? {
      guard let terms = Terms(id), terms.series == series else { return nil }
      let above = price - Int128(terms.strike / 1_000)
      return terms.kind == .future ? price : max(0, terms.kind == .call ? above : -above)
    }
    var sum: Int128 = 0
    for (id, position) in portfolio.positions {
      guard let value = payoff(id) else { continue }
      sum += Int128(position.quantity) * value - (Terms(id)?.kind == .future ? Int128(position.entry) : 0)
    }
    for order in portfolio.orders {
      guard let value = payoff(order.instrument) else { continue }
      sum += min(0, Int128(order.lots) * (value - Int128(order.price / 1_000)))
    }
    return sum
  }

  /// Without `hasFloor` it is what the scenarios alone give, with neither the floor nor the limit for long options.
  package func requirement(_ portfolio: Portfolio, _ underlying: UnderlyingID, hasFloor: Bool = true) -> Requirement {
    let risk = inForce.risk
    let orders = portfolio.orders.filter { self.underlying($0.instrument) == underlying }
    let combos = portfolio.filledCombo.map { self.underlying($0.instrument) == underlying ? [$0] : [] } ?? []
    var netted = portfolio
    for combo in combos {
      for leg in legs(combo.instrument) {
        netted.positions[leg.instrument, default: Position()].quantity += combo.lots * leg.ratio
      }
    }
    var result = Requirement()
    if orders.isEmpty, !netted.positions.keys.contains(where: { $0.underlying == underlying }) { return result }
    var marked: Int128 = 0
    var scenarios = Array(repeating: Int128(0), count: 40)
    var (delta, up, down, openLots) = (Int128(0), Int128(0), Int128(0), Int128(0))
    for (id, position) in netted.positions where Terms(id)?.underlying == underlying {
      let value = value(of: id) ?? Valuation()
      let lots = Int128(position.quantity)
      result.equity +=
        lots * Int128(value.mark - funded(id)) - (Terms(id)?.kind == .future ? Int128(position.entry) : 0)
      marked += lots * Int128(value.mark)
      delta += lots * Int128(value.delta)
      for slot in 0..<40 { scenarios[slot] += lots * Int128(value.changes[slot]) }
    }
    let held = scenarios
    let between = betweenExpiries(netted, orders, underlying)
    let worstHeld = max(-min(0, scenarios.min() ?? 0), between.loss, shapeLoss(netted, [], underlying))
    for order in orders {
      let value = value(of: order.instrument) ?? Valuation()
      let lots = Int128(order.lots)
      openLots += abs(lots) * Int128(contracts(order.instrument))
      up += max(0, lots * Int128(value.delta))
      down += min(0, lots * Int128(value.delta))
      let edge = value.mark - order.price / 1_000
      for slot in 0..<40 { scenarios[slot] += min(0, lots * Int128(value.changes[slot] + edge)) }
    }
    let worst = max(-min(0, scenarios.min() ?? 0), between.lossWithOrders, shapeLoss(netted, orders, underlying))
    let options = options(portfolio, orders + combos, underlying)
    let index = Int128(index(underlying) / 1_000)
    let shortCharge = up6(options.short * index * Int128(risk.shortOption))
    let netDelta: Int128 = max(abs(delta + up), abs(delta + down))
    let charge = deltaCharge(netDelta, index)
    let vegaCharge = up6(between.vega * Int128(risk.vega))
    result.haircut = options.haircut
    result.outageAddOn = up6(up6(netDelta * index) * Int128(state.outages[underlying]?.rate ?? 0))
    result.initial = worst + shortCharge + charge + vegaCharge
    result.maintenance =
      up6(worstHeld * Int128(risk.maintenance)) + up6(shortCharge * Int128(risk.maintenanceShortOption))
      + (charge + 1) / 2 + (vegaCharge + 1) / 2
    if hasFloor, options.sag > 0 {
      var floor = Floor(
        lines: combos.map { floorLine($0.instrument, $0.lots) }, sag: options.sag, expiring: options.expiring)
      for (id, position) in portfolio.positions where id.underlying == underlying {
        floor.lines.append(floorLine(id, position.quantity))
      }
      let heldLoss = floor.loss(scenarios: held, basis: between.loss) {
        $0 * Int128(risk.maintenance) > result.maintenance * 1_000_000
      }
      result.maintenance = max(result.maintenance, up6(heldLoss * Int128(risk.maintenance)))
      floor.lines += orders.map { floorLine($0.instrument, $0.lots, price: $0.price) }
      let loss = floor.loss(scenarios: scenarios, basis: between.lossWithOrders) { $0 > result.initial }
      result.initial = max(result.initial, loss)
    }
    var coming = inForce
    for notice in notices where notice.setting.changesMargin { _ = coming.take(notice.setting) }
    let (range, next) = (priceRange(underlying), max(coming.risk.priceRange, coming.priceRanges[Int(underlying)]))
    let gain: Int128 = orders.reduce(0) { $0 + max(0, edge($1)) }
    let rises: [(Int128, Int64)] = [
      (worst + gain, (next * 1_000_000 + range - 1) / range - 1_000_000),
      (options.short * index, coming.risk.shortOption - risk.shortOption),
      (up6(netDelta * index), coming.risk.delta - risk.delta), (between.vega, coming.risk.vega - risk.vega),
    ]
    for (amount, rate) in rises where rate > 0 { result.raise += up6(amount * Int128(rate)) }
    result.raise += up6((result.initial + gain + result.raise) * Int128(marginRaisePpm(of: underlying)))
    if hasFloor, options.short == 0, !options.hasFutures {
      let most = orders.reduce(marked) { $0 + max(0, Int128($1.lots) * Int128($1.price / 1_000)) }
      result.initial = min(result.initial, most)
      result.raise = min(result.raise, most - result.initial)
      result.outageAddOn = min(result.outageAddOn, most - result.initial - result.raise)
      result.maintenance = min(result.maintenance, marked)
    }
    result.initial += result.raise + options.haircut + openLots * feePerLot(underlying)
    return result
  }

  /// MARGIN-7: the most that the positions lose, in the scenarios or between them.
  func worstLoss(_ portfolio: Portfolio, _ underlying: UnderlyingID) -> Int128 {
    let held = portfolio.positions.filter { $0.key.underlying == underlying }
    let scenarios = scenarios(held)
    let (basis, options) = (betweenExpiries(portfolio, [], underlying).loss, options(portfolio, [], underlying))
    let worst = max(0, basis, shapeLoss(portfolio, [], underlying), -(scenarios.min() ?? 0))
    let floor = Floor(lines: held.map { floorLine($0, $1.quantity) }, sag: options.sag, expiring: options.expiring)
    return options.sag > 0 ? max(worst, floor.loss(scenarios: scenarios, basis: basis) { $0 > worst }) : worst
  }

  /// STOP-1, with MARGIN-4.
  func nearbyLoss(_ portfolio: Portfolio, _ underlying: UnderlyingID, atLeast least: Int128) -> Int128 {
    let (held, options) = (
      portfolio.positions.filter { $0.key.underlying == underlying }, options(portfolio, [], underlying)
    )
    let floor = Floor(lines: held.map { floorLine($0, $1.quantity) }, sag: options.sag, expiring: options.expiring)
    let loss = floor.nearbyLoss(scenarios: scenarios(held), atLeast: least)
    guard options.short == 0, !options.hasFutures else { return loss }
    return min(loss, held.reduce(0) { $0 + Int128($1.value.quantity) * mark($1.key) })
  }

  /// Rule 22 and Z3: options short if all sells fill, and what is not lent on those long if all buys do. What is held covers
  /// nothing of a combo (SPREAD-3).
  private func options(
    _ portfolio: Portfolio, _ orders: [Order], _ underlying: UnderlyingID
  ) -> (short: Int128, haircut: Int128, sag: Int128, hasFutures: Bool, expiring: Int) {
    var (short, haircut, sag, hasFutures, expiring) = (Int128(0), Int128(0), Int128(0), false, Set<Timestamp>())
    func add(_ id: InstrumentID, bought: Quantity, sold: Quantity) {
      guard let terms = Terms(id), terms.underlying == underlying, max(bought, sold) > 0 else { return }
      hasFutures = hasFutures || terms.kind == .future
      guard terms.kind != .future else { return }
      if state.values[id]?.curve?.expiresWithinDay == true { expiring.insert(terms.expiry) }
      sag += Int128(max(0, bought)) * (state.values[id]?.curve?.sag ?? 0)
      short += Int128(max(0, sold))
      haircut += Int128(max(0, bought)) * Int128(state.values[id]?.haircut ?? 0)
    }
    let ofContracts = orders.filter { state.combos[$0.instrument] == nil }
    for id in Set(portfolio.positions.keys).union(ofContracts.map(\.instrument)) {
      let held = portfolio.positions[id]?.quantity ?? 0
      func open(_ side: Side) -> Quantity {
        ofContracts.filter { $0.instrument == id && $0.side == side }.reduce(0) { $0 + $1.remaining }
      }
      add(id, bought: open(.buy) + held, sold: open(.sell) - held)
    }
    for order in orders where state.combos[order.instrument] != nil {
      for leg in legs(order.instrument) {
        add(leg.instrument, bought: order.lots * leg.ratio, sold: -order.lots * leg.ratio)
      }
    }
    return (short, haircut, sag, hasFutures, expiring.count)
  }

  /// Z1 and Z2: the sum of what each expiry loses by itself, without and with the orders that make it worse, and the vega that
  /// expiries cover for each other. The legs of a combo count at their marks, its price beside them.
  private func betweenExpiries(
    _ portfolio: Portfolio, _ orders: [Order], _ underlying: UnderlyingID
  ) -> (loss: Int128, lossWithOrders: Int128, vega: Int128) {
    var sum: (loss: Int128, lossWithOrders: Int128) = (0, 0)
    var vegas: [(long: Int128, short: Int128)] = []
    let instruments = Set(portfolio.positions.keys).union(orders.flatMap { legs($0.instrument).map(\.instrument) })
    let expiries = Set(instruments.compactMap { Terms($0) }.filter { $0.underlying == underlying }.map(\.expiry))
    /// What a lot of it does in an expiry when the forward stays, falls and rises, and its vega there; nil if nothing.
    func part(_ id: InstrumentID, in expiry: Timestamp) -> (changes: [Int128], vega: Int128)? {
      let here = legs(id).filter { Terms($0.instrument)?.expiry == expiry }
      guard !here.isEmpty, underlying == self.underlying(id) else { return nil }
      var part = (changes: [Int128](repeating: 0, count: 3), vega: Int128(0))
      for leg in here {
        guard let value = state.values[leg.instrument] else { continue }
        part.changes[1] += Int128(leg.ratio * value.down)
        part.changes[2] += Int128(leg.ratio * value.up)
        part.vega += Int128(leg.ratio * value.vega)
      }
      return part
    }
    func edge(_ order: Order) -> Int128 { Int128((value(of: order.instrument)?.mark ?? 0) - order.price / 1_000) }
    for expiry in expiries {
      var (held, open) = ([Int128](repeating: 0, count: 3), [Int128](repeating: 0, count: 3))
      var (vega, more, less) = (Int128(0), Int128(0), Int128(0))
      for (id, position) in portfolio.positions {
        guard let part = part(id, in: expiry) else { continue }
        vega += Int128(position.quantity) * part.vega
        for move in 0..<3 { held[move] += Int128(position.quantity) * part.changes[move] }
      }
      for order in orders {
        guard let part = part(order.instrument, in: expiry) else { continue }
        let edge = state.combos[order.instrument] == nil ? edge(order) : 0
        more += max(0, Int128(order.lots) * part.vega)
        less += min(0, Int128(order.lots) * part.vega)
        for move in 0..<3 { open[move] += min(0, Int128(order.lots) * (part.changes[move] + edge)) }
      }
      sum.loss -= held.min() ?? 0
      sum.lossWithOrders -= zip(held, open).map { $0 + $1 }.min() ?? 0
      vegas.append((max(0, vega + more), max(0, -(vega + less))))
    }
    for order in orders where state.combos[order.instrument] != nil {
      sum.lossWithOrders -= min(0, Int128(order.lots) * edge(order))
    }
    vegas.removeAll { $0 == (0, 0) }
    let vega = vegas.count < 2 ? 0 : min(vegas.reduce(0) { $0 + $1.long }, vegas.reduce(0) { $0 + $1.short })
    return (sum.loss, sum.lossWithOrders, vega)
  }

  /// A millionth, rounded up.
  func up6(_ value: Int128) -> Int128 { (value + 999_999) / 1_000_000 }

  private func deltaCharge(_ delta: Int128, _ index: Int128) -> Int128 {
    let dollars = up6(delta * index)
    // A tenth of the share of 20 million USD, at most a tenth.
    let full: Int128 = 20_000_000_000_000
    let slope = dollars < full ? (dollars * dollars + 10 * full - 1) / (10 * full) : dollars / 10
    return up6(dollars * Int128(inForce.risk.delta)) + slope
  }

  // MARK: Orders

  /// Lots held and ordered, of combos with all their contracts (SPREAD-2).
  func gross(_ portfolio: Portfolio) -> Quantity {
    portfolio.positions.values.reduce(0) { $0 + abs($1.quantity) }
      + portfolio.orders.reduce(0) { $0 + $1.remaining * contracts($1.instrument) }
  }

  /// Lots of a position that an order of this side can close beside those that rest; negative if these are more.
  func stillClosable(_ side: Side, _ id: InstrumentID, _ portfolio: Portfolio) -> Quantity {
    let held = portfolio.positions[id]?.quantity ?? 0
    let resting = portfolio.orders.filter { $0.instrument == id && $0.side == side }.reduce(0) { $0 + $1.remaining }
    return (side == .buy ? -held : held) - resting
  }

  /// Rules 19 and 24, for an order that is not in the book. Returns how its fills are judged (COVER-3).
  func checkRisk(_ order: Order, isExit: Bool = false) throws(Rejection) -> Party.Role {
    guard value(of: order.instrument) != nil, let age = priceAge(order.instrument) else { throw Rejection(.noMark) }
    let before = portfolio(order.account)
    let isReducing = isExit || stillClosable(order.side, order.instrument, before) >= order.quantity
    let mayBeOld = isReducing && !protocolRules.tradesOnlyOnUsablePrices
    guard age <= (mayBeOld ? 10 : 3) * Self.second else { throw Rejection(.stalePrice) }
    let closesLegs = protocolRules.extendsCombos && isCombo(order.instrument) && onlyCloses(order, before)
    if order.reduceOnly && !closesLegs || isRestricted(order.instrument.underlying)
      || state.instruments[order.instrument]?.state == .reduceOnly, !isReducing
    {
      throw Rejection(.notReducing)
    }
    guard hasRoom(order.account) else { throw Rejection(.tooLarge) }
    var isHedge: Bool { marginFailure(party(order.account, .uncovered, fills: [order])) == nil }
    if !isReducing {
      let more = order.quantity * contracts(order.instrument)
      guard gross(before) + more <= 1_000_000_000 else { throw Rejection(.tooLarge) }
      if state.accounts[order.account]?.isCalled == true, !isHedge { throw Rejection(.marginCall) }
    }
    var with = before
    with.orders.append(order)
    let margin = requirement(with)
    if margin.excess >= 0 || margin.baseExcess >= 0 && closesSpread(order, before) { return .covered }
    if isExit, !isHedge, isCoveredWithoutOrders(order) { return .covered }
    guard isHedge else { throw Rejection(.insufficientMargin) }
    return .uncovered
  }

  /// RAISE-2
  private func closesSpread(_ order: Order, _ before: Portfolio) -> Bool {
    guard isCombo(order.instrument), onlyCloses(order, before) else { return false }
    var after = before
    for leg in legs(order.instrument) { after.positions[leg.instrument]?.quantity += order.lots * leg.ratio }
    after.positions = after.positions.filter { $0.value.quantity != 0 }
    let (old, new) = (requirement(before), requirement(after))
    return new.maintenance <= old.maintenance && new.initial + cost(order) <= old.initial
  }

  /// With `lots` of the order filled at its price, for the taker's fee.
  func filled(_ before: Portfolio, _ order: Order, _ lots: Quantity) -> Portfolio {
    guard let terms = Terms(order.instrument) else { return before }
    var after = before
    let signed = order.side == .buy ? lots : -lots
    let moved = outlay(terms, signed, order.price, after.positions[order.instrument])
    after.cash -= Int128(lots) * feePerLot(terms.underlying) + moved
    var position = after.positions[order.instrument] ?? Position()
    position.quantity += signed
    position.entry += Int64(Int128(order.price / 1_000 - funded(order.instrument)) * Int128(signed) - moved)
    after.positions[order.instrument] = position
    return after
  }

  // MARK: Margin calls

  /// Rule 25.
  mutating func checkMargin(_ id: AccountID) {
    guard let account = state.accounts[id] else { return }
    let portfolio = portfolio(id)
    // An expiry can leave a debt with an account that holds nothing any more.
    let isDebtor = inForce.liquidation.isOn && account.cash < 0 && !isReserved(id)
    guard account.isCalled || isDebtor || !portfolio.positions.isEmpty || !portfolio.orders.isEmpty else { return }
    // Both levels of STOP-1 are at most the initial margin.
    let mayBeClear = !account.isCalled && state.liquidations[id] == nil
    if mayBeClear, requirement(portfolio).baseExcess >= max(0, openGain(id)) { return }
    let requirement = statement(id)
    if !account.isCalled, requirement.equity < requirement.maintenance {
      state.accounts[id]?.isCalled = true
      state.marginCalls += 1
      state.emit(
        .marginCall(
          account: id, equity: Int64(clamping: requirement.equity),
          maintenance: Int64(clamping: requirement.maintenance)))
    } else if account.isCalled, requirement.baseExcess >= 0 {
      state.accounts[id]?.isCalled = false
      state.emit(.marginRestored(account: id))
    }
    review(id)
  }
}
