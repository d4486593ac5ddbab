// A transaction, from its admission to its last action.

import Primitives
import SealQueue

extension ClearingHouse {
  /// Without arguments it opens an internal transaction, for work that the engine starts itself.
  mutating func openTransaction(hash: Digest = .zero, input: UInt32 = 0) {
    invariant(market.block.isOpen, "a transaction outside a block")
    measureChangedPremiums()
    // The audit of caches pauses from an upgrade until that block's prices, because so long the marks follow the old rules.
    if rebuildsBeforeTransactions, market.areMarksUnderPresentRules { rebuildIndices() }
    market.portfolios.beginStep()
    market.transaction.open(hash: hash, input: input)
  }

  /// Executes the inputs of one class, in their order.
  mutating func execute(
    _ wanted: OrderClass, of inputs: [TransactionInput], _ interchain: PortHandler,
    into outcomes: inout [TransactionOutcome]
  ) {
    for place in inputs.indices where inputs[place].orderClass == wanted {
      if execute(inputs[place], place: place, interchain) { outcomes.append(market.transaction.outcome) }
    }
  }

  /// Returns whether the input has an outcome in this block. An envelope that is in the queue afterwards gets its outcome later.
  mutating func execute(_ input: TransactionInput, place: Int, _ interchain: PortHandler) -> Bool {
    // To refuse a second copy of a queued envelope would tell the sender that the first had failed (SEAL-5).
    if !market.seals.isEmpty, market.seals[input.hash] != nil, !Mutant.has(.queuedCopyAnswered) { return false }
    openTransaction(hash: input.hash, input: UInt32(truncatingIfNeeded: place))
    defer { market.transaction.close() }
    do throws(Rejection) {
      let (transaction, account) = try admit(input)
      outdatePremiums(of: account)
      if transaction.actions[0].isSealed, let envelope = transaction.envelope {
        trading.renewLease(of: transaction.signer, account: account, in: market)
        try SealedOrders.enqueue(
          envelope, of: transaction, isValid: input.isSealValid, account: account, defaults: defaults, in: &market)
        return false
      }
      let holder = market.nonceHolder(signer: transaction.signer, account: account)
      market.commands.use(.nonce(transaction.nonce), by: holder)
      if let client = transaction.clientID { market.commands.use(.transaction(client, input.hash), by: holder) }
      trading.renewLease(of: transaction.signer, account: account, in: market)
      market.transaction.verdict = transaction.actions.count == 1 ? input.evidence : nil
      if transaction.actions[0].isPortRequest, let request = transaction.actions[0].portRequest {
        pass(request, of: transaction, hash: input.hash, account: account, to: interchain)
      } else {
        run(transaction, account: account)
      }
    } catch {
      market.transaction.outcome.reject(error.code)
    }
    market.log.countTransaction()
    return true
  }

  /// Checks a transaction as a whole, the cheap things first.
  ///
  /// Nothing has changed when this throws, except that an envelope uses a valid nonce. Otherwise anybody could send a
  /// refused envelope again, and it would be opened after all (SEAL-5).
  private mutating func admit(
    _ input: TransactionInput
  ) throws(Rejection) -> (transaction: Transaction, account: AccountIndex) {
    guard let transaction = input.transaction, !transaction.actions.isEmpty,
      transaction.actions.count <= Limits.maxActions
    else { throw Rejection(.malformed) }
    guard input.signatureValid else { throw Rejection(.badSignature) }
    guard transaction.chain == market.chain else { throw Rejection(.wrongChain) }
    guard !SystemAccount.isReserved(transaction.account) else { throw Rejection(.notAuthorized) }
    guard market.maySign(transaction.signer, for: transaction.account) else { throw Rejection(.notAuthorized) }
    let now = market.now
    guard transaction.expiry >= now else { throw Rejection(.expired) }
    guard let account = market.portfolios.find(transaction.account) else { throw Rejection(.unknownAccount) }
    if market.isShard { try ShardLimits.admit(transaction, trading: trading, defaults: defaults, in: market) }

    let holder = market.nonceHolder(signer: transaction.signer, account: account)
    let nonce = try market.commands.check(transaction.nonce, of: holder, at: now)
    if transaction.actions.count == 1, transaction.actions[0].isSealed { market.commands.use(nonce, by: holder) }
    if let client = transaction.clientID, let first = market.commands.transactions[AccountWord(holder, client)] {
      market.transaction.outcome.duplicateOf = first
      throw Rejection(.duplicateClientId)
    }
    guard !transaction.mixesActions else { throw Rejection(.mixedActions) }
    return (transaction, account)
  }

