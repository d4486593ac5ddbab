// How much of its clients' equity a pool may lack (ZK-14). Only prices, haircuts and a sale within the member's share can cause a
// shortfall, and each counts only as far as margin did not absorb it.

import Clearing
import Primitives
import Reference

struct PoolLosses {
  /// The part of the present shortfall that those causes explain.
  private(set) var shortfallMax: Int128 = 0
  /// What the engine has taken from the pool without a rule: in all, and in the latest block.
  private(set) var unexplained: Int128 = 0
  private(set) var lastTaken: Int128 = 0
  /// Per lot of each series: the latest marks, or the payoffs.
  private var marks: [Amount]?

  /// `market` is the engine's work in the block, `unsold` adds the books' own, and `after` the pools' turns of version 4.
  mutating func follow(
    book number: Int, in block: SimulatedBlock, before: BookModel, market: PlainMarket, unsold: PlainMarket,
    after: BookModel
  ) {
    let book = after.books[number]
    lastTaken = 0
    if let old = marks {
      let former = before.books[number]
      let new = former.payoffs ?? book.payoffs ?? market.prices(of: former.series)?.series.map(\.mark) ?? old
      let (start, end) = (
        Self.equity(of: former, in: before.market, at: old), Self.equity(of: former, in: market, at: new)
      )
      let (reserved, cut) = (before.reserved(number) ?? .max, block.events.haircuts(of: book.pool))
      // From version 4 positions move at the block's new marks, and until then at those from before.
      let taken =
        market.curesAtStopLevel
        ? take(from: min(Self.equity(of: former, in: before.market, at: new) - cut, reserved), leaving: end)
        : take(
          from: min(start, reserved) - cut, leaving: end - Self.gain(of: former, in: market, block, from: old, to: new))
      shortfallMax +=
        Self.shortfall(of: former, equity: end + taken, at: new) - Self.shortfall(of: former, equity: start, at: old)
    }
    marks = book.payoffs ?? market.prices(of: book.series)?.series.map(\.mark) ?? marks
    guard let marks else { return }
    let (start, end) = (
      Self.equity(of: book, in: unsold, at: marks), Self.equity(of: book, in: after.market, at: marks)
    )
    let present = Self.shortfall(of: book, equity: start, at: marks)
    let taken = take(from: min(start, after.reserved(number) ?? .max), leaving: end)
    let bySale = Self.shortfall(of: book, equity: end + taken, at: marks) - present
    shortfallMax = max(0, max(0, min(shortfallMax, present)) + bySale)
  }

  /// Counts what the pool lacks of the equity that it had to keep. POOL-7: what it loses below zero is the house's loss.
  private mutating func take(from least: Int128, leaving equity: Int128) -> Int128 {
    let taken = max(0, least - max(0, equity))
    (unexplained, lastTaken) = (unexplained + taken, lastTaken + taken)
    return taken
  }

  private static func equity(of book: PlainBook, in market: PlainMarket, at marks: [Amount]) -> Int128 {
    let pool = market[book.pool]
    var equity = pool.netCash
    for (series, mark) in zip(book.series, marks) { equity += Int128(pool.lots[series] ?? 0) * Int128(mark) }
    return equity
  }

  /// On the lots that the pool still holds, or that have settled in this block.
  private static func gain(
    of book: PlainBook, in market: PlainMarket, _ block: SimulatedBlock, from old: [Amount], to new: [Amount]
  ) -> Int128 {
    var lots = market[book.pool].lots
    for case .settled(book.pool, let series, let quantity, _) in block.events.map(\.kind) { lots[series] = quantity }
    var gain: Int128 = 0
    for (place, series) in book.series.enumerated() {
      gain += Int128(lots[series] ?? 0) * Int128(new[place] - old[place])
    }
    return gain
  }

  /// A seat's deficit is never collected, so it offsets no other seat's equity.
  private static func shortfall(of book: PlainBook, equity: Int128, at marks: [Amount]) -> Int128 {
    var owed = book.unpaid
    for seat in book.active { owed += max(0, seat.position.value(at: book.fixed?.marks ?? marks) + seat.funds) }
    return max(0, owed - max(0, equity))
  }
}

extension Sequence<Event> {
  /// LIQ-10, LIQ-11, CHARGE-4: what an account has paid for the defaults of others.
  func haircuts(of account: AccountID) -> Int128 {
    var sum: Int128 = 0
    for case .waterfall(_, _, account, let amount) in map(\.kind) { sum += Int128(amount) }
    return sum
  }
}
