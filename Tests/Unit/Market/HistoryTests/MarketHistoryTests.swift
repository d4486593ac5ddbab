// The market's history against a naive computation from the same trades.

import Clearing
import History
import Ledger
import Primitives
import Testing

private let expiry = 500_000 * Duration64.hour

/// Thirty hours of blocks at uneven times. Each has an index price, and most have trades of every kind of event.
private struct Tape {
  let future: InstrumentID
  var blocks: [BlockEvents] = []
  var trades: [(number: UInt64, time: Timestamp, price: Price, lots: Quantity)] = []

  init() throws {
    future = try #require(InstrumentID(underlying: 0, kind: .future, expiry: expiry, strike: 0))
    var time = 20_000 * Duration64.day + 13 * Duration64.minute
    for step in Int64(1)...90 {
      time += step % 3 == 0 ? Duration64.hour - step * Duration64.second : 17 * Duration64.second
      var kinds: [EventKind] = [
        .price(underlying: 0, expiry: 0, round: 0, price: step * 1_000),
        .price(underlying: 0, expiry: expiry, round: 0, price: 999_000),
      ]
      if step % 7 != 0 {
        let legs = [trade(step * 37 % 101, at: time), trade(step * 53 % 89, at: time)]
        let combo = InstrumentID(combo: 1, of: 0)
        kinds += [
          .trade(legs[0]), .comboTrade(.init(combo: combo, price: 0, quantity: 1, takerSide: .buy, legs: [legs[1]])),
        ]
      }
      if step % 30 == 0 {
        kinds.append(
          .expirySettled(
            underlying: 0, expiry: expiry + step * Duration64.hour, price: step, observations: 1, positions: 2))
      }
      blocks.append(BlockEvents(timestamp: time, previous: .zero, events: kinds.map { Event(sequence: 0, kind: $0) }))
    }
  }

  private mutating func trade(_ seed: Int64, at time: Timestamp) -> TradeEvent {
    let (number, price, lots) = (UInt64(trades.count + 1), (seed + 1) * 1_000_000, seed % 5 + 1)
    trades.append((number, time, price, lots))
    return TradeEvent(
      trade: number, instrument: future, price: price, quantity: lots, takerSide: .buy, taker: .zero, maker: .zero,
      takerOrder: 2 * number, makerOrder: 0, takerFee: 0, makerFee: 0)
  }

  /// Reopens the history after every `pause` blocks.
  func history(in store: PlainStore = PlainStore(), pause: Int = 4) throws -> AccountHistory {
    let genesis = MarketGenesis(
      network: "test", time: 0, underlyings: [], custodian: .zero, listingAuthority: .zero, validators: [])
    var history = try AccountHistory(seed: HistorySeed(genesis: genesis), held: [:], in: store, chain: .zero)
    for (place, block) in blocks.enumerated() {
      _ = try history.apply(
        HistoryBlock(
          height: Height(place + 1), time: block.timestamp, transactions: [:], outcomes: [], events: block.events))
      if place % pause == 0 { history = try reopened(&history, store) }
    }
    return try reopened(&history, store)
  }

  /// Open, high, low, close, volume, turnover and count of the trades in a period.
  func figures(_ period: Range<Timestamp>) -> [Int64] {
    let inside = trades.filter { period.contains($0.time) }
    let prices = inside.map(\.price)
    let volume: Int64 = inside.reduce(0) { $0 + $1.lots }
    let value: Int64 = inside.reduce(0) { $0 + $1.price * $1.lots }
    let range: [Int64?] = [prices.first, prices.max(), prices.min(), prices.last]
    return range.map { $0 ?? 0 } + [volume, value / 1_000, Int64(inside.count)]
  }
}

private func reopened(_ history: inout AccountHistory, _ store: PlainStore) throws -> AccountHistory {
  try history.save()
  let opened = try AccountHistory(opening: store, chain: .zero)
  return try #require(opened)
}

extension Candle {
  fileprivate var figures: [Int64] { [open, high, low, close, volume, turnover, trades] }
}

@Suite struct MarketHistoryTests {
  private let tape: Tape
  init() throws { tape = try Tape() }

  @Test func `HISTORY-5: candles of every interval are those of the trades, page by page`() throws {
    let reader = try tape.history().marketReader
    for (interval, minutes) in zip(CandleInterval.allCases, [1, 5, 15, 30, 60, 240, 1_440] as [Int64]) {
      let span = minutes * Duration64.minute
      var (page, all) = (HistoryPage(limit: 7), [Candle]())
      repeat {
        let (candles, next) = try reader.candles(of: .trades(tape.future), interval, page)
        (all, page.cursor) = (candles + all, next)
      } while page.cursor != nil
      #expect(all.map(\.time) == Set(tape.trades.map { $0.time / span * span }).sorted())
      #expect(all.map(\.figures) == all.map { tape.figures($0.time..<$0.time + span) })
      // A range inside a candle selects the whole of it.
      (page.since, page.until) = (all[1].time + 1, all[1].time + 2)
      #expect(try reader.candles(of: .trades(tape.future), interval, page).candles == [all[1]])
    }
    let index = try reader.candles(of: .index(0), .day, HistoryPage(limit: 9)).candles
    #expect(index.first?.open == 1_000 && index.last?.high == 90_000 && index.allSatisfy { $0.volume == 0 })
  }

