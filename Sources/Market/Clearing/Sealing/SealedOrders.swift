// The life of a sealed order outside its execution: admission to the queue, the queue's close, and the fee.
//
// An *envelope* is an encrypted transaction. Its fee is held when it joins the queue. The insurance fund gets the fee if
// the envelope is opened or expires, and the sender gets it back if the network is at fault (SEAL-5 to SEAL-11).

import Governance
import Primitives
import SealQueue

enum SealedOrders {
  /// Whether the rules and the parameter `sealing` allow envelopes. Admission also needs an active key.
  static func areAllowed(in market: MarketState) -> Bool {
    guard market.era.rules.allowsSealedOrders else { return false }
    return market.parameter(.sealing) == 1
  }

  /// How long the queue gathers envelopes before it closes.
  static func window(in market: MarketState) -> Timestamp {
    market.parameter(.sealingWindowMilliseconds).multiplied(by: Duration64.millisecond) ?? .max
  }

  // MARK: Admission

  /// Queues the envelope of a transaction that has passed the general checks and used its nonce. It moves money only if
  /// it succeeds or throws `badSeal` (SEAL-5).
  static func enqueue(
    _ envelope: Envelope, of sent: Transaction, isValid: Bool, account: AccountIndex, defaults: DefaultManagement,
    in market: inout MarketState
  ) throws(Rejection) {
    // On a resumed chain, the fee would spend cash that the custodian has yet to reconcile (RESUME-6).
    guard !market.block.isHeld else { throw Rejection(.tooEarly) }
    guard areAllowed(in: market) else { throw Rejection(.sealingUnavailable) }
    let owner = market.ownerID(of: sent.account)
    if owner != AccountID(sent.signer) {
      let delegation = market.delegation(of: sent.account, to: sent.signer)
      guard delegation?.scope.contains(.trade) == true else { throw Rejection(.notAuthorized) }
    }
    guard let fee = market.parameter(.sealingFeeMicros).multiplied(by: envelope.feeUnits) else {
      throw Rejection(.tooLarge)
    }
    guard isValid, envelope.isStorable else {
      chargeBadSeal(fee, account: account, defaults: defaults, in: &market)
      throw Rejection(.badSeal)
    }
    guard let key = market.block.sealingKey else { throw Rejection(.sealingUnavailable) }
    guard envelope.key == key else { throw Rejection(.sealKeyChanged) }
    guard market.seals.hasRoom(for: owner) else { throw Rejection(.sealQueueFull) }

    if fee > 0 {
      try requireFee(fee, account: account, defaults: defaults, in: &market)
      let holder = try market.admitAccount(.sealFees)
      market.portfolios.move(fee, from: account, to: holder)
    }
    let queued = QueuedEnvelope(
      transaction: market.transaction.outcome.hash, sequence: market.totals.nextEvent, queuedHeight: market.height,
      input: market.transaction.outcome.input, owner: owner, fee: fee, label: sent.label(for: key),
      payload: envelope.payload)
    market.seals.admit(queued)
    if let (command, holder) = clientID(of: queued, in: market) { market.commands.remember(command, of: holder) }
    market.emit(.sealQueued(transaction: queued.transaction, account: sent.account, fee: fee))
  }

  private static func requireFee(
    _ fee: Amount, account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState
  ) throws(Rejection) {
    guard fee > 0 else { return }
    guard fee <= market.portfolios.cash(account) else { throw Rejection(.insufficientMargin) }
    guard market.portfolios.hasRoom(.insurance) else { throw Rejection(.limitReached) }
    try Duty.requireFee(fee, account, defaults: defaults, in: &market)
  }

  /// An account without free cash pays nothing, because its margin belongs to its counterparties.
  private static func chargeBadSeal(
    _ fee: Amount, account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState
  ) {
    let canPay = (try? requireFee(fee, account: account, defaults: defaults, in: &market)) != nil
    let paid = canPay ? fee : 0
    market.portfolios.move(paid, from: account, to: .insurance)
    market.transaction.outcome.sealed = SealOutcome(state: .refused, fee: paid)
    let hash = market.transaction.outcome.hash
    let id = market.portfolios[account].id
    market.emit(.sealResolved(transaction: hash, account: id, state: .refused, fee: paid, refund: 0))
  }

