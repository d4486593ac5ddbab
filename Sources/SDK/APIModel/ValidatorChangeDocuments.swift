// How far a change of the validators has come, what became of it, and who holds too many seats.

/// The words of `ValidatorsDocument.Change.stage`. The document holds text, because a later release may add words.
public enum ChangeStage: String, CaseIterable, Sendable {
  /// It needs more approvals.
  case approval
  /// It is approved, and another change goes first.
  case queue
  /// It is approved, and waits for the first group key, or for new shares after a doubt about the key.
  case groupKey
  /// It waits for the end of an epoch, as every change of the committee does before protocol version 5.
  case epoch
  /// It waits for the next block or, if it is an upgrade, for the block that it names.
  case block
  /// It is a payment that waits for fresh prices.
  case prices
  /// The first phase of the resharing: the new set publishes encryption keys.
  case keys
  /// The second phase: the present validators deal shares.
  case dealings
  /// The third phase: the new set acknowledges its shares.
  case acknowledgements
  /// The last phase: the new set proves that it holds its shares.
  case proofs
  /// The new set makes its keys for sealed orders and elections.
  case committeeKeys
  /// A batch of sealed orders has to be opened before the hand-over.
  case sealedBatch
}

/// The latest news of one change of the committee (CHANGE-6).
///
/// A validator whose name is not known is called by the beginning of its key, as in "validator 1a2b3c4d". An event knows only the
/// name of a newcomer, because it is made from its block alone.
public struct ChangeOutcomeDocument: Codable, Sendable, Equatable {
  public var id: UInt64
  /// The kind and the summary are those that the change had while it was pending.
  /// - Values: add, remove, replace, replaceKey, address, data
  public var kind: String
  public var summary: String
  /// - Values: proposal, evidence, health
  public var cause: String
  /// Whether a quorum or a rule had decided it.
  public var wasApproved: Bool
  /// - Values: inForce, retrying, dropped
  public var state: String
  /// absent, tooFewDealings, resharingFailed, withdrawn, superseded, proposerLeft, noLongerFits, keyJailed or
  /// cannotVote. Others may be added. A change that is in force has none.
  public var reason: String?
  /// The reason and the remedy, in sentences.
  public var explanation: String?
  /// The names of those for whom the resharing waited in vain, or of the one that cannot vote.
  public var absent: [String]
  /// The block in which it reached this state.
  public var height: UInt64

  public init(
    id: UInt64, kind: String, summary: String, cause: String, wasApproved: Bool, state: String, reason: String? = nil,
    explanation: String? = nil, absent: [String] = [], height: UInt64
  ) {
    self.id = id
    self.kind = kind
    self.summary = summary
    self.cause = cause
    self.wasApproved = wasApproved
    self.state = state
    self.reason = reason
    self.explanation = explanation
    self.absent = absent
    self.height = height
  }
}

/// The seats of one declared operator.
public struct OperatorSeatsDocument: Codable, Sendable, Equatable {
  public var operatorName: String
  /// The names of its validators.
  public var validators: [String]
  /// Whether the other validators are fewer than a quorum.
  public var canHaltChain: Bool

  public init(operatorName: String, validators: [String], canHaltChain: Bool) {
    self.operatorName = operatorName
    self.validators = validators
    self.canHaltChain = canHaltChain
  }
}
