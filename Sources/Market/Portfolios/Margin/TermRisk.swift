// The risk between expiries, which the scenarios miss.
//
// The scenarios move all forwards together, and all volatilities too, so a future of one expiry seems to be a perfect
// hedge for that of another. Two rules charge for this. Each expiry's forward also moves by itself, and the sum of those
// losses counts as a scenario (Z1). Vega that one expiry offsets in another pays a charge (Z2).
//
// Each cell has a linked list of its expiries, and the sums over them, so an order or a fill touches only one expiry. As
// in the scenarios, the worst loss over every subset of the open orders is exact, because each order is in one expiry.

import Primitives

/// What one lot of an instrument does in its expiry, or a combo's legs in one of theirs.
struct TermPart: Sendable {
  var expiry: Timestamp = 0
  /// The changes of value when the forward alone falls and rises by a quarter of the price range, weighted by Z1.
  var down: Amount = 0
  var up: Amount = 0
  /// The change of value with one more point of volatility, weighted by Z2.
  var vega: Amount = 0

  /// Adds `ratio` lots of another part, which may be negative.
  mutating func add(_ other: TermPart, times ratio: Int64) {
    down &+= ratio &* other.down
    up &+= ratio &* other.up
    vega &+= ratio &* other.vega
  }
}

/// An account's positions and open orders in one expiry.
struct ExpiryRisk: Sendable {
  /// The expiry, or 0 while this element of the list is free.
  var expiry: Timestamp
  /// The place of the cell's next expiry, or -1 at the end of the list.
  var next: Int32 = -1
  /// The sums of the positions' `TermPart`s.
  private var down: Amount = 0
  private var up: Amount = 0
  private var vega: Amount = 0
  /// What the losing orders gain, which is never positive, if the forward stays, falls and rises.
  private var ordersStill: Amount = 0
  private var ordersDown: Amount = 0
  private var ordersUp: Amount = 0
  /// The vega that orders can add, and the negative vega that they can add.
  private var vegaUp: Amount = 0
  private var vegaDown: Amount = 0

  init(expiry: Timestamp, next: Int32 = -1) {
    self.expiry = expiry
    self.next = next
  }

  /// What the positions lose if this forward alone moves against them.
  var loss: Amount { 0 &- min(0, min(down, up)) }
  /// The same with the worst subset of the orders filled.
  var lossWithOrders: Amount { 0 &- min(ordersStill, min(down &+ ordersDown, up &+ ordersUp)) }
  /// The most long vega and the most short vega that it can have, whichever orders fill.
  var long: Amount { max(0, vega &+ vegaUp) }
  var short: Amount { max(0, 0 &- vega &- vegaDown) }

  var hasVega: Bool { long | short != 0 }

  /// Adds signed lots to the positions.
  mutating func hold(_ lots: Quantity, _ part: TermPart) {
    down &+= lots &* part.down
    up &+= lots &* part.up
    vega &+= lots &* part.vega
  }

  /// Adds an open order if `sign` is 1, and takes it away if it is -1. A lot is worth `edge` more than the order's price.
  mutating func order(_ lots: Quantity, _ part: TermPart, edge: Amount, sign: Int64) {
    ordersStill &+= sign &* min(0, lots &* edge)
    ordersDown &+= sign &* min(0, lots &* (part.down &+ edge))
    ordersUp &+= sign &* min(0, lots &* (part.up &+ edge))
    let change = lots &* part.vega
    if change > 0 { vegaUp &+= sign &* change } else { vegaDown &+= sign &* change }
  }
}

/// The sums of the `ExpiryRisk`s of a cell.
struct TermRisk: Equatable, Sendable {
  var loss: Amount = 0
  var lossWithOrders: Amount = 0
  var long: Amount = 0
  var short: Amount = 0
  /// The number of expiries that have vega.
  var expiries: Int = 0

