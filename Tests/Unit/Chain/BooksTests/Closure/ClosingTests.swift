// ZK-13 on the real engine: when a book closes, at which prices its seats are fixed, and who pays for the sale.

import BlockSimulator
import Books
import Clearing
import Primitives
import Sodium
import Testing
import ZeroKnowledge

@Suite struct ClosingTests {
  @Test func `ZK-13 Silence closes a book, counted from its last commit`() {
    let book = TestBook.closing()
    book.wait(20)
    book.commitHedged([0, 0])
    #expect(book.takeSheet() == nil && book.claim(0) == .bookOpen)
    #expect((29...30).contains(book.waitForClosure()) && book.reason == .silence)
    #expect(book.sheet == nil && book.closure?.marks == [dollars(100)])
    #expect(book.takeSheet() == .bookClosed && book.open(0) == .bookClosed)
    #expect(book.send(.deposit(0, seat: 0, amount: 1), by: book.clients[0]) == .bookClosed)
    book.expectSound()
  }

  @Test(arguments: [(5, ClosureReason.notice), (25, .silence)])
  func `ZK-13 The deadline says when and why the book closes`(noticeAfter: Int, reason: ClosureReason) throws {
    let book = TestBook.closing()
    book.wait(noticeAfter)
    #expect(book.send(.notice(0, seat: 0), by: book.clients[0]) == nil)
    let start = book.network.runningTime
    let deadline = try #require(book.record.deadline(at: start))
    book.waitForClosure()
    let closure = try #require(book.record.closure)
    #expect(deadline.reason == reason && closure.reason == reason)
    #expect((0...Duration64.second).contains(closure.time - start - deadline.left))
    #expect(book.record.deadline(at: book.network.runningTime) == nil)
  }

  @Test func `ZK-13 A notice closes the book unless the seat is opened and paid`() {
    let book = TestBook.closing(seats: 3)
    #expect(book.send(.notice(0, seat: 0), by: book.clients[0]) == nil)
    #expect(book.open(0) == nil && book.commit() == nil && book.waitForClosure(limit: 12) == 12)
    #expect(book.send(.notice(0, seat: 1), by: book.clients[1]) == nil && book.open(1) == nil)
    #expect((9...10).contains(book.waitForClosure()) && book.reason == .notice)
    // The unpaid exit needs no claim.
    #expect(book.claim(1) == .unknownSeat && book.claim(2) == nil)
    #expect(book.received == Array(repeating: dollars(50_000), count: 3) && book.remainders == [dollars(100_000)])
    book.expectSound()
  }

  @Test(arguments: [true, false])
  func `ZK-13 A batch in the queue delays closure only until it is decided`(isValid: Bool) {
    let book = TestBook.closing()
    book.wait(29)
    #expect(book.takeSheet() == nil)
    var batch = book.batch()
    if !isValid { batch.totals.cash += 1 }
    book.network.advance(by: Duration64.second / 2)
    #expect(book.submit(batch) == nil)
    book.network.advance(by: Duration64.second * 3 / 4)
    #expect(book.isPending && book.reason == nil)
    #expect(book.record.time(at: book.network.runningTime) - book.record.lastCommit > book.record.terms.silence)
    #expect(book.decide() == (isValid ? nil : .wrongTotals) && book.reason == (isValid ? nil : .silence))
  }

  @Test func `ZK-13 The clocks pause in an oracle outage, and a halt counts two seconds`() {
    let book = TestBook.closing()
    book.network.publishesPrices = false
    #expect(book.waitForClosure(limit: 45) == 45)
    book.network.publishesPrices = true
    book.wait(1)
    book.network.clock.now += Duration64.hour
    book.network.makeBlock()
    #expect((23...25).contains(book.waitForClosure()) && book.reason == .silence)
  }

