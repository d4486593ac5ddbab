// Which actions belong to those who run the network. The trading listener refuses them.

public import ClearingModel

extension ActionTag {
  /// True for prices, and for the actions of validators, the custodian, the listing authority and the risk manager.
  public var isForOperators: Bool {
    switch self {
    case .observe, .deposit, .closeWithdrawal, .attest, .list, .setState, .setListingRule, .proposeChange,
      .approveChange, .withdrawChange, .declareVersion, .standby, .report, .postBond, .releaseBond, .reportEvidence,
      .measure:
      true
    case .place, .placeInVolatility, .cancel, .amend, .quote, .trigger, .linked, .sealed, .protect, .lease,
      .createCombo, .negotiate, .bid, .backstop, .fund, .transfer, .withdraw, .withdrawFromSource, .cancelWithdrawal,
      .delegate, .delegateUntilTime, .revoke, .openSubAccount, .transferPositions, .acceptPositions, .setMarginMode,
      .revokeAndCancel, .amendToTotal, .amendNamed, .swap, .link, .shard, .delivery, .book:
      false
    }
  }
}
