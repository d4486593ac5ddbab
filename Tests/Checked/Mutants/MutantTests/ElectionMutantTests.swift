// The mutants of elections break the rule that is meant for them. These tests belong to the serialized suite, because one mutant
// is active for the whole process.

import Primitives
import Simulator
import Testing

extension MutantTests {
  @Test(arguments: [
    (Mutant.coinShareBeforeReady, "ASYNC-5: a coin share needs Q Readys"),
    (.nullifyOnFewMissing, "ASYNC-2, ASYNC-6: a waiting validator nullifies only for a reason"),
    (.losingCandidatesCounted, "evidence is valid"),
  ])
  func `an election mutant breaks its own rule`(mutant: Mutant, rule: String) {
    let broken = mutant.arena.violation(seed: mutant.seed, with: mutant)
    #expect(broken?.hasPrefix(rule) == true, "\(broken ?? "no violation")")
  }
}
