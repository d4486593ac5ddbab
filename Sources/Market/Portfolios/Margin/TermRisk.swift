// The risk between expiries, which the scenarios miss.
//
// The scenarios move all forwards together, and all volatilities too, so a future of one expiry seems to be a perfect
// hedge for that of another. Three rules charge for this. Each expiry's forward also moves by itself, and the sum of those
// losses counts as a scenario (Z1). Each expiry's smile changes its shape by itself, and that sum counts as another
// scenario (MARGIN-8). Vega that one expiry offsets in another pays a charge (Z2).
//
// Each cell has a linked list of its expiries, and the sums over them, so an order or a fill touches only one expiry. As
// in the scenarios, the worst loss of Z1 over every subset of the open orders is exact, because each order is in one
// expiry. In the shapes of a smile, each knot counts with its own worst subset, which can only give a larger loss.
//
// The knots are independent because, whatever few fixed shapes are chosen, some portfolio is immune to all of them and
// loses by another. With fewer than five, a portfolio can lose more than its margin in a recorded crash. More knots or
// larger moves cost delta-hedged books much more margin. A knot moves by a share of its volatility, since smiles move by
// more points when volatility is high. Its loss is estimated from vega, which saves pricing every strike again in every
// round.

import Primitives

/// What one lot of an instrument does in its expiry, or a combo's legs in one of theirs.
struct TermPart: Sendable {
  var expiry: Timestamp = 0
  /// The changes of value when the forward alone falls and rises by a quarter of the price range, weighted by Z1.
  var down: Amount = 0
  var up: Amount = 0
  /// The change of value with one more point of volatility, weighted by Z2.
  var vega: Amount = 0
  /// The changes of value when the volatility at each knot of the smile rises (MARGIN-8).
  var knots: SmileShapes.Gains = SmileShapes.Gains(repeating: 0)

  /// The loss if every knot moves against it, which is the same for a long and a short lot.
  var shapeLoss: Amount {
    var loss: Amount = 0
    for knot in 0..<knots.count { loss &+= max(knots[knot], 0 &- knots[knot]) }
    return loss
  }

  /// Adds `ratio` lots of another part, which may be negative.
  mutating func add(_ other: TermPart, times ratio: Int64) {
    down &+= ratio &* other.down
    up &+= ratio &* other.up
    vega &+= ratio &* other.vega
    for knot in 0..<knots.count { knots[knot] &+= ratio &* other.knots[knot] }
  }
}

/// An account's positions and open orders in one expiry.
struct ExpiryRisk: Sendable {
  /// The expiry, or 0 while this element of the list is free.
  var expiry: Timestamp
  /// The place of the cell's next expiry, or -1 at the end of the list.
  var next: Int32 = -1
  /// The sum of the positions.
  private var held: TermPart = TermPart()
  /// What the losing orders gain, which is never positive, if the forward stays, falls and rises.
  private var ordersStill: Amount = 0
  private var ordersDown: Amount = 0
  private var ordersUp: Amount = 0
  /// The vega that orders can add, and the negative vega that they can add.
  private var vegaUp: Amount = 0
  private var vegaDown: Amount = 0
  /// The same for the gain at each knot of the smile.
  private var knotsUp: SmileShapes.Gains = SmileShapes.Gains(repeating: 0)
  private var knotsDown: SmileShapes.Gains = SmileShapes.Gains(repeating: 0)

  init(expiry: Timestamp, next: Int32 = -1) {
    self.expiry = expiry
    self.next = next
  }

