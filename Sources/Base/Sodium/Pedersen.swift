// Pedersen commitments on ristretto255 (RFC 9496), computed by libsodium in time that does not depend on the secrets.
// Arithmetic on commitments that are already public is faster with `RistrettoPoint`.

import CSodium
public import Primitives

public enum RistrettoTag: Sendable {}

/// An element of ristretto255 in its 32-byte encoding; `.zero` is the identity. Bytes only: it may be invalid.
public typealias RistrettoEncoding = Bytes32<RistrettoTag>

/// Commitments v B + r H to a value v with a blinding r, with the generators of dalek's Bulletproofs.
public enum Pedersen {
  /// B, the group's generator.
  public static let valueBase: RistrettoEncoding = RistrettoEncoding(
    words: (0xe2f2_ae0a_6abc_4e71, 0xa884_a961_c500_515f, 0x58e3_0b6a_a582_dd8d, 0xb6a6_5945_e08d_2d76))

  /// H, the element derived from the SHA3-512 hash of B's encoding. Nobody knows its logarithm to the base B.
  public static let blindingBase: RistrettoEncoding = RistrettoEncoding(
    words: (0x8c92_40b4_56a9_e6dc, 0x65c3_77a1_048d_745f, 0x94a0_8cdb_7f44_cbcd, 0x7b46_f340_4887_1134))

  /// One commitment for each value, with the blinding at the same index.
  public static func commit(values: SecretScalars, blindings: SecretScalars) -> [RistrettoEncoding] {
    precondition(values.count == blindings.count)
    return (0..<values.count).map { index in
      let commitment: RistrettoEncoding? = sum(count: 1, blinding: blindings[index]) { term, _ in
        values.withPointer { multiply(term, $0 + 32 * index, nil) }
      }
      guard let commitment else { preconditionFailure("both generators are valid") }
      return commitment
    }
  }

  /// blinding H + the sum of scalars[i] points[i], for one blinding. Nil if a point is invalid.
  public static func commit(
    _ scalars: SecretScalars, to points: [RistrettoEncoding], blinding: SecretScalars
  ) -> RistrettoEncoding? {
    precondition(scalars.count == points.count)
    guard points.allSatisfy(\.isTopBitClear) else { return nil }
    return sum(count: points.count, blinding: blinding) { term, index in
      scalars.withPointer { multiply(term, $0 + 32 * index, points[index]) }
    }
  }

  /// blinding H + the sum of ifZero[i] where bits[i] is zero and ifOne[i] elsewhere, for one blinding. It needs no
  /// product, and is several times faster than the general sum. The points are expected to be valid, since an invalid
  /// one may give nil or not depending on its bit.
  public static func commit(
    bits: SecretScalars, ifOne: [RistrettoEncoding], ifZero: [RistrettoEncoding], blinding: SecretScalars
  ) -> RistrettoEncoding? {
    precondition(bits.count == ifOne.count && bits.count == ifZero.count)
    guard ifOne.allSatisfy(\.isTopBitClear), ifZero.allSatisfy(\.isTopBitClear) else { return nil }
    return sum(count: bits.count, blinding: blinding) { term, index in
      let isZero: UInt8 = bits.withPointer { zeroMask($0 + 32 * index) }
      ifOne[index].withPointer { one in
        ifZero[index].withPointer { zero in
          for byte in 0..<32 { term[byte] = one[byte] ^ (isZero & (one[byte] ^ zero[byte])) }
        }
      }
      return true
    }
  }

  /// blinding H + the terms, whose encodings `write` gives one by one. It returns false for an invalid point.
  private static func sum(
    count: Int, blinding: SecretScalars, _ write: (UnsafeMutablePointer<UInt8>, Int) -> Bool
  ) -> RistrettoEncoding? {
    precondition(blinding.count == 1)
    defer { SecretScalars.wipeStack() }
    return SecretScalars.withScratch { sum in
      let term: UnsafeMutablePointer<UInt8> = sum + 32
      guard blinding.withPointer({ multiply(sum, $0, blindingBase) }) else { return nil }
      for index in 0..<count {
        guard write(term, index), crypto_core_ristretto255_add(sum, sum, term) == 0 else { return nil }
      }
      return RistrettoEncoding.written { $0.update(from: sum, count: 32) }
    }
  }

  /// Writes scalar * point, or scalar * B if there is no point. False if the point is invalid.
  ///
  /// libsodium reports a product that is the identity as a failure, by a branch. It therefore gets one in place of
  /// zero, and that product is then masked to the identity's encoding.
  private static func multiply(
    _ product: UnsafeMutablePointer<UInt8>, _ scalar: UnsafePointer<UInt8>, _ point: RistrettoEncoding?
  ) -> Bool {
    SecretScalars.withScratch { nonzero in
      let isZero: UInt8 = zeroMask(scalar)
      nonzero.update(from: scalar, count: 32)
      nonzero[0] |= isZero & 1
      let status: Int32 =
        point?.withPointer { crypto_scalarmult_ristretto255(product, nonzero, $0) }
        ?? crypto_scalarmult_ristretto255_base(product, nonzero)
      for byte in 0..<32 { product[byte] &= ~isZero }
      return status == 0 || point == .zero
    }
  }

  /// All ones if the scalar is zero, and otherwise zero. The compiler cannot see that these are the only results, so it
  /// cannot turn a use of the mask into a branch.
  private static func zeroMask(_ scalar: UnsafePointer<UInt8>) -> UInt8 {
    0 &- UInt8(truncatingIfNeeded: sodium_is_zero(scalar, 32))
  }
}

extension RistrettoEncoding {
  /// RFC 9496 refuses an encoding whose top bit is set, but libsodium 1.0.18 ignores that bit.
  fileprivate var isTopBitClear: Bool { words.3 & 0x80 == 0 }
}
