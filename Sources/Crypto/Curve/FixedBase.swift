// Products of one point that many scalars multiply: a table of its multiples saves almost all doublings.

import CEdwards
import Primitives
public import Sodium

/// A point with a table of 10 KiB, which costs about as much to build as two products without it. Public data only.
public struct FixedBase: Sendable {
  /// Nil for the base point, whose larger table `CEdwards` keeps.
  private let table: [edwards_addend]?

  /// Of the base point of Edwards25519.
  public static let base: FixedBase = FixedBase()

  private init() { table = nil }

  public init(_ point: EdwardsPoint) {
    var table: [edwards_addend] = Array(repeating: edwards_addend(), count: Int(EDWARDS_TABLE_SIZE))
    edwards_table_build(&table, point.raw)
    self.table = table
  }

  /// scalar * point.
  public func times(_ scalar: Scalar25519) -> EdwardsPoint {
    guard let table else { return EdwardsPoint.sum([], base: scalar) }
    return scalar.bytes.withBytes {
      EdwardsPoint(raw: edwards_table_multiply(CurveBackend.fastest.handle, table, $0.baseAddress))
    }
  }

  /// sum + scalar * point.
  public func adding(_ scalar: Scalar25519, to sum: EdwardsPoint) -> EdwardsPoint { sum + times(scalar) }
}
