// The cache of every account's margin in each underlying. All of it follows from the marks, holdings and orders.
//
// Most orders and fills need no scenario. No order adds more to the margin of a cell than its need, which is what it
// would require alone, because other orders and positions can only offset it. So the margin that a cell had when it was
// built, plus the needs of its orders and of later fills, is never less than its initial margin (INV-12). The cushion is
// the cell's value less that sum, and an order or a fill changes it by one product.
//
// Within an epoch, an entry goes through up to three stages:
//
// 1. The first question builds its cell, and sets its cushion.
// 2. The next order or fill changes only the cushion. The cell would be outdated, so it goes back to the pool.
// 3. If the cushion is not enough for some question, the cell is built again. It is then kept up to date until the epoch
//    ends, so that an account near its limit does not pay for a new cell with every order.
//
// Cushions and needs include the outage add-on (DSR-7) and the sag (MARGIN-2), so an account that they show to be covered
// covers the add-on and the floor too.

import Primitives

struct PortfolioMargin: Sendable {
  /// What is known of one account in an underlying in which it has or had a holding.
  private struct Entry: Sendable {
    /// A lower bound on the cell's value less its initial margin.
    var cushion: Int128 = 0
    /// The epoch in which the cushion is valid, or 0 if there is no cushion.
    var epoch: UInt64 = 0
    /// The epoch in which the cell is kept up to date although there is a cushion.
    var keptEpoch: UInt64 = 0
    let underlying: Int32
    /// The number of its cell, or -1 if it has none.
    var cell: Int32 = -1
    /// The entry for the same positions without the open orders, or -1 if there is none.
    var twin: Int32 = -1
  }

  /// What a cell was built for.
  private struct Build: Sendable {
    let entry: Int
    let epoch: UInt64
    /// The sum of the needs of the cell's open orders.
    var orderNeeds: Int128 = 0
  }

  private var entries: [Entry] = []
  /// A row of `width` numbers for each account: its entry in each underlying, or -1 where it has none.
  private var entryNumbers: [Int32] = []
  private var width: Int = 1
  private var cells: RiskCells = RiskCells()
  /// The latest build of each cell, by the cell's number.
  private var builds: [Build] = []
  /// As in `Portfolios`, this makes the compiler pass the struct by address.
  private let byAddress: any Sendable = 0

  // MARK: Accounts

  /// The number of an account's entry. It is nil if the account has never had anything in the underlying.
  @inline(__always)
  func entry(_ account: AccountIndex, _ underlying: Int) -> Int? {
    let index = account.offset * width + underlying
    return underlying < width && index < entryNumbers.count && entryNumbers[index] >= 0 ? Int(entryNumbers[index]) : nil
  }

  /// Finds or makes an account's entry. There is one for every holding, and none is ever removed.
  @discardableResult mutating func makeEntry(_ account: AccountIndex, _ underlying: Int) -> Int {
    if let known = entry(account, underlying) { return known }
    if underlying >= width { widenRows(to: underlying + 1) }
    while entryNumbers.count < (account.offset + 1) * width { entryNumbers.append(-1) }
    entryNumbers[account.offset * width + underlying] = Int32(truncatingIfNeeded: entries.count)
    entries.append(Entry(underlying: Int32(truncatingIfNeeded: underlying)))
    return entries.count - 1
  }

  /// Makes room for more underlyings in every account's row.
  private mutating func widenRows(to newWidth: Int) {
    let hasWholeRows = entryNumbers.count.isMultiple(of: width)
    invariant(hasWholeRows, "an account's row of entries is incomplete")
    var widened = [Int32](repeating: -1, count: entryNumbers.count / width * newWidth)
    for (index, number) in entryNumbers.enumerated() { widened[index / width * newWidth + index % width] = number }
    entryNumbers = widened
    width = newWidth
  }

  /// Gives the account's cells back to the pool. They are built again when they are needed.
  mutating func leaveCells(of account: AccountIndex, keepingCushions: Bool) {
    for underlying in 0..<width {
      guard let entry = entry(account, underlying) else { continue }
      if !keepingCushions { entries[entry].epoch = 0 }
      leaveCell(entry)
      if entries[entry].twin >= 0 { leaveCell(Int(entries[entry].twin)) }
    }
  }

  /// Gives every cell back to the pool, for when new marks have outdated them all.
  mutating func leaveAllCells() { while let build = builds.popLast() { leaveCell(build.entry) } }

  /// Finds or makes the twin of an entry, which values the positions alone (COVER-1). Few accounts ever get one: those
  /// with open orders that lack margin, or that somebody looks at.
  mutating func makeTwin(of entry: Int) -> Int {
    if entries[entry].twin < 0 {
      entries[entry].twin = Int32(truncatingIfNeeded: entries.count)
      entries.append(Entry(underlying: entries[entry].underlying))
    }
    return Int(entries[entry].twin)
  }

