// The sums behind the floor: what a cell gains at the nodes between the scenarios (MARGIN-1, MARGIN-3).
//
// Near expiry, a long option whose strike lies between two scenarios hides a loss from both. The floor finds it by
// looking at nine nodes in each interval. That is costly, so only the intervals that can decide a margin are summed.
// From then on every order and fill keeps them up to date, and no check goes through the whole account twice in an epoch.
//
// More scenarios would still leave gaps. But an option's value is convex in the forward, so tangents and chords bound it
// at every price. The nodes are fixed, and not the account's strikes, so that an order changes the sums without revaluing
// the account, and its fill never raises the margin.

import Primitives

/// A position or an open order. Summing a new interval needs all the lines of a cell.
struct MarginLine: Sendable {
  let instrument: InstrumentIndex
  /// The lots, which are negative for a short position or a sell order.
  let lots: Quantity
  /// The price of an order, or nil for a position.
  var price: Price?
}

/// What the positions lose at worst, and what they lose with the worst subset of the open orders filled.
struct WorstLoss: Equatable, Sendable {
  var positions: Amount = 0
  var withOrders: Amount = 0

  /// The value to begin with, before any outcome. A gain must stay a negative loss until the end, because cut off at
  /// zero it would hide the price of an open order.
  static var least: WorstLoss { WorstLoss(positions: .min, withOrders: .min) }

  /// Takes in one outcome: the gain of the positions, and that of the orders that lose.
  @inline(__always)
  mutating func include(_ position: Amount, orders: Amount) {
    positions = max(positions, 0 &- position)
    withOrders = max(withOrders, 0 &- position &- orders)
  }

  /// The greater of two losses, in each of the two figures.
  func raised(to other: WorstLoss) -> WorstLoss {
    WorstLoss(positions: max(positions, other.positions), withOrders: max(withOrders, other.withOrders))
  }

  /// The lesser of two losses, in each of the two figures.
  func limited(to other: WorstLoss) -> WorstLoss {
    WorstLoss(positions: min(positions, other.positions), withOrders: min(withOrders, other.withOrders))
  }

  func adding(_ amount: Amount) -> WorstLoss {
    WorstLoss(positions: positions.saturatingAdding(amount), withOrders: withOrders.saturatingAdding(amount))
  }
}

/// The node sums of one cell.
struct NodeSums: Sendable {
  /// A set of moves whose worst loss is summed as a whole.
  enum Scope: Equatable, Sendable {
    /// All forwards move together, within one interval.
    case interval(PriceInterval)
    /// Each expiry's forward moves by itself, by up to a quarter of the price range (Z1).
    case basis
  }

  /// The gains of the positions, and of the orders that lose, at each node of an interval.
  private struct Sum: Sendable {
    let interval: PriceInterval
    /// The one expiry that counts, or nil if all do.
    var expiry: Timestamp?
    var positions: ValueBand.Nodes = ValueBand.Nodes(repeating: 0)
    var orders: ValueBand.Nodes = ValueBand.Nodes(repeating: 0)

    /// The loss at the worst node. Long options have two lower bounds, one in each half of the nodes, and the one that
    /// gives the smaller loss counts. The function is mutating only so that the sum is read in place.
    mutating func loss() -> WorstLoss {
      var first = WorstLoss.least
      var second = WorstLoss.least
      let half = ValueBand.count / 2
      for node in 0..<half {
        first.include(positions[node], orders: orders[node])
        second.include(positions[half + node], orders: orders[half + node])
      }
      return first.limited(to: second)
    }

    /// Adds a line or takes it away. `edge` is what all the lots of an order are worth above its price.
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

  /// The intervals that are kept, each over all expiries.
  private var joint: [Sum] = []
  /// The sums of the scope `basis`. Each expiry has two in a row, for the intervals below and above its forward.
  private var separate: [Sum] = []
  private var hasBasis: Bool = false
  /// The amount by which the prices of combo orders are worse than their marks. It belongs to no single expiry (Z1).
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
    hasBasis = false
    comboLoss = 0
  }

  /// Begins to keep a scope. `lines` are all the positions and orders of the cell.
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

  /// Adds a line to every scope that is kept if `sign` is 1, and takes it away if it is -1. A position that changes is
  /// taken away and added again, because long and short lots count with different bounds.
  mutating func add(_ line: MarginLine, sign: Int64, _ marks: inout Marks) {
    guard line.lots != 0 else { return }
    let edge = Self.edge(of: line, marks.lots[line.instrument])
    for place in joint.indices { joint[place].add(line, edge: edge, sign: sign, &marks) }
    if hasBasis { addToBasis(line, sign: sign, &marks) }
  }

  /// The worst loss in a scope that is kept. In the scope `basis`, each expiry is at its own worst node.
  mutating func loss(in scope: Scope) -> WorstLoss {
    let isSummed = contains(scope)
    invariant(isSummed, "an interval is read before it is summed")
    if case .interval(let interval) = scope { return place(of: interval).map { joint[$0].loss() } ?? WorstLoss() }
    let isPaired = separate.count.isMultiple(of: 2)
    invariant(isPaired, "an expiry lacks one of its two intervals")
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

  /// What all the lots of an order gain by trading at its price instead of the mark. It is zero for a position.
  private static func edge(of line: MarginLine, _ risk: LotRisk) -> Amount {
    line.price.map { line.lots &* risk.edge(over: $0) } ?? 0
  }
}
