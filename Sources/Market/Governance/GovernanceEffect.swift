// The results that governance returns to the engine.

public import Primitives

/// A change to state that governance does not own. The engine applies effects in order, and none can fail.
public enum GovernanceEffect: Hashable, Sendable {
  /// Open the account unless it exists.
  case ensureAccount(AccountID)
  /// Move money between two accounts that exist.
  case transfer(Amount, from: AccountID, to: AccountID)
  /// G4: move slashed money from the bond account to the insurance fund.
  case forfeit(Amount)
  /// Emit the event for a bond that was posted or released; `amount` is its new size.
  case bondChanged(account: AccountID, change: Amount, amount: Amount)
  /// Emit the event for an offence.
  case offence(OffenceEvent)
  /// CHANGE-6: emit the event for what became of a change.
  case changeOutcome(ChangeOutcome)
  /// V7: delete all price observations, because they are keyed by an index in the former committee.
  case discardObservations
}

/// Why an action is rejected. The engine reports the rejection code of the same name.
public enum GovernanceError: Error, Hashable, Sendable {
  case notAuthorized, limitReached, badAmount, badTerms
  case unknownValidator, validatorConflict, tooFewValidators, unknownChange, changeClosed, fixedValidators, badUpgrade
  case unknownStandby, standbyRests, standbyDecided, badReport
  case badEvidence, lateEvidence, punishedBefore, jailed, bondLocked
}
