// What this node has noticed of others' misbehaviour goes to the engine, in a transaction of its own (rule J8).
//
// Everybody notices, for evidence is gossiped (CONS-4). So that not all of them report, each waits for its turn: the
// validator after the offender goes first, and the others only where the state does not know the offence by then.

import Clearing
import Consensus
import Execution
import Gossip
import Governance
import Primitives
import Sodium

extension Replica {
  /// J8: never of this node itself.
  mutating func notice(_ evidence: Evidence) {
    notice(
      EvidenceCheck.report(of: evidence, in: committee), of: evidence.culprit, at: evidence.view)
  }

  mutating func noticeFork(of lane: ValidatorIndex) {
    guard let evidence = lanes.evidence(of: lane) else { return }
    notice(EvidenceCheck.report(of: evidence, in: committee), of: lane, at: evidence.first.sequence)
  }

  private mutating func notice(_ report: EvidenceReport, of offender: ValidatorIndex, at place: UInt64) {
    guard settings.reportsEvidence, let index, offender != index, Int(offender) < committee.n else { return }
    let offence = OffenceKey(
      committee: report.committee, offender: report.keys[Int(offender)], kind: report.kind, place: place)
    guard clearing.offence(offence) == nil else { return }
    let rank = (Int(index) - Int(offender) - 1 + 2 * committee.n) % committee.n
    _ = docket.enter(
      Docket.Case(
        offence: offence, report: report, dueAt: finalHeight.saturatingAdding(1 + UInt64(rank) * Docket.turn)))
  }

  /// The block of this height is final. A waiting block (SEAL-8) could not have recorded an offence, so it costs no attempt.
  mutating func prosecute(at height: Height, _ now: Moment) {
    guard role.isValidator, !docket.isEmpty, !ordering.isLaneSuspended, !isBehind, !sealing.isWaiting else { return }
    let due: [Docket.Case] = docket.takeDue(at: height) { executor.clearing.offence($0)?.height }
    for entry in due { file(entry, now) }
  }

  private mutating func file(_ entry: Docket.Case, _ now: Moment) {
    let random = Blake2b.hash(entry.report.proof).words.0 &+ entry.attempts
    let bytes = identity.transaction(.reportEvidence(entry.report), random: random, at: now.wall)
    guard laneAccepts(transactionBytes: bytes.count) else { return }
    counters.evidenceReported &+= 1
    ordering.stepLanes(.submit(transaction: bytes, isMoreComing: false), at: now)
  }
}
