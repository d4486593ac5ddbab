// The cases of DSR-5 to DSR-8 that the model counts, so that a test can tell whether random commands reached them.

/// How a request reaches the test of the outage add-on (DSR-7).
public enum AdmissionPath: CaseIterable, Sendable {
  case order, amend, quote, linkedOrder, firedTrigger, volatilityOrder, auctionOrder, comboOrder
  case firmQuoteTaker, firmQuoteMaker
  case positionGiver, positionReceiver, positionCash
  case withdrawal, cashTransfer, fundContribution
}

/// Why an account that does not cover its add-on may trade all the same.
public enum AddOnExemption: CaseIterable, Sendable {
  case closingOrder, closingCombo, hedge, repricing, restingOrder, firmQuote, positionTransfer
}

public enum OutageCase: Hashable, Sendable {
  /// A request that passed every other check.
  case refusal(AdmissionPath)
  case exemption(AddOnExemption)
  /// Counted gaps that needed witnesses, and those that span a change of day.
  case longGap, gapAcrossDays
  /// Completed rounds that did not count: for lack of witnesses, or only because they were old.
  case unwitnessedRound, staleRound
  /// A review, with its horizon in seconds.
  case review(horizon: UInt64)
  /// Changes of the rate in force, and an announced rise that stress cancelled.
  case rise, fall, cut, cancelledRise
  /// A turn in the liquidation of an account that has an add-on.
  case liquidation
}
