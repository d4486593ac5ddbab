// A transaction, from its admission to its last action.

import Governance
import Primitives
import SealQueue

extension ClearingHouse {
  /// The defaults open an internal transaction, for work that the engine starts itself.
  mutating func openTransaction(hash: Digest = .zero, input: UInt32 = 0) {
    invariant(block.isOpen, "a transaction outside a block")
    // From an activation until that block's prices, the marks are still those of the version before.
    if rebuildsBeforeTransactions, live.markedAt?.rules == rules, live.markedAt?.settlementRounds == settlementRounds,
      live.markedAt?.checksSolvency == checksSolvency
    {
      rebuildIndices()
    }
    portfolios.beginStep()
    transaction.open(hash: hash, input: input)
  }

  mutating func execute(
    _ wanted: OrderClass, of inputs: [TransactionInput], _ classes: [OrderClass], _ interchain: PortHandler,
    into outcomes: inout [TransactionOutcome]
  ) {
    for place in classes.indices where classes[place] == wanted {
      if execute(inputs[place], place: place, interchain) { outcomes.append(transaction.outcome) }
    }
  }

  /// Returns whether the input has an outcome in this block. An envelope that is in the queue afterwards gets its outcome later.
  mutating func execute(_ input: TransactionInput, place: Int, _ interchain: PortHandler) -> Bool {
    // SEAL-5: to refuse a second copy would tell the sender that the first had failed.
    if !tables.seals.isEmpty, tables.seals[input.hash] != nil, !Mutant.has(.queuedCopyAnswered) { return false }
    openTransaction(hash: input.hash, input: UInt32(truncatingIfNeeded: place))
    defer { transaction.close() }
    do throws(Rejection) {
      let (transaction, account) = try admit(input)
      if transaction.actions[0].isSealed, let envelope = transaction.envelope {
        renewLease(account)
        try enqueue(envelope, of: transaction, isValid: input.isSealValid, account: account)
        return false
      }
      let numbering = numbering(transaction, account: account)
      live.commands.use(.nonce(transaction.nonce), by: numbering)
      if let client = transaction.clientID { live.commands.use(.transaction(client, input.hash), by: numbering) }
      renewLease(account)
      self.transaction.verdict = transaction.actions.count == 1 ? input.evidence : nil
      if transaction.actions[0].isPortRequest, let request = transaction.actions[0].portRequest {
        pass(request, of: transaction, hash: input.hash, account: account, to: interchain)
      } else {
        run(transaction, account: account)
      }
    } catch {
      self.transaction.outcome.status = .rejected
      self.transaction.outcome.rejection = error.code
    }
    totals.transactions &+= 1
    return true
  }

  /// Cheap checks first. Nothing has changed when this throws, except that an envelope uses a valid nonce (SEAL-5):
  /// otherwise a refused one could be sent again by anybody, and be opened after all.
  private mutating func admit(
    _ input: TransactionInput
  ) throws(Rejection) -> (transaction: Transaction, account: AccountIndex) {
    guard let transaction = input.transaction, !transaction.actions.isEmpty,
      transaction.actions.count <= Limits.maxActions
    else { throw Rejection(.malformed) }
    guard input.signatureValid else { throw Rejection(.badSignature) }
    guard transaction.chain == chain else { throw Rejection(.wrongChain) }
    guard !SystemAccount.isReserved(transaction.account) else { throw Rejection(.notAuthorized) }
    if ownerID(of: transaction.account) != AccountID(transaction.signer) {
      guard delegation(of: transaction.account, to: transaction.signer) != nil else { throw Rejection(.notAuthorized) }
    }
    guard transaction.expiry >= totals.timestamp else { throw Rejection(.expired) }
    guard let account = portfolios.find(transaction.account) else { throw Rejection(.unknownAccount) }
    if isShard { try admitOnShard(transaction) }
    let numbering = numbering(transaction, account: account)
    let nonce = try live.commands.check(transaction.nonce, of: numbering, at: totals.timestamp)
    if transaction.actions.count == 1, transaction.actions[0].isSealed { live.commands.use(nonce, by: numbering) }
    if let client = transaction.clientID, let first = live.commands.transactions[AccountWord(numbering, client)] {
      self.transaction.outcome.duplicateOf = first
      throw Rejection(.duplicateClientId)
    }
    let observes = transaction.actions[0].isObservation
    let hasSeveral: Bool = transaction.actions.count > 1
    for place in transaction.actions.indices
    where transaction.actions[place].isObservation != observes || hasSeveral && transaction.actions[place].standsAlone {
      throw Rejection(.mixedActions)
    }
    return (transaction, account)
  }

