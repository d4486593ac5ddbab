// Where the engine's queue of sealed envelopes and the model's disagree.

import Clearing
import Primitives
import SealQueue

extension Model {
  func sealingDifference(_ engine: ClearingHouse) -> String? {
    let (theirs, mine): (SealQueueRecord, Seals) = (engine.sealQueue, state.seals)
    guard Int(theirs.envelopes) == mine.envelopes.count, theirs.lock == mine.lock, theirs.closedAt == mine.closedAt
    else {
      return "envelopes: engine \(theirs), model \(mine.envelopes.count), \(mine.lock as Any), \(mine.closedAt as Any)"
    }
    for pending in mine.envelopes {
      let queued: QueuedEnvelope? = engine.queuedEnvelope(pending.hash)
      guard let queued, queued.fee == pending.fee, queued.payload == pending.envelope.payload,
        queued.label == pending.transaction.label(for: pending.envelope.key)
      else { return "envelope: engine \(queued as Any), model \(pending)" }
    }
    guard let batch = engine.sealedBatch?.envelopes.map(\.transaction), batch != mine.envelopes.map(\.hash) else {
      return nil
    }
    return "order of the batch: engine \(batch), model \(mine.envelopes.map(\.hash))"
  }
}
