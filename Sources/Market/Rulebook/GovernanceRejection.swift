// The rejection codes of what validator governance refuses.

public import ClearingModel
public import Governance

extension Rejection {
  public init(governance error: GovernanceError) {
    let code: RejectionCode =
      switch error {
      case .notAuthorized: .notAuthorized
      case .limitReached: .limitReached
      case .badAmount: .badAmount
      case .badTerms: .badTerms
      case .unknownValidator: .unknownValidator
      case .validatorConflict: .validatorConflict
      case .tooFewValidators: .tooFewValidators
      case .unknownChange: .unknownChange
      case .changeClosed: .changeClosed
      case .fixedValidators: .fixedValidators
      case .badUpgrade: .badUpgrade
      case .unknownStandby: .unknownStandby
      case .standbyRests: .standbyRests
      case .standbyDecided: .standbyDecided
      case .badReport: .badReport
      case .badEvidence: .badEvidence
      case .lateEvidence: .lateEvidence
      case .punishedBefore: .punishedBefore
      case .jailed: .jailed
      case .bondLocked: .bondLocked
      }
    self.init(code)
  }
}
