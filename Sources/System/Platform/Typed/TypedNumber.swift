// The syntax of a decimal number. `TypedDecimal` gives it a meaning: an amount, a quantity or a fraction.

/// The character between the whole part of a number and its decimals.
public enum DecimalMark: Sendable {
  case point
  case comma
  /// A lone point is a decimal point. A lone comma is a decimal comma, unless it could also group thousands (`2,500`).
  case unknown
}

/// An exact decimal number with the unit written beside it: `.5`, `5.`, `+5`, `1e3`, `1_000`, `1,234.5`, `$20`, `65 %`.
public struct TypedNumber: Sendable {
  public enum Rounding: Sendable {
    /// Refuse a number with more decimals than the scale.
    case exact
    /// Halves round away from zero.
    case nearest
  }

  /// Longer texts are refused unread.
  public static let maxLength: Int = 400

  /// In lower case; `$` is "usd". Empty if there is none.
  public private(set) var unit: String = ""
  /// The decimal mark that the text proves by itself. `2,500` and `2.500` prove none.
  public private(set) var evidence: DecimalMark = .unknown
  public private(set) var isNegative: Bool = false

  private let text: String
  /// The value is `digits` x 10^`exponent`.
  private var digits: UInt128 = 0
  private var exponent: Int = 0
  /// Digits other than zero followed the 36 that `digits` holds.
  private var isTruncated: Bool = false

  public init(_ text: some StringProtocol, mark: DecimalMark = .unknown) throws(TypedValueError) {
    self.text = String(text)
    guard self.text.utf8.count <= Self.maxLength else { throw refusal("is too long to be a number") }
    var rest: ArraySlice<UInt8> = Self.ascii(self.text)[...]
    readPrefix(&rest)
    var mantissa: ArraySlice<UInt8> = rest.prefix { $0.isASCIIDigit || Self.isSeparator($0) }
    while mantissa.last == 0x20 { mantissa.removeLast() }
    rest = rest[mantissa.endIndex...]
    try readMantissa(mantissa, mark: mark)
    readExponent(&rest)
    try readUnit(rest)
  }

  /// The value x 10^`scale`, whatever the unit.
  public func scaled(by scale: Int, rounding: Rounding = .exact) throws(TypedValueError) -> Int64 {
    guard digits != 0 else { return 0 }
    let shift: Int = exponent + scale
    var magnitude: UInt128 = digits
    var isExact: Bool = !isTruncated
    if shift >= 0 {
      guard shift <= 18, digits <= UInt128(Int64.max) else { throw refusal("is too large") }
      magnitude *= Self.power(shift)
    } else {
      let divisor: UInt128 = Self.power(min(-shift, 38))
      let remainder: UInt128 = digits % divisor
      magnitude = digits / divisor + (remainder >= divisor / 2 ? 1 : 0)
      isExact = isExact && remainder == 0
    }
    guard let value: Int64 = Int64(exactly: magnitude) else { throw refusal("is too large") }
    guard isExact || rounding == .nearest else {
      throw refusal(scale > 0 ? "has more than \(scale) decimals" : "is not a whole number")
    }
    return isNegative ? -value : value
  }

  /// The nearest binary value, whatever the unit. Infinite if the exponent is too large.
  public var double: Double { Double("\(isNegative ? "-" : "")\(digits)e\(exponent)") ?? .nan }

  /// The value x 10^`places` as a plain decimal, for messages.
  public func plain(shiftedBy places: Int = 0) -> String {
    let sign: String = isNegative ? "-" : ""
    let shift: Int = exponent + places
    guard digits != 0 else { return "0" }
    guard abs(shift) <= 40 else { return "\(sign)\(digits)e\(shift)" }
    guard shift < 0 else { return sign + String(digits) + String(repeating: "0", count: shift) }
    let padded: String = String(repeating: "0", count: max(0, 1 - shift - String(digits).count)) + String(digits)
    return sign + HumanText.decimal("\(padded.dropLast(-shift)).\(padded.suffix(-shift))")
  }

  func refusal(_ reason: String) -> TypedValueError { TypedValueError(text, reason) }

  private static func power(_ exponent: Int) -> UInt128 {
    var result: UInt128 = 1
    for _ in 0..<exponent { result *= 10 }
    return result
  }

  private static func isSeparator(_ byte: UInt8) -> Bool {
    byte == 0x2e || byte == 0x2c || byte == 0x5f || byte == 0x27 || byte == 0x20
  }

  /// Typographic spaces, minus signs and apostrophes become ASCII; any other character outside ASCII becomes 0xff.
  private static func ascii(_ text: String) -> [UInt8] {
    let bytes: [UInt8] = Array(text.utf8)
    guard bytes.contains(where: { $0 >= 0x80 || $0 < 0x20 }) else { return bytes }
    return text.unicodeScalars.map { (scalar: Unicode.Scalar) -> UInt8 in
      switch scalar.value {
      case 0x2212: 0x2d
      case 0x2019: 0x27
      case _ where scalar.properties.isWhitespace: 0x20
      case ..<0x80: UInt8(scalar.value)
      default: 0xff
      }
    }
  }