  /// Follows the change of one expiry.
  mutating func replace(_ old: ExpiryRisk, by new: ExpiryRisk) {
    loss &+= new.loss &- old.loss
    lossWithOrders &+= new.lossWithOrders &- old.lossWithOrders
    long &+= new.long &- old.long
    short &+= new.short &- old.short
    expiries &+= (new.hasVega ? 1 : 0) &- (old.hasVega ? 1 : 0)
  }

  /// The loss if each expiry's forward moves against the account by itself (Z1).
  var worst: WorstLoss { WorstLoss(positions: loss, withOrders: lossWithOrders) }

  /// The vega that one expiry offsets in another, on which the vega charge is levied (Z2).
  var offsetVega: Amount { expiries > 1 ? min(long, short) : 0 }
}

/// The lists of expiries of all cells, in one array.
struct ExpirySums: Sendable {
  private var risks: [ExpiryRisk] = []
  /// The place of each cell's first expiry, or -1 if it has none.
  private var firsts: [Int32] = []

  mutating func addCell() { firsts.append(-1) }

  /// Forgets what a cell has in its expiries. It keeps their places for later, and free ones always come last in its list.
  mutating func clear(_ cell: Int) {
    var place = Int(firsts[cell])
    while place >= 0, risks[place].expiry != 0 {
      risks[place] = ExpiryRisk(expiry: 0, next: risks[place].next)
      place = Int(risks[place].next)
    }
  }

  /// Adds the sum of some positions to a cell that is being built.
  mutating func hold(_ positions: TermPart, in cell: Int) {
    let place = makePlace(cell, positions.expiry)
    risks[place].hold(1, positions)
  }

  func total(of cell: Int) -> TermRisk {
    var term = TermRisk()
    var place = Int(firsts[cell])
    while place >= 0, risks[place].expiry != 0 {
      term.replace(ExpiryRisk(expiry: risks[place].expiry), by: risks[place])
      place = Int(risks[place].next)
    }
    return term
  }

  /// Applies a change to `total`. With `keeping` the cell's list changes too, and without it the change is only supposed.
  ///
  /// A combo's legs count in their own expiries at their marks. What its price is worse than its mark is added once.
  mutating func apply(_ change: CellChange, to cell: Int, total: inout TermRisk, keeping: Bool, _ marks: inout Marks) {
    func add(_ part: TermPart, edge: Amount) {
      let place = keeping ? makePlace(cell, part.expiry) : place(cell, part.expiry)
      let before = place >= 0 ? risks[place] : ExpiryRisk(expiry: part.expiry)
      var after = before
      after.hold(change.filled, part)
      after.order(change.ordered, part, edge: edge, sign: change.sign)
      total.replace(before, by: after)
      if keeping { risks[place] = after }
    }
    let edge = marks.lots[change.instrument].edge(over: change.price)
    guard marks.lots[change.instrument].isCombo else { return add(marks.lots[change.instrument].term, edge: edge) }
    total.lossWithOrders &-= change.sign &* min(0, change.ordered &* edge)
    for part in marks.lots.parts(ofCombo: change.instrument) { add(part, edge: 0) }
  }

  /// The cell's place for an expiry, or -1 if it has none.
  private func place(_ cell: Int, _ expiry: Timestamp) -> Int {
    var place = Int(firsts[cell])
    while place >= 0, risks[place].expiry != expiry { place = Int(risks[place].next) }
    return place
  }

  /// The cell's place for an expiry. If it has none, it takes a free one or gets a new one.
  private mutating func makePlace(_ cell: Int, _ expiry: Timestamp) -> Int {
    let known = place(cell, expiry)
    if known >= 0 { return known }
    let free = place(cell, 0)
    if free >= 0 {
      risks[free].expiry = expiry
      return free
    }
    risks.append(ExpiryRisk(expiry: expiry, next: firsts[cell]))
    firsts[cell] = Int32(truncatingIfNeeded: risks.count - 1)
    return risks.count - 1
  }
}
