// The actions of SWAP-1.

public import Clearing
public import Primitives
public import Wire

public enum SwapAction: Hashable, Sendable {
  /// `duration` is running time.
  /// - Fields: recipient (32), hash (32), amount (8), duration in nanoseconds (8)
  /// - Rejections: `badTime`, `unknownAccount`, `sameAccount`, `alreadyExists`, `limitReached`, and those of rule 3
  case lock(recipient: AccountID, hash: Digest, amount: Amount, duration: Timestamp)
  /// `owner` is the main account of the payer. Anybody may send this and `refund`.
  /// - Fields: payer's main account (32), hash (32), preimage (32)
  /// - Rejections: `unknownLock`, `badPreimage`
  case claim(owner: AccountID, hash: Digest, preimage: Digest)
  /// - Fields: payer's main account (32), hash (32)
  /// - Rejections: `unknownLock`, `tooEarly`
  case refund(owner: AccountID, hash: Digest)

  public var request: PortRequest { PortRequest(.swap, body: wireBytes) }
}

extension SwapAction: WireCodable {
  public func encode(to writer: inout WireWriter) {
    switch self {
    case .lock(let recipient, let hash, let amount, let duration):
      writer.write(UInt8(0))
      writer.write(recipient)
      writer.write(hash)
      writer.write(amount)
      writer.write(duration)
    case .claim(let owner, let hash, let preimage):
      writer.write(UInt8(1))
      writer.write(owner)
      writer.write(hash)
      writer.write(preimage)
    case .refund(let owner, let hash):
      writer.write(UInt8(2))
      writer.write(owner)
      writer.write(hash)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let tag: UInt8 = try reader.read()
    guard tag <= 2 else { throw reader.invalid("swap action") }
    let (account, hash): (AccountID, Digest) = (try reader.readBytes32(), try reader.readBytes32())
    switch tag {
    case 0: self = .lock(recipient: account, hash: hash, amount: try reader.read(), duration: try reader.read())
    case 1: self = .claim(owner: account, hash: hash, preimage: try reader.readBytes32())
    default: self = .refund(owner: account, hash: hash)
    }
  }
}
