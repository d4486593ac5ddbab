// One line of a price feeder: `{"underlying","price","time"}`, or `{"underlying","expiry","forward","volatilities","time"}`
// for the surface of an expiry. `sources` and `surfaceTime` are advisory, so no value of theirs gets a line refused.

public import APIModel
public import Clearing
import Platform
public import Primitives

/// Why a line was not taken.
public struct ObservationRefusal: Error, Equatable, Sendable {
  public var verdict: ObservationVerdict
  public var message: String

  public init(_ verdict: ObservationVerdict, _ message: String) {
    self.verdict = verdict
    self.message = message
  }
}

/// A feeder's price with the real time at which it was true.
public struct TimedQuote: Equatable, Sendable {
  /// `expiry` 0: the index.
  public var feed: FeedKey
  /// Index or forward.
  public var price: Price
  /// Empty for the index.
  public var volatilities: [Int64]
  public var time: Timestamp
  /// The venues that the feeder names for the index, or the option venues that it has live. Nil if it does not tell.
  public var sources: [String]?
  /// When the feeder asked for the newest option chain behind a surface. Nil if it does not tell.
  public var surfaceTime: Timestamp?

  public init(
    feed: FeedKey, price: Price, volatilities: [Int64], time: Timestamp, sources: [String]? = nil,
    surfaceTime: Timestamp? = nil
  ) {
    self.feed = feed
    self.price = price
    self.volatilities = volatilities
    self.time = time
    self.sources = sources
    self.surfaceTime = surfaceTime
  }
}

public enum ObservationLine {
  /// Longest line, in bytes.
  public static let bytesMax = 4096

  public static func parse(_ bytes: [UInt8], underlyings: [UnderlyingTerms]) throws(ObservationRefusal) -> TimedQuote {
    guard bytes.count <= bytesMax else { throw malformed("the line is longer than \(bytesMax) bytes") }
    let line: Fields = try Fields(bytes)
    guard let symbol = line["underlying"]?.string else { throw malformed("underlying is missing or not a string") }
    guard let subject = PriceSubject(symbol, underlyings: underlyings) else {
      throw .init(.unlisted, "underlying \"\(printable(String(symbol.prefix(16))))\" is not listed")
    }
    guard let time = line["time"].flatMap(instant) else {
      throw malformed("time is missing, or neither ISO 8601 nor a number of seconds or milliseconds since 1970")
    }
    if line.isSurface { return try surface(line, subject, time) }
    // Other keys are the feeder's own, but a forward must not pass for the index because of a misspelling.
    for key in line.members.keys.sorted() where line[key] != nil {
      let isList: Bool = line[key]?.array != nil
      if let meant = isList ? TypedName.closest(to: key, in: surfaceKeys) : TypedName.match(key, in: surfaceKeys) {
        throw malformed("unknown key \"\(printable(String(key.prefix(40))))\"; did you mean \(meant)?")
      }
    }
    return TimedQuote(
      feed: FeedKey(subject.underlying), price: try positive(line["price"], "price", parse: subject.price),
      volatilities: [], time: time, sources: line.sources)
  }

  /// The keys whose values `parse` does not read.
  public static func unusedKeys(in bytes: [UInt8]) -> [String] {
    guard let line = try? Fields(bytes) else { return [] }
    var used = ["underlying", "time"] + (line.isSurface ? surfaceKeys : ["price"])
    if line.sources != nil { used.append("sources") }
    if line.surfaceTime != nil { used.append("surfaceTime") }
    return line.members.keys.filter { line[$0] != nil && !used.contains($0) }.sorted()
  }

  private static let surfaceKeys: [String] = ["expiry", "forward", "volatilities"]

  /// The members of a line. Null counts as absent.
  private struct Fields {
    let members: [String: JSONValue]

    init(_ bytes: [UInt8]) throws(ObservationRefusal) {
      // Of a UTF-16 file only the first line has the byte order mark. Split at the byte 0x0a, the others begin with a
      // zero and read as big-endian, whichever order the file has.
      let mark: [UInt8] = bytes.first == 0 ? [0xfe, 0xff] : []
      let value: JSONValue
      do {
        value = try JSONText.read(JSONValue.self, mark + bytes)
      } catch {
        let place: String = error.position.map { "column \($0.column): " } ?? ""
        throw malformed("not a JSON object on one line: \(place)\(error.reason)")
      }
      guard let members = value.object else { throw malformed("not a JSON object") }
      self.members = members
    }

