// The stored form of the queue: one record for each envelope, and a small one for the whole.

public import Ledger
public import Primitives
public import Wire

/// The hash of the envelope's transaction.
public struct QueuedEnvelopeKey: TableKey {
  public let transaction: Digest

  public init(_ transaction: Digest) { self.transaction = transaction }

  public func encode(to writer: inout WireWriter) { writer.write(transaction) }

  public init(from reader: inout WireReader) throws(WireError) { transaction = try reader.readBytes32() }
}

/// An admitted envelope. The record does not change when its batch closes.
public struct QueuedEnvelope: TableRecord, Hashable {
  /// The hash of its transaction.
  public let transaction: Digest
  /// Rises with each admission.
  public let sequence: UInt64
  /// The block that admitted it, and its place in that block's input.
  public let queuedHeight: Height
  public let input: UInt32
  /// The main account that owns `label.account`.
  public let owner: AccountID
  /// What is held for it.
  public let fee: Amount
  public let label: EnvelopeLabel
  public let payload: [UInt8]

  public init(
    transaction: Digest, sequence: UInt64, queuedHeight: Height, input: UInt32, owner: AccountID, fee: Amount,
    label: EnvelopeLabel, payload: [UInt8]
  ) {
    self.transaction = transaction
    self.sequence = sequence
    self.queuedHeight = queuedHeight
    self.input = input
    self.owner = owner
    self.fee = fee
    self.label = label
    self.payload = payload
  }

  public var expectedBytes: Int { 96 + label.expectedBytes + payload.count }

  public func encode(to writer: inout WireWriter) {
    writer.write(transaction)
    writer.write(sequence)
    writer.write(queuedHeight)
    writer.write(input)
    writer.write(owner)
    writer.write(fee)
    writer.write(label)
    writer.write(bytes: payload)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    transaction = try reader.readBytes32()
    sequence = try reader.readOrdinal()
    queuedHeight = try reader.readOrdinal()
    input = try reader.read()
    owner = try reader.readBytes32()
    fee = try reader.read()
    label = try EnvelopeLabel(from: &reader)
    payload = try reader.readBytes(limit: SealLimits.storedPayloadBytes)
  }
}

/// SEAL-6: the close of a batch.
public struct SealLock: Hashable, Sendable, WireCodable {
  /// The closing block's height and time.
  public let height: Height
  public let time: Timestamp
  /// The key of every envelope in the batch.
  public let key: PublicKey

  public init(height: Height, time: Timestamp, key: PublicKey) {
    self.height = height
    self.time = time
    self.key = key
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(height)
    writer.write(time)
    writer.write(key)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    height = try reader.readOrdinal()
    time = try reader.read()
    key = try reader.readBytes32()
  }
}

/// The queue in brief. A state without this record has the default values.
public struct SealQueueRecord: TableRecord, Hashable {
  /// Envelopes in the queue or, while `lock` is set, in the batch. There are never both.
  public internal(set) var envelopes: UInt32 = 0
  /// The time of the latest close; nil before the first.
  public internal(set) var closedAt: Timestamp?
  /// Set from the closing block until the batch is opened or abandoned.
  public internal(set) var lock: SealLock?

  public init() {}

  /// Envelopes that wait for a close.
  public var queued: Int { lock == nil ? Int(envelopes) : 0 }

  public func encode(to writer: inout WireWriter) {
    writer.write(envelopes)
    writer.write(closedAt != nil)
    if let closedAt { writer.write(closedAt) }
    writer.write(lock)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    envelopes = try reader.read()
    closedAt = try reader.readBool() ? reader.read() : nil
    lock = try reader.readOptional()
  }
}