  /// Keeps a twin's cell up to date with a fill.
  @inline(never) private mutating func apply(_ change: CellChange, toTwin twin: Int, _ marks: inout Marks) {
    guard isBuilt(twin, marks) else { return }
    let held = HeldLots(quantity: change.held.quantity)
    let fill = CellChange(instrument: change.instrument, held: held, filled: change.filled, paid: change.paid)
    cells.apply(fill, to: Int(entries[twin].cell), &marks)
  }

  /// Follows an order or a fill. It changes the cushion, and also the cell if that is being kept up to date.
  mutating func apply(_ change: CellChange, to account: AccountIndex, _ marks: inout Marks) {
    guard let entry = entry(account, marks.lots[change.instrument].underlying) else { return }
    if change.ordered == 0, entries[entry].twin >= 0 { apply(change, toTwin: Int(entries[entry].twin), &marks) }
    guard entries[entry].epoch == marks.epoch || isBuilt(entry, marks) else { return }
    var orderNeed: Int128 = 0
    if change.ordered != 0 { orderNeed = marks.need(change.instrument, lots: change.ordered, price: change.price) }
    if change.sign < 0 { orderNeed.negate() }
    if entries[entry].epoch == marks.epoch {
      // A fill counts as new risk even if it closes a position, since that position may have been a hedge.
      let fillValue = Int128(marks.lots[change.instrument].value(of: change.filled, paid: change.paid))
      let fillNeed = change.filled == 0 ? 0 : marks.need(change.instrument, lots: change.filled, price: nil)
      entries[entry].cushion += fillValue - fillNeed - orderNeed
      if entries[entry].keptEpoch != marks.epoch { return leaveCell(entry) }
    }
    guard isBuilt(entry, marks) else { return }
    let cell = Int(entries[entry].cell)
    builds[cell].orderNeeds += orderNeed
    cells.apply(change, to: cell, &marks)
  }

  // MARK: Cells

  /// Whether the entry has a cell that is up to date.
  @inline(__always)
  func isBuilt(_ entry: Int, _ marks: Marks) -> Bool {
    entries[entry].cell >= 0 && builds[Int(entries[entry].cell)].epoch == marks.epoch
  }

