// The bounds of one run of the model check (docs/spec/protocol/sealing.md), and the weakened rules that it must reject.

/// What the adversary may do in one run. Everything within these bounds is explored.
struct Scenario: Sendable {
  var envelopes = 1
  /// A plain transaction, a step that falls due by time or height, and envelopes that are refused or expire.
  var hasTraffic = false
  /// Lost shares, denials, crashes and the deadline.
  var hasLosses = false
  var renewsKey = false
  var changesMembers = false
  var undoes = Undo.closingBranch
  /// Assumes that by the deadline the bundles of honest holders have reached every honest leader.
  var isTimely = false
  /// The most entries and events in one block.
  var blockSizeMax = Int.max
  var flaw: Flaw?

  /// Which notarised blocks may fail to become final.
  enum Undo {
    case closingBlock
    /// A closing block with any number of descendants.
    case closingBranch
    case anyBranch
  }

  func with(_ change: (inout Scenario) -> Void) -> Scenario {
    var copy = self
    change(&copy)
    return copy
  }
}

/// One rule of the construction, weakened.
enum Flaw: CaseIterable, Sendable {
  case releasesOnNotarization, releasesBeforeVotesAreDurable, sharesOpenEverythingUnderTheKey
  case waitingBlocksExecute, waitingBlocksApplyDueSteps, heldRunBeforeBatch
  case refusalKeepsNonce, queuedCopyIsAnswered, abandonmentDropsHeld
  case abandonsWithoutDenials, abandonsWithoutDeadline, oneLateLeaderSuffices, departedLeadersCount
  case wipesLockedKey, wipesBeforeFinality
  case thresholdIsQuorum, deniesOnlyActiveKey, sendsBundleOnce, ignoresChangeOfMembers
}

/// What a run reports. The last three break no rule: they are the abandonments that the specification admits, and
/// tests search for them to show that its conditions are exact.
enum Finding: Error, Hashable, Sendable {
  case readOutsideFinalBatch, executedAhead, resolvedTwice, heldWithoutOutcome, wronglyAbandoned, deadlock
  case readAndAbandonedAfterOneLoss, readAndAbandonedAfterTwoLosses, readAndAbandonedAfterHandOver
}