    subscript(name: String) -> JSONValue? { members[name] == .null ? nil : members[name] }

    var isSurface: Bool { surfaceKeys.contains { self[$0] != nil } }

    /// A surface can outlive its venues, but an index cannot. So an empty list means something only for a surface.
    var sources: [String]? {
      guard let names = self["sources"]?.string.flatMap(SourceNames.parse) else { return nil }
      return isSurface || !names.isEmpty ? names : nil
    }

    var surfaceTime: Timestamp? { isSurface ? self["surfaceTime"].flatMap(instant) : nil }
  }

  private static func surface(
    _ line: Fields, _ subject: PriceSubject, _ time: Timestamp
  ) throws(ObservationRefusal) -> TimedQuote {
    guard let expiry = line["expiry"].flatMap(expiry), expiry > 0 else {
      throw malformed("expiry is missing or not ISO 8601")
    }
    guard let list = line["volatilities"]?.array, list.count == SurfaceQuote.pillars.count else {
      throw malformed("volatilities must be a list of \(SurfaceQuote.pillars.count) numbers")
    }
    return TimedQuote(
      feed: FeedKey(subject.underlying, expiry), price: try positive(line["forward"], "forward", parse: subject.price),
      volatilities: try volatilities(list),
      time: time, sources: line.sources, surfaceTime: line.surfaceTime)
  }

  private static func malformed(_ message: String) -> ObservationRefusal { .init(.malformed, message) }

  /// Fractions, or strings with a percent sign. One wing may well exceed 500 %, but if most of a surface does, its feeder
  /// has left the sign out.
  private static func volatilities(_ list: [JSONValue]) throws(ObservationRefusal) -> [Int64] {
    var values: [Int64] = []
    for entry in list {
      values.append(
        try positive(entry, "volatility") { (text) throws(TypedValueError) in
          try TypedDecimal.fraction(text, scale: 6, rounding: .nearest)
        })
    }
    let suspects: [JSONValue] = zip(list, values).filter { $1 >= 5_000_000 && $0.string?.contains("%") != true }.map(
      \.0)
    guard suspects.count <= list.count / 2 else {
      let example: String = printable(String((suspects[0].decimalText ?? "").prefix(40)))
      throw .init(.wild, "volatilities such as \(example) look like percentages; write 0.65 or \"65%\" for 65 %")
    }
    return values
  }

  /// Feeders compute with floating point, so `parse` rounds to six places.
  private static func positive(
    _ value: JSONValue?, _ name: String, parse: (String) throws(TypedValueError) -> Int64
  ) throws(ObservationRefusal) -> Int64 {
    guard let text = value?.decimalText else { throw malformed("\(name) is missing or not a decimal number") }
    let parsed: Int64
    do {
      parsed = try parse(text)
    } catch {
      throw malformed("\(name) \(error)")
    }
    guard parsed > 0 else {
      throw malformed("\(name) \"\(printable(String(text.prefix(40))))\" is not positive at six decimals")
    }
    return parsed
  }

  /// A date alone means 08:00 UTC, as in an instrument's name.
  private static func expiry(_ value: JSONValue) -> Timestamp? {
    guard let typed = value.decimalText.flatMap({ try? TypedTime($0) }) else { return nil }
    return typed.hasTimeOfDay ? typed.time : typed.time.adding(8 * Duration64.hour)
  }

  /// A date with a time of day, or the time since 1970, whose size gives the unit: below 1e11 seconds, below 1e14
  /// milliseconds, below 1e17 microseconds, else nanoseconds.
  private static func instant(_ value: JSONValue) -> Timestamp? {
    guard let number = value.number else {
      return value.string.flatMap { try? TypedTime($0) }.flatMap { $0.hasTimeOfDay ? $0.time : nil }
    }
    guard number.double >= 1 else { return nil }
    return number.rounded(scale: 3 * [1e11, 1e14, 1e17].count { number.double < $0 })
  }
}
