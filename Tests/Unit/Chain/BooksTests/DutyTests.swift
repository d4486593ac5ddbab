import BlockSimulator
import Books
import Clearing
import Primitives
import Sodium
import Testing

@Suite struct DutyTests {
  /// The member and the first client hold a future of their own, and then all prices stop.
  private func strandedBook(lots: Quantity) -> TestBook {
    let network = SimulatedNetwork("books", clock: VirtualClock(), judge: .clearText)
    let book = TestBook(on: network)
    #expect(network.trade(network.market.future, lots: lots, buyer: book.member, seller: book.clients[0]) == nil)
    #expect(book.takeSheet() == nil)
    network.publishesPrices = false
    network.advance(by: 4 * Duration64.second)
    return book
  }

  @Test func `DUTY-1: fees and top-ups need no prices`() {
    let book = strandedBook(lots: 1)
    let refusals = [
      book.send(.submit(0, BatchPart(sheet: 1, index: 0, count: 2, bytes: [0]))),
      book.send(.fund(0, amount: dollars(700_000))),
      book.send(.deposit(0, seat: 0, amount: dollars(900_000)), by: book.clients[0]),
    ]
    #expect(refusals == Array(repeating: nil, count: 3))
    #expect(book.network.violations() == [])
  }

  @Test func `DUTY-1: an account that stale positions could ruin pays fees, and moves nothing into the pool`() {
    let book = strandedBook(lots: 10_000)
    #expect(book.send(.submit(0, BatchPart(sheet: 1, index: 0, count: 2, bytes: [0]))) == nil)
    #expect(book.send(.fund(0, amount: 1)) == .stalePrice)
    #expect(book.send(.deposit(0, seat: 0, amount: 1), by: book.clients[0]) == .stalePrice)
  }
}
