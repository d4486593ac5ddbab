// Read access to the queue of sealed envelopes. Nothing here changes replicated state.

public import Primitives
public import SealQueue

extension ClearingHouse {
  /// Whether the rules and the parameter `sealing` allow envelopes. Admission also needs an active key.
  public var isSealingOn: Bool { SealedOrders.areAllowed(in: market) }

  /// The length of the queue, the latest close and the lock.
  public var sealQueue: SealQueueRecord { market.seals.status }

  /// Nil unless a batch waits to be opened.
  public var sealLock: SealLock? { market.seals.lock }

  /// The locked batch with its envelopes, which are sorted on each call.
  public var sealedBatch: SealedBatch? { market.seals.batch }

  /// The block time from which the queue can close, which may have passed; nil if it is empty or locked.
  public var sealQueueDueTime: Timestamp? {
    market.seals.isEmpty ? nil : market.seals.dueTime(window: SealedOrders.window(in: market))
  }

  /// A queued envelope, or a locked one if `sealLock` is set, by the hash of its transaction.
  public func queuedEnvelope(_ transaction: Digest) -> QueuedEnvelope? { market.seals[transaction] }
}
