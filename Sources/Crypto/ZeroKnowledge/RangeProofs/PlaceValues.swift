// The public vector that ties the bits of a proof to its values. Prover and verifier build it from the same factors.

import Sodium

extension RangeShape {
  /// Entry j * `bits` + k of `ScalarVector(first: z * z, factors:)` with these is z^(2 + j) * 2^k.
  func placeFactors(z: Scalar25519) -> [Scalar25519] {
    Scalar25519(2).squares(count: bits.trailingZeroBitCount) + z.squares(count: paddedValues.trailingZeroBitCount)
  }
}

extension Scalar25519 {
  /// self, self^2, self^4 and so on.
  func squares(count: Int) -> [Scalar25519] { Array(sequence(first: self) { $0 * $0 }.prefix(count)) }
}
