// MARGIN-1 and MARGIN-3: a cell's gains at the nodes between scenarios. Only the intervals that can decide its margin are summed.
// From then on every order and fill keeps them up to date, so a check never goes through the whole account twice at one price.

import Primitives

/// A position, or an open order.
struct MarginLine: Sendable {
  let instrument: InstrumentIndex
  /// Signed.
  let lots: Quantity
  /// Nil for a position.
  var price: Price?
}

/// What the positions lose at worst, and what they lose with the worst subset of the open orders filled.
struct WorstLoss: Equatable, Sendable {
  var positions: Amount = 0
  var withOrders: Amount = 0

  /// Before any outcome. A gain must stay negative until the end: cut at zero, it would hide the price of an open order.
  static var least: WorstLoss { WorstLoss(positions: .min, withOrders: .min) }

  /// Takes in one outcome: the gain of the positions, and that of the orders that lose.
  @inline(__always)
  mutating func include(_ position: Amount, orders: Amount) {
    positions = max(positions, 0 &- position)
    withOrders = max(withOrders, 0 &- position &- orders)
  }

  func raised(to other: WorstLoss) -> WorstLoss {
    WorstLoss(positions: max(positions, other.positions), withOrders: max(withOrders, other.withOrders))
  }

  func limited(to other: WorstLoss) -> WorstLoss {
    WorstLoss(positions: min(positions, other.positions), withOrders: min(withOrders, other.withOrders))
  }

  func adding(_ amount: Amount) -> WorstLoss {
    WorstLoss(positions: positions.saturatingAdding(amount), withOrders: withOrders.saturatingAdding(amount))
  }
}

struct NodeSums: Sendable {
  enum Scope: Equatable, Sendable {
    /// All forwards move together.
    case interval(PriceInterval)
    /// Z1: each moves by itself.
    case basis
  }

  private struct Sum: Sendable {
    let interval: PriceInterval
    /// Nil for all expiries.
    var expiry: Timestamp?
    var positions: ValueBand.Nodes = ValueBand.Nodes(repeating: 0)
    var orders: ValueBand.Nodes = ValueBand.Nodes(repeating: 0)

    /// Mutating, so that the sum is read in place.
    mutating func loss() -> WorstLoss {
      var (first, second) = (WorstLoss.least, WorstLoss.least)
      let half = ValueBand.count / 2
      for node in 0..<half {
        first.include(positions[node], orders: orders[node])
        second.include(positions[half + node], orders: orders[half + node])
      }
      return first.limited(to: second)
    }

    /// `edge`: what an order's lots are worth above its price.
    mutating func add(_ line: MarginLine, edge: Amount, sign: Int64, _ marks: inout Marks) {
      var gains = ValueBand.Nodes(repeating: 0)
      marks.addGains(of: line, in: interval, expiry: expiry, to: &gains)
      if line.price == nil {
        for node in 0..<ValueBand.count { positions[node] &+= sign &* gains[node] }
      } else if !Mutant.has(.floorIgnoresOrders) {
        for node in 0..<ValueBand.count { orders[node] &+= sign &* min(0, gains[node] &+ edge) }
      }
    }
  }

  private var joint: [Sum] = []
  /// Two neighbours for each expiry.
  private var separate: [Sum] = []
  private var hasBasis: Bool = false
  /// Z1: by how much the prices of combo orders are worse than their marks.
  private var comboLoss: Amount = 0

  var isEmpty: Bool { joint.isEmpty && !hasBasis }
  var scopes: [Scope] { joint.map { .interval($0.interval) } + (hasBasis ? [.basis] : []) }

  func contains(_ scope: Scope) -> Bool {
    guard case .interval(let interval) = scope else { return hasBasis }
    return place(of: interval) != nil
  }

  private func place(of interval: PriceInterval) -> Int? { joint.indices.first { joint[$0].interval == interval } }

  mutating func removeAll() {
    joint.removeAll(keepingCapacity: true)
    separate.removeAll(keepingCapacity: true)
    (hasBasis, comboLoss) = (false, 0)
  }

  /// Begins to keep a scope. `lines` are all that the cell has.
  mutating func insert(_ scope: Scope, of lines: [MarginLine], _ marks: inout Marks) {
    invariant(!contains(scope), "an interval is summed twice")
    guard case .interval(let interval) = scope else {
      hasBasis = true
      for line in lines { addToBasis(line, sign: 1, &marks) }
      return
    }
    var sum = Sum(interval: interval)
    for line in lines { sum.add(line, edge: Self.edge(of: line, marks.lots[line.instrument]), sign: 1, &marks) }
    joint.append(sum)
  }

  /// Adds a line (`sign` 1) or takes it away (-1). A position that changes is taken away and added again, as it may change sides.
  mutating func add(_ line: MarginLine, sign: Int64, _ marks: inout Marks) {
    guard line.lots != 0 else { return }
    let edge = Self.edge(of: line, marks.lots[line.instrument])
    for place in joint.indices { joint[place].add(line, edge: edge, sign: sign, &marks) }
    if hasBasis { addToBasis(line, sign: sign, &marks) }
  }

  mutating func loss(in scope: Scope) -> WorstLoss {
    let isSummed = contains(scope)
    invariant(isSummed, "an interval is read before it is summed")
    if case .interval(let interval) = scope { return place(of: interval).map { joint[$0].loss() } ?? WorstLoss() }
    var total = WorstLoss(withOrders: comboLoss)
    for place in stride(from: 0, to: separate.count, by: 2) {
      let own = separate[place].loss().raised(to: separate[place + 1].loss())
      total.positions &+= own.positions
      total.withOrders &+= own.withOrders
    }
    return total
  }

  private mutating func addToBasis(_ line: MarginLine, sign: Int64, _ marks: inout Marks) {
    let risk = marks.lots[line.instrument]
    let edge = Self.edge(of: line, risk)
    guard risk.isCombo else { return add(line, to: risk.term.expiry, edge: edge, sign: sign, &marks) }
    comboLoss &-= sign &* min(0, edge)
    for part in marks.lots.parts(ofCombo: line.instrument) { add(line, to: part.expiry, edge: 0, sign: sign, &marks) }
  }

  private mutating func add(_ line: MarginLine, to expiry: Timestamp, edge: Amount, sign: Int64, _ marks: inout Marks) {
    let first = separate.indices.first { separate[$0].expiry == expiry } ?? separate.count
    if first == separate.count {
      for interval in PriceInterval.ofBasis { separate.append(Sum(interval: interval, expiry: expiry)) }
    }
    for place in first..<first + 2 { separate[place].add(line, edge: edge, sign: sign, &marks) }
  }

  private static func edge(of line: MarginLine, _ risk: LotRisk) -> Amount {
    line.price.map { line.lots &* risk.edge(over: $0) } ?? 0
  }
}
