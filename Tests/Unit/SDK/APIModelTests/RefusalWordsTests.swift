// The words of a refusal: those that a proof covers never change, and better ones stand beside them.

import APIModel
import Clearing
import Execution
import Primitives
import Testing

@Suite struct RefusalWordsTests {
  /// Verifiers recompute these words, so a change would make them refuse proofs that another release has written. Put better
  /// words into `generalHint`.
  @Test func theWordsOfReleasedCodesAreThoseOfTheirRelease() {
    let words = RejectionCode.allCases.prefix(124).map { "\($0.name)\n\($0.message)\n\($0.hint)\n" }.joined()
    let checksum = words.utf8.reduce(UInt64(0)) { $0 &* 257 &+ UInt64($1) }
    #expect(checksum == 9_620_638_687_564_099_772)
  }

  @Test(arguments: RejectionCode.allCases) func aProofDisplacesAdviceWithoutLosingIt(code: RejectionCode) {
    let outcome = TransactionOutcome(hash: .zero, input: 0, status: .rejected, rejection: code)
    var document = ReceiptDocument(
      Receipt(transaction: .zero, height: 1, index: 0, stateRoot: .zero, outcome: outcome), of: nil, underlyings: [])
    document.error?.use(RefusalAdvice(message: "Why.", hint: "What to do."))
    document.useWordsOfCodes(keepingAdvice: true)
    #expect(document.error?.message == code.message && document.error?.hint == code.hint)
    #expect(document.error?.advice?.message == "Why." && document.error?.advice?.hint == "What to do.")
  }
}
