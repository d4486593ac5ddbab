// Sealed orders: SEAL-5, SEAL-6 and SEAL-8 to SEAL-10. Like the engine, the model is given the verdicts of the proofs and
// the decrypted bodies.

import Clearing
import Governance
package import Primitives
package import SealQueue

/// An admitted envelope.
package struct PendingEnvelope {
  package var hash: Digest
  var transaction: Transaction
  package var envelope: Envelope
  var input: UInt32
  var queuedHeight: Height
  var fee: Amount
}

package struct Seals {
  /// In order of admission. While `lock` is set, they are the batch.
  package var envelopes: [PendingEnvelope] = []
  package var lock: SealLock?
  var closedAt: Timestamp?
}

extension Model {
  private var isSealingOn: Bool { parameter(.sealing) == 1 }

  // MARK: SEAL-5

  /// Queues an envelope that has passed rules 5 to 7.
  mutating func enqueue(
    _ envelope: Envelope, of transaction: Transaction, _ input: TransactionInput, key: PublicKey?
  ) throws(Rejection) {
    let account: AccountID = transaction.account
    guard isSealingOn else { throw Rejection(.sealingUnavailable) }
    guard isOwn(transaction) || delegation(account, transaction.signer)?.scope.contains(.trade) == true else {
      throw Rejection(.notAuthorized)
    }
    let fee: Amount = parameter(.sealingFeeMicros) * Amount(min(16, max(1, envelope.payload.count / 256)))
    guard input.isSealValid else {
      let paid: Amount = (try? requireFee(fee, account)) == nil ? 0 : fee
      state.move(paid, from: account, to: SystemAccount.insurance.id)
      state.emit(.sealResolved(transaction: input.hash, account: account, state: .refused, fee: paid, refund: 0))
      state.outcome.sealed = SealOutcome(state: .refused, fee: paid)
      throw Rejection(.badSeal)
    }
    guard let key else { throw Rejection(.sealingUnavailable) }
    guard envelope.key == key else { throw Rejection(.sealKeyChanged) }
    let own: Int = state.seals.envelopes.count { owner($0.transaction.account) == owner(account) }
    guard state.seals.envelopes.count < 256, own < 16 else { throw Rejection(.sealQueueFull) }
    try requireFee(fee, account)
    if fee > 0, state.accounts[.sealFees] == nil { state.open(.sealFees) }
    state.move(fee, from: account, to: .sealFees)
    state.seals.envelopes.append(
      PendingEnvelope(
        hash: input.hash, transaction: transaction, envelope: envelope, input: state.outcome.input,
        queuedHeight: state.height, fee: fee))
    state.emit(.sealQueued(transaction: input.hash, account: account, fee: fee))
  }

  private mutating func requireFee(_ fee: Amount, _ account: AccountID) throws(Rejection) {
    guard fee > 0 else { return }
    guard fee <= state.cash(account) else { throw Rejection(.insufficientMargin) }
    // DUTY-1, CHARGE-2
    guard !owesWaterfall(account) else { throw Rejection(.insufficientMargin) }
    if let code = marginFailure(party(account, .covered, payment: fee), withRaise: false) { throw Rejection(code) }
  }

  /// The queued envelope that has this transaction's client id.
  func envelope(withClientIDOf transaction: Transaction) -> Digest? {
    guard let client = transaction.clientID else { return nil }
    return state.seals.envelopes.first {
      $0.transaction.clientID == client && numbering($0.transaction) == numbering(transaction)
    }?.hash
  }

  // MARK: SEAL-6

  /// At the end of a block that is not a waiting block. Returns the outcomes of the dropped envelopes.
  mutating func closeQueue(_ sealing: SealingInput) -> [TransactionOutcome] {
    let key: PublicKey? = isSealingOn ? sealing.key : nil
    var outcomes: [TransactionOutcome] = drop(isSealingOn ? .sealKeyChanged : .sealingUnavailable, isRefunded: true) {
      $0.envelope.key != key
    }
    let window: Timestamp = parameter(.sealingWindowMilliseconds) * Duration64.millisecond
    let now: Timestamp = state.timestamp
    guard let key, sealing.mayClose, state.seals.closedAt.map({ now - $0 >= window }) ?? true else { return outcomes }
    outcomes += drop(.expired, isRefunded: false) { $0.transaction.expiry < now }
    guard !state.seals.envelopes.isEmpty else { return outcomes }
    state.seals.lock = SealLock(height: state.height, time: now, key: key)
    state.seals.closedAt = now
    state.emit(.sealClosed(key: key, envelopes: UInt32(state.seals.envelopes.count)))
    return outcomes
  }

