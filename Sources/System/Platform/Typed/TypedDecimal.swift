// Amounts, quantities and fractions as people type them, as scaled integers. Text that the program wrote itself is read
// with `Decimal.parse`.

import Primitives

public enum TypedDecimal {
  /// A number without a unit, x 10^`scale`.
  public static func parse(
    _ text: some StringProtocol, scale: Int, mark: DecimalMark = .unknown, rounding: TypedNumber.Rounding = .exact
  ) throws(TypedValueError) -> Int64 {
    let number: TypedNumber = try TypedNumber(text, mark: mark)
    guard number.unit.isEmpty else { throw number.refusal("is not a plain number") }
    return try number.scaled(by: scale, rounding: rounding)
  }

  /// An amount or price in 1e-6 USD: `2500`, `$2500`, `2500 USD`, `2.5k`. Any other currency is refused.
  public static func money(
    _ text: some StringProtocol, mark: DecimalMark = .unknown, rounding: TypedNumber.Rounding = .exact
  ) throws(TypedValueError) -> Int64 {
    let number: TypedNumber = try TypedNumber(text, mark: mark)
    switch number.unit {
    case "", "usd": return try number.scaled(by: Decimal.moneyScale, rounding: rounding)
    case "k": return try number.scaled(by: Decimal.moneyScale + 3, rounding: rounding)
    default: throw number.refusal("is not in USD; write prices and amounts in USD, such as 2500.50")
    }
  }

  /// Contracts, in lots of 1e-3.
  public static func quantity(_ text: some StringProtocol) throws(TypedValueError) -> Int64 {
    let number: TypedNumber = try TypedNumber(text)
    guard ["", "contract", "contracts"].contains(number.unit) else {
      throw number.refusal("is not a number of contracts, such as 0.5")
    }
    return try number.scaled(by: Decimal.quantityScale)
  }

  /// A whole number of `unit` nanoseconds: a count of them, or a duration such as `1.5s`.
  public static func duration(_ text: String, in unit: Int64) throws(TypedValueError) -> Int64 {
    if let count: Int64 = try? parse(text, scale: 0) { return count }
    guard let span: Int64 = TimeSpan.parse(text), span % unit == 0 else {
      throw TypedValueError(text, "is not a duration in steps of \(TimeSpan.format(unit))")
    }
    return span / unit
  }

  /// A whole number in the unit that ends `name`, such as `epochSeconds` or `sharePpm`. A value with another unit of the
  /// same kind is converted.
  public static func setting(_ text: String, named name: String) throws(TypedValueError) -> Int64 {
    if name.hasSuffix("Milliseconds") { return try duration(text, in: Duration64.millisecond) }
    if name.hasSuffix("Seconds") { return try duration(text, in: Duration64.second) }
    guard try !TypedNumber(text).unit.isEmpty else { return try parse(text, scale: 0) }
    if name.hasSuffix("Ppm") { return try fraction(text, scale: 6) }
    if name.hasSuffix("Percent") { return try fraction(text, scale: 2) }
    return name.hasSuffix("Micros") ? try money(text) : try parse(text, scale: 0)
  }

  /// Days x 1e9: a number of days, or a duration such as `12h`.
  public static func days(_ text: String) throws(TypedValueError) -> Int64 {
    let perDay: Int64 = Duration64.day / 1_000_000_000
    if let span: Int64 = TimeSpan.parse(text) { return span.saturatingAdding(perDay / 2) / perDay }
    return try parse(text, scale: 9)
  }

  /// A fraction x 10^`scale`: `0.0065`, `0.65%`, `65bp` and `6500ppm` are the same.
  public static func fraction(
    _ text: some StringProtocol, scale: Int, mark: DecimalMark = .unknown, rounding: TypedNumber.Rounding = .exact
  ) throws(TypedValueError) -> Int64 {
    try fraction(try TypedNumber(text, mark: mark), scale: scale, rounding: rounding)
  }

  /// A fraction that must carry its unit, for values that people give as often in percent as they do as a fraction.
  public static func percentage(_ text: some StringProtocol, scale: Int) throws(TypedValueError) -> Int64 {
    let number: TypedNumber = try TypedNumber(text)
    guard !number.unit.isEmpty || number.double == 0 else { throw missingUnit(text, number) }
    return try fraction(number, scale: scale, rounding: .exact)
  }

  /// A fraction that is refused without a unit if its size is `limit` or more: a percentage that lacks its sign.
  public static func fraction(
    _ text: some StringProtocol, scale: Int, bareBelow limit: Double, rounding: TypedNumber.Rounding = .exact
  ) throws(TypedValueError) -> Int64 {
    let number: TypedNumber = try TypedNumber(text)
    guard !number.unit.isEmpty || abs(number.double) < limit else {
      throw TypedValueError(
        text,
        "would be \(number.plain(shiftedBy: 2))%; write \(number.plain(shiftedBy: -2)) or \(number.plain())% "
          + "(or \(number.plain(shiftedBy: 2))% if you mean that)", isAmbiguous: true)
    }
    return try fraction(number, scale: scale, rounding: rounding)
  }

  /// A relative or absolute change x 1e6: `-0.1` or `-10%`. Beyond 100 % it needs the percent sign.
  public static func change(_ text: some StringProtocol) throws(TypedValueError) -> Int64 {
    try fraction(text, scale: 6, bareBelow: Double(1).nextUp)
  }

  /// An annual volatility x 10^`scale`: `0.65` or `65%`. From 500 % up it needs the percent sign.
  public static func volatility(
    _ text: some StringProtocol, scale: Int = 6, rounding: TypedNumber.Rounding = .exact
  ) throws(TypedValueError) -> Int64 {
    try fraction(text, scale: scale, bareBelow: 5, rounding: rounding)
  }

  private static func fraction(
    _ number: TypedNumber, scale: Int, rounding: TypedNumber.Rounding
  ) throws(TypedValueError) -> Int64 {
    switch number.unit {
    case "": try number.scaled(by: scale, rounding: rounding)
    case "%", "pct", "percent": try number.scaled(by: scale - 2, rounding: rounding)
    case "bp", "bps": try number.scaled(by: scale - 4, rounding: rounding)
    case "ppm": try number.scaled(by: scale - 6, rounding: rounding)
    default: throw number.refusal("is neither a fraction such as 0.65 nor a percentage such as 65%")
    }
  }

  private static func missingUnit(_ text: some StringProtocol, _ number: TypedNumber) -> TypedValueError {
    let other: String = abs(number.double) <= 1 ? " or \(number.plain(shiftedBy: 2))%" : ""
    return TypedValueError(text, "has no unit; write \(number.plain())%\(other)", isAmbiguous: true)
  }
}
