// What became of a change of the committee in words: why it failed, and what an operator can do about it (CHANGE-5, CHANGE-6).

public import APIModel
public import Clearing
public import Governance
import Primitives

extension ChangeOutcomeDocument {
  /// Without `names` it depends on nothing but the outcome, as an event must. It then calls a member by the beginning of its key.
  /// Only a change of the market that has lapsed needs the `underlyings`.
  public init(_ outcome: ChangeOutcome, names: ValidatorNames = ValidatorNames(), underlyings: [UnderlyingTerms] = []) {
    let summary = ChangeSummary(outcome.change, names: names, underlyings: underlyings)
    self.init(
      id: outcome.id, kind: summary.kind, summary: summary.text, cause: outcome.cause.name,
      wasApproved: outcome.wasApproved, state: "inForce", height: outcome.height)
    switch outcome.state {
    case .inForce: break
    case .retrying(let failure):
      state = "retrying"
      explain(failure, of: outcome, names: names)
    case .dropped(let failure):
      state = "dropped"
      explain(failure, of: outcome, names: names)
    }
  }

  private mutating func explain(_ failure: ChangeFailure, of outcome: ChangeOutcome, names: ValidatorNames) {
    let wording = FailureWording(failure: failure, outcome: outcome, names: names.within(outcome.change))
    reason = wording.reason
    explanation = wording.explanation
    absent = failure.absentees.map(wording.names.label)
  }
}

private struct FailureWording {
  let failure: ChangeFailure
  let outcome: ChangeOutcome
  let names: ValidatorNames

  var reason: String {
    switch failure {
    case .absent: "absent"
    case .tooFewDealings: "tooFewDealings"
    case .resharingFailed: "resharingFailed"
    case .withdrawn: "withdrawn"
    case .superseded: "superseded"
    case .proposerLeft: "proposerLeft"
    case .noLongerFits: "noLongerFits"
    case .keyJailed: "keyJailed"
    case .cannotVote: "cannotVote"
    case .lapsed: "lapsed"
    }
  }

  var explanation: String {
    switch failure {
    case .absent(let keys):
      "The resharing waited in vain for \(keys.map(absentee).joined(separator: ", ")). Check that "
        + "\(keys.count == 1 ? "this node runs and reaches" : "these nodes run and reach") the validators, and read "
        + "the warnings of `novation status` there. \(nextStep)"
    case .tooFewDealings:
      "Too few validators dealt valid shares. Start those that are down, and check the SHARE column of "
        + "`novation validator status`. \(nextStep)"
    case .resharingFailed:
      "Its resharing, which began before protocol version 5, failed. Check that every node of the new set runs. \(nextStep)"
    case .withdrawn: "Its proposer withdrew it."
    case .superseded(let other): "Change \(other) takes out the validator that it was about."
    case .proposerLeft:
      "Its proposer's key lost its vote before a quorum had approved it. A current validator can propose it again."
    case .noLongerFits where outcome.cause == .health:
      "The set has changed since healing chose it. Healing chooses again at the end of the epoch."
    case .noLongerFits:
      "It no longer fits the set, which has changed or lacks a change that this one needed. Propose it again if it is still wanted."
    case .lapsed where outcome.change.isUpgrade:
      "It lapsed, because no quorum approved it within a week and the first half of its notice. Propose it again if it is still wanted."
    case .lapsed: "It lapsed, because no quorum approved it within a week. Propose it again if it is still wanted."
    case .keyJailed: "The key that it would bring in is barred for an offence. Use another key."
    case .cannotVote(let key, let obstacle):
      "The new set needs \(absentee(key)), which cannot vote because \(obstacle.cause). \(obstacle.remedy) \(nextStep)"
    }
  }

  /// The validator itself may be running well, with its present key.
  private func absentee(_ key: PublicKey) -> String {
    guard let (former, next) = outcome.change.rotation, key == next else { return names.label(key) }
    return "the node with the new key of \(names.label(former))"
  }

  private var nextStep: String {
    if case .retrying = outcome.state { return "The change is tried again by itself." }
    switch outcome.cause {
    case .proposal: return "Then propose the change again."
    case .evidence: return "The removal is queued again by itself."
    case .health: return "Healing goes on once a standby is ready."
    case .departure: return "The new key is requested again by itself, once a routine resharing has succeeded."
    }
  }
}
