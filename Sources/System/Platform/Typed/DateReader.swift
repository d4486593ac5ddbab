// The grammar behind `TypedTime`: a date, then optionally a time of day and a zone.

import Primitives

struct DateReader {
  private enum Token: Equatable {
    case number(value: Int, digits: Int)
    /// In upper case.
    case word(String)
    case symbol(UInt8)
  }

  private static let months: [String] = [
    "JANUARY", "FEBRUARY", "MARCH", "APRIL", "MAY", "JUNE", "JULY", "AUGUST", "SEPTEMBER", "OCTOBER", "NOVEMBER",
    "DECEMBER",
  ]
  private static let weekdays: [String] = [
    "MONDAY", "TUESDAY", "WEDNESDAY", "THURSDAY", "FRIDAY", "SATURDAY", "SUNDAY",
  ]

  private let text: String
  private var tokens: ArraySlice<Token>
  private var evidence: DateOrder = .unknown

  init(_ text: String) {
    self.text = text
    tokens = Self.tokens(of: text)[...]
  }

  mutating func read(order: DateOrder) throws(TypedValueError) -> (Timestamp, hasTimeOfDay: Bool, DateOrder) {
    if case .word(let word)? = tokens.first, Self.place(of: word, in: Self.weekdays) != nil {
      tokens.removeFirst()
      skip(",")
    }
    moveTrailingYear()
    let date: CivilDate = try readDate(order: order)
    skip(",")
    let clock: Int64? = try readClock()
    let offset: Int64 = try readZone()
    // In "2026-03-27-08:00" what looks like an offset is more likely a time of day.
    guard tokens.isEmpty, clock != nil || offset == 0 else { throw malformed }
    guard (1678...2261).contains(date.year),
      let time: Timestamp = Int64(date.daysSince1970).multiplied(by: Duration64.day)?.adding((clock ?? 0) - offset)
    else { throw TypedValueError(text, "is outside the years 1678 to 2261") }
    return (time, clock != nil, evidence)
  }

  private var malformed: TypedValueError {
    TypedValueError(text, "is not a date or time such as 2026-03-27, 27MAR26 or 2026-03-27T08:00:00Z")
  }

  private static func tokens(of text: String) -> [Token] {
    var tokens: [Token] = []
    var rest: ArraySlice<UInt8> = text.uppercased().unicodeScalars.map {
      $0.properties.isWhitespace ? 0x20 : UInt8(clamping: $0.value)
    }[...]
    while let byte: UInt8 = rest.first {
      var run: ArraySlice<UInt8> = rest.prefix(1)
      if byte.isASCIIDigit {
        run = rest.prefix(while: \.isASCIIDigit)
        // Only a fraction of a second can be longer than 14 digits, and it is cut to nine.
        let kept: ArraySlice<UInt8> = run.prefix(15)
        tokens.append(.number(value: kept.reduce(0) { $0 * 10 + Int($1 - 0x30) }, digits: kept.count))
      } else if byte.isASCIILetter {
        run = rest.prefix(while: \.isASCIILetter)
        tokens.append(.word(String(decoding: run, as: UTF8.self)))
      } else if byte != 0x20 {
        tokens.append(.symbol(byte))
      }
      rest = rest[run.endIndex...]
    }
    return tokens
  }

  /// A name may be shortened to three letters or more.
  private static func place(of word: String, in names: [String]) -> Int? {
    word.count < 3 ? nil : names.firstIndex { $0.hasPrefix(word) }
  }

  /// date(1) writes the year last: "Mar 27 08:00:00 UTC 2026".
  private mutating func moveTrailingYear() {
    guard case .word? = tokens.first, tokens.dropFirst(3).first == .symbol(0x3a),
      case .number(_, digits: 4)? = tokens.last
    else { return }
    let year: Token = tokens.removeLast()
    tokens.insert(year, at: tokens.startIndex + 2)
  }

  // MARK: Date

