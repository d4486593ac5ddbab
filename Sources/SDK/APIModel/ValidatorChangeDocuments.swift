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
  /// It is an upgrade that waits for its time, or until a quorum runs its version.
  case upgrade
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
  /// The new set has made a fresh group key, and the present one signs the succession. It can no longer fail.
  case succession
  /// The new set makes its keys for sealed orders and elections.
  case committeeKeys
  /// A batch of sealed orders has to be opened before the hand-over.
  case sealedBatch
}

/// The latest news of one change of the committee (CHANGE-6), or the lapse of a change of any kind (VOTE-1).
///
/// A validator whose name is not known is called by the beginning of its key, as in "validator 1a2b3c4d". An event knows only the
/// name of a newcomer, because it is made from its block alone.
public struct ChangeOutcomeDocument: Codable, Sendable, Equatable {
  public var id: UInt64
  /// The kind and the summary are those that the change had while it was pending. Unless it has lapsed, the kind is add,
  /// remove, replace, replaceKey, groupKey, address or data.
  public var kind: String
  public var summary: String
  /// - Values: proposal, evidence, health, departure
  public var cause: String
  /// Whether a quorum or a rule had decided it.
  public var wasApproved: Bool
  /// - Values: inForce, retrying, dropped
  public var state: String
  /// absent, tooFewDealings, resharingFailed, withdrawn, superseded, proposerLeft, noLongerFits, keyJailed,
  /// cannotVote or lapsed. Others may be added. A change that is in force has none.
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

/// An upgrade that the validators have scheduled for a time (UPGRADE-1).
public struct TimedUpgradeDocument: Codable, Sendable, Equatable {
  public var version: UInt32
  /// No earlier block follows the version.
  public var time: TimeText
  /// The names of the validators that have not said on the chain that they run the version.
  public var unready: [String]
  /// What still has to happen, in words that complete "waits for".
  public var waitsFor: String

  public init(version: UInt32, time: String, unready: [String], waitsFor: String) {
    self.version = version
    self.time = time
    self.unready = unready
    self.waitsFor = waitsFor
  }
}

/// A nomination or a dismissal of a standby that lacks a quorum, or has lapsed without one (VOTE-1).
public struct StandbyVoteDocument: Codable, Sendable, Equatable {
  /// - Values: nomination, dismissal
  public var kind: String
  /// Of the candidate or standby, like the key.
  public var name: String
  public var publicKey: HashText
  /// - Values: open, lapsed
  public var state: String
  /// The names of the validators that have voted for it. Empty once it has lapsed.
  public var approvals: [String]
  /// When an open vote lapses. Absent before protocol version 7.
  public var lapsesAt: TimeText?
  /// The block in which it has lapsed.
  public var height: UInt64?

  public init(
    kind: String, name: String, publicKey: String, state: String, approvals: [String] = [], lapsesAt: String? = nil,
    height: UInt64? = nil
  ) {
    self.kind = kind
    self.name = name
    self.publicKey = publicKey
    self.state = state
    self.approvals = approvals
    self.lapsesAt = lapsesAt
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
