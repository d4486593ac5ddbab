import Primitives
import Sodium
import TestSupport
import Testing
import ZeroKnowledge

@testable import BookProofsFixtures

@Suite struct DishonestProverTests: DishonestProverFixture {
  @Test(arguments: TestVolume.choose(quick: [0, 39], full: Array(0..<40)))
  func `ZK-6 a seat that is one unit short in one scenario is refused`(scenario: Int) throws {
    let (book, statement) = try oneUnitShort(in: scenario)
    #expect(try book.verdictOnLie(statement) == .invalid(.rangeProof))
  }

  /// Negative short lots would earn the short-option charge, and 2^32 lots look like none to a proof of 32 bits.
  @Test(arguments: [(0, -1), (BookProofLimits.lots, 0)] as [(Quantity, Quantity)])
  func `ZK-6 lots outside their range are refused although the margin holds`(long: Quantity, short: Quantity) throws {
    let book = try SampleBook([SeatPosition(cash: 0, long: [long], short: [short])], sheet: SampleBook.sheet(series: 1))
    let statement = try book.statement()
    let margins = try #require(book.sheet.margins(of: book.openings[0].position, funds: 0))
    #expect(margins.allSatisfy { (0..<1 << 64).contains($0) })
    #expect(book.refusal(of: statement) == .positionOutOfRange(seat: 0))
    #expect(try book.verdictOnLie(statement) == .invalid(.rangeProof))
  }
}
