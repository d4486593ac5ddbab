// ZK-12 on the real engine: a term settles, and the next batch begins a new one.

import BlockSimulator
import Books
import Clearing
import Primitives
import Sodium
import Testing
import ZeroKnowledge

@Suite struct ExpiryTests {
  private let book = TestBook(series: { [$0.nearCall, $0.nearFuture] })
  private var network: SimulatedNetwork { book.network }
  private var market: SimulatedMarket { network.market }

  @Test func `ZK-12 The next batch applies the old term's states, adds the payoffs and names new series`() {
    book.trade(0, market.nearCall, lots: 1_000, price: 400_000)
    #expect(book.commit() == nil)
    #expect(book.hedge(market.nearCall, lots: 1_000) == nil)
    book.trade(1, market.nearFuture, lots: -500, price: 100_000_000)
    book.moveIndex(to: dollars(102_000))
    book.settle()
    let payoffs = book.record.series.map { $0 == market.nearCall ? 2_000_000 : Amount(102_000_000) }
    #expect(book.record.payoffs == payoffs && book.pool.isFlat)
    #expect(book.takeSheet() == .badTerms)
    #expect(book.takeSheet(nextSeries: [market.nearCall]) == .instrumentNotOpen)
    #expect(book.takeSheet(nextSeries: [market.call, market.nearCall]) == .badTerms)

    let next = [market.call, market.put, market.future].sorted()
    #expect(book.commit(nextSeries: next) == nil)
    #expect(book.record.term == 1 && book.record.series == next && book.record.payoffs == nil)
    #expect([0, 1].map { book.position($0).cash } == [Int128(dollars(1_600)), -Int128(dollars(1_000))])
    #expect(book.record.cash == Int128(dollars(600)) && book.record.lots == [0, 0, 0])
    for seat: SeatNumber in [0, 1] {
      #expect(book.seat(seat)?.commitments == book.openings[seat]?.commitments())
      #expect(book.seat(seat)?.settlement == SeatSettlement(term: 0, payoffs: payoffs))
    }
    book.trade(0, market.put, lots: 100)
    #expect(book.commit() == nil)
    #expect(book.seat(0)?.settlement == nil && book.seat(1)?.settlement != nil)
    #expect(network.violations() == [])
  }

  @Test func `ZK-12 Real proofs begin a term`() throws {
    let real = TestBook(
      on: .withoutGrace("real"), series: { [$0.nearCall, $0.nearFuture] })
    real.trade(0, market.nearFuture, lots: 1_000, price: 99_000_000)
    real.settle()
    #expect(real.takeSheet(nextSeries: [market.call]) == nil)
    #expect(real.submit(try real.provenBatch()) == nil)
    #expect(real.decide() == nil)
    #expect(real.record.cash == Int128(dollars(1_000)))
    #expect(real.seat(0)?.commitments == real.openings[0]?.commitments())
  }

  @Test func `ZK-12 Expiry voids the sheet and a pending batch, and the book waits for the settlement`() {
    book.trade(0, market.nearCall, lots: 1_000)
    network.clock.now = market.nearCall.expiry - Duration64.second / 2
    network.makeBlock()
    #expect(book.takeSheet() ?? book.submit(book.batch()) == nil)
    network.publishesPrices = false
    #expect(book.decide() == .batchVoided)
    #expect(book.sheet == nil && book.record.payoffs == nil)
    #expect(book.takeSheet() == .instrumentNotOpen)
    #expect(book.open(1) == .instrumentNotOpen)
    network.publishesPrices = true
    book.settle()
    #expect(book.commit(nextSeries: [market.call]) == nil)
    #expect(book.seat(0)?.sequence == 1)
  }

  @Test func `ZK-12 A state of the old term is refused in the new one`() {
    book.sign(0, withdrawing: 1)
    let old = book.offers
    book.offers = [:]
    book.settle()
    #expect(book.commit(nextSeries: [market.call, market.future]) == nil)
    book.offers = old
    #expect(book.commit() == .wrongTerm)
  }

  @Test func `ZK-12 A seat that the payoffs leave in debt blocks the new term until it is opened at them`() {
    book.trade(0, market.nearFuture, lots: -2_500)
    book.trade(1, market.nearFuture, lots: 2_500)
    #expect(book.commit() == nil)
    book.moveIndex(to: dollars(121_000))
    book.settle()
    #expect(book.commit(nextSeries: [market.call]) == .badRangeProof)
    #expect(book.open(0) == nil)
    #expect(network.lastBlock.bookEvents.map(\.amount) == [-dollars(2_500)])
    book.sign(1, withdrawing: dollars(102_500))
    #expect(book.commit(nextSeries: [market.call]) == nil)
    #expect(book.pool.cash == dollars(197_500))
    #expect(network.violations() == [])
  }
}
