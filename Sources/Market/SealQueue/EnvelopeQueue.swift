// The queue of sealed envelopes and the lock on a closed batch (SEAL-5, SEAL-6).
//
// It is pure and deterministic, and knows no balances, actions or cryptography. The engine that owns it must:
//
// 1. Include its tables when it seals, rolls back or loads state.
// 2. Call `admit` only while the queue is unlocked and `hasRoom`.
// 3. Call `endBlock` after the transactions of every block that is not a waiting block.
// 4. Call `removeAll` to open or abandon a batch, before anything else in that block.
// 5. Settle the fee of every envelope that these two calls return.

public import Ledger
public import Primitives

/// A closed batch.
public struct SealedBatch: Hashable, Sendable {
  public let lock: SealLock
  /// In order of admission; never empty.
  public let envelopes: [QueuedEnvelope]
}

/// What the end of a block did to the queue. Each list is in order of admission.
public struct QueueClose: Hashable, Sendable {
  /// Removed because their key is not the active one.
  public internal(set) var stale: [QueuedEnvelope] = []
  /// Removed because they expired before the close.
  public internal(set) var expired: [QueuedEnvelope] = []
  /// Set if the others became a batch.
  public internal(set) var lock: SealLock?
}

/// A close takes the whole queue, and a locked state admits nothing, so one table serves as both queue and batch.
public struct EnvelopeQueue: StateTables {
  private struct Tables: StateTables {
    var envelopes: Table<QueuedEnvelopeKey, QueuedEnvelope> = Table(
      id: SealQueueTable.envelopes, limit: SealLimits.places, since: 2)
    var status: Table<SingletonKey, SealQueueRecord> = Table(id: SealQueueTable.status, limit: 1, since: 2)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (visitor.list(&envelopes), visitor.list(&status))
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  private var tables: Tables = Tables()

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  // MARK: Reading

  /// True if nothing is queued or locked.
  public var isEmpty: Bool { tables.envelopes.count == 0 }

  public var status: SealQueueRecord { tables.status[SingletonKey()] ?? SealQueueRecord() }

  public var lock: SealLock? { isEmpty ? nil : status.lock }

  /// A queued or locked envelope, by the hash of its transaction.
  public subscript(transaction: Digest) -> QueuedEnvelope? { tables.envelopes[QueuedEnvelopeKey(transaction)] }

  /// All queued or locked envelopes, in order of admission. Sorts them on each call.
  public var envelopes: [QueuedEnvelope] {
    var found: [QueuedEnvelope] = []
    found.reserveCapacity(tables.envelopes.count)
    tables.envelopes.forEach { _, _, envelope in found.append(envelope) }
    return found.sorted { $0.sequence < $1.sequence }
  }

  /// Nil unless the queue is locked.
  public var batch: SealedBatch? { lock.map { SealedBatch(lock: $0, envelopes: envelopes) } }

  /// The block time from which the queue can close: zero before the first close, and nil if it is empty or locked.
  public func dueTime(window: Timestamp) -> Timestamp? {
    let status: SealQueueRecord = status
    guard status.queued > 0 else { return nil }
    return status.closedAt?.saturatingAdding(window) ?? 0
  }

  public func hasRoom(for owner: AccountID) -> Bool {
    guard !tables.envelopes.isFull else { return false }
    var taken: Int = 0
    for slot in 0..<tables.envelopes.slotLimit where tables.envelopes.isLive(slot: slot) {
      if tables.envelopes.read(slot: slot, { $0.owner == owner }) { taken += 1 }
    }
    return taken < SealLimits.placesPerOwner
  }

  // MARK: Blocks

  /// SEAL-5
  public mutating func admit(_ envelope: QueuedEnvelope) {
    invariant(lock == nil, "an envelope was admitted to a locked queue")
    invariant(!tables.envelopes.isFull && self[envelope.transaction] == nil, "an envelope has no place of its own")
    tables.envelopes.put(envelope, for: QueuedEnvelopeKey(envelope.transaction))
    store(status)
  }

  /// SEAL-6: drops what can no longer be opened, and locks the rest if the window has passed. `key` is the active key, or nil
  /// if there is none or sealing is off.
  public mutating func endBlock(
    height: Height, time: Timestamp, key: PublicKey?, window: Timestamp, mayClose: Bool
  ) -> QueueClose {
    invariant(lock == nil, "a locked queue was closed again")
    var close: QueueClose = QueueClose()
    guard let due = dueTime(window: window) else { return close }
    let isClosing: Bool = mayClose && time >= due
    tables.envelopes.forEach { _, _, envelope in
      if envelope.label.key != key {
        close.stale.append(envelope)
      } else if isClosing, envelope.label.expiry < time {
        close.expired.append(envelope)
      }
    }
    close.stale.sort { $0.sequence < $1.sequence }
    close.expired.sort { $0.sequence < $1.sequence }
    for envelope in close.stale + close.expired { tables.envelopes.remove(QueuedEnvelopeKey(envelope.transaction)) }
    var status: SealQueueRecord = status
    if isClosing, !isEmpty, let key {
      close.lock = SealLock(height: height, time: time, key: key)
      (status.lock, status.closedAt) = (close.lock, time)
    }
    store(status)
    return close
  }

  /// Empties and unlocks the queue. Returns its envelopes in order of admission.
  public mutating func removeAll() -> [QueuedEnvelope] {
    let removed: [QueuedEnvelope] = envelopes
    for envelope in removed { tables.envelopes.remove(QueuedEnvelopeKey(envelope.transaction)) }
    var status: SealQueueRecord = status
    status.lock = nil
    store(status)
    return removed
  }

  private mutating func store(_ changed: SealQueueRecord) {
    var record: SealQueueRecord = changed
    record.envelopes = UInt32(truncatingIfNeeded: tables.envelopes.count)
    if record != status { tables.status.put(record, for: SingletonKey()) }
  }

  // MARK: Auditing

  /// What is wrong with the stored queue; empty for any state that this type wrote.
  public var faults: [String] {
    let (status, envelopes): (SealQueueRecord, [QueuedEnvelope]) = (status, envelopes)
    var found: [String] = []
    if Int(status.envelopes) != envelopes.count { found.append("\(envelopes.count) counted as \(status.envelopes)") }
    if envelopes.count > SealLimits.places { found.append("\(envelopes.count) envelopes") }
    var taken: [AccountID: Int] = [:]
    for envelope in envelopes { taken[envelope.owner, default: 0] += 1 }
    if let most = taken.values.max(), most > SealLimits.placesPerOwner { found.append("an owner has \(most) places") }
    guard let lock = status.lock else { return found }
    if envelopes.isEmpty { found.append("an empty batch is locked") }
    if envelopes.contains(where: { $0.label.key != lock.key || $0.label.expiry < lock.time }) {
      found.append("the batch holds an expired envelope, or one for another key")
    }
    return found
  }
}
