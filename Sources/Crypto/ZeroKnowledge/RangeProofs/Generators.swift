// The generators of range proofs (RANGE-1). They are hashed to the group, so nobody knows a relation between them.

import Curve
import Primitives
import Sodium

/// The 64 pairs of generators for the bits of one value of a proof.
struct Generators: Sendable {
  let g: [RistrettoPoint]
  let h: [RistrettoPoint]

  /// Multiplies the blinding of every commitment.
  static let blindingBase: RistrettoPoint = RistrettoPoint(
    uniformBytes: Keccak.sha3Of512Bits(Pedersen.valueBase.bytes))

  /// The first `bits` pairs of each of the first `values` values.
  init(bits: Int, values: Int) {
    let rows: [Generators] = (0..<values).map(Self.row)
    g = rows.flatMap { $0.g.prefix(bits) }
    h = rows.flatMap { $0.h.prefix(bits) }
  }

  private init(value: Int) {
    func chain(_ letter: Unicode.Scalar) -> [RistrettoPoint] {
      let label: [UInt8] = Array("GeneratorsChain".utf8) + [UInt8(ascii: letter), UInt8(value), 0, 0, 0]
      return RistrettoPoint.map(uniformBytes: Keccak.shake256(label, count: 64 * RangeShape.bitsMax))
    }
    (g, h) = (chain("G"), chain("H"))
  }

  // Computed at first use, in two parts, so that small proofs do not wait for all 8,192 points.
  fileprivate static let fewValues: Int = 8
  private static let firstRows: [Generators] = (0..<fewValues).map(Generators.init(value:))
  private static let otherRows: [Generators] = (fewValues..<RangeShape.valuesMax).map(Generators.init(value:))

  fileprivate static func row(_ value: Int) -> Generators {
    value < fewValues ? firstRows[value] : otherRows[value - fewValues]
  }
}

/// What the prover hands to libsodium, which takes points only as encodings.
struct EncodedGenerators: Sendable {
  let g: [RistrettoEncoding]
  let minusH: [RistrettoEncoding]
  let gPlusH: [RistrettoEncoding]

  init(bits: Int, values: Int) {
    let fewValues: Int = Generators.fewValues
    let rows: [EncodedGenerators] = (0..<values).map {
      $0 < fewValues ? Self.firstRows[$0] : Self.otherRows[$0 - fewValues]
    }
    g = rows.flatMap { $0.g.prefix(bits) }
    minusH = rows.flatMap { $0.minusH.prefix(bits) }
    gPlusH = rows.flatMap { $0.gPlusH.prefix(bits) }
  }

  private init(value: Int) {
    let row: Generators = Generators.row(value)
    g = RistrettoPoint.encode(row.g)
    minusH = RistrettoPoint.encode(row.h.map { -$0 })
    gPlusH = RistrettoPoint.encode(zip(row.g, row.h).map { $0 + $1 })
  }

  private static let firstRows: [EncodedGenerators] = (0..<Generators.fewValues).map(EncodedGenerators.init(value:))
  private static let otherRows: [EncodedGenerators] =
    (Generators.fewValues..<RangeShape.valuesMax).map(EncodedGenerators.init(value:))
}
