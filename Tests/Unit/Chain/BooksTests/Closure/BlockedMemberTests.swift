// A member that does all it can keeps its book.

import BlockSimulator
import Books
import Clearing
import Primitives
import Testing
import ZeroKnowledge

@Suite struct BlockedMemberTests {
  @Test func `ZK-15 An outage after an expiry does not count as silence`() {
    let book = TestBook.closing({ [$0.nearFuture] })
    let network = book.network
    network.clock.now = network.market.nearFuture.expiry - 5 * Duration64.second
    book.wait(7)
    #expect(book.record.payoffs != nil)
    network.publishesPrices = false
    book.wait(40)
    network.publishesPrices = true
    book.wait(1)
    #expect(book.commit(nextSeries: [network.market.future]) == nil)
    #expect(network.violations() == [])
  }

  @Test(arguments: [RejectionCode.forwardMoved, .batchVoided])
  func `ZK-15 A batch that the market overtakes in the queue can be sent again`(cause: RejectionCode) {
    let book = TestBook.closing()
    let terms = BookTerms(spacing: 25 * Duration64.second, reserve: 0)
    let other = TestBook(on: book.network, number: 1, terms: terms, seats: 0)
    book.wait(10)
    for member in [other, book] { #expect(member.takeSheet() == nil && member.submit(member.batch()) == nil) }
    book.wait(5)
    if cause == .forwardMoved { book.gap(to: 106_000) } else { book.network.resume() }
    #expect(book.decide() == cause)
    #expect(book.commit() == nil)
    #expect(book.network.violations() == [])
  }

  @Test func `RESUME-6 A book neither trades nor falls silent during the hold`() {
    let book = TestBook.closing()
    book.network.resume { $0.resumeAttempt = 1 }
    book.network.advance(by: book.record.terms.silence + Duration64.second)
    #expect(book.takeSheet() == .tooEarly && book.reason == nil)
  }

  @Test func `HALT-10 A book neither trades nor falls silent while a series is halted`() {
    let book = TestBook.closing()
    let (network, series) = (book.network, book.record.series[0])
    #expect(book.takeSheet() == nil && book.submit(book.batch()) == nil)
    network.send(.setState(series, .halted), by: network.authority)
    #expect(book.decide() == .instrumentNotOpen)
    network.advance(by: book.record.terms.silence + Duration64.second)
    #expect(book.takeSheet() == .instrumentNotOpen && book.reason == nil)
    network.send(.setState(series, .open), by: network.authority)
    #expect(book.commit() == nil)
  }

  @Test func `ZK-15 A batch that is refused for its own fault gains no time`() {
    let book = TestBook.closing()
    let other = TestBook(on: book.network, number: 1, terms: BookTerms(spacing: 35 * Duration64.second), seats: 0)
    #expect(other.takeSheet() == nil && other.submit(other.batch()) == nil)
    #expect(book.commit { $0.totals.cash += 1 } == .wrongTotals)
    #expect(book.reason == .silence)
  }
}
