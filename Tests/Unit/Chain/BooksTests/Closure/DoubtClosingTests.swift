// DOUBT-6: no book closes on prices that the house may not act on.

import BlockSimulator
import Books
import Clearing
import Primitives
import Sodium
import Testing

@Suite struct DoubtClosingTests {
  /// A grace of 20 s outlasts the silence period. The only seat is long two futures.
  private func book(version: ProtocolVersion = newestProtocolVersion, isHedged: Bool) -> TestBook {
    let network = SimulatedNetwork("doubt", clock: VirtualClock(), judge: .clearText) {
      $0.version = version
      $0.market.liquidation.grace = 20 * Duration64.second
    }
    let terms = BookTerms(silence: 15 * Duration64.second, spacing: Duration64.second, reserve: dollars(10_000))
    let book = TestBook(on: network, series: { [$0.future] }, terms: terms, seats: 1, capital: dollars(50_000))
    book.trade(0, network.market.future, lots: 2_000)
    let positions = isHedged ? [MovedPosition(instrument: network.market.future, quantity: 2_000)] : []
    #expect(book.commit(transfer: PoolTransfer(positions: positions, cash: 0)) == nil)
    return book
  }

  private func outage(in book: TestBook, endingAt price: Int64) {
    book.network.clock.now += 11 * Duration64.second
    book.gap(to: price)
  }

  @Test func `DOUBT-6 A round in doubt closes no book through its pool`() {
    let book = book(isHedged: true)
    for _ in 0..<3 { book.network.makeDividedRound([dollars(50_000), dollars(4_000)]) }
    book.wait(3)
    #expect(book.reason == nil)
  }

  @Test func `DOUBT-6 A member has the grace to fund a thin share, and its clocks pause`() {
    let book = book(isHedged: false)
    outage(in: book, endingAt: 116_000)
    book.wait(16)
    #expect(book.reason == nil)
    #expect(book.takeSheet() == .stalePrice && book.open(0) == .stalePrice)
    #expect(book.send(.fund(0, amount: dollars(100_000))) == nil)
    book.wait(5)
    #expect(book.commit() == nil && book.reason == nil)
  }

  @Test func `DOUBT-6 An upgrade in the grace closes no book`() {
    let book = book(version: 3, isHedged: true)
    outage(in: book, endingAt: 54_000)
    book.wait(2)
    #expect(book.network.upgrade())
    book.wait(2)
    #expect(book.reason == nil && !book.pool.isFlat)
  }

  @Test func `DOUBT-6 After the grace the seats are fixed before the house touches the pool`() {
    let book = book(isHedged: true)
    outage(in: book, endingAt: 54_000)
    #expect(book.waitForClosure() > 15 && book.reason == .liquidation && book.closure != nil)
    let first = book.network.blocks.flatMap(\.events).lazy.compactMap { event -> Bool? in
      if case .privateBook(let fixed) = event.kind, fixed.kind == .seatsFixed { return true }
      if case .liquidation = event.kind { return false }
      return nil
    }.first
    #expect(first == true)
  }
}
