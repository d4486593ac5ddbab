/// What one proof covers: `values` commitments, each to a number below 2^`bits`.
public struct RangeShape: Hashable, Sendable {
  public static let bitsMax: Int = 64
  public static let valuesMax: Int = 64

  public let bits: Int
  public let values: Int

  /// Nil unless `bits` is 8, 16, 32 or 64, and there are 1 to 64 values.
  public init?(bits: Int, values: Int) {
    guard [8, 16, 32, 64].contains(bits), (1...Self.valuesMax).contains(values) else { return nil }
    self.bits = bits
    self.values = values
  }

  /// The length of an encoded proof: 480 to 1,056.
  public var proofBytes: Int { 32 * (9 + 2 * rounds) }

  /// The next power of two. The added values are zeros, and their commitments the identity.
  var paddedValues: Int { 1 << (Int.bitWidth - (values - 1).leadingZeroBitCount) }

  /// The length of the proof's vectors: bit k of value j is entry j * `bits` + k.
  var length: Int { bits * paddedValues }

  /// Each round of the inner-product argument halves the vectors.
  var rounds: Int { length.trailingZeroBitCount }
}
