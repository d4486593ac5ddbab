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
  }

  /// The most that one lot at the mark can add to the initial margin of a cell, as an open order or as a position.
  private struct LotNeeds: Sendable {
    var epoch: UInt64 = 0
    var buy: Int64 = 0
    var sell: Int64 = 0
  }

  /// Whoever marks an instrument that is in use calls `invalidate` afterwards.
  var lots: LotRisks = LotRisks()
  /// Grows whenever prices or rates change, which outdates all cells and cushions.
  private(set) var epoch: UInt64
  private(set) var stage: MarginStage = .scenarios
  /// By underlying.
  private(set) var rates: [MarginRates]

  private var entries: [Entry] = []
  /// By account number x underlyings + underlying; -1 for none.
  private var entryNumbers: [Int32] = []
  private var cells: RiskCells = RiskCells()
  /// By cell: the epoch that it was built in, and what its open orders need by themselves.
  private var builds: [(epoch: UInt64, orderNeeds: Int128)] = []
  /// By instrument.
  private var needs: [LotNeeds] = []
  /// As in `ClearingHouse`: without it, calls that only read would copy the struct.
  private let byAddress: any Sendable = 0

  init(underlyings: Int, risk: RiskParameters, epoch: UInt64) {
    rates = Array(repeating: MarginRates(risk: risk), count: underlyings)
    self.epoch = epoch
  }

  // MARK: Market

  mutating func invalidate() { epoch += 1 }

  mutating func changeRates(of underlying: Int, _ change: (inout MarginRates) -> Void) {
    change(&rates[underlying])
    invalidate()
  }

  mutating func addUnderlying(risk: RiskParameters) {
    let (narrow, width) = (entryNumbers, rates.count)
    entryNumbers = Array(repeating: -1, count: narrow.count / width * (width + 1))
    for place in narrow.indices { entryNumbers[place + place / width] = narrow[place] }
    rates.append(MarginRates(risk: risk))
  }

  mutating func enter(_ stage: MarginStage) {
    guard stage != self.stage else { return }
    self.stage = stage
    invalidate()
  }

  /// Gives a known number, or the next one, to an instrument without prices.
  mutating func reset(instrument: Int, to id: InstrumentID) {
    lots.reset(instrument, to: id)
    if instrument == needs.count { needs.append(LotNeeds()) } else { needs[instrument] = LotNeeds() }
  }

  // MARK: Accounts

  mutating func addAccounts(_ count: Int) {
    entryNumbers.append(contentsOf: repeatElement(-1, count: count * rates.count))
  }

  /// Nil if the account has never had anything in the underlying.
  @inline(__always)
  func entry(_ account: Int32, _ underlying: Int) -> Int? {
    let number = entryNumbers[Int(account) * rates.count + underlying]
    return number < 0 ? nil : Int(number)
  }

  /// Every holding needs one.
  @discardableResult mutating func makeEntry(_ account: Int32, _ underlying: Int) -> Int {
    if let known = entry(account, underlying) { return known }
    entryNumbers[Int(account) * rates.count + underlying] = Int32(truncatingIfNeeded: entries.count)
    entries.append(Entry(underlying: Int32(truncatingIfNeeded: underlying)))
    return entries.count - 1
  }

  /// Frees the account's cells; they are built again when they are needed.
  mutating func leaveCells(of account: Int32, keepingCushions: Bool) {
    for underlying in rates.indices {
      guard let entry = entry(account, underlying) else { continue }
      if !keepingCushions { entries[entry].epoch = 0 }
      leaveCell(entry)
    }
  }

  /// Changes the cushion, and the cell if it is kept up.
  mutating func apply(_ change: CellChange, to account: Int32) {
    guard let entry = entry(account, lots[change.instrument].underlying) else { return }
    var ordered: Int128 = 0
    if change.ordered != 0 { ordered = need(change.instrument, lots: change.ordered, price: change.price) }
    if change.sign < 0 { ordered.negate() }
    if entries[entry].epoch == epoch {
      let worth = Int128(lots[change.instrument].value(of: change.filled, paid: change.paid))
      let held = change.filled == 0 ? 0 : need(change.instrument, lots: change.filled, price: nil)
      entries[entry].cushion += worth - held - ordered
      if entries[entry].keptEpoch != epoch { return leaveCell(entry) }
    }
    guard isBuilt(entry) else { return }
    let cell = Int(entries[entry].cell)
    builds[cell].orderNeeds += ordered
    cells.apply(change, to: cell, &lots)
  }

  // MARK: Cells

  @inline(__always)
  func isBuilt(_ entry: Int) -> Bool { entries[entry].cell >= 0 && builds[Int(entries[entry].cell)].epoch == epoch }

  /// Sums the account's holdings. The caller then passes each open order in the underlying to `addOrder`.
  mutating func build(_ entry: Int, _ places: HoldingPlaces, of holdings: [Holding]) {
    // The cushion was not enough: the cell is not left again before the next prices.
    if entries[entry].epoch == epoch { entries[entry].keptEpoch = epoch }
    entries[entry].epoch = 0
    if entries[entry].cell < 0 { entries[entry].cell = Int32(truncatingIfNeeded: cells.take()) }
    let cell = Int(entries[entry].cell)
    while builds.count <= cell { builds.append((0, 0)) }
    builds[cell] = (epoch, 0)
    cells.build(cell, underlying: Int(entries[entry].underlying), places, of: holdings, &lots)
  }

  mutating func addOrder(_ instrument: Int, lots count: Quantity, price: Price, to entry: Int) {
    let (cell, need) = (Int(entries[entry].cell), need(instrument, lots: count, price: price))
    builds[cell].orderNeeds += need
    cells.addOrder(CellChange(instrument: instrument, held: HeldLots(), ordered: count, price: price), to: cell, &lots)
  }

  private mutating func leaveCell(_ entry: Int) {
    guard entries[entry].cell >= 0 else { return }
    cells.release(Int(entries[entry].cell))
    entries[entry].cell = -1
  }

  /// The first scenario in which the positions of a built cell lose most.
  func worstSlot(of entry: Int) -> Int { cells.worstSlot(of: Int(entries[entry].cell)) }

  // MARK: Margin

  enum Precision {
    /// MARGIN-2: upper bounds will do where the exact margins would need the nodes between scenarios.
    case bounded
    case exact
    /// MARGIN-5: exact, as if the notice were over.
    case announced
  }

  /// The margin of a built cell, as it is or after a change. Nil only if it needs the cell's `lines` and was given none.
  mutating func margin(of entry: Int, after change: CellChange?, _ precision: Precision, lines: [MarginLine]?)
    -> CellMargin?
  {
    invariant(isBuilt(entry), "the margin of an outdated cell is read")
    let (cell, rates) = (Int(entries[entry].cell), rates[Int(entries[entry].underlying)])
    let sums = cells.sums(of: cell, after: change, &lots)
    let worst = cells.worstLoss(of: cell, after: change, &lots).raised(to: sums.term.worst)
    var margin = rates.margin(of: sums, losing: worst)
    if change == nil, entries[entry].epoch != epoch {
      entries[entry].epoch = epoch
      entries[entry].cushion = cushion(of: margin, sums) - builds[cell].orderNeeds
    }
    guard stage != .scenarios else { return margin }
    let (scanned, raisesMaintenance) = (margin, stage == .inForce || precision == .announced)
    func matters(_ loss: WorstLoss) -> Bool {
      Int128(loss.withOrders) > scanned.risk || raisesMaintenance && rates.maintenance(for: loss) > scanned.maintenance
    }
    var floor = worst.adding(sums.charges.sag)
    if matters(floor) {
      margin.isExact = precision != .bounded
      if margin.isExact {
        guard let exact = cells.floor(of: cell, sums, after: change, lines: lines, &lots, where: matters) else {
          return nil
        }
        floor = exact
      }
      margin.risk = max(margin.risk, Int128(floor.withOrders))
      if raisesMaintenance { margin.maintenance = max(margin.maintenance, rates.maintenance(for: floor)) }
    }
    margin.limitToPremiums(of: sums)
    margin.floorAddition = max(0, margin.risk - scanned.risk)
    return margin
  }

  /// MARGIN-7: the most that an account's positions lose in the scenarios or between them. No entry changes.
  mutating func worstLoss(in underlying: Int, _ places: HoldingPlaces, of holdings: [Holding], lines: [MarginLine])
    -> Amount
  {
    let cell = cells.take()
    defer { cells.release(cell) }
    cells.build(cell, underlying: underlying, places, of: holdings, &lots)
    let sums = cells.sums(of: cell, after: nil, &lots)
    let worst = max(cells.worstLoss(of: cell, after: nil, &lots).positions, sums.term.loss)
    let floor = cells.floor(of: cell, sums, after: nil, lines: lines, &lots) { $0.positions > worst }
    return max(worst, floor?.positions ?? 0)
  }

  /// INV-12: what is wrong with an entry's cell or cushion, compared with a cell built from nothing. No entry changes.
  mutating func fault(of entry: Int, _ places: HoldingPlaces, of holdings: [Holding], lines: [MarginLine]) -> String? {
    let before = entries[entry]
    let wasBuilt = isBuilt(entry)
    entries[entry].cell = -1
    defer {
      leaveCell(entry)
      entries[entry] = before
    }
    build(entry, places, of: holdings)
    for line in lines {
      if let price = line.price { addOrder(line.instrument, lots: line.lots, price: price, to: entry) }
    }
    if wasBuilt, !cells.isEqual(Int(before.cell), toBuilt: Int(entries[entry].cell), lines: lines, &lots) {
      return "differs from its rebuild"
    }
    guard before.epoch == epoch, let margin = margin(of: entry, after: nil, .bounded, lines: nil) else { return nil }
    return before.cushion > margin.value - margin.initial - margin.outageAddOn ? "is more than its cushion allows" : nil
  }

  // MARK: Cushions

  /// Nil unless the entry's margin was asked for at the present prices.
  @inline(__always)
  func cushion(of entry: Int) -> Int128? { entries[entry].epoch == epoch ? entries[entry].cushion : nil }

  private func cushion(of scanned: CellMargin, _ sums: CellSums) -> Int128 {
    scanned.value - scanned.initial - scanned.outageAddOn - Int128(stage == .scenarios ? 0 : sums.charges.sag)
  }

  /// The most that signed lots add to the initial margin, in an open order or, without a price, in a position. Linear in the lots.
  mutating func need(_ instrument: Int, lots count: Quantity, price: Price?) -> Int128 {
    if needs[instrument].epoch != epoch { makeNeeds(instrument) }
    var edge: Amount = 0
    if let price { edge = lots[instrument].edge(over: price) }
    let each = count > 0 ? needs[instrument].buy &+ max(0, 0 &- edge) : needs[instrument].sell &+ max(0, edge)
    // Two factors of 64 bits always fit.
    return Int128(abs(count)) &* Int128(each)
  }

  @inline(never)
  private mutating func makeNeeds(_ instrument: Int) {
    let lot = lots[instrument]
    var (fall, rise, vega): (Int128, Int128, Int128) = (0, 0, 0)
    func add(_ part: TermPart) {
      fall += max(0, -Int128(min(part.down, part.up)))
      rise += max(0, Int128(max(part.down, part.up)))
      vega += Int128(part.vega.magnitude)
    }
    if lot.isCombo { lots.parts(ofCombo: instrument).forEach(add) } else { add(lot.term) }
    for slot in 0..<LiveState.slots {
      let change = Int128(lots.change(of: instrument, in: slot))
      (fall, rise) = (max(fall, -change), max(rise, change))
    }
    if stage != .scenarios { (fall, rise) = (fall + Int128(lot.bought.sag), rise + Int128(lot.sold.sag)) }
    let rates = rates[lot.underlying]
    needs[instrument] = LotNeeds(
      epoch: epoch, buy: rates.need(of: lot, .buy, loss: fall, vega: vega),
      sell: rates.need(of: lot, .sell, loss: rise, vega: vega))
  }
}