  private mutating func readDate(order: DateOrder) throws(TypedValueError) -> CivilDate {
    if let month: Int = month() {
      skip("-/.")
      let day: Int = try number(1...2)
      skipOrdinalSuffix()
      skip("-/,")
      return try date(try year(), month, day)
    }
    guard case .number(let first, let digits)? = tokens.popFirst() else { throw malformed }
    if digits == 8 { return try date(first / 10_000, first / 100 % 100, first % 100) }
    if digits == 14 {
      tokens.insert(contentsOf: [.word("T"), .number(value: first % 1_000_000, digits: 6)], at: tokens.startIndex)
      return try date(first / 10_000_000_000, first / 100_000_000 % 100, first / 1_000_000 % 100)
    }
    guard digits == 4 || digits <= 2 else { throw malformed }
    skipOrdinalSuffix()
    let separator: UInt8? = skip("-/.")
    if let month: Int = month() {
      skip("-/.,")
      return digits == 4 ? try date(first, month, try number(1...2)) : try date(try year(), month, first)
    }
    let second: Int = try number(1...2)
    guard separator != nil, skip("-/.") == separator else { throw malformed }
    if digits == 4 { return try date(first, second, try number(1...2)) }
    // No convention puts the month first between dots.
    return try numericDate(first, second, mayBeYear: digits == 2, order: separator == 0x2e ? .dayFirst : order)
  }

  /// The rest of a date that starts with two short numbers.
  private mutating func numericDate(
    _ first: Int, _ second: Int, mayBeYear: Bool, order: DateOrder
  ) throws(TypedValueError) -> CivilDate {
    guard case .number(let last, let digits)? = tokens.first else { throw malformed }
    let year: Int = try year()
    if order != .unknown { return order == .dayFirst ? try date(year, second, first) : try date(year, first, second) }
    let dayFirst: CivilDate? = CivilDate(year: year, month: second, day: first)
    let monthFirst: CivilDate? = CivilDate(year: year, month: first, day: second)
    let yearFirst: CivilDate? = mayBeYear && digits == 2 ? CivilDate(year: 2000 + first, month: second, day: last) : nil
    let readings: Set<CivilDate> = Set([dayFirst, monthFirst, yearFirst].compactMap { $0 })
    guard let only: CivilDate = readings.first else { throw TypedValueError(text, "is not a day of the calendar") }
    guard readings.count == 1 else {
      let dates: [String] = readings.map { "\($0.year)-\(Self.padded($0.month))-\(Self.padded($0.day))" }.sorted()
      let parts: String = yearFirst == nil ? "day and month" : "day, month and year"
      throw TypedValueError(
        text, "is ambiguous: the order of \(parts) is unknown; write \(dates.joined(separator: " or "))",
        isAmbiguous: true)
    }
    if (dayFirst == nil) != (monthFirst == nil) { evidence = dayFirst == nil ? .monthFirst : .dayFirst }
    return only
  }

  private static func padded(_ value: Int) -> String { value < 10 ? "0\(value)" : "\(value)" }

  private func date(_ year: Int, _ month: Int, _ day: Int) throws(TypedValueError) -> CivilDate {
    guard let date: CivilDate = CivilDate(year: year, month: month, day: day) else {
      throw TypedValueError(text, "is not a day of the calendar")
    }
    return date
  }

  private mutating func month() -> Int? {
    guard case .word(let word)? = tokens.first, let place: Int = Self.place(of: word, in: Self.months) else {
      return nil
    }
    tokens.removeFirst()
    return place + 1
  }

  /// Two digits are a year of this century.
  private mutating func year() throws(TypedValueError) -> Int {
    guard case .number(let value, let digits)? = tokens.popFirst(), digits == 2 || digits == 4 else { throw malformed }
    // In "27 Mar 08:00" the number is the hour.
    guard digits == 4 || tokens.first != .symbol(0x3a) else { throw TypedValueError(text, "has no year") }
    return digits == 2 ? 2000 + value : value
  }

