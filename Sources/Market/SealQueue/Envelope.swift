// The public parts of a sealed transaction (SEAL-3): the envelope and the label that its ciphertext is bound to.

public import Primitives
public import Wire

/// The content of the action `sealed`.
public struct Envelope: Hashable, Sendable, WireCodable {
  /// The sealing key P that the body was encrypted to.
  public var key: PublicKey
  /// The ciphertext with its points and proof. Any size decodes, so that a wrong one is refused by name.
  public var payload: [UInt8]

  public init(key: PublicKey, payload: [UInt8]) {
    self.key = key
    self.payload = payload
  }

  /// SEAL-5: how many times the fee is due, which is 1, 4 or 16 for a well-formed payload.
  public var feeUnits: Int64 {
    Int64(min(max(payload.count, SealLimits.feeUnitBytes), SealLimits.bodyBytes) / SealLimits.feeUnitBytes)
  }

  /// Whether the queue can store it. The exact sizes are part of the stateless check.
  public var isStorable: Bool { payload.count <= SealLimits.storedPayloadBytes }

  public var expectedBytes: Int { 36 + payload.count }

  public func encode(to writer: inout WireWriter) {
    writer.write(key)
    writer.write(bytes: payload)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    key = try reader.readBytes32()
    payload = try reader.readBytes(limit: SealLimits.decodedPayloadBytes)
  }
}

/// Everything that a sealed transaction says in public, except its payload and signature. The proof and the encryption key
/// depend on `wireBytes`, so a payload is useless under any other label.
public struct EnvelopeLabel: Hashable, Sendable, WireCodable {
  public var chain: Digest
  public var key: PublicKey
  public var signer: PublicKey
  public var account: AccountID
  public var nonce: UInt64
  public var expiry: Timestamp
  public var clientID: UInt64?
  /// The transaction's mode: false for all-or-nothing.
  public var isBestEffort: Bool

  public init(
    chain: Digest, key: PublicKey, signer: PublicKey, account: AccountID, nonce: UInt64, expiry: Timestamp,
    clientID: UInt64?, isBestEffort: Bool
  ) {
    self.chain = chain
    self.key = key
    self.signer = signer
    self.account = account
    self.nonce = nonce
    self.expiry = expiry
    self.clientID = clientID
    self.isBestEffort = isBestEffort
  }

  public var expectedBytes: Int { 154 }

  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(key)
    writer.write(signer)
    writer.write(account)
    writer.write(nonce)
    writer.write(expiry)
    writer.write(clientID != nil)
    if let clientID { writer.write(clientID) }
    writer.write(isBestEffort)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    chain = try reader.readBytes32()
    key = try reader.readBytes32()
    signer = try reader.readBytes32()
    account = try reader.readBytes32()
    nonce = try reader.read()
    expiry = try reader.read()
    clientID = try reader.readBool() ? reader.read() : nil
    isBestEffort = try reader.readBool()
  }
}
