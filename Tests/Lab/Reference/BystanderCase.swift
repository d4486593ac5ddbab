// What a run has reached of the rules that spare bystanders, so that a test can tell that its commands were not too tame.

public enum BystanderCase: CaseIterable, Sendable {
  /// GAP-4, GAP-6: a change was refused for a debt that the whole equity would cover, and one passed although it added to a gap
  /// debt beyond the allowance.
  case jointGapRefused, feesBeyondAllowance
  /// CHARGE-7
  case withdrawalRecalled, bondRecalled
  /// CHARGE-8: a refund to each layer, and one in a later block than the charge.
  case refundToWinner, refundOfAssessment, refundToFundShare, refundToInsurance, refundToHouse, laterRefund
  /// STOP-10
  case cureInGrace, warningKeptInGrace, sliceSkippedInGrace
  /// STOP-11: a debtor's limit was 1 % of its margin, because its debt was less or an earlier cure had used it.
  case smallDebtLimit
  /// STOP-12: a cure was put off altogether, and one closed only the account's other legs.
  case cureAwaitsSmile, cureBesideSmile
  /// STOP-16: an excess needed no repair. A repair closed legs, and did so on the book.
  case excessTolerated, riskRestored, repairSold
  /// STOP-16: a repair had to wait, reopened futures meanwhile, and went on later. A holder was passed over to avoid that.
  case repairWaits, futuresPutBack, repairResumed, holderAskedLast
}

extension Model {
  mutating func reach(_ reached: BystanderCase) { bystanderCases[reached, default: 0] += 1 }
}
