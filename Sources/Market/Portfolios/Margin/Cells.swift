// The cells: for one account in one underlying, what its positions and its open orders gain in each scenario.
//
// A cell is built from the holdings when it is first needed in an epoch. After that, each order and fill changes it by
// the scenario values of one instrument, and the result is the same as building it again (INV-12). This file only sums.
// `PortfolioMargin` decides which accounts have a cell, and `MarginRates` turns the sums into margins.
//
// All sums are exact in 64 bits, because `Limits` keeps an account's lots times the value of a lot below 4e18. The
// operators wrap, so that even a defect elsewhere could not stop the network. Those for indices wrap too, because
// checking them would cost as much as the sums.

import CScenarios
import Primitives

/// A pool of cells, each known by its number. A cell that is released gives its memory to the next one that is taken.
///
/// `Marks` is passed `inout` throughout, which spares counting references to its arrays.
struct RiskCells: Sendable {
  private var sums: [CellSums] = []
  private var free: [Int] = []
  /// What the positions gain in each scenario. Each cell has `Marks.scenarios` values in a row.
  private var positionRisk: [Amount] = []
  /// The same for the open orders that lose in that scenario, so no value is positive.
  private var orderRisk: [Amount] = []
  private var expiries: ExpirySums = ExpirySums()
  private var nodes: [NodeSums] = []
  /// The positions of the cell that is being built, each with the index of its instrument's first scenario. The array
  /// is kept only for its memory.
  private var positions: [scenario_position] = []

  /// Takes a cell from the pool. Its contents mean nothing until `build` has run.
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

