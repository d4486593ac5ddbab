// The bounds of SEAL-4 and SEAL-5, and the numbers of the queue's tables.

public import Ledger

public enum SealLimits {
  /// Envelopes in the queue, and so in a batch.
  public static let places: Int = 256
  /// Places that an owner and its sub-accounts can take together.
  public static let placesPerOwner: Int = 16
  /// Actions in a body.
  public static let actions: Int = 64
  /// The largest padded body.
  public static let bodyBytes: Int = 4_096
  /// The fee is charged for each unit of this many bytes. A payload exceeds its body by less than one unit.
  public static let feeUnitBytes: Int = 256

  static let storedPayloadBytes: Int = bodyBytes + feeUnitBytes - 1
  /// No transaction is larger.
  static let decodedPayloadBytes: Int = 128 << 10
}

public enum SealQueueTable {
  /// `QueuedEnvelope` by `QueuedEnvelopeKey`.
  public static var envelopes: TableID { TableID(62) }
  /// One `SealQueueRecord`, from the first admission on.
  public static var status: TableID { TableID(63) }
}