  /// A sign and a dollar sign, in either order.
  private mutating func readPrefix(_ rest: inout ArraySlice<UInt8>) {
    var hasSign: Bool = false
    while let byte: UInt8 = rest.first {
      switch byte {
      case 0x20: break
      case 0x24 where unit.isEmpty: unit = "usd"
      case 0x2b where !hasSign, 0x2d where !hasSign: (hasSign, isNegative) = (true, byte == 0x2d)
      default: return
      }
      rest.removeFirst()
    }
  }

  private mutating func readMantissa(_ mantissa: ArraySlice<UInt8>, mark: DecimalMark) throws(TypedValueError) {
    guard mantissa.contains(where: \.isASCIIDigit) else { throw refusal("is not a number") }
    let point: Int? = try decimalPlace(in: mantissa, mark: mark)
    let whole: ArraySlice<UInt8> = mantissa[..<(point ?? mantissa.endIndex)]
    let decimals: ArraySlice<UInt8> = point.map { mantissa[($0 + 1)...] } ?? []
    guard Self.isGrouped(whole), decimals.allSatisfy({ $0.isASCIIDigit || $0 == 0x5f }) else {
      throw refusal("is not a number: its separators do not group thousands")
    }
    for byte in whole where byte.isASCIIDigit { append(byte) }
    for byte in decimals where byte.isASCIIDigit {
      append(byte)
      exponent -= 1
    }
  }

  private mutating func append(_ digit: UInt8) {
    if digits < 100_000_000_000_000_000_000_000_000_000_000_000 {
      digits = digits * 10 + UInt128(digit - 0x30)
    } else {
      exponent += 1
      isTruncated = isTruncated || digit != 0x30
    }
  }

  /// The index of the decimal mark, or nil for a whole number.
  private mutating func decimalPlace(in mantissa: ArraySlice<UInt8>, mark: DecimalMark) throws(TypedValueError) -> Int?
  {
    guard let last: Int = mantissa.lastIndex(where: { $0 == 0x2e || $0 == 0x2c }) else { return nil }
    let (written, other): (DecimalMark, DecimalMark) = mantissa[last] == 0x2e ? (.point, .comma) : (.comma, .point)
    let (before, after): (ArraySlice<UInt8>, ArraySlice<UInt8>) = (mantissa[..<last], mantissa[(last + 1)...])
    if before.contains(mantissa[last]) {
      evidence = other
    } else if after.count != 3 || !(1...3).contains(before.count) || before.first == 0x30 {
      evidence = written
    } else if mark == .unknown && written == .comma {
      let (left, right): (String, String) =
        (String(decoding: before, as: UTF8.self), String(decoding: after, as: UTF8.self))
      throw TypedValueError(
        text,
        "is ambiguous: the comma may group thousands or mark decimals; "
          + "write \(left)\(right) or \(HumanText.decimal("\(left).\(right)"))", isAmbiguous: true)
    } else {
      return mark == other ? nil : last
    }
    guard mark == .unknown || mark == evidence else {
      throw refusal("is not a number with a decimal \(mark == .point ? "point" : "comma")")
    }
    guard written == .point || !after.isEmpty else { throw refusal("is not a number: it ends in a comma") }
    return evidence == written ? last : nil
  }

  /// Digits alone, or groups of three with one kind of separator between them.
  private static func isGrouped(_ whole: ArraySlice<UInt8>) -> Bool {
    guard let separator: UInt8 = whole.first(where: { !$0.isASCIIDigit }) else { return true }
    let groups: [ArraySlice<UInt8>] = whole.split(separator: separator, omittingEmptySubsequences: false)
    return (1...3).contains(groups[0].count) && whole.first != 0x30 && groups.dropFirst().allSatisfy { $0.count == 3 }
      && groups.joined().allSatisfy(\.isASCIIDigit)
  }

  private mutating func readExponent(_ rest: inout ArraySlice<UInt8>) {
    guard rest.first == 0x65 || rest.first == 0x45 else { return }
    let sign: UInt8? = rest.dropFirst().first
    let number: ArraySlice<UInt8> = rest.dropFirst(sign == 0x2b || sign == 0x2d ? 2 : 1).prefix(while: \.isASCIIDigit)
    guard !number.isEmpty else { return }
    let value: Int = number.reduce(0) { min($0 * 10 + Int($1 - 0x30), 100_000) }
    exponent += sign == 0x2d ? -value : value
    rest = rest[number.endIndex...]
  }

  private mutating func readUnit(_ rest: ArraySlice<UInt8>) throws(TypedValueError) {
    let words: [ArraySlice<UInt8>] = rest.split(separator: 0x20)
    guard let word: ArraySlice<UInt8> = words.first else { return }
    let name: String = word == [0x24] ? "usd" : String(decoding: word, as: UTF8.self).lowercased()
    guard words.count == 1, name == "%" || name.utf8.allSatisfy(\.isASCIILetter), unit.isEmpty || name == unit else {
      throw refusal("is not a number")
    }
    unit = name
  }
}
