// Which actions a delegated key may take, by the scopes and limits that the account gave it (K2, K3).
//
// The delegations themselves belong to `MarketState`. This check is here because it reads orders, leases and protections.

import Ledger
public import MarketState
import Primitives

extension Trading {
  /// Throws unless the delegation allows the action.
  public func permit(
    _ action: Action, _ terms: Delegation, account: AccountIndex, in market: MarketState
  ) throws(Rejection) {
    switch action {
    case .cancel:
      guard !terms.scope.isDisjoint(with: [.cancel, .trade]) else { throw Rejection(.notAuthorized) }
    case .lease(let span):
      try permitLease(span, terms, account: account, in: market)
    case .protect(let limits):
      try permitProtection(limits, terms, account: account, in: market)
    case .place(let order):
      try market.permitTrade(order.instrument, order.quantity, terms)
    case .placeInVolatility(let wanted):
      try market.permitTrade(wanted.order.instrument, wanted.order.quantity, terms)
    case .amend(let amend):
      try permitAmend(amend, terms, account: account, in: market)
    case .quote(let quotes):
      for quote in quotes {
        let largerSide = max(quote.bidQuantity, quote.askQuantity)
        try market.permitTrade(quote.instrument, largerSide, terms)
      }
    case .createCombo(let legs):
      for leg in legs { try market.permitTrade(leg.instrument, 0, terms) }
    case .negotiate(let uses):
      for use in uses { try market.permitTrade(use.quote.legs, use.quantity, terms) }
    case .trigger(let trigger):
      try market.permitTrade(trigger.order.instrument, trigger.order.quantity, terms)
    case .linked(let linked):
      for trigger in linked.triggers { try market.permitTrade(trigger.order.instrument, trigger.order.quantity, terms) }
      if let order = linked.order { try market.permitTrade(order.instrument, order.quantity, terms) }
    case .transfer:
      guard terms.scope.contains(.transfer) else { throw Rejection(.notAuthorized) }
    case .withdraw, .cancelWithdrawal:
      guard terms.scope.contains(.withdraw) else { throw Rejection(.notAuthorized) }
    case .deposit, .closeWithdrawal, .observe, .list, .setState, .bid, .backstop, .fund, .delegate, .revoke,
      .proposeChange, .approveChange, .withdrawChange, .declareVersion, .standby, .report, .postBond, .releaseBond,
      .reportEvidence,
      .openSubAccount, .transferPositions, .acceptPositions, .setMarginMode, .attest, .setListingRule, .measure,
      .sealed, .port:
      // These are for the account's own key alone.
      throw Rejection(.notAuthorized)
    }
  }

  /// A lease guards only its own key's orders. A key that cannot place any is refused, or it would seem to guard the account.
  private func permitLease(
    _ span: Timestamp, _ terms: Delegation, account: AccountIndex, in market: MarketState
  ) throws(Rejection) {
    guard market.era.leasesBelongToKeys else {
      return try EarlierRules.permitLease(span, terms, account: account, trading: self, in: market)
    }
    guard terms.scope.contains(.trade) else { throw Rejection(.notAuthorized) }
  }

  /// A key that may only cancel can set a protection where there is none, but cannot change one.
  private func permitProtection(
    _ limits: Protection, _ terms: Delegation, account: AccountIndex, in market: MarketState
  ) throws(Rejection) {
    let key = ProtectionKey(market.portfolios[account].id, limits.underlying)
    if terms.scope.contains(.cancel), tables.protections[key] == nil { return }
    try market.permitTrade(in: limits.underlying, terms)
  }

  /// An amend counts as an order of the size that it leaves open.
  private func permitAmend(
    _ amend: AmendOrder, _ terms: Delegation, account: AccountIndex, in market: MarketState
  ) throws(Rejection) {
    if let trigger = trigger(toAmend: amend.order, account, in: market)?.record {
      return try market.permitTrade(trigger.order.instrument, amend.remainder(of: trigger), terms)
    }
    let id = try find(amend.order, account, in: market)
    guard let order = tables.orders[OrderKey(id)] else { throw Rejection(.unknownOrder) }
    try market.permitTrade(order.instrument, amend.remainder(of: order), terms)
  }
}
