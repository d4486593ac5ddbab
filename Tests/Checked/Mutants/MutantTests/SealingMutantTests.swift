// The mutants of sealed orders break the checker's rule that is meant for them. These tests belong to the serialized suite,
// because one mutant is active for the whole process.

import Primitives
import Simulator
import Testing

extension MutantTests {
  @Test(arguments: [
    (Mutant.bundleReleasedOnNotarization, "SEAL-7: only a final batch can be read"),
    (.sealLabelUnbound, "SEAL-7: only a final batch can be read"),
    (.pricesBeforeBatch, "SEAL-9: a batch does what it would have done at its close"),
    (.batchAtOpeningTime, "SEAL-9: a batch does what it would have done at its close"),
    (.bundleUnchecked, "SEAL-9: exactly the malformed bodies are rejected as badSeal"),
    (.sealFeeNotRefunded, "SEAL-10: the fee returns"),
    (.queuedCopyAnswered, "SEAL-5: a queued envelope has no outcome"),
    (.abandonedWithoutDenials, "SEAL-10: only a batch whose shares are lost is abandoned"),
    (.committeeKeyOutlivesMembers, "SEAL-1: the sealing key belongs to the present members"),
  ])
  func `a sealing mutant breaks its own rule`(mutant: Mutant, rule: String) {
    let broken = mutant.arena.violation(seed: mutant.seed, with: mutant)
    #expect(broken?.hasPrefix(rule) == true, "\(broken ?? "no violation")")
  }
}
