// How far a hand-over has come, as faults and scripts aim at it.

package import Threshold

package enum HandoverStage: Int, CaseIterable, Comparable {
  /// The four phases of the resharing.
  case keys, dealing, complaints, proofs
  /// The successors have their shares, and wait for the old key's certificate, their other keys or a locked batch.
  case proven

  /// Nil while no hand-over is under way.
  package init?(of schedule: KeySchedule) {
    guard schedule.handover != nil else { return nil }
    self = schedule.running.flatMap { Self(rawValue: $0.phaseNumber) } ?? .proven
  }

  package static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}
