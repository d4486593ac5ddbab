// Giving a key to somebody, or something, that trades for an account, and taking it back.

import Governance
import Ledger
public import Primitives

extension ClearingHouse {
  /// K1: gives a key, or changes what it may do. What has ended makes room.
  mutating func delegate(_ terms: Delegation, expiresAt: Timestamp?, account: AccountIndex) throws(Rejection) {
    let id = portfolios[account].id
    guard terms.isAcceptable(underlyings: self.terms.underlyings.count), AccountID(terms.key) != id,
      AccountID(terms.key) != ownerID(of: id),
      !SystemAccount.isReserved(AccountID(terms.key))
    else { throw Rejection(.badTerms) }
    guard terms.until >= totals.height, expiresAt ?? .max > totals.timestamp else { throw Rejection(.badTime) }
    noteDelegations(of: id)
    var delegations = validDelegations(of: id).filter { $0.key != terms.key }
    guard delegations.count < Limits.maxDelegations else { throw Rejection(.limitReached) }
    delegations.append(terms)
    delegations.sort { $0.key < $1.key }
    tables.delegations.put(DelegationsRecord(delegations: delegations), for: AccountKey(id))
    setExpiry(expiresAt, of: terms.key, among: delegations, of: id)
  }

  /// KEY-1: times are kept only for keys that the account has.
  private mutating func setExpiry(_ time: Timestamp?, of key: PublicKey, among kept: [Delegation], of id: AccountID) {
    guard time != nil || tables.keyExpiries.contains(AccountKey(id)) else { return }
    var record = tables.keyExpiries[AccountKey(id)] ?? KeyExpiriesRecord()
    record.times[key] = time
    record.times = record.times.filter { key, _ in kept.contains { $0.key == key } }
    if record.times.isEmpty {
      tables.keyExpiries.remove(AccountKey(id))
    } else {
      tables.keyExpiries.put(record, for: AccountKey(id))
    }
  }

  /// K5: from the next transaction on the key counts for nothing. Its orders stay.
  mutating func revoke(_ key: PublicKey, account: AccountIndex) throws(Rejection) {
    let id = portfolios[account].id
    var delegations = self.delegations(of: id)
    guard let place = delegations.firstIndex(where: { $0.key == key }) else { throw Rejection(.unknownKey) }
    noteDelegations(of: id)
    delegations.remove(at: place)
    setExpiry(nil, of: key, among: delegations, of: id)
    if delegations.isEmpty {
      tables.delegations.remove(AccountKey(id))
    } else {
      tables.delegations.put(DelegationsRecord(delegations: delegations), for: AccountKey(id))
    }
  }

  /// KEY-2: also for a key that has been revoked or has ended, as long as it has orders.
  mutating func revokeAndCancel(_ key: PublicKey, at place: UInt16, account: AccountIndex) throws(Rejection) {
    let looks =
      1 + portfolios[account].holdingCount + portfolios[account].openOrders
      + live.triggerPlaces.count(portfolios[account].owner)
    guard transaction.spendLooks(looks) else { throw Rejection(.limitReached) }
    block.charge(work: looks)
    var ids: [OrderID] = []
    let owner = portfolios[account].id
    for id in orderNumbers(of: owner) where tables.signers[id] == key {
      if !Mutant.has(.revokedKeyKeepsStops) || tables.orders.contains(OrderKey(id)) { ids.append(id) }
    }
    if (try? revoke(key, account: account)) == nil, ids.isEmpty { throw Rejection(.unknownKey) }
    cancel(all: ids, at: place)
  }

  /// KEY-2: after a transaction, what it has placed, amended or quoted is its signer's.
  mutating func recordSigner(_ key: PublicKey, isDelegated: Bool) {
    guard rules.recordsOrderSigners else { return }
    for order in transaction.outcome.orders where order.state == .open || order.state == .waiting {
      if !isDelegated {
        tables.signers.forget(order.id)
      } else if tables.orders.contains(OrderKey(order.id)) || tables.triggers.contains(OrderKey(order.id)) {
        tables.signers.assign(order.id, to: key)
      }
    }
  }

  /// The numbers of an account's open orders and triggers.
  public func orderNumbers(of id: AccountID) -> [OrderID] {
    guard let account = portfolios.find(id) else { return [] }
    return portfolios.orders(of: account).flatMap(\.ids) + triggers(of: account, .all)
  }

  private func delegations(of id: AccountID) -> [Delegation] { tables.delegations[AccountKey(id)]?.delegations ?? [] }

  /// Those that have not ended, by height or by time.
  public func validDelegations(of id: AccountID) -> [Delegation] { delegations(of: id).filter { isValid($0, of: id) } }

  private func isValid(_ terms: Delegation, of id: AccountID) -> Bool {
    guard terms.until >= totals.height else { return false }
    return tables.keyExpiries.count == 0 || Mutant.has(.keyOutlivesExpiry)
      || tables.keyExpiries[AccountKey(id)]?.times[terms.key] ?? .max > totals.timestamp
  }

  /// K1, K4: by what right `signer` signs for an account that is not its own; nil where it has none.
  func delegation(of id: AccountID, to signer: PublicKey) -> Delegation? {
    delegations(of: id).first { $0.key == signer && isValid($0, of: id) }
  }

