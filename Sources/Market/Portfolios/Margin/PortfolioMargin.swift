// The margin of every account, by underlying. It is a cache: all of it follows from the marks, holdings and orders that it is told.
//
// Most orders and fills need no scenario. No open order adds more to the margin of its cell than it would alone: with others it can
// only be netted. So the margin of the cell when its arrays were last built, and the needs of all orders by themselves, are together
// never less than the initial margin (INV-12). That leaves one number for each cell, its cushion, and an order or a fill changes it
// by one product. While it is enough the arrays are left; where it is not they are built again, at most once between two prices,
// and kept up from then on.
//
// Cushions and needs include the outage add-on (DSR-7) and the sag (MARGIN-2), so an account that is clearly covered covers those too.

import Primitives

struct PortfolioMargin: Sendable {
  /// An account in an underlying in which it has or had something.
  private struct Entry: Sendable {
    /// At most the cell's value less its initial margin.
    var cushion: Int128 = 0
    /// The epoch that the cushion holds in (0: none).
    var epoch: UInt64 = 0
    /// The epoch in which the cell is kept up although there is a cushion.
    var keptEpoch: UInt64 = 0
    let underlying: Int32
    /// -1: none.
    var cell: Int32 = -1
    /// The entry for the same positions without their orders; -1: none.
    var twin: Int32 = -1
  }

  private var entries: [Entry] = []
  /// By account number x `width` + underlying; -1 for none.
  private var entryNumbers: [Int32] = []
  private var width: Int = 1
  private var cells: RiskCells = RiskCells()
  /// By cell: the entry and epoch that it was built for, and what its open orders need by themselves.
  private var builds: [(entry: Int, epoch: UInt64, orderNeeds: Int128)] = []
  /// As in `Portfolios`.
  private let byAddress: any Sendable = 0

  // MARK: Accounts

  /// Nil if the account has never had anything in the underlying.
  @inline(__always)
  func entry(_ account: AccountIndex, _ underlying: Int) -> Int? {
    let index = account.offset * width + underlying
    return underlying < width && index < entryNumbers.count && entryNumbers[index] >= 0 ? Int(entryNumbers[index]) : nil
  }

  /// Every holding needs one.
  @discardableResult mutating func makeEntry(_ account: AccountIndex, _ underlying: Int) -> Int {
    if let known = entry(account, underlying) { return known }
    if underlying >= width {
      var wide = [Int32](repeating: -1, count: entryNumbers.count / width * (underlying + 1))
      for (index, number) in entryNumbers.enumerated() {
        wide[index / width * (underlying + 1) + index % width] = number
      }
      (entryNumbers, width) = (wide, underlying + 1)
    }
    while entryNumbers.count < (account.offset + 1) * width { entryNumbers.append(-1) }
    entryNumbers[account.offset * width + underlying] = Int32(truncatingIfNeeded: entries.count)
    entries.append(Entry(underlying: Int32(truncatingIfNeeded: underlying)))
    return entries.count - 1
  }

  /// Frees the account's cells; they are built again when they are needed.
  mutating func leaveCells(of account: AccountIndex, keepingCushions: Bool) {
    for underlying in 0..<width {
      guard let entry = entry(account, underlying) else { continue }
      if !keepingCushions { entries[entry].epoch = 0 }
      leaveCell(entry)
      if entries[entry].twin >= 0 { leaveCell(Int(entries[entry].twin)) }
    }
  }

  mutating func leaveAllCells() { while let build = builds.popLast() { leaveCell(build.entry) } }

  /// COVER-1: only accounts that have orders and lack margin, or that somebody looks at, ever get one.
  mutating func makeTwin(of entry: Int) -> Int {
    if entries[entry].twin < 0 {
      entries[entry].twin = Int32(truncatingIfNeeded: entries.count)
      entries.append(Entry(underlying: entries[entry].underlying))
    }
    return Int(entries[entry].twin)
  }

  @inline(never) private mutating func apply(_ change: CellChange, toTwin twin: Int, _ marks: inout Marks) {
    guard isBuilt(twin, marks) else { return }
    let held = HeldLots(quantity: change.held.quantity)
    let fill = CellChange(instrument: change.instrument, held: held, filled: change.filled, paid: change.paid)
    cells.apply(fill, to: Int(entries[twin].cell), &marks)
  }

