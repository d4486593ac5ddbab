// The books of all instruments, with their recent trades. Others can walk a side, but change it only here.

import Primitives

struct OrderBooks: Sendable {
  /// Bids and asks of each instrument in turn.
  private var sides: [BookSide] = []
  private var trades: [[TradeView]] = []
  /// The sides that have lost orders since `beginRemovals`; nil at other times.
  private var thinned: [Int]?

  subscript(number: InstrumentIndex, side: Side) -> BookSide { _read { yield sides[Self.slot(number, side)] } }

  func count(in number: InstrumentIndex) -> Int { self[number, .buy].orders + self[number, .sell].orders }

  func ids(in number: InstrumentIndex) -> [OrderID] {
    (self[number, .buy].levels + self[number, .sell].levels).flatMap { $0.queue.map(\.id) }
  }

  /// Gives a known index, or the next one, an empty book.
  mutating func reset(_ number: InstrumentIndex) {
    let first = Self.slot(number, .buy)
    sides.replaceSubrange(first..<min(sides.count, first + 2), with: [BookSide(.buy), BookSide(.sell)])
    if number.offset == trades.count { trades.append([]) } else { trades[number.offset] = [] }
  }

  private static func slot(_ number: InstrumentIndex, _ side: Side) -> Int {
    2 * number.offset + (side == .buy ? 0 : 1)
  }

  // MARK: Orders. Each function returns what the level shows afterwards.

  mutating func insert(_ id: OrderID, _ order: OrderRecord, shown: Quantity, at numbers: OrderPlace) -> Quantity {
    let entry = BookOrder(
      id: id, priority: order.priority, remaining: order.remaining, shown: shown, account: numbers.account)
    return sides[Self.slot(numbers.instrument, order.side)].insert(entry, at: order.price)
  }

  mutating func resize(_ order: OrderRecord, in number: InstrumentIndex, to lots: Quantity, shown: Quantity) -> Quantity
  {
    sides[Self.slot(number, order.side)].resize(priority: order.priority, at: order.price, to: (lots, shown))
  }

  @discardableResult mutating func remove(_ order: OrderRecord, from number: InstrumentIndex) -> Quantity {
    let slot = Self.slot(number, order.side)
    if thinned != nil { sides[slot].removals += 1 }
    if sides[slot].removals == 1 { thinned?.append(slot) }
    return sides[slot].removals > Limits.manyOrders
      ? sides[slot].leaveGap(priority: order.priority, at: order.price)
      : sides[slot].remove(priority: order.priority, at: order.price)
  }

  /// A side that loses many orders closes their gaps together. Until `endRemovals` the books may only lose orders, and not be read.
  mutating func beginRemovals() { thinned = [] }

  mutating func endRemovals() {
    for slot in thinned.take() ?? [] {
      if sides[slot].removals > Limits.manyOrders { sides[slot].closeGaps() }
      sides[slot].removals = 0
    }
  }

  // MARK: Trades

  func trades(of number: InstrumentIndex) -> [TradeView] {
    trades[number.offset].suffix(Limits.maxTradesKept).reversed()
  }

  mutating func keep(_ trade: TradeView, of number: InstrumentIndex) {
    // Twice the kept number at most, so that dropping old ones costs little for each trade.
    if trades[number.offset].count >= 2 * Limits.maxTradesKept {
      trades[number.offset].removeFirst(Limits.maxTradesKept)
    }
    trades[number.offset].append(trade)
  }

  mutating func dropTrades(of number: InstrumentIndex, from first: UInt64) {
    while let last = trades[number.offset].last, last.trade >= first { trades[number.offset].removeLast() }
  }
}