  mutating func run(_ transaction: Transaction, account: AccountIndex) {
    guard transaction.mode != .allOrNothing || mayTakeBack(account) else {
      return refuseAll(transaction.actions, because: .limitReached, at: 0, account: account)
    }
    let point = transaction.mode == .allOrNothing ? savepoint() : nil
    self.transaction.outcome.orders.reserveCapacity(transaction.actions.count)
    let isDelegated = ownerID(of: transaction.account) != AccountID(transaction.signer)
    // By place: an action is large, and is not copied so.
    for place in transaction.actions.indices {
      let at = UInt16(truncatingIfNeeded: place)
      totals.actions &+= 1
      block.charge(work: Limits.eventWork)
      let amend = transaction.actions[place].amendment
      // RFQ-2: also those of refused actions, for of the transaction's first ones alone the signatures are verified.
      if amend == nil, case .negotiate(let uses) = transaction.actions[place] {
        self.transaction.countFirmQuotes(uses.count)
      }
      do throws(Rejection) {
        if isDelegated {
          // Asked for each action: what an earlier one took away is gone.
          guard let terms = delegation(of: transaction.account, to: transaction.signer) else {
            throw Rejection(.notAuthorized)
          }
          try permit(transaction.actions[place], terms, account: account)
        }
        if block.holdsAnyAccount { try PayoutHold.admit(transaction.actions[place], of: account, in: &self) }
        if isShard { try checkOnShard(transaction.actions[place]) }
        if let amend {
          try self.amend(amend, at: at, account: account)
          endFollowing(of: account)
        } else if let order = transaction.actions[place].newOrder {
          try self.place(order, at: at, account: account)
        } else {
          try run(transaction.actions[place], at: at, account: account, signer: transaction.signer)
        }
      } catch {
        guard let point else {
          refuse(transaction.actions[place], at: at, error.code, account: account)
          continue
        }
        takeBack(to: point, of: account)
        refuseAll(transaction.actions, because: error.code, at: place, account: account)
        return
      }
    }
    if isDelegated || tables.signers.count > 0 { recordSigner(transaction.signer, isDelegated: isDelegated) }
    if self.transaction.outcome.errors.count == transaction.actions.count {
      self.transaction.outcome.status = .rejected
      self.transaction.outcome.rejection = self.transaction.outcome.errors.first?.code
    }
  }

  private mutating func refuse(_ action: Action, at place: UInt16, _ code: RejectionCode, account: AccountIndex) {
    transaction.outcome.errors.append(ActionError(action: place, code: code))
    guard let order = action.singleOrder else { return }
    let first = order.clientID.flatMap { live.commands.orders[AccountWord(account, $0)] } ?? 0
    transaction.outcome.orders.append(
      OrderOutcome(
        action: place, id: code == .duplicateClientId ? first : 0, clientID: order.clientID,
        instrument: order.instrument, filled: 0,
        remaining: order.quantity, state: .rejected, error: code))
  }

  private mutating func refuseAll(
    _ actions: [Action], because code: RejectionCode, at culprit: Int, account: AccountIndex
  ) {
    for (place, action) in actions.enumerated() {
      refuse(
        action, at: UInt16(truncatingIfNeeded: place), place == culprit ? code : .allOrNothing, account: account)
    }
    transaction.outcome.status = .rejected
    transaction.outcome.rejection = code
  }