  /// RFQ-3: what counted at the beginning of the block.
  private mutating func noteDelegations(of id: AccountID) {
    if block.earlierDelegations[id] == nil { block.earlierDelegations[id] = validDelegations(of: id) }
  }

  /// RFQ-2: whether the signer may bind the maker to all of the quote. A key that is revoked in the block still has:
  /// else a maker could take a quote back in front of the taker.
  func permit(_ quote: FirmQuote) throws(Rejection) {
    guard ownerID(of: quote.maker) != AccountID(quote.signer) else { return }
    let all = block.earlierDelegations[quote.maker] ?? validDelegations(of: quote.maker)
    guard let terms = all.first(where: { $0.key == quote.signer }) else { throw Rejection(.notAuthorized) }
    try permitTrade(quote.legs, quote.quantity, terms)
  }

  private func permitTrade(_ legs: [ComboLeg], _ lots: Quantity, _ terms: Delegation) throws(Rejection) {
    for leg in legs { try permitTrade(leg.instrument, lots, terms, ratio: leg.ratio.magnitude) }
  }

  /// K2, K3: whether the terms allow this action. What is not named here is for the account's own key alone.
  func permit(_ action: Action, _ terms: Delegation, account: AccountIndex) throws(Rejection) {
    switch action {
    case .cancel:
      guard !terms.scope.isDisjoint(with: [.cancel, .trade]) else { throw Rejection(.notAuthorized) }
    // A key that may only cancel gives an account these where there are none, and changes nothing: a longer lease protects
    // less, and a very short one is soon over.
    case .lease(let span):
      let present = tables.leases[portfolios[account].key]?.span ?? span
      guard terms.scope.contains(.trade) || terms.scope.contains(.cancel) && span == present else {
        throw Rejection(.notAuthorized)
      }
    case .protect(let limits):
      let key = ProtectionKey(portfolios[account].id, limits.underlying)
      if terms.scope.contains(.cancel), tables.protections[key] == nil { return }
      try permitTrade(in: limits.underlying, terms)
    case .place(let order):
      try permitTrade(order.instrument, order.quantity, terms)
    case .placeInVolatility(let wanted):
      try permitTrade(wanted.order.instrument, wanted.order.quantity, terms)
    case .amend(let amend):
      let order = tables.orders[OrderKey(try find(amend.order, account))]
      guard let order else { throw Rejection(.unknownOrder) }
      try permitTrade(order.instrument, amend.quantity == 0 ? order.remaining : amend.quantity, terms)
    case .quote(let quotes):
      for quote in quotes {
        try permitTrade(quote.instrument, max(quote.bidQuantity, quote.askQuantity), terms)
      }
    case .createCombo(let legs):
      for leg in legs { try permitTrade(leg.instrument, 0, terms) }
    case .negotiate(let uses):
      for use in uses { try permitTrade(use.quote.legs, use.quantity, terms) }
    case .trigger(let trigger): try permitTrade(trigger.order.instrument, trigger.order.quantity, terms)
    case .linked(let linked):
      for order in linked.triggers.map(\.order) + [linked.order].compactMap({ $0 }) {
        try permitTrade(order.instrument, order.quantity, terms)
      }
    case .transfer: guard terms.scope.contains(.transfer) else { throw Rejection(.notAuthorized) }
    case .withdraw, .cancelWithdrawal: guard terms.scope.contains(.withdraw) else { throw Rejection(.notAuthorized) }
    case .deposit, .closeWithdrawal, .observe, .list, .setState, .bid, .backstop, .fund, .delegate, .revoke,
      .proposeChange,
      .approveChange, .withdrawChange, .standby, .report, .postBond, .releaseBond, .reportEvidence, .openSubAccount,
      .transferPositions, .acceptPositions, .setMarginMode, .attest, .setListingRule, .measure, .sealed, .port:
      throw Rejection(.notAuthorized)
    }
  }

  private func permitTrade(in underlying: UnderlyingID, _ terms: Delegation) throws(Rejection) {
    guard terms.scope.contains(.trade), terms.underlyings.isEmpty || terms.underlyings.contains(underlying) else {
      throw Rejection(.notAuthorized)
    }
  }

  /// K3: a combo counts with all its contracts. Without an index nothing can be said about what an order is worth.
  private func permitTrade(
    _ instrument: InstrumentID, _ lots: Quantity, _ terms: Delegation, ratio: UInt64 = 1
  ) throws(Rejection) {
    try permitTrade(in: instrument.underlying, terms)
    guard terms.orderNotional > 0, lots > 0 else { return }
    guard let index = tables.feeds[FeedKey(instrument.underlying)]?.price else { throw Rejection(.noMark) }
    var weight = Int128(ratio)
    if instrument.isCombo {
      guard let number = marks.numbers[instrument], let combo = marks[number].combo else {
        throw Rejection(.unknownInstrument)
      }
      weight = Int128(combo.weight)
    }
    let notional = (Int128(lots) * Int128(index / Limits.pricePerLot)).multipliedReportingOverflow(by: weight)
    guard !notional.overflow, notional.partialValue <= Int128(terms.orderNotional) else { throw Rejection(.tooLarge) }
  }
}
