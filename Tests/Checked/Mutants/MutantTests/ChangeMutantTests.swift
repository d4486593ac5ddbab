// The mutants of validator changes break the promise that is meant for them, and not only a script's expectation. These tests belong
// to the serialized suite, because one mutant is active for the whole process.

import Primitives
import Scenarios
import Simulator
import Testing

extension MutantTests {
  @Test(
    arguments: [
      (.newcomerNotAwaited, .change(.absentNewcomer), "CHANGE-3: a newcomer holds a share"),
      (.handoverDuringLock, .sealing(.handOver), "CHANGE-4: a hand-over waits for a locked batch"),
      (.failingChangeGoesFirst, .change(.soundBehindBad), "CHANGE-5: a failing change holds another up"),
      (.changeSilencesValidators, .change(.quietNewcomer), "CHANGE-7: an honest, running validator is not healed away"),
      (.unfitMemberProves, Mutant.unfitMemberProves.arena, "CHANGE-8: a newcomer can vote"),
      (.refusalUnsigned, .change(.saboteur(.refusalForger)), "CHANGE-6: an outcome gives a true reason"),
      (.stayerLeftOutAtOnce, .change(.slowStayer), "CHANGE-10: a member that answers within the wait is not left out"),
      (.restartCountsAsDeath, .change(.heldApproval), "CHANGE-11: a member that restarts is not left out"),
      (.healingIgnoresOperators, .change(.healing), "HEAL-2: healing gives no operator more than f seats"),
      (.replayedKeyEndsDoubt, .change(.wipedAfterVoting), "RECONF-7: a node that replays its own admission"),
      (.successorsUnrepaired, .change(.lostSuccessorShares), "SHARE-9: a successor's share is repaired"),
      (.leaverKeepsGroupKey, .change(.copiedDisks), "REKEY-4: a set that a key has left has a fresh group key"),
      (.exposedKeyKept, Mutant.exposedKeyKept.arena, "REKEY-4: a key that past validators hold is replaced"),
      (.successionEntryUnchecked, .change(.lostKey), "REKEY-5: the state keeps only true certificates"),
      (.handoverAwaitsNoCertificate, .change(.lostKey), "REKEY-5: a succession is certified"),
    ] as [(Mutant, Arena, String)])
  func `CHANGE-3 to CHANGE-11, HEAL-2, RECONF-7, REKEY-4, REKEY-5, SHARE-9: the violation names the broken promise`(
    mutant: Mutant, arena: Arena, rule: String
  ) {
    let violation = arena.violation(seed: 3, with: mutant)
    #expect(violation?.hasPrefix(rule) == true, "\(violation ?? "no violation")")
  }
}
