// Risk arrays of accounts: built from holdings and orders when prices changed, kept up to date by every fill and order
// in between (INV-12 says both ways agree). Most accounts can do without between two prices, see
// `PortfolioMargin`: the arrays of a cell that is left are those of the next one that is needed.
//
// All of it is exact in 64 bits because of `Limits`: lots of an account x value of a lot stays below 4e18. Wrapping
// operators are used so that even a defect elsewhere could not stop the network, and for the places in the arrays, which
// are far below 2^63, because the checks would cost as much as the sums.

import CScenarios
public import Primitives

/// An account's position and open orders in one instrument.
public struct HeldLots: Sendable {
  public var quantity: Quantity = 0
  public var buys: Quantity = 0
  public var sells: Quantity = 0

  /// Lots long if every buy order fills, and short if every sell order does.
  var worstLong: Quantity { max(0, buys &+ quantity) }
  var worstShort: Quantity { max(0, sells &- quantity) }

  public func open(_ side: Side) -> Quantity { side == .buy ? buys : sells }
  /// Lots of the position that orders of this side could still close, beside those that rest; negative if these are more.
  public func closable(_ side: Side) -> Quantity { side == .buy ? -quantity - buys : quantity - sells }
}

/// An order that opens or closes, a position that changes, or both at once.
struct CellChange: Sendable {
  let instrument: InstrumentIndex
  /// Before the change.
  let held: HeldLots
  /// Signed lots that the position gains, and the change of its entry value.
  var filled: Quantity = 0
  var paid: Amount = 0
  /// Signed lots of an order at `price` that open (`sign` 1) or close (-1).
  var ordered: Quantity = 0
  var price: Price = 0
  var sign: Int64 = 1
}

/// The sums of one account in one underlying that do not depend on the scenario.
struct CellSums: Equatable, Sendable {
  /// Marked value of the positions, futures less their entry values; and of the options alone.
  var value: Amount = 0
  var optionValue: Amount = 0
  /// At worst: with every order filled that adds to it.
  var charges: LotCharge = LotCharge()
  /// Delta of the positions and, by sign, of the open orders: lots times 1e-6.
  var delta: Int64 = 0
  var deltaUp: Int64 = 0
  var deltaDown: Int64 = 0
  /// Lots in open orders, and what those that pay would pay.
  var orderLots: Quantity = 0
  var orderPremium: Amount = 0
  /// RAISE-1: what the orders at better prices than the mark would gain. A fill pays that once, so it must not lower a raise.
  var orderGain: Amount = 0
  var term: TermRisk = TermRisk()

  @inline(__always)
  mutating func hold(_ lots: Quantity, paid: Amount, _ lot: LotRisk) {
    value &+= lot.value(of: lots, paid: paid)
    if lot.isOption || lot.isCombo { optionValue &+= lots &* lot.mark }
    delta &+= lots &* lot.delta
  }

  @inline(__always)
  mutating func order(_ lots: Quantity, at price: Price, sign: Int64, _ lot: LotRisk) {
    let change = lots &* lot.delta
    if change > 0 { deltaUp &+= sign &* change } else { deltaDown &+= sign &* change }
    orderLots &+= sign &* abs(lots) &* lot.weight
    orderPremium &+= sign &* max(0, lots &* (price / Limits.pricePerLot))
    if !Mutant.has(.raiseCreditsOrderPrice) { orderGain &+= sign &* max(0, lots &* lot.edge(over: price)) }
  }

  /// All but `term`.
  mutating func apply(_ change: CellChange, _ lot: LotRisk) {
    hold(change.filled, paid: change.paid, lot)
    order(change.ordered, at: change.price, sign: change.sign, lot)
    var after = change.held
    after.quantity &+= change.filled
    let opened = change.sign &* abs(change.ordered)
    if change.ordered > 0 { after.buys &+= opened } else { after.sells &+= opened }
    charges.add(lot.bought, times: after.worstLong &- change.held.worstLong)
    charges.add(lot.sold, times: after.worstShort &- change.held.worstShort)
  }
}

/// A pool of cells. `Marks` is passed `inout` throughout, which spares counting references to its arrays.
struct RiskCells: Sendable {
  private var sums: [CellSums] = []
  private var free: [Int] = []
  /// `Marks.scenarios` values for each cell: change of value of the positions, and worst case of the open orders.
  private var positionRisk: [Amount] = []
  private var orderRisk: [Amount] = []
  private var expiries: ExpirySums = ExpirySums()
  private var nodes: [NodeSums] = []
  /// Memory for the positions of the cell that is built, with the place of each instrument's first scenario.
  private var held: [scenario_position] = []

  /// A cell to `build`.
  mutating func take() -> Int {
    if let cell = free.popLast() { return cell }
    sums.append(CellSums())
    nodes.append(NodeSums())
    expiries.addCell()
    positionRisk.append(contentsOf: repeatElement(0, count: Marks.scenarios))
    orderRisk.append(contentsOf: repeatElement(0, count: Marks.scenarios))
    return sums.count - 1
  }

