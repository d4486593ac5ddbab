// A subscriber's book, kept from a snapshot and the events since, is the engine's after every block.

import TestSupport
import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

/// What a subscriber knows: what a snapshot shows of each order, and what events said of it since.
private struct BookMirror: Equatable {
  struct Entry: Hashable {
    var instrument: InstrumentID
    var side: Side
    var price: Price
    var priority: UInt64
    var shown: Quantity
  }

  private(set) var orders: [OrderID: Entry] = [:]

  init(_ house: ClearingHouse) {
    for book in house.books() {
      for (side, levels) in [(Side.buy, book.bids), (.sell, book.asks)] {
        for level in levels {
          for order in level.orders {
            orders[order.id] = Entry(
              instrument: book.instrument, side: side, price: level.price, priority: order.priority, shown: order.shown)
          }
        }
      }
    }
  }

  /// OB2.
  mutating func apply(_ event: BookEvent) {
    orders[event.order] =
      event.shown == 0
      ? nil
      : Entry(
        instrument: event.instrument, side: event.side, price: event.price, priority: event.priority,
        shown: event.shown)
  }

  /// As the engine would serve them: the best price first, then the smallest priority.
  func queue(_ id: InstrumentID, _ side: Side) -> [OrderID] {
    orders.filter { $0.value.instrument == id && $0.value.side == side }.sorted { a, b in
      if a.value.price != b.value.price { return (a.value.price > b.value.price) == (side == .buy) }
      return a.value.priority < b.value.priority
    }
    .map(\.key)
  }
}

@Suite struct BookFeedTests {
  @Test(arguments: TestVolume.first(3, of: [1, 2, 3, 4, 5, 6] as [UInt64]))
  func `OB1 OB2: a book kept from a snapshot and events is the engine's`(_ seed: UInt64) {
    var chaos = Chaos(seed: seed)
    chaos.waits = seed % 2 == 1
    let market = Market(
      funds: 400_000, liquidation: seed % 2 == 0 ? .off : FuzzTests.rules,
      trading: seed % 3 == 0 ? FuzzTests.trading : TradingRules())
    chaos.time = market.time
    var mirror = BookMirror(market.house)
    var reached: Set<String> = []
    for round in 0..<220 {
      if round == 200 { chaos.time = Market.friday - 3 * second }
      // Blocks that are not to be; nobody hears of them.
      var fork = chaos
      fork.random = chaos.random.stream(UInt64(round))
      for _ in 0..<(round % 3) { market.house.apply(fork.block(market.house), into: &market.result) }
      var changes: [RecordChange] = []
      for _ in 0..<(round % 3) { market.house.rollbackBlock(into: &changes) }

      market.house.apply(chaos.block(market.house), into: &market.result)
      market.house.releaseBlock()
      for event in market.result.events {
        note(event.kind, mirror, &reached)
        if case .book(let change) = event.kind { mirror.apply(change) }
      }
      let real = BookMirror(market.house)
      #expect(mirror == real, "seed \(seed), block \(round)")
      if mirror != real { return }
      // Whoever comes later knows as much.
      if round % 50 == 0 { mirror = real }
    }
    let expected: Set<String> = [
      "added", "smaller", "gone", "cancelled requested", "cancelled selfTrade", "cancelled timeInForce",
      "cancelled expiry",
    ]
    #expect(reached.isSuperset(of: expected), "seed \(seed): \(expected.subtracting(reached))")
    // An auction gives none.
    if chaos.waits, seed % 3 != 0 { #expect(reached.contains("next slice"), "seed \(seed)") }
    if seed % 3 == 0 { #expect(reached.contains("auction"), "seed \(seed)") }
  }

  /// That the history had it all.
  private func note(_ event: EventKind, _ mirror: BookMirror, _ reached: inout Set<String>) {
    switch event {
    case .book(let change):
      guard let before = mirror.orders[change.order] else { return _ = reached.insert("added") }
      if change.shown == 0 { return _ = reached.insert("gone") }
      reached.insert(change.priority == before.priority ? "smaller" : "next slice")
    case .orderCancelled(_, _, _, _, let reason): reached.insert("cancelled \(reason)")
    case .auctionEnded(_, _, let lots) where lots > 0: reached.insert("auction")
    default: break
    }
  }

  @Test func `OB1: an order's events tell its place, and of an iceberg what is shown`() throws {
    let market = Market()
    let call = Market.option(100_000)
    var mirror = BookMirror(market.house)
    func follow() -> [Quantity] {
      var shown: [Quantity] = []
      for event in market.result.events {
        guard case .book(let change) = event.kind else { continue }
        shown.append(change.shown)
        mirror.apply(change)
      }
      return shown
    }
    let iceberg = PlaceOrder(instrument: call, side: .sell, quantity: 1_000, price: usd(2_000), display: 300)
    let hidden = try #require(market.act(Market.bob, .place(iceberg)).orders.first?.id)
    #expect(follow() == [300])
    let open = try #require(market.order(Market.carol, .sell, call, 500, at: 2_000)?.id)
    #expect(follow() == [500])
    #expect(mirror.queue(call, .sell) == [hidden, open])
    // The slice is gone, and the next one stands behind Carol.
    market.order(Market.alice, .buy, call, 300, at: 2_000)
    #expect(follow() == [300])
    #expect(mirror.queue(call, .sell) == [open, hidden])
    // Smaller keeps its place, larger does not.
    market.act(Market.carol, .amend(AmendOrder(order: .order(open), quantity: 400, price: usd(2_000))))
    #expect(follow() == [400])
    #expect(mirror.queue(call, .sell) == [open, hidden])
    market.act(Market.carol, .amend(AmendOrder(order: .order(open), quantity: 600, price: usd(2_000))))
    #expect(follow() == [0, 600])
    #expect(mirror.queue(call, .sell) == [hidden, open])
    // What is refused or undone is not told.
    market.order(Market.alice, .buy, call, 5_000, at: 2_000, .fok)
    #expect(follow() == [])
    market.act(Market.bob, .cancel(.all))
    #expect(follow() == [0])
    #expect(mirror.queue(call, .sell) == [open])
  }
}
