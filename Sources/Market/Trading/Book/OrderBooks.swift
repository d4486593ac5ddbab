// The order books of all instruments, with their recent trades. Other code can read a side, but changes it only through
// here.
//
// A book is derived from the table of orders, and depends only on the set of resting orders, not on their history. An
// order that is put back after a rollback therefore returns to where it was.

import MarketState
import Primitives

struct OrderBooks: Sendable {
  /// The bids and then the asks of each instrument in turn.
  private var sides: [BookSide] = []
  /// The recent trades of each instrument, oldest first. They serve queries only, and are not replicated state.
  private var trades: [[TradeView]] = []
  /// The sides that have lost orders since `beginRemovals`. It is nil outside a batch of removals.
  private var sidesWithRemovals: [Int]?

  subscript(number: InstrumentIndex, side: Side) -> BookSide { _read { yield sides[Self.slot(number, side)] } }

  /// The number of orders on both sides.
  func count(in number: InstrumentIndex) -> Int { self[number, .buy].orders + self[number, .sell].orders }

  /// The orders on both sides.
  func ids(in number: InstrumentIndex) -> [OrderID] {
    let levels = self[number, .buy].levels + self[number, .sell].levels
    return levels.flatMap { $0.queue.map(\.id) }
  }

  /// Gives an instrument an empty book. Its index must be a known one, or the next after those.
  mutating func reset(_ number: InstrumentIndex) {
    let first = Self.slot(number, .buy)
    sides.replaceSubrange(first..<min(sides.count, first + 2), with: [BookSide(.buy), BookSide(.sell)])
    if number.offset == trades.count {
      trades.append([])
    } else {
      trades[number.offset] = []
    }
    invariant(sides.count == 2 * trades.count, "an instrument does not have two sides")
  }

  private static func slot(_ number: InstrumentIndex, _ side: Side) -> Int {
    2 * number.offset + (side == .buy ? 0 : 1)
  }

  // MARK: Orders

  /// Returns the lots that the order's price level shows afterwards.
  mutating func insert(_ id: OrderID, _ order: OrderRecord, shown: Quantity, at numbers: OrderPlace) -> Quantity {
    let entry = BookOrder(
      id: id, priority: order.priority, remaining: order.remaining, shown: shown, account: numbers.account)
    return sides[Self.slot(numbers.instrument, order.side)].insert(entry, at: order.price)
  }

  /// Returns the lots that the order's price level shows afterwards.
  mutating func resize(_ order: OrderRecord, in number: InstrumentIndex, to lots: Quantity, shown: Quantity) -> Quantity
  {
    sides[Self.slot(number, order.side)].resize(priority: order.priority, at: order.price, to: lots, shown: shown)
  }

  /// Returns the lots that the order's price level shows afterwards.
  @discardableResult
  mutating func remove(_ order: OrderRecord, from number: InstrumentIndex) -> Quantity {
    let slot = Self.slot(number, order.side)
    if sidesWithRemovals != nil { sides[slot].removals += 1 }
    if sides[slot].removals == 1 { sidesWithRemovals?.append(slot) }
    if sides[slot].removals > Limits.manyOrders {
      return sides[slot].leaveGap(priority: order.priority, at: order.price)
    }
    return sides[slot].remove(priority: order.priority, at: order.price)
  }

  /// Begins a batch of removals. Removing an order moves those behind it, so a side that loses many leaves gaps
  /// instead, and closes them all in one pass. Until `endRemovals` the books may only lose orders, and must not be
  /// read.
  mutating func beginRemovals() { sidesWithRemovals = [] }

  mutating func endRemovals() {
    for slot in sidesWithRemovals.take() ?? [] {
      if sides[slot].removals > Limits.manyOrders { sides[slot].closeGaps() }
      sides[slot].removals = 0
    }
  }

  // MARK: Recent trades

  /// The instrument's recent trades, newest first.
  func trades(of number: InstrumentIndex) -> [TradeView] {
    trades[number.offset].suffix(Limits.maxTradesKept).reversed()
  }

  mutating func keep(_ trade: TradeView, of number: InstrumentIndex) {
    // The list grows to twice the size that is shown, so that dropping old trades costs little for each new one.
    if trades[number.offset].count >= 2 * Limits.maxTradesKept {
      trades[number.offset].removeFirst(Limits.maxTradesKept)
    }
    trades[number.offset].append(trade)
  }

  /// Forgets the trades with numbers from `first` on, which were rolled back.
  mutating func dropTrades(of number: InstrumentIndex, from first: UInt64) {
    while let last = trades[number.offset].last, last.trade >= first { trades[number.offset].removeLast() }
  }
}
