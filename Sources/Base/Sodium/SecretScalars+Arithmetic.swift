// Arithmetic on vectors of secret scalars, all by libsodium and in constant time. The operators work element by
// element. The right operand is a secret vector or a public one of the same count, or one public scalar for every element.

import CSodium

extension SecretScalars {
  public static func + (a: Self, b: Self) -> Self { a.combined(with: b, by: crypto_core_ed25519_scalar_add) }
  public static func - (a: Self, b: Self) -> Self { a.combined(with: b, by: crypto_core_ed25519_scalar_sub) }
  public static func * (a: Self, b: Self) -> Self { a.combined(with: b, by: crypto_core_ed25519_scalar_mul) }

  public static func + (a: Self, b: [Scalar25519]) -> Self { a.combined(with: b, by: crypto_core_ed25519_scalar_add) }
  public static func - (a: Self, b: [Scalar25519]) -> Self { a.combined(with: b, by: crypto_core_ed25519_scalar_sub) }
  public static func * (a: Self, b: [Scalar25519]) -> Self { a.combined(with: b, by: crypto_core_ed25519_scalar_mul) }

  public static func + (a: Self, b: Scalar25519) -> Self { a + Array(repeating: b, count: a.count) }
  public static func - (a: Self, b: Scalar25519) -> Self { a + -b }
  public static func * (a: Self, b: Scalar25519) -> Self { a * Array(repeating: b, count: a.count) }

  /// A vector of one scalar.
  public func sum() -> SecretScalars {
    SecretScalars(count: 1) { sum in
      withPointer { scalars in
        for index in 0..<count { crypto_core_ed25519_scalar_add(sum, sum, scalars + 32 * index) }
      }
    }
  }

  /// A vector of one scalar.
  public func innerProduct(_ other: SecretScalars) -> SecretScalars { (self * other).sum() }

  /// A vector of one scalar.
  public func innerProduct(_ other: [Scalar25519]) -> SecretScalars { innerProducts(rows: [other]) }

  /// The product of a public matrix and this vector: one scalar for each row.
  public func innerProducts(rows: [[Scalar25519]]) -> SecretScalars {
    precondition(rows.allSatisfy { $0.count == count })
    return SecretScalars(count: rows.count) { sums in
      withPointer { scalars in
        Self.withScratch { product in
          for (place, row) in rows.enumerated() {
            for (index, factor) in row.enumerated() {
              factor.bytes.withPointer { crypto_core_ed25519_scalar_mul(product, scalars + 32 * index, $0) }
              crypto_core_ed25519_scalar_add(sums + 32 * place, sums + 32 * place, product)
            }
          }
        }
      }
    }
  }

  private typealias Operation = (UnsafeMutablePointer<UInt8>, UnsafePointer<UInt8>, UnsafePointer<UInt8>) -> Void

  private func combined(with other: SecretScalars, by operation: Operation) -> SecretScalars {
    precondition(other.count == count)
    return SecretScalars(count: count) { out in
      withPointer { a in
        other.withPointer { b in
          for offset in stride(from: 0, to: bytes.count, by: 32) { operation(out + offset, a + offset, b + offset) }
        }
      }
    }
  }

  private func combined(with other: [Scalar25519], by operation: Operation) -> SecretScalars {
    precondition(other.count == count)
    return SecretScalars(count: count) { out in
      withPointer { a in
        for (index, b) in other.enumerated() { b.bytes.withPointer { operation(out + 32 * index, a + 32 * index, $0) } }
      }
    }
  }
}
