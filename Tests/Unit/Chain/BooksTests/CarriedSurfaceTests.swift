// A private book while the validators report no surfaces (CARRY-3, CARRY-4).

import BlockSimulator
import Books
import Clearing
import Governance
import Primitives
import Testing

@Suite struct CarriedSurfaceTests {
  /// The first seat is long a call, and the surfaces have been missing for five seconds.
  private func carriedBook() -> TestBook {
    let book = TestBook()
    book.trade(0, book.network.market.call, lots: 1_000)
    #expect(book.commit() == nil)
    book.network.seatsWithoutSurfaces = 4
    book.moveIndex(to: dollars(99_000))
    book.network.advance(by: 4 * Duration64.second)
    return book
  }

  @Test func `CARRY-3 A book goes on trading options on a carried surface`() {
    let book = carriedBook()
    #expect(book.network.house.oracle().feeds.contains { $0.origin == .carried })
    book.trade(1, book.network.market.call, lots: 500)
    #expect(book.commit() == nil)
  }

  @Test func `CARRY-4 A book waits while its surface is overdue, and does not close for that silence`() {
    let book = carriedBook()
    book.network.approve(.parameter(ParameterValue(.surfaceCarrySeconds, 3)))
    book.network.advance(by: 3 * Duration64.second)
    #expect(book.takeSheet() == .degradedSurface)
    book.network.advance(by: BookTerms.brief.silence + 10 * Duration64.second)
    #expect(book.reason == nil)
    book.network.seatsWithoutSurfaces = 0
    book.network.advance(by: 2 * Duration64.second)
    #expect(book.commit() == nil)
  }
}