  /// A node that finds a book inconsistent stops, and so would all the others.
  @Test func `ZK-13 Notices in blocks of any length keep a paused book consistent`() {
    var reversals = 0
    for seed: UInt64 in 1...8 {
      var random = SeededRandom(seed: seed)
      let book = TestBook.closing(seats: 3)
      book.network.publishesPrices = false
      book.wait(5)
      for seat in 0..<3 {
        book.network.clock.now += Timestamp(random.below(2_500)) * Duration64.millisecond
        #expect(book.send(.notice(0, seat: SeatNumber(seat)), by: book.clients[seat]) == nil)
        #expect(book.network.violations() == [], "seed \(seed)")
      }
      let notices = book.network.books.seats(of: 0).compactMap(\.notice)
      if notices.first != notices.min() { reversals += 1 }
      book.network.publishesPrices = true
      book.wait(1)
      #expect(book.open(SeatNumber(random.below(3))) == nil && book.commit() == nil)
      #expect(book.network.violations() == [], "seed \(seed)")
      #expect(book.waitForClosure() <= 12 && book.reason == .notice)
    }
    #expect(reversals > 0)
  }

  @Test func `ZK-13 A share below half its worst loss closes the book, and voids its batch`() {
    let book = TestBook.closing(capital: 50_000)
    // Unhedged: the share is short two futures, and loses 18 % of them at worst.
    book.trade(0, book.network.market.future, lots: 2_000)
    #expect(book.commit() == nil)
    book.gap(to: 114_000)
    book.network.advance(by: Duration64.second / 2)
    #expect(book.reason == nil && book.takeSheet() == nil && book.submit(book.batch()) == nil)
    book.network.indexPrices[0] = dollars(115_000)
    book.network.advance(by: Duration64.second / 2)
    #expect(book.record.lastBatch?.refusal == .batchVoided)
    #expect(book.reason == .thinShare && book.closure?.marks == [dollars(115)] && book.record.batches == 1)
    book.gap(to: 90_000)
    #expect(book.claim(0) == nil && book.claim(1) == nil)
    #expect(book.received == [dollars(80_000), dollars(50_000)] && book.remainders == [dollars(20_000)])
    book.expectSound()
  }

  @Test func `ZK-13 A pool in liquidation closes its book before the house sells anything`() {
    let book = TestBook.closing(seats: 1, capital: 50_000)
    book.commitHedged([2_000])
    book.gap(to: 54_000)
    #expect(book.reason == .liquidation && book.closure?.marks == [dollars(54)] && !book.pool.isFlat)
    // The seat's deficit of 42,000 falls to the share. The pool is above its stop level, so it waits for a buyer.
    #expect(book.claim(0) == nil)
    book.wait(10)
    #expect(book.pool.isInLiquidation && !book.pool.isFlat && book.pool.equity == dollars(8_000))
    #expect(book.network.send(.backstop(limit: dollars(100_000)), by: book.stranger) == nil)
    book.wait(2)
    #expect(book.received == [0] && book.pool.equity == 0 && book.remainders.count == 1)
    book.expectSound()
  }

  @Test func `ZK-13 A silent member cannot leave its large pool's losses to the clients`() {
    let book = TestBook.closing()
    book.commitHedged([2_000, 2_000])
    book.waitForClosure()
    #expect(book.claim(0) == nil && book.claim(1) == nil)
    book.gap(to: 80_000)
    book.wait(10)
    #expect(book.network.lots(book.record.pool, book.network.market.future) == 4_000 && book.received == [0, 0])
    // The share of 100,000 is gone, so the pool is torn up.
    book.gap(to: 75_000)
    book.wait(1)
    #expect(book.received == [dollars(50_000), dollars(50_000)] && book.pool.isFlat && book.pool.cash == 0)
    book.expectSound()
  }