  // MARK: Client ids

  /// No record of commands names the client id of an unopened envelope, so that it is free again if the envelope is
  /// dropped (rule 7). After a start-up or a rollback, those ids come from the queue.
  static func rememberClientIDs(in market: inout MarketState) {
    for envelope in market.seals.envelopes {
      if let (command, holder) = clientID(of: envelope, in: market) { market.commands.remember(command, of: holder) }
    }
  }

  static func forgetClientIDs(in market: inout MarketState) {
    for envelope in market.seals.envelopes {
      if let (command, holder) = clientID(of: envelope, in: market) { market.commands.forget(command, of: holder) }
    }
  }

  static func clientID(of envelope: QueuedEnvelope, in market: MarketState) -> (Command, holder: AccountIndex)? {
    guard let client = envelope.label.clientID, let account = market.portfolios.find(envelope.label.account) else {
      return nil
    }
    let signer = Transaction(envelope.label, actions: []).signer
    return (.transaction(client, envelope.transaction), market.nonceHolder(signer: signer, account: account))
  }

  // MARK: Leaving the queue

  /// Drops the envelopes that can no longer be opened, and locks the others as a batch if their window is over. It runs
  /// after everything else in a block that is not waiting (SEAL-6).
  static func closeQueue(mayClose: Bool, into outcomes: inout [TransactionOutcome], in market: inout MarketState) {
    let isOn = areAllowed(in: market)
    let window = window(in: market)
    let key = isOn ? market.block.sealingKey : nil
    let height = market.height
    let now = market.now
    let close = market.seals.endBlock(height: height, time: now, key: key, window: window, mayClose: mayClose)
    for envelope in close.stale {
      outcomes.append(void(envelope, .dropped, because: isOn ? .sealKeyChanged : .sealingUnavailable, in: &market))
    }
    // An expired envelope pays, or its place in the queue would have been free.
    for envelope in close.expired {
      outcomes.append(void(envelope, .dropped, because: .expired, refunds: false, in: &market))
    }
    guard let lock = close.lock else { return }
    let count = market.seals.status.envelopes
    market.emit(.sealClosed(key: lock.key, envelopes: count))
  }

  /// A resumed chain has none of the old keys, so nothing in the queue can be opened (SEAL-11).
  static func refundAll(in market: inout MarketState) {
    for envelope in market.seals.removeAll() { settleFee(of: envelope, .dropped, refunds: true, in: &market) }
  }

  /// Ends an envelope that has left the queue without executing, and frees its client id.
  static func void(
    _ envelope: QueuedEnvelope, _ state: SealState, because code: RejectionCode, refunds: Bool = true,
    closedAt closed: Height? = nil, in market: inout MarketState
  ) -> TransactionOutcome {
    market.log.countTransaction()
    if let (command, holder) = clientID(of: envelope, in: market) { market.commands.forget(command, of: holder) }
    let fee = settleFee(of: envelope, state, refunds: refunds && !Mutant.has(.sealFeeNotRefunded), in: &market)
    var outcome = TransactionOutcome(
      hash: envelope.transaction, input: envelope.input, status: .rejected, rejection: code)
    outcome.sealed = SealOutcome(state: state, queuedHeight: envelope.queuedHeight, closedHeight: closed, fee: fee)
    return outcome
  }

  /// Moves a held fee to the insurance fund or back to its account, whatever that account's state. Returns what stays paid.
  @discardableResult static func settleFee(
    of envelope: QueuedEnvelope, _ state: SealState, refunds: Bool, in market: inout MarketState
  ) -> Amount {
    let payee = refunds ? envelope.label.account : SystemAccount.insurance.id
    // There is no holder if every fee so far was zero. Accounts are never deleted.
    if let holder = market.portfolios.find(.sealFees), let receiver = market.portfolios.find(payee) {
      market.portfolios.move(envelope.fee, from: holder, to: receiver)
    }
    let refund = refunds ? envelope.fee : 0
    let fee = envelope.fee - refund
    market.emit(
      .sealResolved(
        transaction: envelope.transaction, account: envelope.label.account, state: state, fee: fee, refund: refund))
    return fee
  }
}
