// Phase 1 of a block: a locked batch of sealed orders is executed or abandoned (SEAL-9, SEAL-10).

import Primitives
import SealQueue

extension ClearingHouse {
  mutating func endBatch(_ lock: SealLock, _ verdict: BatchVerdict, into outcomes: inout [TransactionOutcome]) {
    invariant(verdict != .waiting, "a waiting block ended a batch")
    let envelopes = market.seals.removeAll()
    let count = UInt32(truncatingIfNeeded: envelopes.count)
    guard case .opened(let bodies) = verdict else {
      market.emit(.sealAbandoned(closedHeight: lock.height, envelopes: count))
      for envelope in envelopes {
        outcomes.append(
          SealedOrders.void(envelope, .abandoned, because: .sealingUnavailable, closedAt: lock.height, in: &market))
      }
      return
    }
    invariant(bodies.count == envelopes.count, "an opening needs one entry for each envelope")
    market.emit(.sealOpened(closedHeight: lock.height, envelopes: count))

    // The batch runs at the height and time of its close, so that delaying the opening changes no result.
    let height = market.height
    let time = market.now
    if !Mutant.has(.batchAtOpeningTime) { market.log.setClock(height: lock.height, time: lock.time) }
    let rules = market.era.rules
    let opened: [Transaction?] = zip(envelopes, bodies).map { envelope, body in
      guard let body, let actions = try? SealedBody.decode(body, rules: rules) else { return nil }
      return Transaction(envelope.label, actions: actions)
    }
    let classes = opened.map { $0?.orderClass ?? .cancels }
    for orderClass in OrderClass.allCases {
      for index in classes.indices where classes[index] == orderClass {
        outcomes.append(execute(envelopes[index], as: opened[index], closedAt: lock.height))
      }
    }
    market.log.setClock(height: height, time: time)
    trading.dateClientOrders(in: market)
    market.block.forgiveRollbacks()
  }

  /// `opened` is nil if the body does not decrypt or decode.
  private mutating func execute(
    _ envelope: QueuedEnvelope, as opened: Transaction?, closedAt closed: Height
  ) -> TransactionOutcome {
    openTransaction(hash: envelope.transaction, input: envelope.input)
    market.log.countTransaction()
    let fee = SealedOrders.settleFee(of: envelope, .opened, refunds: false, in: &market)
    if let (command, holder) = SealedOrders.clientID(of: envelope, in: market) {
      market.commands.use(command, by: holder)
    }
    if let opened, let account = market.portfolios.find(opened.account) {
      outdatePremiums(of: account)
      run(opened, account: account)
    } else {
      market.transaction.outcome.reject(.badSeal)
    }
    market.transaction.outcome.sealed = SealOutcome(
      state: .opened, queuedHeight: envelope.queuedHeight, closedHeight: closed, openedHeight: market.block.height,
      fee: fee)
    market.transaction.close()
    return market.transaction.outcome
  }
}
