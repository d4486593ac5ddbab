// Which rules the engine applies at this moment.
//
// Purpose. Old blocks must replay to the same state, so the engine still runs every released protocol version. The era
// is the one value that tells them apart. A function whose rule has changed asks it in an opening guard, and hands an
// older era over to its part's folder `Earlier`:
//
//     guard era.checksSolvency else { return EarlierRules.mayReduce(account, fill, in: &self) }
//     return isNoWorse(account, after: fill)
//
// To read today's rules, skip those guards and those folders. In today's era every question is answered with yes.
//
// Why it is not a version number. Most rules begin with the block that activates their version, and `rules` has a flag
// for each of them. The risk and order rules of versions 3 to 7 can begin later. A batch of sealed orders executes under the
// rules of its close, the solvency check waits until an earlier loss has been shared, the protection of bystanders waits
// for the end of a grace, and each group waits for the one before it. The rulebook records when each group began, and the
// era has flags for each.

public import Primitives

public struct Era: Hashable, Sendable {
  /// The rules that began with the protocol version in force (VER-1).
  public var rules: ProtocolRules
  /// Whether the margin also covers the losses between its scenarios, which version 3 introduced (MARGIN-1, MARGIN-5).
  public let hasMarginFloor: Bool
  /// Whether the risk rules of version 4 apply: every fill and payment passes one solvency check, and an account below its
  /// stop level is cured at once (COVER-1, STOP-9).
  public let checksSolvency: Bool
  /// Whether the risk rules of version 5 apply, under which a default spares those who did not cause it (STOP-14).
  public let protectsBystanders: Bool
  /// Whether the risk and order rules of version 6 have begun (MARGIN-9). The flags below name them one by one.
  public let keepsOutcomes: Bool
  /// Whether the order rules of version 7 have begun, and the triggers and leases of earlier versions have been converted.
  private let hasExitRules: Bool

  public init(
    rules: ProtocolRules, hasMarginFloor: Bool, checksSolvency: Bool, protectsBystanders: Bool, keepsOutcomes: Bool,
    hasExitRules: Bool
  ) {
    self.rules = rules
    self.hasMarginFloor = hasMarginFloor
    self.checksSolvency = checksSolvency
    self.protectsBystanders = protectsBystanders
    self.keepsOutcomes = keepsOutcomes
    self.hasExitRules = hasExitRules
  }

  /// Whether each expiry's smile also changes its shape by itself in the margin (MARGIN-8).
  public var marginsSmileShapes: Bool { keepsOutcomes && rules.marginsSmileShapes }
  /// Whether only its fees let a change add to a gap debt where the allowance is full (GAP-6).
  public var boundsExposureByFees: Bool { keepsOutcomes && rules.boundsExposureByFees }
  /// Whether a holder that loses a hedge in a tear-up gets its former risk back (STOP-16).
  public var restoresFormerRisk: Bool { keepsOutcomes && rules.restoresFormerRisk }
  /// Whether a reduce-only order that can trade now wins over the account's resting orders (REDUCE-1).
  public var prefersExits: Bool { keepsOutcomes && rules.prefersExits }
  /// Whether a stop without a limit of the trader's own lasts until its position is closed (REDUCE-2).
  public var retriesStops: Bool { keepsOutcomes && rules.retriesStops }
  /// Whether stops and take-profits stay until they have traded, and end with their position (REDUCE-2 to REDUCE-6).
  public var guardsPositions: Bool { hasExitRules && rules.guardsPositions }
  /// Whether a dead man's switch belongs to one key, and not to the whole account (Q3).
  public var leasesBelongToKeys: Bool { hasExitRules && rules.leasesBelongToKeys }
  /// Whether a trigger can be amended (AMEND-2).
  public var amendsNamedTerms: Bool { hasExitRules && rules.amendsNamedTerms }

  /// Whether a perpetual can be listed. It waits for all of today's risk rules, because no earlier one knows funding (PERP-1).
  public var listsPerpetuals: Bool { hasExitRules && rules.hasPerpetuals }

  /// The era of an engine that has not loaded its state yet.
  public static var first: Era {
    Era(
      rules: ProtocolRules(version: 1), hasMarginFloor: false, checksSolvency: false, protectsBystanders: false,
      keepsOutcomes: false, hasExitRules: false)
  }
}
