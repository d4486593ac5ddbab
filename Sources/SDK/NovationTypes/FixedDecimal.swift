import Primitives

/// An exact decimal with six places: a price or amount in dollars, or a quantity in contracts.
///
///     let bid: FixedDecimal = "1250.5"
///     let ask: FixedDecimal = bid + 10
///
/// There is no conversion from binary floating point. `+` and `-` trap on overflow, as those of `Int64` do.
public struct FixedDecimal: Sendable, Hashable, Comparable, AdditiveArithmetic, LosslessStringConvertible, Codable,
  ExpressibleByIntegerLiteral, ExpressibleByStringLiteral
{
  private static let unit: Int64 = 1_000_000

  /// The value times 1,000,000.
  public let millionths: Int64

  /// The value `millionths` / 1,000,000.
  public init(millionths: Int64) { self.millionths = millionths }

  /// Reads text such as `-12.5`. Nil for any other form, a seventh significant decimal, or a value out of range.
  public init?(_ text: String) {
    guard let millionths: Int64 = Decimal.parse(text, scale: Decimal.moneyScale) else { return nil }
    self.millionths = millionths
  }

  /// A whole number.
  public init(integerLiteral value: Int32) { millionths = Int64(value) * Self.unit }

  /// Traps unless the literal is a valid decimal.
  public init(stringLiteral value: StaticString) {
    guard let parsed: FixedDecimal = FixedDecimal(value.description) else {
      preconditionFailure("\"\(value)\" is not a decimal with at most six places")
    }
    self = parsed
  }

  /// Decodes a string.
  public init(from decoder: any Decoder) throws {
    let container: any SingleValueDecodingContainer = try decoder.singleValueContainer()
    guard let parsed: FixedDecimal = FixedDecimal(try container.decode(String.self)) else {
      throw DecodingError.dataCorruptedError(in: container, debugDescription: "not a decimal with at most six places")
    }
    self = parsed
  }

  /// Encodes `description` as a string.
  public func encode(to encoder: any Encoder) throws {
    var container: any SingleValueEncodingContainer = encoder.singleValueContainer()
    try container.encode(description)
  }

  /// The shortest exact text, such as `1250.5`.
  public var description: String {
    var text: String = Decimal.format(millionths, scale: Decimal.moneyScale)
    while text.last == "0" { text.removeLast() }
    return text.last == "." ? String(text.dropLast()) : text
  }

  /// The product, rounded towards zero to six places. Nil if it is out of range.
  public func multiplied(by factor: FixedDecimal) -> FixedDecimal? {
    Self.exactly(Int128(millionths) * Int128(factor.millionths) / Int128(Self.unit))
  }

  /// The greatest multiple of a tick or lot that is not above this value. Nil if `step` is not positive, or on overflow.
  public func roundedDown(to step: FixedDecimal) -> FixedDecimal? {
    Self.floor(Int128(millionths), step).flatMap(Self.exactly)
  }

  /// The least multiple of a tick or lot that is not below this value. Nil if `step` is not positive, or on overflow.
  public func roundedUp(to step: FixedDecimal) -> FixedDecimal? {
    Self.floor(-Int128(millionths), step).flatMap { Self.exactly(-$0) }
  }

  /// The sum.
  public static func + (a: FixedDecimal, b: FixedDecimal) -> FixedDecimal {
    FixedDecimal(millionths: a.millionths + b.millionths)
  }

  /// The difference.
  public static func - (a: FixedDecimal, b: FixedDecimal) -> FixedDecimal {
    FixedDecimal(millionths: a.millionths - b.millionths)
  }

  /// Numeric order.
  public static func < (a: FixedDecimal, b: FixedDecimal) -> Bool { a.millionths < b.millionths }

  private static func exactly(_ millionths: Int128) -> FixedDecimal? {
    Int64(exactly: millionths).map { FixedDecimal(millionths: $0) }
  }

  private static func floor(_ value: Int128, _ step: FixedDecimal) -> Int128? {
    let size: Int128 = Int128(step.millionths)
    return size > 0 ? value - (value % size + size) % size : nil
  }
}