  /// Runs the actions in their order. In the mode `allOrNothing`, the first refusal undoes all of them.
  mutating func run(_ transaction: Transaction, account: AccountIndex) {
    switch transaction.mode {
    case .allOrNothing: runAtomically(transaction, account: account)
    case .bestEffort: _ = runActions(of: transaction, account: account)
    }
  }

  /// A savepoint has several kilobytes, so it stays out of the code that every transaction runs.
  @inline(never) private mutating func runAtomically(_ transaction: Transaction, account: AccountIndex) {
    guard market.mayTakeBack(account) else {
      market.refuseAll(transaction.actions, because: Rejection(.limitReached), at: 0, account: account)
      return
    }
    let point = savepoint()
    guard let (index, rejection) = runActions(of: transaction, account: account) else { return }
    takeBack(to: point, of: account)
    market.refuseAll(transaction.actions, because: rejection, at: index, account: account)
  }

  /// In the mode `allOrNothing` it stops at the first refusal, and returns it. Otherwise refusals go into the receipt.
  private mutating func runActions(
    of transaction: Transaction, account: AccountIndex
  ) -> (index: Int, rejection: Rejection)? {
    market.transaction.outcome.orders.reserveCapacity(transaction.actions.count)
    let isDelegated = market.ownerID(of: transaction.account) != AccountID(transaction.signer)
    // An action is large. Going by index does not copy it.
    for index in transaction.actions.indices {
      let place = UInt16(truncatingIfNeeded: index)
      market.log.countAction()
      market.block.charge(work: Limits.eventWork)
      let amendment = transaction.actions[index].amendment
      // Only the signatures of a transaction's first firm quotes are verified, so refused ones count too (RFQ-2).
      if amendment == nil, case .negotiate(let uses) = transaction.actions[index] {
        market.transaction.countFirmQuotes(uses.count)
      }
      do throws(Rejection) {
        if isDelegated {
          // This is asked for each action, because an earlier one may have revoked the key.
          guard let delegation = market.delegation(of: transaction.account, to: transaction.signer) else {
            throw Rejection(.notAuthorized)
          }
          try trading.permit(transaction.actions[index], delegation, account: account, in: market)
        }
        if progress.holdsAnyAccount { try custody.admitDuringHold(transaction.actions[index], of: account, in: market) }
        if market.isShard {
          try ShardLimits.check(transaction.actions[index], trading: trading, defaults: defaults, in: market)
        }
        // Most actions place, amend or cancel an order, and skip the switch over all kinds.
        if let amendment {
          try trading.amend(amendment, at: place, account: account, in: &market)
          trading.dropRepricedVolatilityOrders(of: account, in: market)
        } else if let order = transaction.actions[index].newOrder {
          try trading.place(order, at: place, account: account, in: &market)
        } else if case .cancel(let selector) = transaction.actions[index] {
          try trading.cancel(selector, at: place, account: account, in: &market)
        } else {
          try dispatch(transaction.actions[index], at: place, account: account, signer: transaction.signer)
        }
        trading.endExitsOfClosedPositions(in: &market)
      } catch {
        trading.forgetClosedPositions()
        if transaction.mode == .allOrNothing { return (index, error) }
        market.refuse(transaction.actions[index], at: place, error, account: account)
      }
    }
    if isDelegated || trading.tables.signers.count > 0 {
      trading.recordSigner(transaction.signer, isDelegated: isDelegated, in: market)
    }
    if market.transaction.outcome.errors.count == transaction.actions.count {
      let code = market.transaction.outcome.errors.first?.code
      market.transaction.outcome.reject(code)
    }
    return nil
  }
}

extension Transaction {
  /// Observations cannot share a transaction with other actions, and some actions must stand alone.
  fileprivate var mixesActions: Bool {
    guard actions.count > 1 else { return false }
    let observes = actions[0].isObservation
    for index in actions.indices where actions[index].isObservation != observes || actions[index].standsAlone {
      return true
    }
    return false
  }
}

extension Action {
  fileprivate var isObservation: Bool { if case .observe = self { true } else { false } }
  fileprivate var isSealed: Bool { if case .sealed = self { true } else { false } }

  /// Whether it must be the only action of its transaction.
  fileprivate var standsAlone: Bool {
    switch self {
    case .sealed, .port, .measure: true
    default: false
    }
  }

  // Copying a whole action costs more than copying what is in these two.
  fileprivate var amendment: AmendOrder? { if case .amend(let amend) = self { amend } else { nil } }
  fileprivate var newOrder: PlaceOrder? { if case .place(let order) = self { order } else { nil } }
}
