// BookProofs states, proves and verifies ZK-6 of docs/spec/market/private-books.md: that every seat of a private book covers its
// margin, and that the seats add up to public totals. It knows nothing of tables, prices or time; those belong to `Books`.

public import Primitives

/// The number of a private book on its chain.
public typealias BookID = UInt8
/// The number of a client's seat in a book. It is never reused.
public typealias SeatNumber = UInt32

/// Every bound of the statement. They keep all its equations far below the group order, so that what holds for the
/// commitments also holds for integers.
public enum BookProofLimits {
  public static let seats: Int = 320
  /// Series of one term.
  public static let series: Int = 24
  /// The scenarios of rule 21.
  public static let scenarios: Int = 40
  /// Exclusive bound on the magnitude of a value, charge or payoff per lot. The highest price is 1e9 a lot, and the largest
  /// scenario multiplies it by six.
  public static let coefficient: Amount = 1 << 33
  /// Exclusive bound on a seat's long or short lots in one series.
  public static let lots: Quantity = 1 << lotBits
  /// Exclusive bound on the magnitude of a seat's cash. The margin inequality confines a proven seat to 2^73.
  public static let cash: Int128 = 1 << 80
  /// The length of the largest proof.
  public static let proofBytes: Int = BookStatement.proofBytes(seats: seats, series: series, isRoll: false)

  static let lotBits: Int = 32
  static let marginBits: Int = 64

  static func isCoefficient(_ value: Amount) -> Bool { value.magnitude < coefficient.magnitude }
}
