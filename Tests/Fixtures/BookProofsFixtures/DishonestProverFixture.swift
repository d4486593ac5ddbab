import Primitives
import Sodium
import TestSupport
import Testing
import ZeroKnowledge

/// The helpers that `DishonestProverTests` uses in both the quick and the checked tier.
protocol DishonestProverFixture {}

extension DishonestProverFixture {
  /// A seat that is one unit short in `scenario` and covers all others.
  func oneUnitShort(in scenario: Int) throws -> (book: SampleBook, statement: BookStatement) {
    var book = try SampleBook([SeatPosition(cash: 77, net: [-9])], sheet: SampleBook.sheet(series: 1, peak: scenario))
    book.deposits[0] -= 1
    let margins = try #require(book.sheet.margins(of: book.openings[0].position, funds: Int128(book.deposits[0])))
    #expect(margins.indices.filter { margins[$0] < 0 } == [scenario])
    return (book, try book.statement())
  }
}
