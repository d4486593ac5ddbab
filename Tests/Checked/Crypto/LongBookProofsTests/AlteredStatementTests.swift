import Primitives
import Sodium
import Testing
import ZeroKnowledge

@testable import BookProofsFixtures

@Suite struct AlteredStatementTests {
  private func verdict(_ change: (inout BookStatement) throws -> Void) throws -> BookVerdict {
    let proven = try ProvenBook.shared.get()
    var statement = proven.statement
    try change(&statement)
    #expect(statement.digest != proven.statement.digest)
    return statement.verify(proof: proven.proof)
  }

  /// These fields enter no equation, so only the transcript can tell.
  @Test func `ZK-7 a proof cannot be replayed on another chain, book, batch, term or seat`() throws {
    #expect(try verdict { $0.chain = .zero } == .invalid(.rangeProof))
    #expect(try verdict { $0.book += 1 } == .invalid(.rangeProof))
    #expect(try verdict { $0.batch += 1 } == .invalid(.rangeProof))
    #expect(try verdict { $0.term += 1 } == .invalid(.rangeProof))
    #expect(try verdict { $0.seats[1].number += 1 } == .invalid(.rangeProof))
    let sameFunds = try verdict {
      $0.seats[0].deposited += 1
      $0.seats[0].withdrawn += 1
    }
    #expect(sameFunds == .invalid(.rangeProof))
  }
}