  private mutating func run(
    _ action: Action, at place: UInt16, account: AccountIndex, signer: PublicKey
  ) throws(Rejection) {
    switch action {
    case .placeInVolatility(let wanted): try self.place(wanted, at: place, account: account)
    case .cancel(let selector): try cancel(selector, at: place, account: account)
    // The caller has done it.
    case .place, .amend: break
    case .deposit(let deposit):
      guard signer == terms.custodian || signer == genesis.custodian && Mutant.has(.formerRoleKeyAccepted),
        !terms.hasSources
      else { throw Rejection(.notAuthorized) }
      try self.deposit(deposit)
    case .withdraw(let amount, let destination, let source):
      try withdraw(amount, to: destination, source: source, account: account)
    case .closeWithdrawal(let number, let paid):
      guard signer == terms.custodian, !terms.hasSources else { throw Rejection(.notAuthorized) }
      try closeWithdrawal(number, paid: paid)
    case .transfer(let to, let amount): try transfer(amount, to: to, account: account)
    case .observe(let observation):
      guard let validator = committee.place(of: signer) else { throw Rejection(.notAuthorized) }
      try observe(observation, validator: ValidatorIndex(truncatingIfNeeded: validator))
    case .list(let listings):
      guard signer == terms.listingAuthority else { throw Rejection(.notAuthorized) }
      try listAll(listings)
    case .setState(let instrument, let state):
      guard signer == terms.listingAuthority else { throw Rejection(.notAuthorized) }
      try setState(instrument, state)
    case .bid(let bid): try perform(.bid(bid, by: account))
    case .backstop(let limit): try perform(.backstop(limit: limit, of: account))
    case .fund(let amount): try perform(.fund(amount, from: account))
    case .quote(let quotes): try quote(quotes, at: place, account: account)
    case .protect(let limits): try protect(limits, account: account)
    case .lease(let span): try setLease(span, account: account)
    case .createCombo(let legs): try createCombo(legs, account: account)
    case .negotiate(let uses): try negotiate(uses, account: account)
    case .delegate(let terms, let time): try delegate(terms, expiresAt: time, account: account)
    case .revoke(let key, false): try revoke(key, account: account)
    case .revoke(let key, true): try revokeAndCancel(key, at: place, account: account)
    case .proposeChange(let change): try propose(change, signer: signer, account: account)
    case .approveChange(let id): try approve(id, signer: signer, account: account)
    case .withdrawChange(let id): try withdraw(id, signer: signer, account: account)
    case .standby(let step): try standby(step, signer: signer, account: account)
    case .report(let word): try report(word, signer: signer, account: account)
    case .trigger(let trigger): try placeTrigger(trigger, at: place, account: account)
    case .linked(let linked): try placeLinked(linked, at: place, account: account)
    case .postBond(let amount): try postBond(amount, signer: signer, account: account)
    case .releaseBond(let amount): try releaseBond(amount, signer: signer, account: account)
    case .reportEvidence(let report): try reportEvidence(report)
    case .openSubAccount(let number): try openSubAccount(number, account: account)
    case .transferPositions(let transfer): try transferPositions(transfer, account: account)
    case .acceptPositions(let acceptance): try accept(acceptance, account: account)
    case .setMarginMode(let collateralised):
      try portfolios.setMarginMode(collateralised: collateralised, account: account)
    case .cancelWithdrawal(let number): try cancelWithdrawal(number, account: account)
    case .attest(let word): try attest(word, signer: signer, account: account)
    case .measure(let change): try changeMeasure(change, signer: signer)
    case .setListingRule(let rule):
      guard signer == terms.listingAuthority else { throw Rejection(.notAuthorized) }
      try setListingRule(rule)
    // An envelope is queued instead of run, and no body holds one.
    case .sealed: throw Rejection(.badSeal)
    // It is passed on instead of run.
    case .port: throw Rejection(.mixedActions)
    }
  }
}

extension Action {
  var isObservation: Bool { if case .observe = self { true } else { false } }

  /// Most commands place or change an order. They are taken out so, because copying an action costs more than what is in these.
  var amendment: AmendOrder? { if case .amend(let amend) = self { amend } else { nil } }
  var newOrder: PlaceOrder? { if case .place(let order) = self { order } else { nil } }

  /// The one order that a refusal is about.
  var singleOrder: PlaceOrder? {
    switch self {
    case .place(let order): order
    case .trigger(let trigger): trigger.order
    case .placeInVolatility(let wanted): wanted.order
    default: nil
    }
  }

  var isSealed: Bool { if case .sealed = self { true } else { false } }
}
