// The cases of sealed orders that a differential run can reach, so that a test can require them.

import Reference
public import Clearing
import Primitives
public import SealQueue

public enum SealingCase: Hashable, Sendable {
  /// The outcome of an envelope, and whether it paid. The state is nil for one that was refused without a fee.
  case outcome(SealState?, RejectionCode?, paid: Bool)
  /// An envelope that was in the queue already.
  case copy
  case waitingBlock, rejectionWhileWaiting, parameterChangeWhileWaiting
  case tradeInBatch, closeInOpeningBlock
}

extension SealingCase {
  /// The cases in a block that turned the state `before` into that of `model`.
  static func all(
    in block: BlockInput, _ outcomes: [TransactionOutcome], before: State, model: Model
  ) -> [SealingCase] {
    let envelopes: [Digest] = block.transactions.filter { $0.transaction?.envelope != nil }.map(\.hash)
    var cases: [SealingCase] = []
    for outcome in outcomes where outcome.sealed != nil || envelopes.contains(outcome.hash) {
      cases.append(.outcome(outcome.sealed?.state, outcome.rejection, paid: outcome.sealed?.fee ?? 0 > 0))
      if outcome.orders.contains(where: { $0.filled > 0 }) { cases.append(.tradeInBatch) }
    }
    guard let lock = before.seals.lock else {
      return cases + before.seals.envelopes.filter { envelopes.contains($0.hash) }.map { _ in .copy }
    }
    guard model.state.seals.lock == lock else {
      return cases + (model.state.seals.lock == nil ? [] : [.closeInOpeningBlock])
    }
    cases.append(.waitingBlock)
    if !outcomes.isEmpty { cases.append(.rejectionWhileWaiting) }
    if before.parameters != model.state.parameters { cases.append(.parameterChangeWhileWaiting) }
    return cases
  }
}
