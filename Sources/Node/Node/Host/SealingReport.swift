// What operators are told about sealed orders: the status, warnings and metrics.

public import APIModel
import Clearing
import CommitteeKey
import Execution
import Primitives
public import Replica
import SealQueue
public import ServiceKit

/// Taken on the host's loop in one moment.
public struct SealingReport: Sendable {
  /// A batch normally opens within a few message delays.
  private static let longLockMilliseconds: Int64 = 3_000
  private static let missingShare: String =
    "this validator has no share of the sealing key: the others open batches without it, and renew the key within an hour"

  public let document: SealingStatusDocument
  /// Of the key; nil without one.
  public let generation: UInt64?
  /// A node that is behind sees keys and locks of the past.
  public let isCurrent: Bool
  private let heldBytes: Int

  public init(_ replica: Replica, _ host: ReplicaHost) {
    let key: ThresholdKey? = replica.clearing.isSealingOn ? replica.system.finalSealingKeys.active : nil
    let isHeld: Bool? = replica.index == nil ? nil : key.map(replica.holdsShare(of:))
    let closed: Timestamp? = replica.sealing.isLocked ? replica.clearing.sealLock?.time : nil
    document = SealingStatusDocument(
      enabled: replica.clearing.isSealingOn, key: key?.publicKey.hex, ownShare: isHeld.map { $0 ? "held" : "missing" },
      queued: replica.clearing.sealQueue.queued, locked: replica.sealing.isLocked,
      lockedMilliseconds: closed.map { max(0, host.clock.wall.subtracting($0) ?? 0) / Duration64.millisecond },
      held: replica.sealing.heldTransactions, batchesOpened: replica.sealing.batchesOpened,
      batchesAbandoned: replica.sealing.batchesAbandoned)
    generation = key?.generation
    isCurrent = host.isStarted && !replica.isBehind
    heldBytes = replica.sealing.heldBytes
  }

  public var missingShareWarning: String? { isCurrent && document.ownShare == "missing" ? Self.missingShare : nil }

  public var longLockWarning: String? {
    guard isCurrent, let time = document.lockedMilliseconds, time >= Self.longLockMilliseconds else { return nil }
    return "a batch of sealed orders has been locked for \(time / 1_000) s: no transaction executes until enough "
      + "validators send their shares, or the batch is abandoned"
  }

  public var warnings: [String] { [missingShareWarning, longLockWarning].compactMap { $0 } }

  public func render(into text: inout PrometheusText) {
    text.add(.gauge("novation_sealing_enabled", "1 while the parameter sealing is 1."), document.enabled ? 1 : 0)
    text.add(.gauge("novation_sealing_key", "1 while there is a usable sealing key."), document.key == nil ? 0 : 1)
    text.add(
      .gauge("novation_sealing_share_missing", "1 while this validator has no share of the sealing key."),
      missingShareWarning == nil ? 0 : 1)
    text.add(.gauge("novation_sealing_queued", "Envelopes that wait for the next batch."), Double(document.queued))
    text.add(.gauge("novation_sealing_locked", "1 while a closed batch is not opened."), document.locked ? 1 : 0)
    text.add(
      .gauge("novation_sealing_lock_seconds", "Age of the locked batch; 0 without one, and during catch-up."),
      isCurrent ? Double(document.lockedMilliseconds ?? 0) / 1e3 : 0)
    text.add(.gauge("novation_sealing_held", "Transactions that wait for the locked batch."), Double(document.held))
    text.add(.gauge("novation_sealing_held_bytes", "Bytes of the held transactions."), Double(heldBytes))
    text.add(
      .counter("novation_sealing_batches_opened_total", "Batches of sealed orders opened since start."),
      Double(document.batchesOpened))
    text.add(
      .counter("novation_sealing_batches_abandoned_total", "Batches of sealed orders abandoned since start."),
      Double(document.batchesAbandoned))
  }
}
