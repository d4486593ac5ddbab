// ZK-14 on the real engine: claims, short money, late claims and later income.

import BlockSimulator
import Books
import Clearing
import Primitives
import Sodium
import Testing
import ZeroKnowledge

@Suite struct ClaimTests {
  /// After a gap of 40 %, the seats have 130,000, -30,000 and 50,000 USD, and the pool has 165,000.
  private func gapped() -> TestBook {
    let book = TestBook.closing(seats: 3, capital: 15_000)
    book.commitHedged([2_000, -2_000, 0])
    book.gap(to: 140_000)
    #expect(book.commit() == .badRangeProof && book.open(1) == .shareUncovered)
    book.waitForClosure()
    return book
  }

  @Test func `ZK-14 After a gap with offsetting seats, the clients share what there is to the last unit`() {
    let book = gapped()
    #expect(book.claim(0) == nil && book.claim(1) == nil && book.received == [0, 0, 0])
    #expect(book.claim(2) == nil && book.received == [119_166_666_667, 0, 45_833_333_333])
    #expect(book.pool.cash == 0 && book.remainders == [] && book.claim(0) == .unknownSeat)
    book.expectSound()

    book.network.restart()
    #expect(book.send(.fund(0, amount: dollars(6_000))) == nil)
    #expect(book.received == [dollars(123_500), 0, dollars(47_500)] && book.remainders == [])
    #expect(book.send(.fund(0, amount: dollars(10_000))) == nil)
    #expect(book.received == [dollars(130_000), 0, dollars(50_000)] && book.remainders == [dollars(1_000)])
    #expect(book.record.seats == [] && book.closure?.paid == [])
    book.expectSound()
  }

  @Test func `ZK-14 An unopened seat's proportion is reserved until it is claimed`() {
    let book = gapped()
    #expect(book.claim(0) == nil && book.claim(1) == nil)
    book.wait(9)
    #expect(book.received == [0, 0, 0])
    book.wait(2)
    #expect(book.received == [119_166_666_666, 0, 0] && book.pool.cash == 45_833_333_334)
    #expect(book.claim(2, by: book.clients[2]) == nil)
    #expect(book.received == [119_166_666_667, 0, 45_833_333_333] && book.pool.cash == 0)
    book.expectSound()
  }

  @Test func `ZK-14 A late claim that a hidden deficit has reduced gets what is left`() {
    let book = gapped()
    #expect(book.claim(2) == nil)
    book.wait(11)
    #expect(book.received == [0, 0, dollars(50_000)])
    #expect(book.claim(0) == nil && book.received == [dollars(115_000), 0, dollars(50_000)])
    #expect(book.claim(1) == nil && book.pool.cash == 0 && book.remainders == [])
    book.expectSound()
  }

  @Test func `ZK-14 A seat is paid once, and the member only when every seat is open`() {
    let book = TestBook.closing()
    book.waitForClosure()
    #expect(book.claim(0) == nil && book.claim(0) == .unknownSeat && book.claim(0, by: book.member) == .unknownSeat)
    book.wait(12)
    #expect(book.claim(0) == .unknownSeat && book.received == [dollars(50_000), 0] && book.remainders == [])
    #expect(book.claim(1) == nil && book.received == [dollars(50_000), dollars(50_000)])
    #expect(book.remainders == [dollars(100_000)] && book.pool.cash == 0)
    book.expectSound()
  }

  @Test func `ZK-14 A false opening changes nothing but its sender's fee`() {
    let book = TestBook.closing()
    book.commitHedged([1_000, -1_000])
    book.waitForClosure()
    let (record, closure) = (book.record, book.closure)
    var (richer, absurd) = (book.opening(0), book.opening(0))
    richer.position.cash += 1
    absurd.position = .flat(series: 2)
    for opening in [richer, absurd, book.opening(1)] {
      #expect(book.send(.claim(0, seat: 0, opening), by: book.stranger) == .badOpening)
    }
    #expect(book.send(.claim(0, seat: 9, richer), by: book.stranger) == .unknownSeat)
    #expect(book.record == record && book.closure == closure)
    // The opening of the wrong shape was refused before any costly check.
    #expect(book.network.cash(book.stranger.account) == dollars(1_000_000) - 2 * BookLimits.fee)
  }

  @Test func `ZK-14 A block that is rolled back takes its payments with it`() {
    let book = gapped()
    #expect(book.claim(0) == nil && book.claim(1) == nil)
    let root = book.network.root
    #expect(book.claim(2) == nil && book.pool.cash == 0)
    let paid = book.received
    book.network.rollBack()
    #expect(book.network.root == root && book.received == [0, 0, 0])
    #expect(book.claim(2) == nil && book.received == paid)
    book.expectSound()
  }

  @Test func `ZK-14, CHARGE-8 A refund that reaches the pool after its claims is passed on`() throws {
    let book = TestBook.closing()
    let (network, future) = (book.network, book.network.market.future)
    let ether = try #require(InstrumentID(underlying: 1, kind: .future, expiry: future.expiry, strike: 0))
    let listing = Listing(instrument: ether, tick: SimulatedMarket.tick, lot: 1)
    #expect(network.send(.list([listing]), by: network.authority) == nil)
    book.wait(2)
    let debtor = SimulatedNetwork.signer("debtor")
    network.fund(debtor.account, dollars(45_000))
    #expect(network.trade(future, lots: 2_000, buyer: book.member, seller: debtor) == nil)
    #expect(network.trade(ether, lots: 1_000, buyer: debtor, seller: network.traders[4]) == nil)
    book.commitHedged([2_000, 0])

    // The pool is the only winner, and is charged. The debtor keeps its ETH, whose price is in doubt until the book has closed.
    network.publishesPrices = false
    network.indexPrices[0] = dollars(140_000)
    for _ in 0..<35 { network.makeDividedRound([dollars(140_000), dollars(4_200)]) }
    #expect(book.claim(0) == nil && book.claim(1) == nil)
    #expect(book.received == [dollars(130_000), dollars(50_000)] && book.remainders.count == 1)

    // The debtor gains 1,000. The clients have been paid in full, so the refund is the member's.
    network.indexPrices[1] = dollars(5_000)
    network.publishesPrices = true
    book.wait(3)
    #expect(book.remainders.dropFirst() == [dollars(1_000)] && book.pool.cash == 0)
    book.expectSound()
  }
}