  mutating func release(_ cell: Int) { free.append(cell) }

  // MARK: Summing

  /// Sums the positions and the charges, all at once. The caller then passes each open order to `addOrder`.
  mutating func build(
    _ cell: Int, underlying: Int, _ places: HoldingPlaces, of holdings: HoldingStore, withOrders: Bool = true,
    _ marks: inout Marks
  ) {
    held.removeAll(keepingCapacity: true)
    if !nodes[cell].isEmpty { nodes[cell].removeAll() }
    expiries.clear(cell)
    var total = CellSums()
    // Neighbours are mostly of one expiry.
    var run = TermPart()
    for place in places {
      let instrument = holdings[place].instrument
      let own = withOrders ? holdings.lots(at: place) : HeldLots(quantity: holdings[place].quantity)
      let lot = marks.lots[instrument]
      guard lot.underlying == underlying else { continue }
      total.hold(own.quantity, paid: holdings[place].entry, lot)
      if own.worstLong > 0 { total.charges.add(lot.bought, times: own.worstLong) }
      if own.worstShort > 0 { total.charges.add(lot.sold, times: own.worstShort) }
      guard own.quantity != 0 else { continue }
      if run.expiry != lot.term.expiry {
        if run.expiry != 0 { expiries.hold(run, in: cell) }
        run = TermPart(expiry: lot.term.expiry)
      }
      run.add(lot.term, times: own.quantity)
      held.append(scenario_position(lots: own.quantity, first: instrument.offset * Marks.scenarios))
    }
    if run.expiry != 0 { expiries.hold(run, in: cell) }
    total.term = expiries.total(of: cell)
    sums[cell] = total
    sumScenarios(cell, &marks)
  }

  private mutating func sumScenarios(_ cell: Int, _ marks: inout Marks) {
    let start = cell * Marks.scenarios
    orderRisk.withUnsafeMutableBufferPointer { for slot in 0..<Marks.scenarios { $0[start &+ slot] = 0 } }
    Self.withSlots(of: cell, in: &positionRisk) { [held] risk in
      marks.lots.withChanges { scenario_backend_fastest().pointee.sum(risk, $0.baseAddress, held, held.count) }
    }
  }

  @inline(__always)
  private static func withSlots(of cell: Int, in risk: inout [Amount], _ body: (UnsafeMutablePointer<Amount>) -> Void) {
    precondition(Marks.scenarios == SCENARIO_COUNT && cell < risk.count / Marks.scenarios)
    risk.withUnsafeMutableBufferPointer { if let first = $0.baseAddress { body(first + cell * Marks.scenarios) } }
  }

  /// An open order of a cell that is being built.
  mutating func addOrder(_ order: CellChange, to cell: Int, _ marks: inout Marks) {
    sums[cell].order(order.ordered, at: order.price, sign: 1, marks.lots[order.instrument])
    addToArrays(order, of: cell, &marks)
  }

  mutating func apply(_ change: CellChange, to cell: Int, _ marks: inout Marks) {
    sums[cell].apply(change, marks.lots[change.instrument])
    addToArrays(change, of: cell, &marks)
    if !nodes[cell].isEmpty { addToNodes(change, of: cell, times: 1, &marks) }
  }

  private mutating func addToArrays(_ change: CellChange, of cell: Int, _ marks: inout Marks) {
    expiries.apply(change, to: cell, total: &sums[cell].term, keeping: true, &marks)
    let edge = marks.lots[change.instrument].edge(over: change.price)
    let backend = scenario_backend_fastest().pointee
    marks.lots.withChanges { all in
      guard let changes = all.baseAddress?.advanced(by: change.instrument.offset * Marks.scenarios) else { return }
      if change.filled != 0 {
        Self.withSlots(of: cell, in: &positionRisk) { backend.add_position($0, changes, change.filled) }
      }
      guard change.ordered != 0 else { return }
      // The worst case of an order is linear in its lots.
      Self.withSlots(of: cell, in: &orderRisk) { backend.add_order($0, changes, change.ordered, edge, change.sign) }
    }
  }

  /// `times` -1 takes the change back.
  private mutating func addToNodes(_ change: CellChange, of cell: Int, times: Int64, _ marks: inout Marks) {
    let (instrument, before) = (change.instrument, change.held.quantity)
    let order = MarginLine(instrument: instrument, lots: change.ordered, price: change.price)
    nodes[cell].add(order, sign: times * change.sign, &marks)
    guard change.filled != 0 else { return }
    nodes[cell].add(MarginLine(instrument: instrument, lots: before), sign: -times, &marks)
    nodes[cell].add(MarginLine(instrument: instrument, lots: before &+ change.filled), sign: times, &marks)
  }

  // MARK: Reading, as it is or as it would be after a change

