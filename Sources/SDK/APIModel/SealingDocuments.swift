// The documents of sealed orders: `GET /v1/sealing`, and the `sealed` and `sealing` members of receipts and of the status.

/// The key that orders are sealed to, and the terms and state of sealing.
public struct SealingDocument: Codable, Sendable {
  /// Why there is no key.
  public enum Reason: String, Codable, Sendable {
    /// The chain runs version 1.
    case notActive
    /// The parameter `sealing` is 0.
    case disabled
    /// The validators have not finished a key, or are replacing one whose shares were lost.
    case generating
    /// The genesis turns key generation off, so there will never be a key.
    case noGroupKey

    /// A sentence for people, without a full stop.
    public var explanation: String {
      switch self {
      case .notActive: "sealed orders need protocol version 2"
      case .disabled: "this network has not enabled sealed orders"
      case .generating: "the validators are generating a sealing key"
      case .noGroupKey: "sealed orders need a group key, and this network's genesis turns key generation off"
      }
    }
  }

  /// The parameter `sealing`. Orders can be sealed only while there is a `key` as well.
  public var enabled: Bool
  /// The key to seal to.
  @Nullable public var key: HashText?
  /// Why there is no key: notActive (protocol version 1), disabled, generating, or noGroupKey (the genesis turns key
  /// generation off).
  @Nullable public var reason: Reason?
  /// The key's number, which rises with every renewal.
  @Nullable public var generation: UInt64?
  /// The number of the present committee.
  public var committee: UInt64
  /// Validators that together can open an envelope.
  @Nullable public var threshold: Int?
  /// Validators that were dealt a share and have not reported its loss.
  @Nullable public var holders: Int?
  /// USD for each 256 bytes of an envelope's body.
  public var fee: DecimalText
  /// Minimum time between two batches.
  public var windowMilliseconds: Int64
  /// Envelopes that wait for the next batch.
  public var queued: Int
  /// Whether a batch is closed and not opened yet. Nothing else executes meanwhile.
  public var locked: Bool
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  public var proof: ProofDocument?
}

/// Only for an envelope that was admitted to the queue, or refused as badSeal.
public struct SealedReceiptDocument: Codable, Sendable {
  public enum State: String, Codable, Sendable {
    /// Unread, in the queue or, with a `closedHeight`, in the locked batch.
    case queued
    case opened
    /// Removed from the queue unread.
    case dropped
    /// Its batch could not be opened and is void. Validators may have read it.
    case abandoned
    /// Its size or proof was invalid, so it never joined the queue.
    case refused
  }

  /// One of queued, opened, dropped, abandoned or refused.
  public var state: State
  @Nullable public var queuedHeight: UInt64?
  /// Set once the envelope is in a batch. With the state queued, that batch is locked.
  @Nullable public var closedHeight: UInt64?
  @Nullable public var openedHeight: UInt64?
  /// USD that is held or was paid; 0 after a refund.
  public var fee: DecimalText
}

/// The state of sealed orders, as this node sees it.
public struct SealingStatusDocument: Codable, Sendable {
  public var enabled: Bool
  @Nullable public var key: HashText?
  /// held or missing; null without a key, and on an observer.
  @Nullable public var ownShare: String?
  public var queued: Int
  public var locked: Bool
  /// Time since the locked batch closed.
  @Nullable public var lockedMilliseconds: Int64?
  /// Transactions that wait for the locked batch.
  public var held: Int
  /// Since this node started.
  public var batchesOpened: UInt64
  /// Since this node started.
  public var batchesAbandoned: UInt64

  public init(
    enabled: Bool, key: String?, ownShare: String?, queued: Int, locked: Bool, lockedMilliseconds: Int64?, held: Int,
    batchesOpened: UInt64, batchesAbandoned: UInt64
  ) {
    self.enabled = enabled
    self.key = key
    self.ownShare = ownShare
    self.queued = queued
    self.locked = locked
    self.lockedMilliseconds = lockedMilliseconds
    self.held = held
    self.batchesOpened = batchesOpened
    self.batchesAbandoned = batchesAbandoned
  }
}
