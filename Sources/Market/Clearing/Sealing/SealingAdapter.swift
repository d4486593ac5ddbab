// Connects the engine to `EnvelopeQueue`: admits envelopes, executes opened batches, and moves the fees (SEAL-5 to SEAL-11).

import Governance
import Ledger
import Primitives
import SealQueue

extension ClearingHouse {
  // MARK: Admission

  /// SEAL-5, for a transaction that has passed the general checks and used its nonce. It moves money only if it succeeds or
  /// throws `badSeal`.
  mutating func enqueue(
    _ envelope: Envelope, of sent: Transaction, isValid: Bool, account: AccountIndex
  ) throws(Rejection) {
    // RESUME-6: its fee would spend restored cash.
    guard !block.isHeld else { throw Rejection(.tooEarly) }
    guard isSealingOn else { throw Rejection(.sealingUnavailable) }
    if ownerID(of: sent.account) != AccountID(sent.signer) {
      guard delegation(of: sent.account, to: sent.signer)?.scope.contains(.trade) == true else {
        throw Rejection(.notAuthorized)
      }
    }
    guard let fee = parameter(.sealingFeeMicros).multiplied(by: envelope.feeUnits) else { throw Rejection(.tooLarge) }
    guard isValid, envelope.isStorable else {
      chargeBadSeal(fee, account: account)
      throw Rejection(.badSeal)
    }
    guard let key = block.sealingKey else { throw Rejection(.sealingUnavailable) }
    guard envelope.key == key else { throw Rejection(.sealKeyChanged) }
    let owner: AccountID = ownerID(of: sent.account)
    guard tables.seals.hasRoom(for: owner) else { throw Rejection(.sealQueueFull) }
    try hold(fee, account: account)
    let queued: QueuedEnvelope = QueuedEnvelope(
      transaction: transaction.outcome.hash, sequence: totals.nextEvent, queuedHeight: totals.height,
      input: transaction.outcome.input, owner: owner, fee: fee, label: sent.label(for: key), payload: envelope.payload)
    tables.seals.admit(queued)
    if let (id, owner) = clientID(of: queued) { live.commands.remember(id, of: owner) }
    emit(.sealQueued(transaction: queued.transaction, account: sent.account, fee: fee))
  }

  private mutating func requireFee(_ fee: Amount, account: AccountIndex) throws(Rejection) {
    guard fee > 0 else { return }
    guard fee <= portfolios.cash(account) else { throw Rejection(.insufficientMargin) }
    guard portfolios.hasRoom(.insurance) else { throw Rejection(.limitReached) }
    try requireDutyFee(fee, account)
  }

  private mutating func hold(_ fee: Amount, account: AccountIndex) throws(Rejection) {
    guard fee > 0 else { return }
    try requireFee(fee, account: account)
    portfolios.move(fee, from: account, to: try admitAccount(.sealFees))
  }

  /// An account without free cash pays nothing: its margin belongs to its counterparties.
  private mutating func chargeBadSeal(_ fee: Amount, account: AccountIndex) {
    let paid: Amount = (try? requireFee(fee, account: account)) == nil ? 0 : fee
    portfolios.move(paid, from: account, to: .insurance)
    transaction.outcome.sealed = SealOutcome(state: .refused, fee: paid)
    let (hash, id) = (transaction.outcome.hash, portfolios[account].id)
    emit(.sealResolved(transaction: hash, account: id, state: .refused, fee: paid, refund: 0))
  }

  /// Rule 7: no record of commands names the client id of an unopened envelope, so it is free again if the envelope is dropped.
  mutating func followQueuedClientIDs(areLoaded: Bool) {
    for envelope in tables.seals.envelopes {
      guard let (id, owner) = clientID(of: envelope) else { continue }
      if areLoaded { live.commands.remember(id, of: owner) } else { live.commands.forget(id, of: owner) }
    }
  }

  private func clientID(of envelope: QueuedEnvelope) -> (Command, AccountIndex)? {
    guard let client = envelope.label.clientID, let account = portfolios.find(envelope.label.account) else {
      return nil
    }
    let owner = numbering(Transaction(envelope.label, actions: []), account: account)
    return (.transaction(client, envelope.transaction), owner)
  }

  // MARK: Close

  /// SEAL-6, after everything else in a block that is not a waiting block.
  mutating func closeSealQueue(mayClose: Bool, into outcomes: inout [TransactionOutcome]) {
    let (isOn, window): (Bool, Timestamp) = (isSealingOn, sealingWindow)
    let close: QueueClose = tables.seals.endBlock(
      height: totals.height, time: totals.timestamp, key: isOn ? block.sealingKey : nil, window: window,
      mayClose: mayClose)
    for envelope in close.stale {
      outcomes.append(void(envelope, .dropped, because: isOn ? .sealKeyChanged : .sealingUnavailable))
    }
    // An expired envelope pays, or its place in the queue would have been free.
    for envelope in close.expired { outcomes.append(void(envelope, .dropped, because: .expired, refunds: false)) }
    if let lock = close.lock { emit(.sealClosed(key: lock.key, envelopes: tables.seals.status.envelopes)) }
  }

  // MARK: Opening

