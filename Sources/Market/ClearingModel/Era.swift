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
// for each of them. Three groups of risk rules can begin later. A batch of sealed orders executes under the rules of its
// close, the solvency check waits until an earlier loss has been shared, and the protection of bystanders waits for the
// end of a grace. The rulebook records when each group began, and the era has a flag for each.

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

  public init(rules: ProtocolRules, hasMarginFloor: Bool, checksSolvency: Bool, protectsBystanders: Bool) {
    self.rules = rules
    self.hasMarginFloor = hasMarginFloor
    self.checksSolvency = checksSolvency
    self.protectsBystanders = protectsBystanders
  }

  /// The era of an engine that has not loaded its state yet.
  public static var first: Era {
    Era(rules: ProtocolRules(version: 1), hasMarginFloor: false, checksSolvency: false, protectsBystanders: false)
  }
}
