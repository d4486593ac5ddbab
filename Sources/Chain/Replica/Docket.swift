// The queue of evidence that this node is to report (J8).

import Governance
import Primitives

/// Offences that this node has seen proof of and the state does not know yet.
struct Docket: Sendable {
  struct Case: Sendable {
    var offence: OffenceKey
    var report: EvidenceReport
    /// Reported when the block of this height is final, if it is still unknown.
    var dueAt: Height
    var attempts: UInt64 = 0
  }

  static let casesMax = 64
  /// Of one kind, offender and committee: the state punishes no more (J4).
  static let casesOfOneMax = GovernanceLimits.maxOffences
  static let attemptsMax: UInt64 = 8
  /// Blocks between the turns of two validators, and between two attempts of one.
  static let turn: UInt64 = 4
  static let pause: UInt64 = 32

  private var cases: [Case] = []
  /// J8: those that were entered here, so that none is entered again; of the present committee.
  private var known: Set<OffenceKey> = []
  private var committee: Epoch = 0

  /// False for what is known, or beyond the bounds.
  mutating func enter(_ new: Case) -> Bool {
    if new.offence.committee != committee {
      committee = new.offence.committee
      known = []
    }
    guard cases.count < Self.casesMax, !known.contains(new.offence),
      known.count(where: { $0.offender == new.offence.offender && $0.kind == new.offence.kind }) < Self.casesOfOneMax
    else { return false }
    known.insert(new.offence)
    cases.append(new)
    return true
  }

  var isEmpty: Bool { cases.isEmpty }

  /// The cases to report now that the block at `height` is final; closes those that are settled or given up. `recordedAt`
  /// gives the block that put an offence into the state.
  mutating func takeDue(at height: Height, recordedAt: (OffenceKey) -> Height?) -> [Case] {
    var (due, open): ([Case], [Case]) = ([], [])
    for var entry in cases {
      if let recorded = recordedAt(entry.offence) {
        // In a block that may still be undone it is not over yet.
        if recorded > height { open.append(entry) }
        continue
      }
      if entry.dueAt <= height {
        guard entry.attempts < Self.attemptsMax else { continue }
        due.append(entry)
        entry.attempts += 1
        entry.dueAt = height.saturatingAdding(Self.pause)
      }
      open.append(entry)
    }
    cases = open
    return due
  }
}