  mutating func sums(of cell: Int, after change: CellChange?, _ marks: inout Marks) -> CellSums {
    var total = sums[cell]
    guard let change else { return total }
    total.apply(change, marks.lots[change.instrument])
    expiries.apply(change, to: cell, total: &total.term, keeping: false, &marks)
    return total
  }

  /// Rules 21 and 22. Exact over every subset of the open orders, because the maxima over subsets and scenarios commute.
  mutating func worstLoss(of cell: Int, after change: CellChange?, _ marks: inout Marks) -> WorstLoss {
    var worst = WorstLoss.least
    forEachOutcome(of: cell, slots: Marks.scenarios, after: change, &marks) { worst.include($1, orders: $2) }
    return worst
  }

  /// Passes on what the positions gain in each of the first scenarios, and what the orders that lose there do.
  @inline(__always)
  private mutating func forEachOutcome(
    of cell: Int, slots: Int, after change: CellChange?, _ marks: inout Marks,
    _ body: (_ slot: Int, _ position: Amount, _ orders: Amount) -> Void
  ) {
    let start = cell * Marks.scenarios
    guard let change else {
      for slot in 0..<slots { body(slot, positionRisk[start &+ slot], orderRisk[start &+ slot]) }
      return
    }
    let edge = marks.lots[change.instrument].edge(over: change.price)
    for slot in 0..<slots {
      let gain = marks.lots.change(of: change.instrument, in: slot)
      let order = change.sign &* min(0, change.ordered &* (gain &+ edge))
      body(slot, positionRisk[start &+ slot] &+ change.filled &* gain, orderRisk[start &+ slot] &+ order)
    }
  }

  /// The first scenario in which the positions lose most.
  func worstSlot(of cell: Int) -> Int {
    let start = cell * Marks.scenarios
    return (0..<Marks.scenarios).min { positionRisk[start + $0] < positionRisk[start + $1] } ?? 0
  }

  /// MARGIN-1 to MARGIN-3: the worst loss between scenarios, leaving out the intervals whose bound `matters` rejects. `sums` are
  /// those after the change. Nil if an interval has to be summed first, which needs the cell's `lines`.
  mutating func floor(
    of cell: Int, _ sums: CellSums, after change: CellChange?, lines: [MarginLine]?, _ marks: inout Marks,
    among wanted: UInt64 = .max, where matters: (_ bound: WorstLoss) -> Bool
  ) -> WorstLoss? {
    let intervals = PriceInterval.all(expiring: sums.charges.expiriesWithinDay)
    func scope(_ place: Int) -> NodeSums.Scope { place < intervals.count ? .interval(intervals[place]) : .basis }
    var grid = InlineArray<27, WorstLoss>(repeating: .least)
    forEachOutcome(of: cell, slots: ExpiryMarket.firstTail, after: change, &marks) { grid[$0].include($1, orders: $2) }
    func bound(_ place: Int) -> WorstLoss {
      guard place < intervals.count else { return sums.term.worst.adding(sums.charges.sag) }
      return grid[intervals[place].slots.low].raised(to: grid[intervals[place].slots.high]).adding(sums.charges.sag)
    }
    var needed: UInt64 = 0
    for place in 0..<intervals.count + 1 where wanted & 1 << place != 0 && matters(bound(place)) {
      if Mutant.has(.floorIgnoresDecay), place / PriceInterval.count == 3 { continue }
      if Mutant.has(.floorIgnoresBasis), scope(place) == .basis { continue }
      needed |= 1 << place
      guard !nodes[cell].contains(scope(place)) else { continue }
      guard let lines else { return nil }
      nodes[cell].insert(scope(place), of: lines, &marks)
    }
    var worst = WorstLoss()
    guard needed != 0 else { return worst }
    if let change { addToNodes(change, of: cell, times: 1, &marks) }
    for place in 0..<intervals.count + 1 where needed & 1 << place != 0 {
      worst = worst.raised(to: nodes[cell].loss(in: scope(place)).limited(to: bound(place)))
    }
    if let change { addToNodes(change, of: cell, times: -1, &marks) }
    return worst
  }

  /// INV-12: whether a cell that was kept up equals one that was just built from the same `lines`.
  mutating func isEqual(_ cell: Int, toBuilt other: Int, lines: [MarginLine], _ marks: inout Marks) -> Bool {
    func slots(_ cell: Int) -> Range<Int> { cell * Marks.scenarios..<(cell + 1) * Marks.scenarios }
    var fresh = NodeSums()
    for scope in nodes[cell].scopes { fresh.insert(scope, of: lines, &marks) }
    return sums[cell] == sums[other] && positionRisk[slots(cell)] == positionRisk[slots(other)]
      && orderRisk[slots(cell)] == orderRisk[slots(other)]
      && fresh.scopes.allSatisfy { fresh.loss(in: $0) == nodes[cell].loss(in: $0) }
  }
}
