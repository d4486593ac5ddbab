// Losses between scenarios in a private book, before and after the upgrade to version 3, and the shapes of smiles in its pool.

import BlockSimulator
import Books
import Clearing
import Execution
import Governance
import Primitives
import Testing

struct MarginFloorTests {
  /// Each short future with four long calls loses 2,200 at the strike, and almost nothing in any scenario.
  private func book(version: ProtocolVersion, capital: Amount) -> TestBook {
    let network = SimulatedNetwork("books", clock: VirtualClock(), judge: .clearText) { $0.version = version }
    let book = TestBook(
      on: network, series: { [$0.nearCall, $0.nearFuture] }, deposit: dollars(1_500), capital: capital)
    book.moveIndex(to: dollars(97_800))
    return book
  }

  private func hideLoss(in book: TestBook) {
    book.trade(0, book.network.market.nearFuture, lots: -1_000)
    book.trade(0, book.network.market.nearCall, lots: 4_000)
  }

  @Test func `MARGIN-6: a seat must cover its loss at a strike between two scenarios`() {
    let book = book(version: newestProtocolVersion, capital: dollars(200_000))
    hideLoss(in: book)
    #expect(book.commit() == .badRangeProof)
    #expect(book.send(.deposit(0, seat: 0, amount: dollars(1_700)), by: book.clients[0]) == nil)
    #expect(book.commit() == nil)
  }

  @Test func `MARGIN-5: seats keep their margin during the notice`() {
    let book = book(version: 2, capital: dollars(200_000))
    hideLoss(in: book)
    #expect(book.commit() == nil)
    #expect(book.network.upgrade())
    book.network.restart()
    book.sign(1)
    #expect(book.commit() == nil)
  }

  @Test func `MARGIN-5: a book whose pool lacks the new margin stays open until its member funds it`() {
    let book = book(version: 2, capital: dollars(25_000))
    let (network, market) = (book.network, book.network.market)
    let positions = [(market.nearCall, 40_000), (market.nearFuture, -10_000)].sorted { $0.0 < $1.0 }
    let transfer = PoolTransfer(
      positions: positions.map { MovedPosition(instrument: $0, quantity: Quantity($1)) }, cash: 0)
    #expect(book.commit(transfer: transfer) == nil)
    #expect(network.upgrade())
    #expect(book.commit() == .shareUncovered)
    network.advance(by: book.record.terms.silence + 10 * Duration64.second)
    #expect(book.record.closure == nil)
    #expect(book.send(.fund(0, amount: dollars(10_000))) == nil)
    #expect(book.commit() == nil)
  }

  @Test func `MARGIN-9: a book commits as before during the notice, and afterwards its member covers the shapes`()
    throws
  {
    let network = SimulatedNetwork("books", clock: VirtualClock(), judge: .clearText) { $0.version = 5 }
    let market = network.market
    let butterfly: [InstrumentID: Quantity] = [
      market.put: 7_000, market.call: -10_000, market.higherCall: 5_000, market.future: 5_300,
    ]
    let book = TestBook(on: network, series: { _ in Array(butterfly.keys) })
    let positions = butterfly.sorted { $0.key < $1.key }.map { MovedPosition(instrument: $0.key, quantity: $0.value) }
    #expect(book.commit(transfer: PoolTransfer(positions: positions, cash: 0)) == nil)
    let risks = try network.house.prices(of: book.record.series).series
    let spare = Amount(book.share.spare(at: risks, poolMargin: book.pool.initialMargin)) - book.record.terms.reserve
    #expect(book.commit(transfer: PoolTransfer(positions: [], cash: dollars(100) - spare)) == nil)

    #expect(network.upgrade())
    network.restart()
    #expect(book.commit() == nil)
    var house = network.house
    #expect(house.announcedMaintenance(of: book.record.pool) ?? 0 > book.pool.maintenanceMargin + dollars(1_000))

    network.approve(.parameter(ParameterValue(.marginNoticeSeconds, 1)))
    network.advance(by: 3 * Duration64.second)
    #expect(book.commit() == .shareUncovered)
    #expect(book.send(.fund(0, amount: dollars(20_000))) == nil)
    #expect(book.commit() == nil)
  }
}