  @Test func `The ticker covers the 1,440 minutes up to the latest block`() throws {
    var history = try tape.history()
    var time = history.marketCoverage.time
    for _ in 0..<40 {
      let (from, candle, last) = try history.marketReader.day(of: .trades(tape.future))
      #expect(from == (time / Duration64.minute - 1_439) * Duration64.minute && last == tape.trades.last?.price)
      #expect(candle?.figures ?? [0, 0, 0, 0, 0, 0, 0] == tape.figures(from..<Timestamp.max))
      time += 41 * Duration64.minute
      _ = try history.apply(
        HistoryBlock(height: history.coverage.height + 1, time: time, transactions: [:], outcomes: [], events: []))
    }
    #expect(try history.marketReader.day(of: .trades(tape.future)).candle == nil)
  }

  @Test func `The ticker is answered whatever time the file has`() throws {
    let store = PlainStore()
    _ = try tape.history(in: store, pause: 1_000)
    let coverage = try #require(store.value(for: [10]))
    store.write([([10], coverage.dropLast(8) + [0, 0, 0, 0, 0, 0, 0, 0x80])])
    let history = try #require(try AccountHistory(opening: store, chain: .zero))
    #expect(history.marketCoverage.time == .min)
    #expect(try history.marketReader.day(of: .trades(tape.future)).from == 0)
  }

  @Test func `HISTORY-5: a combo has candles of its net prices`() throws {
    let day = try tape.history().marketReader.day(of: .trades(InstrumentID(combo: 1, of: 0)))
    let count = tape.trades.count { $0.time >= day.from } / 2
    #expect(count > 0 && day.candle?.trades == Int64(count) && day.candle?.volume == Quantity(count) && day.last == 0)
  }

  @Test func `Trades and settlement prices are paged and filtered by time`() throws {
    let reader = try tape.history().marketReader
    var (page, numbers) = (HistoryPage(limit: 3), [UInt64]())
    (page.since, page.until) = (tape.trades[10].time, tape.trades[41].time)
    repeat {
      let (trades, next) = try reader.trades(of: tape.future, page)
      #expect(trades.allSatisfy { ($0.combo != nil) == ($0.trade % 2 == 0) })
      (numbers, page.cursor) = (numbers + trades.map(\.trade), next)
    } while page.cursor != nil
    #expect(numbers == (11...42).reversed())
    page = HistoryPage(limit: 2)
    let (latest, next) = try reader.settlements(of: 0, page)
    page.cursor = next
    #expect(try latest.map(\.price) == [90, 60] && reader.settlements(of: 0, page).settlements.map(\.height) == [30])
    #expect(try reader.settlements(of: 1, page).settlements.isEmpty)
  }

  @Test func `HISTORY-4: pruning drops trades, and keeps candles and settlement prices`() throws {
    let store = PlainStore()
    var history = try tape.history(in: store)
    let kept = store.entries(of: 13...15)
    for _ in 0..<3 { try history.prune(below: 41, limit: 50) }
    let trades = try history.marketReader.trades(of: tape.future, HistoryPage(limit: 1_000)).trades
    #expect(trades.count == tape.trades.count { $0.time >= tape.blocks[40].timestamp })
    #expect(history.marketCoverage.tradesStart.height == 41 && history.marketCoverage.start.height == 1)
    #expect(history.marketCoverage.tradesStart.time > tape.blocks[39].timestamp && store.entries(of: 13...15) == kept)
  }

  @Test(arguments: [1, 41] as [Height]) func `HISTORY-6: a file without the market gains it from the ledger`(
    first: Height
  ) throws {
    let store = PlainStore()
    _ = try tape.history(in: store, pause: 1_000)
    let (accounts, market) = (store.entries(of: 1...6), store.entries(of: 10...15))
    store.remove(7...15)
    var history = try #require(try AccountHistory(opening: store, chain: .zero))
    #expect(history.coverage.height == 90 && history.marketCoverage.height == 0)
    if first > 1 { history.skipMarket(to: first) }
    for (place, block) in tape.blocks.enumerated().dropFirst(Int(first) - 1) {
      history.backfillMarket(block)
      if place % 11 == 0 { history = try reopened(&history, store) }
    }
    try history.save()
    let start = history.marketCoverage.start
    #expect(start.height == first && start.time == tape.blocks[Int(first) - 1].timestamp)
    #expect(store.entries(of: 1...6) == accounts && (store.entries(of: 10...15) == market) == (first == 1))
    let days = try history.marketReader.candles(of: .trades(tape.future), .day, HistoryPage(limit: 9)).candles
    #expect(days.map(\.volume).reduce(0, +) == tape.figures(start.time..<Timestamp.max)[4])
  }
}
