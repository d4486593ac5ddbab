// Builds the documents of sealed orders from the state. The node and the offline verifier use the same records.

import ClearingModel
public import CommitteeKey
public import Governance
public import Primitives
public import SealQueue

/// The part of the state that the provable members of a `SealingDocument` follow from.
public struct SealingRecords: Sendable {
  public static let parameters: [Parameter] = [.sealing, .sealingWindowMilliseconds, .sealingFeeMicros]

  public let isEnabled: Bool
  /// Nil also in the block in which sealing was turned off, whose state may still hold the key.
  public let key: PublishedKey?
  public let fee: Amount
  let windowMilliseconds: Int64
  let queue: SealQueueRecord

  public init<Failure>(
    key: PublishedKey?, queue: SealQueueRecord, parameter value: (Parameter) throws(Failure) -> Int64
  ) throws(Failure) {
    isEnabled = try value(.sealing) == 1
    self.key = isEnabled ? key : nil
    fee = try value(.sealingFeeMicros)
    windowMilliseconds = try value(.sealingWindowMilliseconds)
    self.queue = queue
  }
}

extension SealingDocument {
  /// `holders` is that of the key in `records`. `obstacle` is a reason that no record shows.
  public init(_ records: SealingRecords, obstacle: Reason?, committee: UInt64, holders: Int?, at point: ReadPoint) {
    let reason: Reason = obstacle ?? (records.isEnabled ? .generating : .disabled)
    self.init(
      enabled: records.isEnabled, key: records.key?.publicKey.hex, reason: records.key == nil ? reason : nil,
      generation: records.key?.generation, committee: committee, threshold: records.key.map { Int($0.threshold) },
      holders: records.key == nil ? nil : holders, fee: money(records.fee),
      windowMilliseconds: records.windowMilliseconds, queued: records.queue.queued, locked: records.queue.lock != nil,
      height: point.height, stateRoot: point.stateRoot, consistency: point.consistency, proof: nil)
  }
}

extension SealedReceiptDocument.State {
  public init(_ state: SealState) {
    switch state {
    case .opened: self = .opened
    case .dropped: self = .dropped
    case .abandoned: self = .abandoned
    case .refused: self = .refused
    }
  }
}

extension SealedReceiptDocument {
  init(_ outcome: SealOutcome) {
    self.init(
      state: State(outcome.state), queuedHeight: outcome.queuedHeight, closedHeight: outcome.closedHeight,
      openedHeight: outcome.openedHeight, fee: money(outcome.fee))
  }
}

/// An envelope that a final block has admitted, and that has no outcome yet.
public struct PendingEnvelope: Sendable {
  let transaction: Digest
  let queuedHeight: Height
  let closedHeight: Height?
  let fee: Amount

  public init(transaction: Digest, queuedHeight: Height, closedHeight: Height?, fee: Amount) {
    self.transaction = transaction
    self.queuedHeight = queuedHeight
    self.closedHeight = closedHeight
    self.fee = fee
  }

  /// A lock covers every envelope of its state.
  public init(_ envelope: QueuedEnvelope, lock: SealLock?) {
    self.init(
      transaction: envelope.transaction, queuedHeight: envelope.queuedHeight, closedHeight: lock?.height,
      fee: envelope.fee)
  }
}

extension ReceiptDocument {
  public init(_ envelope: PendingEnvelope) {
    self.init(accepted: envelope.transaction)
    status = "queued"
    sealed = SealedReceiptDocument(
      state: .queued, queuedHeight: envelope.queuedHeight, closedHeight: envelope.closedHeight, openedHeight: nil,
      fee: money(envelope.fee))
  }
}
