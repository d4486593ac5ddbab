// Logs when a change of the committee begins, is tried again, is dropped or is in force, and warns for a while after a drop
// (CHANGE-2, CHANGE-5, CHANGE-6). Before protocol version 5 the state has no outcomes, and only `RemovalLog` speaks.

import APIModel
public import Clearing
public import Governance
public import Logging
public import Primitives

public struct ChangeLog {
  private struct Drop {
    let change: ValidatorChange
    let time: Timestamp
    let warning: String
  }

  /// How long `status` warns of a dropped change.
  private static let warningLifetime: Timestamp = Duration64.hour

  /// The attempt that was logged last. It keeps the names, because the state forgets a leaver's when the change takes effect.
  private var attempt: (id: ChangeID, since: Height, names: ValidatorNames)?
  /// Oldest first.
  private var drops: [Drop] = []

  public init() {}

  /// After each final block, and after its outcomes. `clearing` may have executed blocks above `height`.
  public mutating func noteBeginning(in clearing: borrowing ClearingHouse, at height: Height, to log: Logger) {
    guard clearing.rules.changesValidatorsPromptly,
      let (id, record) = clearing.changes.first(where: { $0.record.scheduledAt != nil }),
      let since = record.scheduledAt, since <= height, attempt?.id != id || attempt?.since != since
    else { return }
    let names = ValidatorNames(of: clearing)
    attempt = (id, since, names)
    let allowed = GovernanceLimits.changeAttempts(validators: clearing.validators.count)
    log.notice(
      "a change of the validators has begun",
      metadata: [
        "change": "\(id)", "summary": "\(ChangeSummary(record.change, names: names).text)",
        "cause": "\(record.cause.name)", "attempt": "\(record.failures + 1) of \(allowed)",
      ])
  }

  /// For each event of a final block, whose timestamp is `time`.
  public mutating func note(
    _ outcome: ChangeOutcome, at time: Timestamp, in clearing: borrowing ClearingHouse, to log: Logger
  ) {
    let names = if let attempt, attempt.id == outcome.id { attempt.names } else { ValidatorNames(of: clearing) }
    let document = ChangeOutcomeDocument(outcome, names: names, underlyings: clearing.terms.underlyings)
    var metadata: Logger.Metadata = ["change": "\(outcome.id)", "summary": "\(document.summary)"]
    metadata["reason"] = document.explanation.map { "\($0)" }
    switch outcome.state {
    case .inForce:
      log.notice("a change of the validators is in force", metadata: metadata)
      forgetDrops(like: outcome.change)
    case .retrying: log.warning("a change of the validators failed, and is tried again", metadata: metadata)
    case .dropped(.lapsed): log.notice("a change has lapsed", metadata: metadata)
    case .dropped(let failure):
      let isSurprise = outcome.wasApproved && !failure.isIntended(for: outcome.cause)
      log.log(level: isSurprise ? .warning : .notice, "a change of the validators was dropped", metadata: metadata)
      if isSurprise { remember(outcome.change, droppedAs: document, at: time) }
    }
  }

  /// About the approved changes that were dropped in the last hour, unless a like one has taken effect since.
  public func warnings(at now: Timestamp) -> [String] {
    drops.filter { now < $0.time.saturatingAdding(Self.warningLifetime) }.map(\.warning)
  }

  private mutating func remember(
    _ change: ValidatorChange, droppedAs document: ChangeOutcomeDocument, at time: Timestamp
  ) {
    forgetDrops(like: change)
    let warning = "change \(document.id) was approved, but dropped: \(document.summary). \(document.explanation ?? "")"
    drops = drops.suffix(GovernanceLimits.maxOutcomes - 1) + [Drop(change: change, time: time, warning: warning)]
  }

  private mutating func forgetDrops(like change: ValidatorChange) {
    drops.removeAll { $0.change.isSettled(by: change) }
  }
}

extension ChangeFailure {
  /// Whether a validator or a quorum has asked for the drop, or healing only chooses again (HEAL-2).
  fileprivate func isIntended(for cause: ChangeCause) -> Bool {
    switch self {
    case .withdrawn, .superseded: true
    case .noLongerFits: cause == .health
    case .absent, .tooFewDealings, .resharingFailed, .proposerLeft, .keyJailed, .cannotVote, .lapsed: false
    }
  }
}

extension ValidatorChange {
  /// Whether `later` is another try at this change, or takes out the validator that this one was about.
  fileprivate func isSettled(by later: ValidatorChange) -> Bool {
    if let leaver = later.leaver, leaver == subject { return true }
    if let former = later.rotation?.former, former == rotation?.former { return true }
    if let newcomer, let other = later.newcomer { return newcomer.key == other.key || newcomer.name == other.name }
    return self == later
  }
}
