// What a trader signs: one or many actions, executed as one.

public import Primitives
public import Wire

public enum TransactionMode: UInt8, Sendable, WireByte {
  /// One refused action undoes the others.
  case allOrNothing = 0
  /// Each action stands for itself.
  case bestEffort = 1
}

/// Rule 5: a signed list of actions, 1 to `Limits.maxActions`.
public struct Transaction: Hashable, Sendable {
  /// Of the network, so that nothing signed for another chain counts here.
  public var chain: Digest
  public var signer: PublicKey
  /// Whose money and positions: the signer's main account, or one that has delegated to it (K1).
  public var account: AccountID
  /// See `Nonce`.
  public var nonce: UInt64
  /// Real block time after which the transaction is refused.
  public var expiry: Timestamp
  /// Makes a command idempotent: a second transaction of the account with the same id is refused.
  public var clientID: UInt64?
  public var mode: TransactionMode
  public var actions: [Action]
  public var signature: Signature

  public init(
    chain: Digest, signer: PublicKey, account: AccountID? = nil, nonce: UInt64, expiry: Timestamp,
    clientID: UInt64? = nil, mode: TransactionMode = .bestEffort, actions: [Action], signature: Signature = .zero
  ) {
    self.chain = chain
    self.signer = signer
    self.account = account ?? AccountID(signer)
    self.nonce = nonce
    self.expiry = expiry
    self.clientID = clientID
    self.mode = mode
    self.actions = actions
    self.signature = signature
  }

  /// What the signature covers.
  public var signingBytes: [UInt8] {
    var writer = WireWriter(capacity: expectedBytes)
    writer.write(raw: Self.signingDomain)
    encodeBody(to: &writer)
    return writer.finish()
  }

  /// `signingBytes`, for a transaction that was decoded from `bytes`. Orders, amendments and cancels are not encoded again.
  public func signingBytes(decodedFrom bytes: [UInt8]) -> [UInt8] {
    // The verdict on a signature must not depend on every rare decoder accepting only canonical bytes.
    guard actions.indices.allSatisfy({ actions[$0].isOrderEntry }) else { return signingBytes }
    var writer: WireWriter = WireWriter(capacity: Self.signingDomain.count + bytes.count)
    writer.write(raw: Self.signingDomain)
    writer.write(raw: bytes.dropLast(64))
    return writer.finish()
  }

  private static let signingDomain: [UInt8] = Array("novation/transaction/v1".utf8)

  /// Where the transaction goes inside a block: with its most aggressive action.
  public var orderClass: OrderClass {
    var result = OrderClass.cancels
    // By place: actions are large, and are not copied so.
    for place in actions.indices {
      let orderClass = actions[place].orderClass
      // There is none above it, and mostly the first action has it.
      if orderClass == .rest { return .rest }
      if orderClass == .postOnly { result = .postOnly }
    }
    return result
  }

  private func encodeBody(to writer: inout WireWriter) {
    writer.write(UInt8(1))
    writer.write(chain)
    writer.write(signer)
    writer.write(account)
    writer.write(nonce)
    writer.write(expiry)
    writer.write(clientID != nil)
    if let clientID { writer.write(clientID) }
    writer.write(mode)
    writer.write(actions)
  }
}

extension Transaction: WireCodable {
  public var expectedBytes: Int { 224 + 48 * actions.count }

  public func encode(to writer: inout WireWriter) {
    encodeBody(to: &writer)
    writer.write(signature)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    guard try reader.read(UInt8.self) == 1 else { throw reader.invalid("transaction version") }
    chain = try reader.readBytes32()
    signer = try reader.readBytes32()
    account = try reader.readBytes32()
    nonce = try reader.read()
    expiry = try reader.read()
    clientID = try reader.readBool() ? reader.read() : nil
    mode = try TransactionMode(from: &reader)
    actions = try reader.readArray(limit: Limits.maxActions)
    guard !actions.isEmpty else { throw reader.invalid("empty list of actions") }
    signature = try reader.readSignature()
  }

  /// The tag of an encoded transaction's only action, read without decoding; nil if it has several.
  public static func soleActionTag(of bytes: [UInt8]) -> ActionTag? {
    // The version, three keys, the nonce and the expiry come first. Then: the optional client id, the mode, the count, the tag.
    let clientFlag: Int = 1 + 3 * 32 + 2 * 8
    guard bytes.count > clientFlag else { return nil }
    let count: Int = clientFlag + (bytes[clientFlag] == 0 ? 2 : 10)
    guard bytes.count > count + 4, bytes[count..<(count + 4)].elementsEqual([1, 0, 0, 0]) else { return nil }
    return ActionTag(rawValue: bytes[count + 4])
  }
}

extension Action {
  fileprivate var isOrderEntry: Bool {
    switch self {
    case .place, .cancel, .amend: true
    default: false
    }
  }
}

/// D6: transactions of a block run in this order, each class in lane order; a transaction is never split. What only
/// takes risk away, or brings prices and money in, goes first.
public enum OrderClass: UInt8, Sendable, CaseIterable {
  case cancels = 0
  case postOnly = 1
  case rest = 2
}

/// Rule 6: a nonce is drawn by time and chance: milliseconds since 1970 in the high 44 bits, random bits below. It is valid
/// while its time is near the block's time and no transaction of the account has used it, so concurrent commands of
/// one account do not collide and none can be repeated.
public enum Nonce {
  public static func make(time: Timestamp, random: UInt64) -> UInt64 {
    UInt64(max(0, time) / Duration64.millisecond) << 20 | random & 0xf_ffff
  }

  /// The time it was drawn at.
  public static func time(of nonce: UInt64) -> Timestamp {
    Int64(nonce >> 20).multiplied(by: Duration64.millisecond) ?? .max
  }
}