  /// Sums an account's positions and charges in one underlying. The caller then passes each open order to `addOrder`.
  mutating func build(
    _ cell: Int, underlying: Int, _ places: HoldingPlaces, of holdings: HoldingStore, withOrders: Bool = true,
    _ marks: inout Marks
  ) {
    positions.removeAll(keepingCapacity: true)
    if !nodes[cell].isEmpty { nodes[cell].removeAll() }
    expiries.clear(cell)
    var total = CellSums()
    // Neighbouring holdings are mostly of one expiry, so each such run is summed before its expiry is looked up.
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
      positions.append(scenario_position(lots: own.quantity, first: instrument.offset * Marks.scenarios))
    }
    if run.expiry != 0 { expiries.hold(run, in: cell) }
    total.term = expiries.total(of: cell)
    sums[cell] = total
    sumScenarios(cell, &marks)
  }

  /// Sums the scenarios of `positions` into a cell with the processor's vector instructions, and clears its orders.
  private mutating func sumScenarios(_ cell: Int, _ marks: inout Marks) {
    let start = cell * Marks.scenarios
    orderRisk.withUnsafeMutableBufferPointer { for slot in 0..<Marks.scenarios { $0[start &+ slot] = 0 } }
    Self.withSlots(of: cell, in: &positionRisk) { [positions] risk in
      marks.lots.withChanges {
        scenario_backend_fastest().pointee.sum(risk, $0.baseAddress, positions, positions.count)
      }
    }
  }

  /// Gives `body` the address of a cell's first value, for the loops that are written in C.
  @inline(__always)
  private static func withSlots(of cell: Int, in risk: inout [Amount], _ body: (UnsafeMutablePointer<Amount>) -> Void) {
    precondition(Marks.scenarios == SCENARIO_COUNT && cell < risk.count / Marks.scenarios)
    risk.withUnsafeMutableBufferPointer { if let first = $0.baseAddress { body(first + cell * Marks.scenarios) } }
  }

  /// Adds an open order to a cell that is being built. `build` has already counted it in the charges.
  mutating func addOrder(_ order: CellChange, to cell: Int, _ marks: inout Marks) {
    sums[cell].order(order.ordered, at: order.price, sign: 1, marks.lots[order.instrument])
    addToArrays(order, of: cell, &marks)
  }

  /// Keeps a built cell up to date with an order or a fill.
  mutating func apply(_ change: CellChange, to cell: Int, _ marks: inout Marks) {
    sums[cell].apply(change, marks.lots[change.instrument])
    addToArrays(change, of: cell, &marks)
    if !nodes[cell].isEmpty { addToNodes(change, of: cell, times: 1, &marks) }
  }

  /// Applies a change to the cell's scenarios and expiries.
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
      // The worst case of an order is linear in its lots, so a part of it can be added or taken away by itself.
      Self.withSlots(of: cell, in: &orderRisk) { backend.add_order($0, changes, change.ordered, edge, change.sign) }
    }
  }

  /// Applies a change to the cell's node sums if `times` is 1, and undoes it if it is -1.
  private mutating func addToNodes(_ change: CellChange, of cell: Int, times: Int64, _ marks: inout Marks) {
    let instrument = change.instrument
    let before = change.held.quantity
    let order = MarginLine(instrument: instrument, lots: change.ordered, price: change.price)
    nodes[cell].add(order, sign: times * change.sign, &marks)
    guard change.filled != 0 else { return }
    nodes[cell].add(MarginLine(instrument: instrument, lots: before), sign: -times, &marks)
    nodes[cell].add(MarginLine(instrument: instrument, lots: before &+ change.filled), sign: times, &marks)
  }

  // MARK: Reading a cell, as it is or as it would be after a change

  mutating func sums(of cell: Int, after change: CellChange?, _ marks: inout Marks) -> CellSums {
    var total = sums[cell]
    guard let change else { return total }
    total.apply(change, marks.lots[change.instrument])
    expiries.apply(change, to: cell, total: &total.term, keeping: false, &marks)
    return total
  }

  /// The loss in the worst scenario (rules 21 and 22).
  ///
  /// It is exact over every subset of the open orders. In any one scenario the worst subset is that of the orders which
  /// lose there, and `orderRisk` has their sum.
  mutating func worstLoss(of cell: Int, after change: CellChange?, _ marks: inout Marks) -> WorstLoss {
    var worst = WorstLoss.least
    forEachOutcome(of: cell, slots: Marks.scenarios, after: change, &marks) { worst.include($1, orders: $2) }
    return worst
  }

  /// Calls `body` for each of the first `slots` scenarios, with the gain of the positions and of the losing orders.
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

  /// What the positions and the losing orders lose in one scenario.
  func lossWithOrders(of cell: Int, in slot: Int) -> Amount {
    let place = cell * Marks.scenarios + slot
    return 0 &- positionRisk[place] &- orderRisk[place]
  }

  /// The worst loss between the scenarios (MARGIN-1 to MARGIN-3).
  ///
  /// The candidates are the price intervals, and after them the moves of single expiries. Each has a cheap upper bound:
  /// the worse of the scenarios at its ends, plus the sag. Its nodes are summed only if that bound could matter.
  ///
  /// - Parameters:
  ///   - sums: The cell's sums after the change.
  ///   - wanted: A bit for each candidate that counts.
  ///   - matters: Whether a loss as large as this bound would change the caller's result.
  /// - Returns: Nil if a candidate has to be summed first and `lines` is nil. The caller then lists them and asks again.
  mutating func floor(
    of cell: Int, _ sums: CellSums, after change: CellChange?, lines: [MarginLine]?, _ marks: inout Marks,
    among wanted: UInt64 = .max, where matters: (_ bound: WorstLoss) -> Bool
  ) -> WorstLoss? {
    let intervals = PriceInterval.all(expiring: sums.charges.expiriesWithinDay)
    func scope(_ candidate: Int) -> NodeSums.Scope {
      candidate < intervals.count ? .interval(intervals[candidate]) : .basis
    }
    // The grid has the scenarios before the tails: nine price moves, each at three volatilities.
    var grid = InlineArray<27, WorstLoss>(repeating: .least)
    forEachOutcome(of: cell, slots: ExpiryMarket.firstTail, after: change, &marks) { grid[$0].include($1, orders: $2) }
    func bound(_ candidate: Int) -> WorstLoss {
      guard candidate < intervals.count else { return sums.term.worst.adding(sums.charges.sag) }
      let ends = intervals[candidate].slots
      return grid[ends.low].raised(to: grid[ends.high]).adding(sums.charges.sag)
    }

    // Find the candidates that matter, and sum those that the cell does not keep yet.
    var needed: UInt64 = 0
    for candidate in 0..<intervals.count + 1 where wanted & 1 << candidate != 0 && matters(bound(candidate)) {
      if Mutant.has(.floorIgnoresDecay), candidate / PriceInterval.count == Self.decayLevel { continue }
      if Mutant.has(.floorIgnoresBasis), scope(candidate) == .basis { continue }
      needed |= 1 << candidate
      guard !nodes[cell].contains(scope(candidate)) else { continue }
      guard let lines else { return nil }
      nodes[cell].insert(scope(candidate), of: lines, &marks)
    }

    // Read their losses. A supposed change is applied for that, and undone afterwards.
    var worst = WorstLoss()
    guard needed != 0 else { return worst }
    if let change { addToNodes(change, of: cell, times: 1, &marks) }
    for candidate in 0..<intervals.count + 1 where needed & 1 << candidate != 0 {
      worst = worst.raised(to: nodes[cell].loss(in: scope(candidate)).limited(to: bound(candidate)))
    }
    if let change { addToNodes(change, of: cell, times: -1, &marks) }
    return worst
  }

  /// `PriceInterval.all` lists the intervals of three volatilities, and then as this level those of one day later.
  private static var decayLevel: Int { 3 }

  /// Whether a cell that was kept up to date equals one that was just built from the same `lines` (INV-12).
  mutating func isEqual(_ cell: Int, toBuilt other: Int, lines: [MarginLine], _ marks: inout Marks) -> Bool {
    func slots(_ cell: Int) -> Range<Int> { cell * Marks.scenarios..<(cell + 1) * Marks.scenarios }
    var fresh = NodeSums()
    for scope in nodes[cell].scopes { fresh.insert(scope, of: lines, &marks) }
    return sums[cell] == sums[other] && positionRisk[slots(cell)] == positionRisk[slots(other)]
      && orderRisk[slots(cell)] == orderRisk[slots(other)]
      && fresh.scopes.allSatisfy { fresh.loss(in: $0) == nodes[cell].loss(in: $0) }
  }
}
