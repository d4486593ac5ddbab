import CSodium
public import Primitives
public import Sodium

/// Point arithmetic of libsodium: the yardstick of the product's faster public arithmetic.
public enum Edwards25519 {
  /// Canonical, of the prime-order group, and not neutral.
  public static func isGroupElement(_ point: PointEncoding) -> Bool {
    precondition(sodium_init() >= 0)
    return crypto_core_ed25519_is_valid_point(point.bytes) == 1
  }

  /// Nil if one of them is not on the curve.
  public static func add(_ a: PointEncoding, _ b: PointEncoding) -> PointEncoding? {
    let sum = written { crypto_core_ed25519_add($0, a.bytes, b.bytes) }
    return sum.status == 0 ? sum.point : nil
  }

  /// Nil unless the point is an element of the group; and if the product is neutral.
  public static func multiply(_ point: PointEncoding, by scalar: Scalar25519) -> PointEncoding? {
    let product = written { crypto_scalarmult_ed25519_noclamp($0, scalar.bytes.bytes, point.bytes) }
    return product.status == 0 ? product.point : nil
  }

  /// The neutral point for zero.
  public static func base(times scalar: Scalar25519) -> PointEncoding {
    written { crypto_scalarmult_ed25519_base_noclamp($0, scalar.bytes.bytes) }.point
  }

  /// The 32 bytes that a function of libsodium writes, and the status that it returns.
  private static func written(by call: (UnsafeMutablePointer<UInt8>) -> Int32) -> (point: PointEncoding, status: Int32)
  {
    precondition(sodium_init() >= 0)
    var raw: (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)
    let status = withUnsafeMutablePointer(to: &raw) { $0.withMemoryRebound(to: UInt8.self, capacity: 32, call) }
    return (PointEncoding(words: (raw.0.bigEndian, raw.1.bigEndian, raw.2.bigEndian, raw.3.bigEndian)), status)
  }
}
