// Who may sign for an account: its owner, a delegated key within its limits, or a validator for itself.

import Governance
public import Primitives

extension MarketState {
  private var moment: Delegations.Moment { Delegations.Moment(height: height, time: now) }

  // MARK: Delegated keys

  /// Gives a key the right to act for the account, or changes that right (K1).
  public mutating func delegate(_ delegation: Delegation, expiresAt: Timestamp?, account: AccountIndex)
    throws(Rejection)
  {
    let id = portfolios[account].id
    let delegate = AccountID(delegation.key)
    guard delegation.isAcceptable(underlyings: terms.underlyings.count), delegate != id, delegate != ownerID(of: id),
      !SystemAccount.isReserved(delegate)
    else { throw Rejection(.badTerms) }
    guard delegation.until >= height, expiresAt ?? .max > now else { throw Rejection(.badTime) }
    try delegations.grant(delegation, expiresAt: expiresAt, of: id, at: moment)
  }

  /// From the next action on, the key counts for nothing. Its orders stay (K5).
  public mutating func revoke(_ key: PublicKey, account: AccountIndex) throws(Rejection) {
    try delegations.revoke(key, of: portfolios[account].id, at: moment)
  }

  /// The account's keys that have not ended, by height or by time.
  public func validDelegations(of id: AccountID) -> [Delegation] { delegations.valid(of: id, at: moment) }

  /// The right by which `signer` signs for an account that is not its own, or nil if it has none (K1, K4).
  public func delegation(of id: AccountID, to signer: PublicKey) -> Delegation? {
    delegations.valid(of: id, for: signer, at: moment)
  }

  /// Accounts that have delegated to the key whose own account is `delegate`: those for which it can sign now, and those
  /// whose delegation has run out. Both are ascending.
  ///
  /// Anybody can delegate to a key, so this looks at no more than 16 accounts. Which ones differs from node to node, and so
  /// no rule may depend on the result.
  public func delegators(of delegate: AccountID) -> (valid: [AccountID], ended: [AccountID]) {
    let accounts = delegations.index.accounts(delegatingTo: delegate, limit: 16)
    let valid = accounts.filter { delegations.hasValidKey(of: $0, for: delegate, at: moment) }
    return (valid, accounts.filter { !valid.contains($0) })
  }

  /// Whether the key is the account's owner, or has any right to act for it.
  public func maySign(_ signer: PublicKey, for id: AccountID) -> Bool {
    ownerID(of: id) == AccountID(signer) || delegation(of: id, to: signer) != nil
  }

  /// The accounts for which these transactions are signed by a key that may do so, in their order and with repeats.
  public func senders(of transactions: [Transaction]) -> [AccountIndex] {
    var senders: [AccountIndex] = []
    for transaction in transactions where maySign(transaction.signer, for: transaction.account) {
      if let account = portfolios.find(transaction.account) { senders.append(account) }
    }
    return senders
  }

  // MARK: The limits of a delegated key

  /// Refuses a firm quote whose signer may not bind the maker to all of it (RFQ-2).
  ///
  /// A key that was revoked in this block still counts. Otherwise a maker could take a quote back just in front of the
  /// taker (RFQ-3).
  public func permit(_ quote: FirmQuote) throws(Rejection) {
    guard ownerID(of: quote.maker) != AccountID(quote.signer) else { return }
    let keys = delegations.validAtBlockStart(of: quote.maker, now: moment)
    guard let delegation = keys.first(where: { $0.key == quote.signer }) else { throw Rejection(.notAuthorized) }
    try permitTrade(quote.legs, quote.quantity, delegation)
  }

  public func permitTrade(_ legs: [ComboLeg], _ lots: Quantity, _ delegation: Delegation) throws(Rejection) {
    for leg in legs { try permitTrade(leg.instrument, lots, delegation, ratio: leg.ratio.magnitude) }
  }

  /// Refuses a key that may not trade this underlying. An empty list of underlyings allows all of them.
  public func permitTrade(in underlying: UnderlyingID, _ delegation: Delegation) throws(Rejection) {
    let isListed = delegation.underlyings.isEmpty || delegation.underlyings.contains(underlying)
    guard delegation.scope.contains(.trade), isListed else { throw Rejection(.notAuthorized) }
  }

  /// Also refuses an order whose notional value at the index is above the key's limit. A combo counts with all its
  /// contracts (K3).
  public func permitTrade(_ instrument: InstrumentID, _ lots: Quantity, _ delegation: Delegation, ratio: UInt64 = 1)
    throws(Rejection)
  {
    try permitTrade(in: instrument.underlying, delegation)
    guard delegation.orderNotional > 0, lots > 0 else { return }
    guard let index = feed(FeedKey(instrument.underlying))?.price else { throw Rejection(.noMark) }
    var contracts = Int128(ratio)
    if instrument.isCombo {
      guard let number = marks.numbers[instrument], let combo = marks[number].combo else {
        throw Rejection(.unknownInstrument)
      }
      contracts = Int128(combo.weight)
    }
    let perContract = Int128(lots) * Int128(index / Limits.pricePerLot)
    let notional = perContract.multipliedReportingOverflow(by: contracts)
    guard !notional.overflow, notional.partialValue <= Int128(delegation.orderNotional) else {
      throw Rejection(.tooLarge)
    }
  }

  // MARK: Validators

  /// Refuses anybody but a validator that speaks for itself, with its voting key. Returns its index in the committee.
  @discardableResult
  public func requireValidator(_ signer: PublicKey, _ account: AccountIndex) throws(Rejection) -> ValidatorIndex {
    let sender = ActionSender(key: signer, account: portfolios[account].id)
    do { return try rulebook.voters.authorize(sender) } catch { throw Rejection(governance: error) }
  }
}