  /// SEAL-9, SEAL-10: executes or abandons the locked batch. The engine's height and time are already those of the open block.
  mutating func endBatch(_ lock: SealLock, _ verdict: BatchVerdict, into outcomes: inout [TransactionOutcome]) {
    invariant(verdict != .waiting, "a waiting block ended a batch")
    let envelopes: [QueuedEnvelope] = tables.seals.removeAll()
    let count: UInt32 = UInt32(truncatingIfNeeded: envelopes.count)
    guard case .opened(let bodies) = verdict else {
      emit(.sealAbandoned(closedHeight: lock.height, envelopes: count))
      for envelope in envelopes {
        outcomes.append(void(envelope, .abandoned, because: .sealingUnavailable, closedAt: lock.height))
      }
      return
    }
    invariant(bodies.count == envelopes.count, "an opening needs one entry for each envelope")
    emit(.sealOpened(closedHeight: lock.height, envelopes: count))
    let (height, time): (Height, Timestamp) = (totals.height, totals.timestamp)
    if !Mutant.has(.batchAtOpeningTime) { (totals.height, totals.timestamp) = (lock.height, lock.time) }
    let rules: ProtocolRules = rules
    let opened: [Transaction?] = zip(envelopes, bodies).map { envelope, body in
      body.flatMap { try? SealedBody.decode($0, rules: rules) }.map { Transaction(envelope.label, actions: $0) }
    }
    let classes: [OrderClass] = opened.map { $0?.orderClass ?? .cancels }
    for orderClass in OrderClass.allCases {
      for place in classes.indices where classes[place] == orderClass {
        outcomes.append(execute(envelopes[place], as: opened[place], closedAt: lock.height))
      }
    }
    (totals.height, totals.timestamp) = (height, time)
    dateClientOrders()
    block.forgiveRollbacks()
  }

  /// `plain` is nil if the body does not decrypt or decode.
  private mutating func execute(
    _ envelope: QueuedEnvelope, as plain: Transaction?, closedAt closed: Height
  ) -> TransactionOutcome {
    openTransaction(hash: envelope.transaction, input: envelope.input)
    totals.transactions &+= 1
    let fee: Amount = settleFee(of: envelope, .opened, refunds: false)
    if let (id, owner) = clientID(of: envelope) { live.commands.use(id, by: owner) }
    if let plain, let account = portfolios.find(plain.account) {
      run(plain, account: account)
    } else {
      (transaction.outcome.status, transaction.outcome.rejection) = (.rejected, .badSeal)
    }
    transaction.outcome.sealed = SealOutcome(
      state: .opened, queuedHeight: envelope.queuedHeight, closedHeight: closed, openedHeight: block.height, fee: fee)
    transaction.close()
    return transaction.outcome
  }

  /// Rule 7: the batch's client ids are remembered from the opening on, so that a retry during a long lock is still a duplicate.
  /// An order frees its id by its own time of placing, which must therefore match the block's record of commands.
  private mutating func dateClientOrders() {
    let time: Timestamp = totals.timestamp
    for case (_, .order(_, let id)) in live.commands.unstored {
      tables.orders.update(OrderKey(id)) { $0.placed = time }
      tables.triggers.update(OrderKey(id)) { $0.placed = time }
    }
  }

  // MARK: Fees

  /// SEAL-11: a resumed chain has none of the old keys.
  mutating func refundSealQueue() {
    for envelope in tables.seals.removeAll() { settleFee(of: envelope, .dropped, refunds: true) }
  }

  /// Ends an envelope that has left the queue without executing, and frees its client id.
  private mutating func void(
    _ envelope: QueuedEnvelope, _ state: SealState, because code: RejectionCode, refunds: Bool = true,
    closedAt closed: Height? = nil
  ) -> TransactionOutcome {
    totals.transactions &+= 1
    if let (id, owner) = clientID(of: envelope) { live.commands.forget(id, of: owner) }
    let fee: Amount = settleFee(of: envelope, state, refunds: refunds && !Mutant.has(.sealFeeNotRefunded))
    var outcome: TransactionOutcome = TransactionOutcome(
      hash: envelope.transaction, input: envelope.input, status: .rejected, rejection: code)
    outcome.sealed = SealOutcome(state: state, queuedHeight: envelope.queuedHeight, closedHeight: closed, fee: fee)
    return outcome
  }

  /// Moves a held fee to the insurance fund or back to its account, whatever that account's state. Returns what stays paid.
  @discardableResult private mutating func settleFee(
    of envelope: QueuedEnvelope, _ state: SealState, refunds: Bool
  ) -> Amount {
    let payee: AccountID = refunds ? envelope.label.account : SystemAccount.insurance.id
    // There is no holder if every fee so far was zero. Accounts are never deleted.
    if let holder = portfolios.find(.sealFees), let receiver = portfolios.find(payee) {
      portfolios.move(envelope.fee, from: holder, to: receiver)
    }
    let (fee, refund): (Amount, Amount) = refunds ? (0, envelope.fee) : (envelope.fee, 0)
    emit(
      .sealResolved(
        transaction: envelope.transaction, account: envelope.label.account, state: state, fee: fee, refund: refund))
    return fee
  }
}
