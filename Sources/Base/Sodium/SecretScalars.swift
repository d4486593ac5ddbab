// Vectors of secret integers modulo L: the values, blindings and masks of commitments and range proofs. This file makes,
// cuts and reveals them; their arithmetic is in `SecretScalars+Arithmetic.swift`.

import CSodium
import Primitives

/// Secret scalars in one protected allocation. It is immutable, copies share the memory, and the last one wipes it.
///
/// The time of an operation depends on counts and indices, which are public, and not on the scalars. Counts that do not
/// match and indices out of range are the caller's error, and trap.
///
/// A vector costs several system calls and memory mappings, so use few long ones. One of a single scalar costs none.
public struct SecretScalars: Sendable {
  /// 32 little-endian bytes for each scalar, to seal and store them.
  public let bytes: SecretBytes

  public var count: Int { bytes.count / 32 }

  /// `body` writes `count` numbers below L over zeros.
  init(count: Int, writing body: (UnsafeMutablePointer<UInt8>) -> Void) {
    bytes = count == 1 ? SecretBytes(pooled: { body($0.pointer) }) : SecretBytes(count: 32 * count) { body($0.pointer) }
    Self.wipeStack()
  }

  public init(zeros count: Int) { self.init(count: count) { _ in } }

  /// A negative value becomes L less its magnitude.
  public init(_ values: [Int128]) {
    let bias: UInt128 = 1 << 127
    self.init(count: values.count) { out in
      // Adding the bias makes every value nonnegative without a branch, and libsodium subtracts it again.
      (-Scalar25519(signed: .min)).bytes.withPointer { biasScalar in
        for (index, value) in values.enumerated() {
          let scalar: UnsafeMutablePointer<UInt8> = out + 32 * index
          let biased: UInt128 = UInt128(truncatingIfNeeded: value) ^ bias
          UnsafeMutableRawPointer(scalar).storeBytes(of: biased.littleEndian, as: UInt128.self)
          crypto_core_ed25519_scalar_sub(scalar, scalar, biasScalar)
        }
      }
    }
  }

  public init(public scalars: [Scalar25519]) {
    self.init(count: scalars.count) { out in
      for (index, scalar) in scalars.enumerated() {
        scalar.bytes.withPointer { (out + 32 * index).update(from: $0, count: 32) }
      }
    }
  }

  /// Uniform scalars: BLAKE2b-512 of all the arguments and the index, modulo L.
  public init(count: Int, seed: SecretBytes, domain: String, context: [UInt8]) {
    var prefix: Blake2bStream = Blake2bStream(outputLength: 64)
    prefix.update(prefixed: Array(domain.utf8))
    prefix.update(prefixed: context)
    seed.withBytes { prefix.update($0) }
    self.init(count: count) { out in
      Self.withScratch { wide in
        for index in 0..<count {
          var stream: Blake2bStream = prefix
          withUnsafeBytes(of: (UInt64(count).littleEndian, UInt64(index).littleEndian)) { stream.update($0) }
          stream.finish(into: UnsafeMutableRawBufferPointer(start: wide, count: 64))
          stream.wipe()
          crypto_core_ed25519_scalar_reduce(out + 32 * index, wide)
        }
      }
    }
    prefix.wipe()
  }

  /// The scalars of all the parts, in order.
  public init(joining parts: [SecretScalars]) {
    self.init(count: parts.reduce(0) { $0 + $1.count }) { out in
      var next: UnsafeMutablePointer<UInt8> = out
      for part in parts {
        part.withPointer { next.update(from: $0, count: part.bytes.count) }
        next += part.bytes.count
      }
    }
  }

  /// Nil unless there is a multiple of 32 bytes, and each 32 are a number below L.
  public init?(canonical stored: SecretBytes) {
    guard stored.count % 32 == 0 else { return nil }
    // Reducing leaves a number below L as it is.
    self.init(count: stored.count / 32) { out in
      Self.withScratch { wide in
        stored.withBytes { stored in
          for offset in stride(from: 0, to: stored.count, by: 32) {
            wide.update(from: stored.pointer + offset, count: 32)
            crypto_core_ed25519_scalar_reduce(out + offset, wide)
          }
        }
      }
    }
    guard bytes.isEqual(to: stored) else { return nil }
  }

  /// A vector of one scalar.
  public subscript(index: Int) -> SecretScalars { self[index..<index + 1] }

  public subscript(range: Range<Int>) -> SecretScalars {
    precondition(range.lowerBound >= 0 && range.upperBound <= count)
    return SecretScalars(count: range.count) { out in
      withPointer { out.update(from: $0 + 32 * range.lowerBound, count: 32 * range.count) }
    }
  }

  /// The low `width` bits of every scalar, least significant first, each as a scalar that is zero or one.
  public func bits(width: Int) -> SecretScalars {
    precondition((0...256).contains(width))
    return SecretScalars(count: count * width) { out in
      withPointer { scalars in
        for index in 0..<count {
          for bit in 0..<width { out[32 * (index * width + bit)] = scalars[32 * index + bit / 8] >> (bit % 8) & 1 }
        }
      }
    }
  }

  /// The scalars as public ones: for those that are masked, or that are meant to be published.
  public func revealed() -> [Scalar25519] {
    withPointer { scalars in
      (0..<count).map { index in Scalar25519(trusted: .written { $0.update(from: scalars + 32 * index, count: 32) }) }
    }
  }

  public func isEqual(to other: SecretScalars) -> Bool { bytes.isEqual(to: other.bytes) }

  /// 32 bytes that depend on the seed, the context and these scalars. Nonces that are derived from them differ between
  /// witnesses even if the seed repeats.
  public func derivedSeed(from seed: SecretBytes, context: [UInt8]) -> SecretBytes {
    SecretBytes(pooled: { out in
      var stream: Blake2bStream = Blake2bStream(domain: "novation/secret-scalars/seed/v1")
      stream.update(prefixed: context)
      withUnsafeBytes(of: UInt64(seed.count).littleEndian) { stream.update($0) }
      seed.withBytes { stream.update($0) }
      bytes.withBytes { stream.update($0) }
      stream.finish(into: out)
      stream.wipe()
    })
  }

  func withPointer<R>(_ body: (UnsafePointer<UInt8>) -> R) -> R { bytes.withBytes { body($0.pointer) } }

  /// 64 zero bytes that are wiped afterwards.
  static func withScratch<R>(_ body: (UnsafeMutablePointer<UInt8>) -> R) -> R {
    withUnsafeTemporaryAllocation(byteCount: 64, alignment: 8) { scratch in
      sodium_memzero(scratch.pointer, 64)
      defer { sodium_memzero(scratch.pointer, 64) }
      return body(scratch.pointer)
    }
  }

  /// libsodium's scalar and point functions leave copies of their operands on the stack.
  static func wipeStack() { sodium_stackzero(4096) }
}