  /// Changes the cushion, and the cell if it is kept up.
  mutating func apply(_ change: CellChange, to account: AccountIndex, _ marks: inout Marks) {
    guard let entry = entry(account, marks.lots[change.instrument].underlying) else { return }
    if change.ordered == 0, entries[entry].twin >= 0 { apply(change, toTwin: Int(entries[entry].twin), &marks) }
    guard entries[entry].epoch == marks.epoch || isBuilt(entry, marks) else { return }
    var ordered: Int128 = 0
    if change.ordered != 0 { ordered = marks.need(change.instrument, lots: change.ordered, price: change.price) }
    if change.sign < 0 { ordered.negate() }
    if entries[entry].epoch == marks.epoch {
      let worth = Int128(marks.lots[change.instrument].value(of: change.filled, paid: change.paid))
      let held = change.filled == 0 ? 0 : marks.need(change.instrument, lots: change.filled, price: nil)
      entries[entry].cushion += worth - held - ordered
      if entries[entry].keptEpoch != marks.epoch { return leaveCell(entry) }
    }
    guard isBuilt(entry, marks) else { return }
    let cell = Int(entries[entry].cell)
    builds[cell].orderNeeds += ordered
    cells.apply(change, to: cell, &marks)
  }

  // MARK: Cells

  @inline(__always)
  func isBuilt(_ entry: Int, _ marks: Marks) -> Bool {
    entries[entry].cell >= 0 && builds[Int(entries[entry].cell)].epoch == marks.epoch
  }

  /// Sums the account's positions and open orders.
  mutating func build(
    _ entry: Int, _ places: HoldingPlaces, of holdings: HoldingStore, withOrders: Bool = true, _ marks: inout Marks
  ) {
    // The cushion was not enough: the cell is not left again before the next prices.
    if entries[entry].epoch == marks.epoch { entries[entry].keptEpoch = marks.epoch }
    entries[entry].epoch = 0
    if entries[entry].cell < 0 { entries[entry].cell = Int32(truncatingIfNeeded: cells.take()) }
    let cell = Int(entries[entry].cell)
    while builds.count <= cell { builds.append((entry, 0, 0)) }
    builds[cell] = (entry, marks.epoch, 0)
    cells.build(cell, underlying: Int(entries[entry].underlying), places, of: holdings, withOrders: withOrders, &marks)
    for place in places where withOrders && holdings[place].hasOrders {
      let instrument = holdings[place].instrument
      guard marks.lots[instrument].underlying == entries[entry].underlying else { continue }
      for order in holdings[ordersAt: place].entries where order.lots != 0 {
        builds[cell].orderNeeds += marks.need(instrument, lots: order.lots, price: order.price)
        let change = CellChange(instrument: instrument, held: HeldLots(), ordered: order.lots, price: order.price)
        cells.addOrder(change, to: cell, &marks)
      }
    }
  }

  private mutating func leaveCell(_ entry: Int) {
    guard entries[entry].cell >= 0 else { return }
    cells.release(Int(entries[entry].cell))
    entries[entry].cell = -1
  }

  /// The first scenario in which the positions of a built cell lose most.
  func worstSlot(of entry: Int) -> Int { cells.worstSlot(of: Int(entries[entry].cell)) }

  // MARK: Margin