  @Test(arguments: [74_600, 75_050] as [Int64])
  func `ZK-13 An accomplice who buys in the sale gets no more than the member's share`(price: Int64) {
    let book = TestBook.closing()
    let (network, accomplice) = (book.network, book.network.traders[4])
    book.commitHedged([2_000, 2_000])
    book.waitForClosure()
    let bid = PlaceOrder(instrument: network.market.future, side: .buy, quantity: 4_000, price: dollars(price))
    #expect(network.send(.place(bid), by: accomplice) == nil)
    // 400 USD of the share are left, so the pool is closed at once. Selling at the lower bid would cost 2,000, and at the higher 200.
    book.gap(to: 75_100)
    #expect(
      book.pool.isFlat && network.lots(accomplice.account, network.market.future) == (price == 74_600 ? 0 : 4_000))
    #expect(book.claim(0) == nil && book.claim(1) == nil)
    #expect(book.received == [dollars(50_000), dollars(50_000)])
    book.expectSound()
  }

  @Test(arguments: [(74_600, 0), (75_050, 4_000)] as [(Int64, Quantity)])
  func `STOP-4 A pool below its stop level sells only at a price that the member's share pays for`(
    price: Int64, sold: Quantity
  ) {
    let book = TestBook.closing()
    let (network, accomplice) = (book.network, book.network.traders[4])
    book.commitHedged([2_000, 2_000])
    book.waitForClosure()
    book.gap(to: 80_000)
    let bid = PlaceOrder(instrument: network.market.future, side: .buy, quantity: 4_000, price: dollars(price))
    #expect(network.send(.place(bid), by: accomplice) == nil)
    // 400 USD of the share are left.
    book.gap(to: 75_100)
    #expect(book.pool.isFlat && network.lots(accomplice.account, network.market.future) == sold)
    #expect(book.claim(0) == nil && book.claim(1) == nil && book.received == [dollars(50_000), dollars(50_000)])
    book.expectSound()
  }

  @Test func `GAP-3 Beyond the allowance, a pool pays its clients once the member covers the gap`() {
    let book = TestBook(capital: dollars(250_000))
    book.network.setGapAllowance(0)
    // The pool has 350,000 USD, and loses a third of 100,000 on each future.
    #expect(book.hedge(book.network.market.future, lots: 11_000) == .insufficientMargin)
    #expect(book.hedge(book.network.market.future, lots: 10_000) == nil && book.open(0) == nil)
    #expect(book.commit() == .insufficientMargin && book.received == [0, 0])
    #expect(book.commit(transfer: PoolTransfer(positions: [], cash: dollars(34_000))) == nil)
    #expect(book.received == [dollars(50_000), 0] && book.network.violations() == [])
  }

  @Test func `ZK-13 A member that is silent after expiry leaves the seats their payoffs`() {
    let book = TestBook.closing { [$0.nearFuture] }
    book.commitHedged([2_000, -1_000])
    book.network.clock.now = book.record.series[0].expiry - 20 * Duration64.second
    book.network.indexPrices[0] = dollars(110_000)
    book.wait(22)
    #expect(book.record.payoffs == [dollars(110)] && book.reason == nil)
    // No prices are needed any more, and the engine forgets the series.
    book.network.publishesPrices = false
    book.network.clock.now += 2 * Duration64.day
    // ZK-15: without prices, only a notice keeps the book's clocks running.
    #expect(book.send(.notice(0, seat: 0), by: book.clients[0]) == nil)
    #expect(book.waitForClosure() < 12 && book.network.house.instrument(book.record.series[0]) == nil)
    #expect(book.claim(0) == nil && book.claim(1) == nil)
    #expect(book.received == [dollars(70_000), dollars(40_000)] && book.remainders == [dollars(100_000)])
    book.expectSound()
  }

  @Test func `ZK-13 What nobody buys runs to expiry, and its gain is the member's`() {
    let book = TestBook.closing { [$0.nearFuture] }
    book.commitHedged([2_000, 0])
    book.waitForClosure()
    #expect(book.claim(0) == nil && book.claim(1) == nil && book.received == [0, 0])
    book.network.restart()
    book.network.indexPrices[0] = dollars(110_000)
    book.settle()
    #expect(book.received == [dollars(50_000), dollars(50_000)] && book.remainders == [dollars(120_000)])
    book.expectSound()
  }

  @Test func `ZK-4 A tear-up against the pool falls on the member's share`() {
    let book = TestBook.closing()
    let (network, future) = (book.network, book.network.market.future)
    let debtor = SimulatedNetwork.signer("debtor")
    network.fund(debtor.account, dollars(45_000))
    #expect(network.trade(future, lots: 2_000, buyer: book.member, seller: debtor) == nil)
    book.commitHedged([2_000, 0])
    let share = dollars(100_000) - (dollars(80_000) - network.cash(debtor.account))
    // The debtor loses 80,000, and there are no funds. The pool is the only holder on the other side.
    book.gap(to: 140_000)
    book.wait(5)
    #expect(
      book.pool.isFlat && book.share.lots == [-2_000]
        && book.share.equity(at: [dollars(140)]) == Int128(share))
    book.waitForClosure()
    #expect(book.claim(0) == nil && book.claim(1) == nil)
    #expect(book.received == [dollars(130_000), dollars(50_000)] && book.remainders == [share])
    book.expectSound()
  }
}
