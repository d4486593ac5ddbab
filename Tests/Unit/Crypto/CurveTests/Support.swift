// libsodium's ristretto255 and scalar functions, called directly as the reference, and seeded inputs.

import CSodium
import Curve
import Primitives
import Sodium
import Testing

enum Libsodium {
  /// libsodium 1.0.18 ignores the top bit, which RFC 9496 requires to be clear.
  static func isValid(_ point: RistrettoEncoding) -> Bool {
    point.bytes[31] < 0x80 && crypto_core_ristretto255_is_valid_point(point.bytes) == 1
  }

  static func derive(_ bytes: [UInt8]) -> RistrettoEncoding { output { crypto_core_ristretto255_from_hash($0, bytes) } }

  static func add(_ a: RistrettoEncoding, _ b: RistrettoEncoding) -> RistrettoEncoding {
    output { crypto_core_ristretto255_add($0, a.bytes, b.bytes) }
  }

  static func multiply(_ point: RistrettoEncoding, by scalar: Scalar25519) -> RistrettoEncoding {
    output { crypto_scalarmult_ristretto255($0, scalar.bytes.bytes, point.bytes) }
  }

  static func sum(_ scalars: [Scalar25519], _ points: [RistrettoEncoding]) -> RistrettoEncoding {
    zip(scalars, points).reduce(.zero) { add($0, multiply($1.1, by: $1.0)) }
  }

  static func add(_ a: Scalar25519, _ b: Scalar25519) -> Bytes32<ScalarTag> {
    output { crypto_core_ed25519_scalar_add($0, a.bytes.bytes, b.bytes.bytes) }
  }

  static func subtract(_ a: Scalar25519, _ b: Scalar25519) -> Bytes32<ScalarTag> {
    output { crypto_core_ed25519_scalar_sub($0, a.bytes.bytes, b.bytes.bytes) }
  }

  static func multiply(_ a: Scalar25519, _ b: Scalar25519) -> Bytes32<ScalarTag> {
    output { crypto_core_ed25519_scalar_mul($0, a.bytes.bytes, b.bytes.bytes) }
  }

  private static func output<Tag, Status>(_ body: (UnsafeMutablePointer<UInt8>) -> Status) -> Bytes32<Tag> {
    Sodium.start()
    var bytes = [UInt8](repeating: 0, count: 32)
    _ = body(&bytes)
    return Bytes32(bytes) ?? .zero
  }
}

/// 64 bytes that depend on the label and the index alone.
func noise(_ label: String, _ index: Int) -> [UInt8] { SHA512.hash(Array("\(label) \(index)".utf8)) }

func scalars(_ label: String, _ count: Int) -> [Scalar25519] {
  (0..<count).map { Scalar25519(reducing: noise(label, $0)) }
}

func encodings(_ label: String, _ count: Int) -> [RistrettoEncoding] {
  (0..<count).map { Libsodium.derive(noise(label, $0)) }
}

/// Scalars at the ends of the range and of words, and ones whose every window carries or is at its largest digit.
let edgeScalars: [Scalar25519] = {
  let powers = [0, 1, 63, 64, 127, 128, 191, 192, 251, 252].map { bit in
    Scalar25519(reducing: (0..<64).map { $0 == bit / 8 ? 1 << UInt8(bit % 8) : 0 })
  }
  let patterns = [0x55, 0x80, 0x88, 0xaa, 0xff].map { (byte: UInt8) in
    Scalar25519(reducing: Array(repeating: byte, count: 31) + [byte & 0x0f] + Array(repeating: 0, count: 32))
  }
  return powers.flatMap { [$0, $0 - .one, -$0] } + patterns
}()