  /// What the positions lose if this forward alone moves against them.
  var loss: Amount { 0 &- min(0, min(held.down, held.up)) }
  /// The same with the worst subset of the orders filled.
  var lossWithOrders: Amount { 0 &- min(ordersStill, min(held.down &+ ordersDown, held.up &+ ordersUp)) }
  /// The loss if every knot of this smile moves against the account. With the orders, each knot has the largest gain or loss
  /// that they can give it, and what their prices are worse than the marks is added.
  var shapeLoss: WorstLoss {
    var withOrders = 0 &- ordersStill
    for knot in 0..<knotsUp.count {
      withOrders &+= max(held.knots[knot] &+ knotsUp[knot], 0 &- held.knots[knot] &- knotsDown[knot])
    }
    return WorstLoss(positions: held.shapeLoss, withOrders: withOrders)
  }
  /// The most long vega and the most short vega that it can have, whichever orders fill.
  var long: Amount { max(0, held.vega &+ vegaUp) }
  var short: Amount { max(0, 0 &- held.vega &- vegaDown) }

  var hasVega: Bool { long | short != 0 }

  /// Adds signed lots to the positions.
  mutating func hold(_ lots: Quantity, _ part: TermPart) { held.add(part, times: lots) }

  /// Adds an open order if `sign` is 1, and takes it away if it is -1. A lot is worth `edge` more than the order's price.
  mutating func order(_ lots: Quantity, _ part: TermPart, edge: Amount, sign: Int64) {
    ordersStill &+= sign &* min(0, lots &* edge)
    ordersDown &+= sign &* min(0, lots &* (part.down &+ edge))
    ordersUp &+= sign &* min(0, lots &* (part.up &+ edge))
    let change = lots &* part.vega
    if change > 0 { vegaUp &+= sign &* change } else { vegaDown &+= sign &* change }
    for knot in 0..<knotsUp.count {
      let gain = lots &* part.knots[knot]
      knotsUp[knot] &+= sign &* max(0, gain)
      knotsDown[knot] &+= sign &* min(0, gain)
    }
  }
}

/// The sums of the `ExpiryRisk`s of a cell.
struct TermRisk: Equatable, Sendable {
  var loss: Amount = 0
  var lossWithOrders: Amount = 0
  /// The loss if every knot of every smile moves against the account (MARGIN-8).
  private var shapeLoss: WorstLoss = WorstLoss()
  var long: Amount = 0
  var short: Amount = 0
  /// The number of expiries that have vega.
  var expiries: Int = 0

  /// Adds an expiry if `sign` is 1, and takes it away if it is -1.
  @inline(__always)
  mutating func add(_ expiry: ExpiryRisk, sign: Int64 = 1) {
    loss &+= sign &* expiry.loss
    lossWithOrders &+= sign &* expiry.lossWithOrders
    let inShapes = expiry.shapeLoss
    shapeLoss.positions &+= sign &* inShapes.positions
    shapeLoss.withOrders &+= sign &* inShapes.withOrders
    long &+= sign &* expiry.long
    short &+= sign &* expiry.short
    if expiry.hasVega { expiries &+= Int(sign) }
  }

  /// Adds what the price of a combo order is worse than its mark, which belongs to no single expiry.
  mutating func addComboLoss(_ amount: Amount) {
    lossWithOrders &+= amount
    shapeLoss.withOrders &+= amount
  }

  /// The loss in the shapes of the smiles, as far as it counts. The maintenance margin is levied on the loss of the
  /// positions, and the initial margin on that with the orders.
  @inline(__always)
  func shapeLoss(in scope: SmileShapeScope) -> WorstLoss {
    switch scope {
    case .neither: .least
    case .initialMargin: WorstLoss(positions: .min, withOrders: shapeLoss.withOrders)
    case .bothMargins: shapeLoss
    }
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
      term.add(risks[place])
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
      var risk = place >= 0 ? risks[place] : ExpiryRisk(expiry: part.expiry)
      total.add(risk, sign: -1)
      if change.filled != 0 { risk.hold(change.filled, part) }
      if change.ordered != 0 { risk.order(change.ordered, part, edge: edge, sign: change.sign) }
      total.add(risk)
      if keeping { risks[place] = risk }
    }
    let edge = marks.lots[change.instrument].edge(over: change.price)
    guard marks.lots[change.instrument].isCombo else { return add(marks.lots[change.instrument].term, edge: edge) }
    total.addComboLoss(change.sign &* max(0, 0 &- change.ordered &* edge))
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
