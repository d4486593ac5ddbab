// A JSON number as exact decimal text.

/// A number as it was written. Two numbers are equal if they have the same value: `0.50` equals `5e-1`.
public struct JSONNumber: Sendable, Equatable, CustomStringConvertible {
  /// The number in JSON syntax, possibly with an exponent.
  public let description: String

  /// Nil unless the whole text is a JSON number within `JSONLimits.numberLength`.
  public init?(_ text: String) {
    var text: String = text
    guard text.withUTF8({ Self.scan($0, from: 0) == .valid(end: $0.count) }) else { return nil }
    description = text
  }

  /// The shortest text that reads back as the same value. Nil for infinities and NaN.
  public init?(_ value: Double) { self.init(String(value)) }

  init(scanned bytes: some Collection<UInt8>) { description = String(decoding: bytes, as: UTF8.self) }

  /// The exact value without an exponent: `1.25e3` gives "1250". A number that has none stays as written.
  public var plain: String {
    guard description.utf8.contains(where: { $0 | 0x20 == UInt8(ascii: "e") }) else { return description }
    let parts: Parts = Parts(description)
    guard !parts.digits.isEmpty else { return "0" }
    let sign: String = parts.isNegative ? "-" : ""
    let digits: String = String(decoding: parts.digits, as: UTF8.self)
    if parts.exponent >= 0 { return sign + digits + String(repeating: "0", count: parts.exponent) }
    let whole: Int = parts.digits.count + parts.exponent
    if whole <= 0 { return sign + "0." + String(repeating: "0", count: -whole) + digits }
    return "\(sign)\(digits.prefix(whole)).\(digits.dropFirst(whole))"
  }

  /// The nearest finite `Double`. For statistics and models, never for amounts.
  public var double: Double {
    min(max(Double(description) ?? 0, -.greatestFiniteMagnitude), .greatestFiniteMagnitude)
  }

  /// Nil if the value has a fraction or does not fit. `5.0` and `5e0` are 5.
  public func integer<Integer: FixedWidthInteger>(_ type: Integer.Type = Integer.self) -> Integer? {
    if let value = Integer(description) { return value }
    let parts: Parts = Parts(description)
    guard parts.exponent >= 0, parts.digits.count + parts.exponent <= 40 else { return nil }
    return parts.scaled(by: 0).flatMap { Integer(exactly: $0) }
  }

  /// The value times 10^`scale`, rounded to the nearest integer and half away from zero. Nil if it does not fit.
  public func rounded(scale: Int) -> Int64? { Parts(description).scaled(by: scale).flatMap { Int64(exactly: $0) } }

  public static func == (left: JSONNumber, right: JSONNumber) -> Bool {
    left.description == right.description || Parts(left.description) == Parts(right.description)
  }

  /// The value is `digits` x 10^`exponent`. The digits have no zero at either end, and zero has none.
  private struct Parts: Equatable {
    var isNegative: Bool = false
    var digits: [UInt8] = []
    var exponent: Int = 0

    init(_ text: String) {
      let mantissa: Substring.UTF8View = text[...].utf8.prefix { $0 | 0x20 != UInt8(ascii: "e") }
      var isFraction: Bool = false
      for byte in mantissa {
        switch byte {
        case UInt8(ascii: "-"): isNegative = true
        case UInt8(ascii: "."): isFraction = true
        default:
          if isFraction { exponent -= 1 }
          if byte != UInt8(ascii: "0") || !digits.isEmpty { digits.append(byte) }
        }
      }
      exponent += Int(text[mantissa.endIndex...].dropFirst()) ?? 0
      while digits.last == UInt8(ascii: "0") {
        digits.removeLast()
        exponent += 1
      }
      if digits.isEmpty { (isNegative, exponent) = (false, 0) }
    }

    /// Rounds half away from zero. Nil beyond 38 digits.
    func scaled(by scale: Int) -> Int128? {
      guard !digits.isEmpty else { return 0 }
      let whole: Int = digits.count + exponent + scale
      guard whole <= 38 else { return nil }
      guard whole >= 0 else { return 0 }
      var value: Int128 = 0
      for place in 0..<whole { value = value * 10 + (place < digits.count ? Int128(digits[place] - 0x30) : 0) }
      if whole < digits.count, digits[whole] >= UInt8(ascii: "5") { value += 1 }
      return isNegative ? -value : value
    }
  }
}

extension JSONNumber {
  enum Scan: Equatable {
    case valid(end: Int)
    case leadingZero
    case missingDigit
    case tooLong
  }

  /// Finds the end of the number that begins at `start` (RFC 8259, section 6).
  static func scan(_ bytes: UnsafeBufferPointer<UInt8>, from start: Int) -> Scan {
    let end: Int = min(bytes.count, start + JSONLimits.numberLength + 1)
    var place: Int = start
    func skip(_ character: Unicode.Scalar) -> Bool {
      guard place < end, bytes[place] == UInt8(ascii: character) else { return false }
      place += 1
      return true
    }
    func skipDigits() -> Int {
      let first: Int = place
      while place < end, bytes[place] &- 0x30 < 10 { place += 1 }
      return place - first
    }
    _ = skip("-")
    let whole: Int = skipDigits()
    if whole > 1, bytes[place - whole] == UInt8(ascii: "0") { return .leadingZero }
    var isComplete: Bool = whole > 0
    if isComplete, skip(".") { isComplete = skipDigits() > 0 }
    var exponent: Int = 0
    if isComplete, skip("e") || skip("E") {
      _ = skip("+") || skip("-")
      let count: Int = skipDigits()
      isComplete = count > 0
      for digit in bytes[(place - count)..<place] { exponent = min(exponent * 10 + Int(digit - 0x30), 1 << 20) }
    }
    if place - start > JSONLimits.numberLength || exponent > JSONLimits.numberLength { return .tooLong }
    return isComplete ? .valid(end: place) : .missingDigit
  }
}

extension JSONNumber: Codable {
  /// Exact with `JSONText`. Other decoders go through `Double`.
  public init(from decoder: any Decoder) throws {
    if let decoder = decoder as? JSONValueDecoder {
      self = try decoder.number()
    } else {
      self = try JSONNumber(Double(from: decoder)) ?? JSONNumber(scanned: "0".utf8)
    }
  }

  /// Writes the nearest `Double`, because `Encoder` has no way to write a number's text.
  public func encode(to encoder: any Encoder) throws { try double.encode(to: encoder) }
}
