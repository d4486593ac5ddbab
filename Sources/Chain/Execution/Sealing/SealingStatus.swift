// Snapshots of the queue and the barrier. The executor's state may be speculative, so a replica keeps the snapshot of its last
// final block and acts on that.

public import Clearing
public import CommitteeKey
public import Primitives
public import SealQueue
import Sodium
public import Threshold
import Wire

/// A closed batch with the key that opens it.
public struct LockedBatch: Sendable {
  public let lock: SealLock
  public let key: ThresholdKey
  /// In order of admission.
  public let envelopes: [QueuedEnvelope]
  private let chain: Digest

  /// Nil unless the state is locked.
  public init?(of clearing: borrowing ClearingHouse, _ system: borrowing SystemState) {
    guard let batch = clearing.sealedBatch else { return nil }
    guard let key = system.sealingKeys.key(batch.lock.key) else {
      preconditionFailure("the state keeps the key of a locked batch")
    }
    lock = batch.lock
    self.key = key
    envelopes = batch.envelopes
    chain = clearing.chain
  }

  /// Makes, verifies and combines the batch's bundles. It decodes a point for each envelope, so keep the result.
  public var decryption: DecryptionBatch {
    var height: WireWriter = WireWriter()
    height.write(lock.height)
    return DecryptionBatch(
      id: Blake2b.hash(domain: "novation/seal-lock/v1", chain.bytes, height.finish()), keys: key.keys,
      envelopes: envelopes.map { DecryptionBatch.Envelope(label: $0.label.wireBytes, payload: $0.payload) })
  }
}

/// A state in which envelopes are queued or locked.
public struct SealingStatus: Sendable {
  /// The hashes of their transactions.
  public let envelopes: [Digest]
  /// SEAL-6: the block time from which the queue can close; nil while it is locked.
  public let dueTime: Timestamp?
  public let batch: LockedBatch?
  private let bundleSenders: Set<AccountID>
  private let heldBytesByOwner: [AccountID: Int]

  /// Nil if nothing is queued or locked.
  public init?(of clearing: borrowing ClearingHouse, _ system: borrowing SystemState) {
    guard !clearing.market.seals.isEmpty else { return nil }
    batch = LockedBatch(of: clearing, system)
    if let batch {
      envelopes = batch.envelopes.map(\.transaction)
    } else {
      envelopes = clearing.market.seals.envelopes.map(\.transaction)
    }
    dueTime = clearing.sealQueueDueTime
    bundleSenders = system.tables.barrier.bundleSenders
    heldBytesByOwner = system.tables.barrier.heldBytes
  }

  /// How many more bundles open the locked batch.
  public var bundlesMissing: Int { (batch?.key.threshold ?? 0) - bundleSenders.count }

  public func hasBundle(of validator: PublicKey) -> Bool { bundleSenders.contains(AccountID(validator)) }

  /// SEAL-8: the size of all held transactions.
  public var heldBytes: Int { heldBytesByOwner.values.reduce(0, +) }

  public func heldBytes(of validator: PublicKey) -> Int { heldBytesByOwner[AccountID(validator)] ?? 0 }
}

/// What a block did about sealed orders. A block has one only if envelopes were queued or locked before or after it.
public struct BarrierReport: Sendable {
  public struct Dropped: Hashable, Sendable {
    public let lane: ValidatorIndex
    public let transaction: Digest
  }

  /// Nil if the parent state was not locked.
  public let decision: BarrierRule.Decision?
  /// The transactions that a waiting block added to the held ones.
  public let held: [Digest]
  /// SEAL-8: those that exceeded their lane's share. They get no outcome.
  public let dropped: [Dropped]
  /// After the block.
  public let status: SealingStatus?

  init(_ passage: SealBarrier.Passage?, status: SealingStatus?) {
    decision =
      switch passage?.verdict {
      case .waiting: .wait
      case .opened: .open
      case .abandoned: .abandon
      case nil: nil
      }
    held = passage?.held ?? []
    dropped = passage?.dropped ?? []
    self.status = status
  }
}
