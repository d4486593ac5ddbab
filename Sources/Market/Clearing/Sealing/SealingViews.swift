// Read access to the queue of sealed envelopes. Nothing here changes replicated state.

import Governance
import Ledger
public import Primitives
public import SealQueue

extension ClearingHouse {
  /// Whether the rules and the parameter `sealing` allow envelopes. Admission also needs an active key.
  public var isSealingOn: Bool { rules.allowsSealedOrders && parameter(.sealing) == 1 }

  /// The length of the queue, the latest close and the lock.
  public var sealQueue: SealQueueRecord { tables.seals.status }

  /// Nil unless a batch waits to be opened.
  public var sealLock: SealLock? { tables.seals.lock }

  /// The locked batch with its envelopes, which are sorted on each call.
  public var sealedBatch: SealedBatch? { tables.seals.batch }

  /// The block time from which the queue can close, which may have passed; nil if it is empty or locked.
  public var sealQueueDueTime: Timestamp? { tables.seals.isEmpty ? nil : tables.seals.dueTime(window: sealingWindow) }

  /// A queued envelope, or a locked one if `sealLock` is set, by the hash of its transaction.
  public func queuedEnvelope(_ transaction: Digest) -> QueuedEnvelope? { tables.seals[transaction] }

  /// SEAL-8: the last block in which orders could trade or end. Waiting blocks do not count.
  var tradingHeight: Height { tables.seals.lock?.height ?? totals.height }

  var sealingWindow: Timestamp { parameter(.sealingWindowMilliseconds).multiplied(by: Duration64.millisecond) ?? .max }

  /// INV-26: the queue is within its bounds, and the fee account holds exactly the fees of its envelopes.
  func checkSeals() -> [Violation] {
    var faults: [String] = tables.seals.faults
    let fees: Int128 = tables.seals.envelopes.reduce(0) { $0 + Int128($1.fee) }
    let held: Int128 = Int128(tables.accounts[AccountKey(.sealFees)]?.cash ?? 0)
    if held != fees { faults.append("\(held) held for sealing fees of \(fees)") }
    return faults.map { Violation(invariant: 26, detail: $0) }
  }
}
