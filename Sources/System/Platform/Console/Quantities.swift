// Sizes and durations as people write them in configuration files and options: "64GiB", "250ms".

import Primitives

/// A number of bytes with a unit: "512KiB", "64GiB", "1000B". Units are binary; there is no fraction.
public enum ByteSize {
  private static let units: [(name: String, bytes: Int64)] = [
    ("TiB", 1 << 40), ("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10), ("B", 1),
  ]

  /// Nil unless it is a whole number and a unit that fit 63 bits.
  public static func parse(_ text: String) -> Int64? {
    for unit in units where text.hasSuffix(unit.name) {
      guard let number = wholeNumber(text.dropLast(unit.name.count)) else { return nil }
      return number.multiplied(by: unit.bytes)
    }
    return nil
  }

  /// In the largest unit that divides it: `parse` gives the same number back.
  public static func format(_ bytes: Int64) -> String {
    for unit in units where bytes >= unit.bytes && bytes % unit.bytes == 0 {
      return "\(bytes / unit.bytes)\(unit.name)"
    }
    return "\(bytes)B"
  }
}

/// A span of time with a unit: "250us", "10ms", "1s", "1.5s", "30m", "2h", "7d". In nanoseconds.
public enum TimeSpan {
  private static let units: [(name: String, nanoseconds: Int64)] = [
    ("ns", 1), ("us", Duration64.microsecond), ("ms", Duration64.millisecond), ("s", Duration64.second),
    ("m", Duration64.minute), ("h", Duration64.hour), ("d", Duration64.day),
  ]

  private static let spellings: [String: [String]] = [
    "ms": ["msec", "millisecond"], "s": ["sec", "second"], "m": ["min", "minute"], "h": ["hr", "hour"], "d": ["day"],
    "us": ["microsecond"], "ns": ["nanosecond"],
  ]

  /// Numbers with units, largest unit first: "90s", "1.5 min", "1h30m". Nil if the span is negative, is not a whole
  /// number of nanoseconds or does not fit 63 bits. "1M" is refused because it may be a month.
  public static func parse(_ text: String) -> Int64? {
    guard text.utf8.count <= 80 else { return nil }
    var rest: Substring = text.trimmed
    var total: Int64 = 0
    var previous: Int64 = .max
    repeat {
      let number: Substring = rest.prefix { !$0.isLetter }
      let name: Substring = rest[number.endIndex...].prefix(while: \.isLetter)
      rest = rest[name.endIndex...]
      guard let unit: Int64 = nanoseconds(in: name), unit < previous, let part: Int64 = span(number, unit),
        let sum: Int64 = total.adding(part)
      else { return nil }
      (total, previous) = (sum, unit)
    } while !rest.isEmpty
    return total
  }

  private static func nanoseconds(in unit: Substring) -> Int64? {
    guard unit != "M" else { return nil }
    let word: String = unit.lowercased()
    return units.first { name, _ in
      name == word || spellings[name, default: []].contains { $0 == word || $0 + "s" == word }
    }?.nanoseconds
  }

  private static func span(_ text: Substring, _ unit: Int64) -> Int64? {
    guard let number: TypedNumber = try? TypedNumber(text), number.unit.isEmpty, !number.isNegative else { return nil }
    if let whole: Int64 = try? number.scaled(by: 0) { return whole.multiplied(by: unit) }
    guard let billionths: Int64 = try? number.scaled(by: 9) else { return nil }
    let product: Int128 = Int128(billionths) * Int128(unit)
    return product % 1_000_000_000 == 0 ? Int64(exactly: product / 1_000_000_000) : nil
  }

  /// In the largest unit that divides it: `parse` gives the same number back.
  public static func format(_ nanoseconds: Int64) -> String {
    for unit in units.reversed() where nanoseconds >= unit.nanoseconds && nanoseconds % unit.nanoseconds == 0 {
      return "\(nanoseconds / unit.nanoseconds)\(unit.name)"
    }
    return "\(nanoseconds)ns"
  }
}

/// Digits alone, without sign.
private func wholeNumber(_ text: Substring) -> Int64? {
  guard !text.isEmpty, text.utf8.allSatisfy({ (0x30...0x39).contains($0) }) else { return nil }
  return Int64(text)
}