  private mutating func drop(
    _ code: RejectionCode, isRefunded: Bool, where isDropped: (PendingEnvelope) -> Bool
  ) -> [TransactionOutcome] {
    let dropped: [PendingEnvelope] = state.seals.envelopes.filter(isDropped)
    state.seals.envelopes.removeAll(where: isDropped)
    return dropped.map { (pending: PendingEnvelope) -> TransactionOutcome in
      resolve(pending, as: SealOutcome(state: .dropped, fee: isRefunded ? 0 : pending.fee), rejection: code)
      return state.outcome
    }
  }

  /// Settles the envelope's fee and begins its outcome.
  private mutating func resolve(_ pending: PendingEnvelope, as seal: SealOutcome, rejection: RejectionCode?) {
    let account: AccountID = pending.transaction.account
    let refund: Amount = pending.fee - seal.fee
    state.move(seal.fee, from: .sealFees, to: SystemAccount.insurance.id)
    state.move(refund, from: .sealFees, to: account)
    state.emit(
      .sealResolved(transaction: pending.hash, account: account, state: seal.state, fee: seal.fee, refund: refund))
    state.transactions += 1
    state.outcome = TransactionOutcome(
      hash: pending.hash, input: pending.input, status: rejection == nil ? .executed : .rejected, rejection: rejection)
    state.outcome.sealed = seal
    state.outcome.sealed?.queuedHeight = pending.queuedHeight
  }

  // MARK: SEAL-9, SEAL-10

  /// Opens or abandons the locked batch before anything else in `block`. The state still has the closing block's time.
  mutating func unlock(_ lock: SealLock, in block: BlockInput) -> [TransactionOutcome] {
    let batch: [PendingEnvelope] = state.seals.envelopes
    (state.seals.envelopes, state.seals.lock) = ([], nil)
    guard case .opened(let bodies) = block.sealing.verdict else {
      state.emit(.sealAbandoned(closedHeight: lock.height, envelopes: UInt32(batch.count)))
      return batch.map { (pending: PendingEnvelope) -> TransactionOutcome in
        let seal: SealOutcome = SealOutcome(state: .abandoned, closedHeight: lock.height, fee: 0)
        resolve(pending, as: seal, rejection: .sealingUnavailable)
        return state.outcome
      }
    }
    state.height = lock.height
    openingTime = time(of: block)
    defer { openingTime = nil }
    state.emit(.sealOpened(closedHeight: lock.height, envelopes: UInt32(batch.count)))
    let opened: [Transaction?] = zip(batch, bodies).map { Self.transaction(of: $0, body: $1) }
    var outcomes: [TransactionOutcome] = []
    for rank in 0...2 {
      for (pending, transaction) in zip(batch, opened) where Self.rank(transaction) == rank {
        measureChangedBooks()
        let seal: SealOutcome = SealOutcome(
          state: .opened, closedHeight: lock.height, openedHeight: block.height, fee: pending.fee)
        resolve(pending, as: seal, rejection: transaction == nil ? .badSeal : nil)
        rememberClientID(of: pending.transaction, hash: pending.hash)
        if let transaction {
          noteBooks(of: transaction.account)
          run(transaction)
        }
        outcomes.append(state.outcome)
      }
    }
    return outcomes
  }

  /// SEAL-4: the envelope's transaction with the actions of its body.
  private static func transaction(of pending: PendingEnvelope, body: [UInt8]?) -> Transaction? {
    guard let body, let actions = try? SealedBody.decode(body) else { return nil }
    var transaction: Transaction = pending.transaction
    transaction.actions = actions
    return transaction
  }
}
