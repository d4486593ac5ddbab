// SWAP-2: the foreign half of a swap, and how long it may last.

public import Primitives
import Sodium

/// BIP 199's script, with a check that the secret has 32 bytes. Without that check a longer secret would take the coins and
/// could never be presented here.
public struct CoinLock: Hashable, Sendable {
  /// Smaller lock times are block heights, and larger ones do not fit a transaction.
  public static let refundTimes: ClosedRange<Int64> = 500_000_000...Int64(UInt32.max)

  public let script: [UInt8]
  public let address: SegwitAddress

  /// Nil unless both addresses are key addresses of one chain, and the time, in seconds since 1970, is in range.
  public init?(hash: Digest, claim: SegwitAddress, refund: SegwitAddress, refundTime: Int64) {
    guard claim.program.count == 20, refund.program.count == 20, claim.prefix == refund.prefix,
      Self.refundTimes.contains(refundTime)
    else { return nil }
    // Script numbers are signed and little-endian, so times from 2038 on take a fifth byte.
    let time: [UInt8] = (0..<(refundTime >> 31 == 0 ? 4 : 5)).map { UInt8(truncatingIfNeeded: refundTime >> (8 * $0)) }
    let parts: [[UInt8]] = [
      [Op.if, Op.size], Op.push([32]), [Op.equalVerify, Op.sha256], Op.push(hash.bytes),
      [Op.equalVerify, Op.dup, Op.hash160], Op.push(claim.program),
      [Op.else], Op.push(time), [Op.checkLockTime, Op.drop, Op.dup, Op.hash160], Op.push(refund.program),
      [Op.endIf, Op.equalVerify, Op.checkSignature],
    ]
    script = parts.flatMap { $0 }
    address = SegwitAddress(prefix: claim.prefix, program: SHA256.hash(script).bytes)
  }

  private enum Op {
    static let `if`: UInt8 = 0x63
    static let `else`: UInt8 = 0x67
    static let endIf: UInt8 = 0x68
    static let drop: UInt8 = 0x75
    static let dup: UInt8 = 0x76
    static let size: UInt8 = 0x82
    static let equalVerify: UInt8 = 0x88
    static let sha256: UInt8 = 0xa8
    static let hash160: UInt8 = 0xa9
    static let checkSignature: UInt8 = 0xac
    static let checkLockTime: UInt8 = 0xb1

    static func push(_ bytes: [UInt8]) -> [UInt8] { [UInt8(bytes.count)] + bytes }
  }
}

extension SwapLock {
  /// The latest refund time, in seconds since 1970, for coins that are locked against this lock at `now`: half of what
  /// remains. Nil if nothing remains. It needs no certificate's age, since `earliestRefund` is a time of day.
  public func latestCoinRefund(at now: Timestamp) -> Int64? {
    guard now >= 0, earliestRefund > now else { return nil }
    return (now + (earliestRefund - now) / 2) / Duration64.second
  }
}