  /// The margin of a built cell, as it is or after a change. Nil only if it needs the cell's `lines` and was given none.
  mutating func margin(
    of entry: Int, after change: CellChange?, _ precision: Precision, lines: [MarginLine]?, _ marks: inout Marks
  )
    -> CellMargin?
  {
    let isCurrent = isBuilt(entry, marks)
    invariant(isCurrent, "the margin of an outdated cell is read")
    let (cell, rates) = (Int(entries[entry].cell), marks.rates[Int(entries[entry].underlying)])
    let sums = cells.sums(of: cell, after: change, &marks)
    let worst = cells.worstLoss(of: cell, after: change, &marks).raised(to: sums.term.worst)
    var margin = rates.margin(of: sums, losing: worst)
    if change == nil, entries[entry].epoch != marks.epoch {
      entries[entry].epoch = marks.epoch
      var sag = Int128(marks.era.hasMarginFloor ? sums.charges.sag : 0)
      if let raise = rates.raise { sag += raise.total(on: sag, announced: 0) }
      entries[entry].cushion = margin.value - margin.initial - margin.outageAddOn - sag - builds[cell].orderNeeds
    }
    guard marks.era.hasMarginFloor else { return margin }
    let (scanned, raisesMaintenance) = (margin, !marks.notices.ofFloor || precision == .announced)
    func matters(_ loss: WorstLoss) -> Bool {
      precision != .maintenance && Int128(loss.withOrders) > scanned.risk
        || raisesMaintenance && rates.maintenance(for: loss) > scanned.maintenance
    }
    var floor = worst.adding(sums.charges.sag)
    if matters(floor) {
      margin.isExact = precision != .bounded
      if margin.isExact {
        guard let exact = cells.floor(of: cell, sums, after: change, lines: lines, &marks, where: matters) else {
          return nil
        }
        floor = exact
      }
      margin.risk = max(margin.risk, Int128(floor.withOrders))
      if let raise = rates.raise { margin.apply(raise, to: sums) }
      if raisesMaintenance { margin.maintenance = max(margin.maintenance, rates.maintenance(for: floor)) }
    }
    margin.limitToPremiums(of: sums)
    margin.floorAddition = max(0, margin.risk + margin.raise - scanned.risk - scanned.raise)
    return margin
  }

  /// STOP-1: what a built cell without orders loses within a quarter of the range, or `least` if that is more. Nil as in `margin`.
  mutating func nearbyLoss(
    of entry: Int, after change: CellChange?, least: Amount, lines: [MarginLine]?, _ marks: inout Marks
  ) -> Amount? {
    let cell = Int(entries[entry].cell)
    let sums = cells.sums(of: cell, after: change, &marks)
    let loss = cells.floor(of: cell, sums, after: change, lines: lines, &marks, among: PriceInterval.nearby) {
      $0.positions > least
    }
    // MARGIN-4
    let most = sums.charges.short | sums.charges.futures == 0 ? sums.optionValue : .max
    return loss.map { max(least, min($0.positions, most)) }
  }

  /// MARGIN-7: the most that an account's positions lose in the scenarios or between them. No entry changes.
  mutating func worstLoss(
    in underlying: Int, _ places: HoldingPlaces, of holdings: HoldingStore, lines: [MarginLine], _ marks: inout Marks
  )
    -> Amount
  {
    let cell = cells.take()
    defer { cells.release(cell) }
    cells.build(cell, underlying: underlying, places, of: holdings, &marks)
    let sums = cells.sums(of: cell, after: nil, &marks)
    let worst = max(cells.worstLoss(of: cell, after: nil, &marks).positions, sums.term.loss)
    let floor = cells.floor(of: cell, sums, after: nil, lines: lines, &marks) { $0.positions > worst }
    return max(worst, floor?.positions ?? 0)
  }

  /// INV-12: what is wrong with an entry's cell or cushion, compared with a cell built from nothing. No entry changes.
  mutating func fault(
    of entry: Int, _ places: HoldingPlaces, of holdings: HoldingStore, lines: [MarginLine], _ marks: inout Marks
  ) -> String? {
    let before = entries[entry]
    let wasBuilt = isBuilt(entry, marks)
    entries[entry].cell = -1
    defer {
      leaveCell(entry)
      entries[entry] = before
    }
    build(entry, places, of: holdings, &marks)
    if wasBuilt, !cells.isEqual(Int(before.cell), toBuilt: Int(entries[entry].cell), lines: lines, &marks) {
      return "differs from its rebuild"
    }
    guard before.epoch == marks.epoch, let margin = margin(of: entry, after: nil, .bounded, lines: nil, &marks) else {
      return nil
    }
    return before.cushion > margin.value - margin.initial - margin.outageAddOn ? "is more than its cushion allows" : nil
  }

  /// Nil unless the entry's margin was asked for at the present prices.
  @inline(__always)
  func cushion(of entry: Int, _ marks: Marks) -> Int128? {
    entries[entry].epoch == marks.epoch ? entries[entry].cushion : nil
  }
}
