// What a run is judged by: which promises, and the exceptions to them.

public enum Promises: String, CaseIterable, Sendable {
  /// The ten promises that hold for each action and each block. A `Run` plays those plans.
  case all = "10"
  /// The outcomes of whole runs. An `Episode` plays those plans.
  case outcomes
  /// The funding of a perpetual. A `FundingRun` plays those plans.
  case funding
}

/// A case that the rules leave out of a promise. The referee excuses it up to a bound that follows from the rule, and the
/// search looks for the largest loss within that bound.
public enum Narrowing: Int, CaseIterable, Sendable {
  case pendingSmile, surfaceReturn, pool, lotRounding
  case authorisedWithdrawal, otherSubAccount, laterMoney
  case debtAfterSlices, tearUpAfterSlices, debtAfterStopOrder, tearUpAfterStopOrder, tearUpAfterRefusal
  /// What the judges of an episode measure. They record these amounts whether or not an outcome is kept.
  case paidExposure, namedDeposit, lostHedge
  /// The cases that the rules leave out of an outcome.
  case otherSide, waitingRepair, leftoverRisk
  /// What the rules let traders earn by moving the funding.
  case untakenPremium

  /// The promise, and what the loss measures.
  public var text: String {
    switch self {
    case .pendingSmile: "2: a debt after a step through which a jump of the smile stayed pending"
    case .surfaceReturn: "2: a debt after the step that brings what volatilities and bases did while they were carried"
    case .pool: "7: what a riskless pool lost after a tear-up"
    case .lotRounding: "7: what a riskless account lost on lots left over from rounding"
    case .authorisedWithdrawal: "8: what others paid while the debtor had an authorised withdrawal"
    case .otherSubAccount: "8: what others paid while the debtor's owner had money in another account"
    case .laterMoney: "8: what others paid, and the debtor held again after its liquidation"
    case .debtAfterSlices: "9: more debt, because a grace held back turns above the stop level"
    case .tearUpAfterSlices: "9: more torn up, at the first index, because a grace held back turns above the stop level"
    case .debtAfterStopOrder: "9: more debt, because a grace held back a stop order"
    case .tearUpAfterStopOrder: "9: more torn up, at the first index, because a grace held back a stop order"
    case .tearUpAfterRefusal:
      "9: more torn up, at the first index, in the block in which a raise refused or cancelled an order"
    case .paidExposure: "outcome 2: the exposure that actions added beyond the allowance"
    case .namedDeposit: "outcome 3: the deposit that a refusal asked for a trade that lowers the margin"
    case .lostHedge: "outcome 4: what other people's cures cost a well covered account"
    case .otherSide: "outcome 2: debt beyond the allowance that closing one side of a two-sided risk moved to the other"
    case .waitingRepair: "outcome 4: what a hedged account lost while its repair waited for a price"
    case .leftoverRisk:
      "outcome 4: what a hedged account lost beyond a tenth, through the risk that its repair had left"
    case .untakenPremium: "funding: the premium that the coalition earned while anybody could have taken the orders"
    }
  }
}
