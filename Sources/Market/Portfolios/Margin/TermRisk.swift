// Risk between expiries (Z1, Z2): what the scenarios, in which all forwards move together and all volatilities too, let one
// expiry cover for another.
//
// Each cell has a chain of its expiries and the sums over them, so that an order or a fill touches one expiry only. As in the
// scenarios, the worst case over every subset of the open orders is exact for losses: each of them is in one expiry.

import Primitives

/// What one lot of an instrument does in its expiry, or a combo's legs in one of theirs.
struct TermPart: Sendable {
  var expiry: Timestamp = 0
  /// Changes of value when the forward alone falls and rises by a quarter of the price range, weighed by Z1.
  var down: Amount = 0
  var up: Amount = 0
  /// Change of value with one more point of volatility, weighed by Z2.
  var vega: Amount = 0

  /// `ratio` of it.
  mutating func add(_ other: TermPart, times ratio: Int64) {
    down &+= ratio &* other.down
    up &+= ratio &* other.up
    vega &+= ratio &* other.vega
  }
}

/// An account's positions and open orders in one expiry.
struct ExpiryRisk: Sendable {
  /// 0: free.
  var expiry: Timestamp
  /// The next one of the cell; -1: none.
  var next: Int32 = -1
  private var down: Amount = 0
  private var up: Amount = 0
  private var vega: Amount = 0
  /// Worst cases of the orders where the forward stays, falls and rises.
  private var ordersStill: Amount = 0
  private var ordersDown: Amount = 0
  private var ordersUp: Amount = 0
  /// Vega that orders can add and take away.
  private var vegaUp: Amount = 0
  private var vegaDown: Amount = 0

  init(expiry: Timestamp, next: Int32 = -1) { (self.expiry, self.next) = (expiry, next) }

  var loss: Amount { 0 &- min(0, min(down, up)) }
  var lossWithOrders: Amount { 0 &- min(ordersStill, min(down &+ ordersDown, up &+ ordersUp)) }
  /// The most vega that it can have in either direction.
  var long: Amount { max(0, vega &+ vegaUp) }
  var short: Amount { max(0, 0 &- vega &- vegaDown) }

  var hasVega: Bool { long | short != 0 }

  /// Adds `lots` (signed) to the positions.
  mutating func hold(_ lots: Quantity, _ part: TermPart) {
    down &+= lots &* part.down
    up &+= lots &* part.up
    vega &+= lots &* part.vega
  }

  /// Adds (`sign` 1) or takes away (-1) an open order; a lot is worth `edge` more than its price.
  mutating func order(_ lots: Quantity, _ part: TermPart, edge: Amount, sign: Int64) {
    ordersStill &+= sign &* min(0, lots &* edge)
    ordersDown &+= sign &* min(0, lots &* (part.down &+ edge))
    ordersUp &+= sign &* min(0, lots &* (part.up &+ edge))
    let change = lots &* part.vega
    if change > 0 { vegaUp &+= sign &* change } else { vegaDown &+= sign &* change }
  }
}

/// Sums over the expiries of a cell.
struct TermRisk: Equatable, Sendable {
  var loss: Amount = 0
  var lossWithOrders: Amount = 0
  var long: Amount = 0
  var short: Amount = 0
  /// Expiries that have vega.
  var expiries = 0

  mutating func replace(_ old: ExpiryRisk, by new: ExpiryRisk) {
    loss &+= new.loss &- old.loss
    lossWithOrders &+= new.lossWithOrders &- old.lossWithOrders
    long &+= new.long &- old.long
    short &+= new.short &- old.short
    expiries &+= (new.hasVega ? 1 : 0) &- (old.hasVega ? 1 : 0)
  }

  var worst: WorstLoss { WorstLoss(positions: loss, withOrders: lossWithOrders) }

  /// Z2: vega of one expiry that another one's covers; none within one expiry.
  var offsetVega: Amount { expiries > 1 ? min(long, short) : 0 }
}

/// The chains of all cells.
struct ExpirySums: Sendable {
  private var risks: [ExpiryRisk] = []
  /// By cell; -1: none.
  private var firsts: [Int32] = []

  mutating func addCell() { firsts.append(-1) }

  /// Forgets what the cell has in its expiries; their places are used again. Free ones are always the last.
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
    var (term, place) = (TermRisk(), Int(firsts[cell]))
    while place >= 0, risks[place].expiry != 0 {
      term.replace(ExpiryRisk(expiry: risks[place].expiry), by: risks[place])
      place = Int(risks[place].next)
    }
    return term
  }

  /// Brings `total` up to a change, and with `keeping` the chain too. The price of a combo counts for itself, and its legs in each
  /// expiry at their marks.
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

  /// The cell's place for an expiry; -1 if there is none.
  private func place(_ cell: Int, _ expiry: Timestamp) -> Int {
    var place = Int(firsts[cell])
    while place >= 0, risks[place].expiry != expiry { place = Int(risks[place].next) }
    return place
  }

  /// The same, made if absent.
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