  private mutating func skipOrdinalSuffix() { skip(words: ["ST", "ND", "RD", "TH"]) }

  // MARK: Time of day

  /// Nanoseconds since midnight, or nil if there is no time of day.
  private mutating func readClock() throws(TypedValueError) -> Int64? {
    let isMarked: Bool = skip(words: ["T", "AT"]) != nil
    guard case .number(let value, let digits)? = tokens.first else {
      if isMarked { throw malformed }
      return nil
    }
    tokens.removeFirst()
    var (hour, minute, second): (Int, Int, Int) = (value, 0, 0)
    var (hasMinutes, hasSeconds): (Bool, Bool) = (digits > 2, digits == 6)
    switch digits {
    case 6: (hour, minute, second) = (value / 10_000, value / 100 % 100, value % 100)
    case 4 where isMarked: (hour, minute) = (value / 100, value % 100)
    case 1, 2:
      hasMinutes = skip(":") != nil
      if hasMinutes { minute = try number(2...2) }
      hasSeconds = hasMinutes && skip(":") != nil
      if hasSeconds { second = try number(2...2) }
    default: throw malformed
    }
    let fraction: Int = hasSeconds && skip(".,") != nil ? try nanoseconds() : 0
    if let half: String = skip(words: ["AM", "PM"]) {
      guard (1...12).contains(hour) else { throw TypedValueError(text, "has no valid time of day") }
      hour = hour % 12 + (half == "PM" ? 12 : 0)
    } else if !isMarked && !hasMinutes {
      throw malformed
    }
    guard hour < 24, minute < 60, second < 60 else { throw TypedValueError(text, "has no valid time of day") }
    return Int64(hour * 3600 + minute * 60 + second) * Duration64.second + Int64(fraction)
  }

  private mutating func nanoseconds() throws(TypedValueError) -> Int {
    guard case .number(var value, let digits)? = tokens.popFirst() else { throw malformed }
    for _ in 0..<abs(9 - digits) { value = digits < 9 ? value * 10 : value / 10 }
    return value
  }

  /// Nanoseconds east of UTC.
  private mutating func readZone() throws(TypedValueError) -> Int64 {
    skip(words: ["Z", "UTC", "GMT", "UT"])
    if case .word(let name)? = tokens.first, (3...5).contains(name.count), name.hasSuffix("T") {
      throw TypedValueError(text, "names the time zone \(name); write UTC or an offset such as +01:00")
    }
    guard let sign: UInt8 = skip("+-") else { return 0 }
    guard case .number(let value, let digits)? = tokens.popFirst(), digits <= 2 || digits == 4 else { throw malformed }
    var (hours, minutes): (Int, Int) = digits == 4 ? (value / 100, value % 100) : (value, 0)
    if digits <= 2, skip(":") != nil { minutes = try number(2...2) }
    guard hours < 24, minutes < 60 else { throw malformed }
    if hours == 0 && minutes == 0 { skip(words: ["UTC", "GMT"]) }
    if sign == 0x2d { (hours, minutes) = (-hours, -minutes) }
    return Int64(hours) * Duration64.hour + Int64(minutes) * Duration64.minute
  }

  // MARK: Tokens

  private mutating func number(_ digits: ClosedRange<Int>) throws(TypedValueError) -> Int {
    guard case .number(let value, let count)? = tokens.popFirst(), digits.contains(count) else { throw malformed }
    return value
  }

  /// Takes the next token if it is one of `symbols`.
  @discardableResult private mutating func skip(_ symbols: String) -> UInt8? {
    guard case .symbol(let byte)? = tokens.first, symbols.utf8.contains(byte) else { return nil }
    tokens.removeFirst()
    return byte
  }

  @discardableResult private mutating func skip(words: [String]) -> String? {
    guard case .word(let word)? = tokens.first, words.contains(word) else { return nil }
    tokens.removeFirst()
    return word
  }
}