  /// Builds the entry's cell from the account's positions and open orders. The next margin that is read sets its cushion.
  mutating func build(
    _ entry: Int, _ places: HoldingPlaces, of holdings: HoldingStore, withOrders: Bool = true, _ marks: inout Marks
  ) {
    // If there is a cushion, it was not enough. The cell is then kept until the epoch ends.
    if entries[entry].epoch == marks.epoch { entries[entry].keptEpoch = marks.epoch }
    entries[entry].epoch = 0
    if entries[entry].cell < 0 { entries[entry].cell = Int32(truncatingIfNeeded: cells.take()) }
    let cell = Int(entries[entry].cell)
    while builds.count <= cell { builds.append(Build(entry: entry, epoch: 0)) }
    builds[cell] = Build(entry: entry, epoch: marks.epoch)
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

  /// The scenario that sets the initial margin of a built cell. See `RiskCells.worstScenario`.
  mutating func worstScenario(
    of entry: Int, setting margin: CellMargin, range: Int64, shapes: SmileShapeScope, lines: [MarginLine],
    _ marks: inout Marks
  ) -> MarginScenario? {
    let cell = Int(entries[entry].cell)
    return cells.worstScenario(of: cell, setting: margin, range: range, shapes: shapes, lines: lines, &marks)
  }

  // MARK: Margin

  /// The margin of a built cell, as it is or as it would be after a change.
  ///
  /// It is nil only if the floor needs the cell's `lines` and was given none. Listing them is costly and seldom needed, so
  /// a caller first asks without them.
  mutating func margin(
    of entry: Int, after change: CellChange?, _ precision: Precision, shapes: SmileShapeScope, lines: [MarginLine]?,
    _ marks: inout Marks
  ) -> CellMargin? {
    let isCurrent = isBuilt(entry, marks)
    invariant(isCurrent, "the margin of an outdated cell is read")
    let cell = Int(entries[entry].cell)
    let rates = marks.rates[Int(entries[entry].underlying)]
    let sums = cells.sums(of: cell, after: change, &marks)
    let worst = cells.worstLoss(of: cell, after: change, &marks).raised(to: sums.term.worst)
    // The shapes of the smiles count as one more scenario. It moves no price, so the floor has no use for it (MARGIN-8).
    let margin = rates.margin(of: sums, losing: worst.raised(to: sums.term.shapeLoss(in: shapes)))
    if change == nil, entries[entry].epoch != marks.epoch {
      entries[entry].epoch = marks.epoch
      let reserve = Self.reserveForFloor(sag: sums.charges.sag, rates, &marks)
      entries[entry].cushion = margin.value - margin.initial - margin.outageAddOn - reserve - builds[cell].orderNeeds
    }
    return applyFloor(to: margin, of: cell, sums, losing: worst, rates, after: change, precision, lines: lines, &marks)
  }

  /// The most that the floor can add to an initial margin: the sag, and the raise on it (MARGIN-2).
  @inline(__always)
  private static func reserveForFloor(sag: Amount, _ rates: MarginRates, _ marks: inout Marks) -> Int128 {
    guard marks.era.hasMarginFloor else { return 0 }
    var reserve = Int128(sag)
    if let raise = rates.raise { reserve += raise.total(on: reserve, announced: 0) }
    return reserve
  }

  /// Raises the margins of the scenarios to the losses between them (MARGIN-1), and then limits those of long options to
  /// what the options are worth (MARGIN-4). It is nil if it needs `lines` and was given none.
  @inline(__always)
  private mutating func applyFloor(
    to scenarios: CellMargin, of cell: Int, _ sums: CellSums, losing worst: WorstLoss, _ rates: MarginRates,
    after change: CellChange?, _ precision: Precision, lines: [MarginLine]?, _ marks: inout Marks
  ) -> CellMargin? {
    guard marks.era.hasMarginFloor else { return scenarios }
    // While the floor's notice runs, it counts only in the initial margin (MARGIN-5).
    let raisesMaintenance = !marks.notices.ofFloor || precision == .announced
    func matters(_ loss: WorstLoss) -> Bool {
      precision != .maintenance && Int128(loss.withOrders) > scenarios.risk
        || raisesMaintenance && rates.maintenance(for: loss) > scenarios.maintenance
    }
    var margin = scenarios
    // The floor is at most this bound, which the charges usually cover already.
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
    margin.floorAddition = max(0, margin.risk + margin.raise - scenarios.risk - scenarios.raise)
    return margin
  }

  /// The stop level of a built cell without orders: the most that it loses within a quarter of the price range, or
  /// `least` if that is more (STOP-1). It is nil if it needs `lines` and was given none.
  mutating func nearbyLoss(
    of entry: Int, after change: CellChange?, least: Amount, lines: [MarginLine]?, _ marks: inout Marks
  ) -> Amount? {
    let isCurrent = isBuilt(entry, marks)
    invariant(isCurrent, "the stop level of an outdated cell is read")
    let cell = Int(entries[entry].cell)
    let sums = cells.sums(of: cell, after: change, &marks)
    let loss = cells.floor(of: cell, sums, after: change, lines: lines, &marks, among: PriceInterval.nearby) {
      $0.positions > least
    }
    // Long options alone cannot lose more than they are worth (MARGIN-4).
    let hasOnlyLongOptions = sums.charges.short | sums.charges.futures == 0
    let lossMax = hasOnlyLongOptions ? sums.optionValue : .max
    return loss.map { max(least, min($0.positions, lossMax)) }
  }

  /// The most that an account's positions lose in the scenarios or between them, for the size of the default fund
  /// (MARGIN-7). It borrows a cell from the pool, and changes no entry.
  mutating func worstLoss(
    in underlying: Int, _ places: HoldingPlaces, of holdings: HoldingStore, lines: [MarginLine], _ marks: inout Marks
  ) -> Amount {
    let cell = cells.take()
    defer { cells.release(cell) }
    cells.build(cell, underlying: underlying, places, of: holdings, &marks)
    let sums = cells.sums(of: cell, after: nil, &marks)
    // The fund calls nobody's margin, so its size does not wait for a notice.
    let shapeLoss = sums.term.shapeLoss(in: marks.smileShapeScope(.announced, isPool: false))
    let worst = cells.worstLoss(of: cell, after: nil, &marks).raised(to: sums.term.worst).raised(to: shapeLoss)
      .positions
    let floor = cells.floor(of: cell, sums, after: nil, lines: lines, &marks) { $0.positions > worst }
    return max(worst, floor?.positions ?? 0)
  }

  /// Compares an entry's cell and cushion with a cell that is built from nothing, and says what is wrong with them, if
  /// anything (INV-12). The entry is the same afterwards.
  mutating func fault(
    of entry: Int, _ places: HoldingPlaces, of holdings: HoldingStore, shapes: SmileShapeScope, lines: [MarginLine],
    _ marks: inout Marks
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
    guard before.epoch == marks.epoch,
      let margin = margin(of: entry, after: nil, .bounded, shapes: shapes, lines: nil, &marks)
    else {
      return nil
    }
    return before.cushion > margin.value - margin.initial - margin.outageAddOn ? "is more than its cushion allows" : nil
  }

  /// The entry's cushion. It is nil unless its margin has been asked for in this epoch.
  @inline(__always)
  func cushion(of entry: Int, _ marks: Marks) -> Int128? {
    entries[entry].epoch == marks.epoch ? entries[entry].cushion : nil
  }
}
