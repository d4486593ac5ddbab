import APIModel
import Clearing
import Platform
import Primitives
import Testing

private func refusal<Value>(_ read: () throws -> Value) -> TypedValueError? {
  do {
    Issue.record("read as \(try read())")
    return nil
  } catch {
    return error as? TypedValueError
  }
}

@Suite struct TypedValueTests {
  @Test(arguments: [
    (".5", "0.5"), ("5.", "5"), ("+5", "5"), ("1e3", "1000"), ("1.5E-3", "0.0015"), ("1_000", "1000"), ("007", "7"),
    ("2.500", "2.5"), ("2,5", "2.5"), ("0,500", "0.5"), ("1234,567", "1234.567"), ("2,500.50", "2500.5"),
    ("2.500,50", "2500.5"), ("1,000,000", "1000000"), ("1.000.000", "1000000"), ("1 000,5", "1000.5"),
    ("1\u{a0}000", "1000"), ("1'000.25", "1000.25"), ("$2500", "2500"), ("-$5", "-5"), ("$-5", "-5"),
    ("\u{2212}5", "-5"), (" 2500 usd ", "2500"), ("2500$", "2500"), ("2.5k", "2500"), ("0e999999", "0"),
    ("1.0000000000000000000000000000000000000000000000", "1"), ("9223372036854.775807", "9223372036854.775807"),
  ]) func amounts(typed: String, plain: String) throws {
    #expect(try TypedDecimal.money(typed) == Decimal.parse(plain, scale: 6))
  }

  @Test(arguments: [
    ("2,500", "write 2500 or 2.5"), ("$100,000", "comma"), ("", "not a number"), (".", "not a number"),
    ("nan", "not a number"), ("--5", "not a number"), ("0x10", "not a number"), ("1,00,000", "group thousands"),
    ("1 2", "group thousands"), ("1.2.3", "group thousands"), ("5,", "comma"), ("0.025 BTC", "not in USD"),
    ("5%", "not in USD"), ("1e", "not in USD"), ("0.0000001", "more than 6 decimals"), ("1e-99999", "decimals"),
    ("1e99999999999999999999", "too large"), ("9223372036854.775808", "too large"), ("\u{ff15}", "not a number"),
    ("1.0000000000000000000000000000000000000000000001", "decimals"),
  ]) func amountsRefused(typed: String, reason: String) {
    #expect(refusal { try TypedDecimal.money(typed) }?.reason.contains(reason) == true)
  }

  @Test func aKnownDecimalMarkSettlesTheComma() throws {
    #expect(try TypedDecimal.parse("2,500", scale: 1, mark: .point) == 25_000)
    #expect(try TypedDecimal.parse("2,500", scale: 1, mark: .comma) == 25)
    #expect(try TypedDecimal.parse("2.500", scale: 1, mark: .comma) == 25_000)
    #expect(refusal { try TypedDecimal.parse("2,5", scale: 1, mark: .point) } != nil)
    #expect(refusal { try TypedDecimal.parse("0.25", scale: 2, mark: .comma) } != nil)
    #expect(
      try ["2.500", "2.50", "2,50", "1,000,000", "7"].map { try TypedNumber($0).evidence }
        == [.unknown, .point, .comma, .point, .unknown])
  }

  @Test func roundsOnlyOnRequest() throws {
    #expect(try TypedDecimal.money("88123.45000000001", rounding: .nearest) == 88_123_450_000)
    #expect(try TypedDecimal.money("-0.0000005", rounding: .nearest) == -1)
    #expect(try TypedDecimal.money("4e-300", rounding: .nearest) == 0)
    #expect(try TypedNumber("1,234.5e-2").double == 12.345)
  }

  @Test(arguments: [
    ("0.65", 650_000), ("65%", 650_000), ("65 %", 650_000), (".655", 655_000), ("65,5%", 655_000), ("3.9", 3_900_000),
    ("1500%", 15_000_000), ("6500bp", 650_000), ("650000ppm", 650_000),
  ]) func volatilities(typed: String, millionths: Int) throws {
    #expect(try TypedDecimal.volatility(typed) == Int64(millionths))
  }

  @Test func aPercentageWithoutItsSignIsRefused() throws {
    #expect(refusal { try TypedDecimal.volatility("15") }?.reason.contains("write 0.15 or 15%") == true)
    #expect(refusal { try TypedDecimal.volatility("5") }?.reason.contains("500%") == true)
    #expect(refusal { try TypedDecimal.volatility("$1") } != nil)
    #expect(refusal { try TypedDecimal.percentage("0.1", scale: 6) }?.reason.contains("0.1% or 10%") == true)
    #expect(try TypedDecimal.percentage("0", scale: 6) == 0)
  }

  @Test(arguments: [
    "2026-03-27T08:00:00Z", "2026-03-27 08:00", "2026-03-27t08:00z", "2026-03-27T08:00:00+0000",
    "2026-03-27 08:00:00 UTC", "2026-03-27 08:00:00 +0000 UTC", "2026-03-27 09:00:00+01", "2026-03-27 03:00 GMT-5",
    "2026-03-27T13:30:00.000+0530", "2026/3/27 8:00", "2026.03.27 08:00:00,0", "20260327T080000Z", "20260327080000",
    "27MAR26T08", "27 March 2026 8am", "March 27th, 2026 at 8:00 AM", "27-Mar-26 08:00", "3/27/2026 8:00:00\u{202f}AM",
    "3/27/26 8:00", "27/03/2026 08:00", "27.03.2026, 08:00", "Fri, 27 Mar 2026 08:00:00 GMT",
    "Fri Mar 27 08:00:00 UTC 2026", "1774598400", "1774598400.0", "1774598400000", "1774598400000000",
    "1774598400000000000", "1.774598400e9", " 2026-03-27T08:00:00Z ",
  ]) func times(typed: String) throws {
    let time = try TypedTime(typed)
    #expect(ISO8601.format(time.time) == "2026-03-27T08:00:00Z")
    #expect(time.hasTimeOfDay && time.end == time.time)
  }

  @Test(arguments: ["2026-10-02", "2oct26", "02OCT2026", "20261002", "Oct 2, 2026", "2.10.2026", "2026-Oct-2"])
  func aDateCoversItsDay(typed: String) throws {
    let day = try TypedTime(typed)
    #expect(ISO8601.format(day.time) == "2026-10-02T00:00:00Z")
    #expect(ISO8601.format(day.end) == "2026-10-02T23:59:59.999999999Z")
    #expect(day.contains(day.time + 8 * Duration64.hour) && !day.contains(day.time + Duration64.day))
  }

  @Test(arguments: [
    ("03/04/2026", "2026-03-04 or 2026-04-03"), ("26-03-27", "2026-03-27 or 2027-03-26"), ("2026-02-30", "calendar"),
    ("2026-03-27 25:00", "time of day"), ("2026-03-27 08:00 EST", "EST"), ("1.7746E+12", "lost digits"),
    ("27 Mar 08:00", "no year"), ("9999-01-01", "outside"), ("46108", "not a date"), ("", "not a date"),
    ("2026-03-27-08:00", "not a date"), ("2026-03-27 8", "not a date"), ("9999999999999", "too large"),
  ]) func timesRefused(typed: String, reason: String) {
    #expect(refusal { try TypedTime(typed) }?.reason.contains(reason) == true)
  }

  @Test func aKnownOrderSettlesTheDate() throws {
    #expect(try TypedTime("03/04/2026", order: .dayFirst).time == TypedTime("2026-04-03").time)
    #expect(try TypedTime("03/04/2026", order: .monthFirst).time == TypedTime("2026-03-04").time)
    #expect(
      try ["27/03/2026", "03/27/2026", "04/04/2026"].map { try TypedTime($0).evidence }
        == [.dayFirst, .monthFirst, .unknown])
    #expect(
      try TypedTime("1/2/2026 12:05:01.25 am", order: .monthFirst).time == ISO8601.parse("2026-01-02T00:05:01.25Z"))
  }

  private let underlyings = [UnderlyingTerms(symbol: "BTC"), UnderlyingTerms(symbol: "XRP")]

  @Test(arguments: [
    ("BTC-01APR26-100000-C", "BTC-1APR26-100000-C"), (" btc-1apr2026-100k-call", "BTC-1APR26-100000-C"),
    ("BTC 2026-04-01 100000.0 put", "BTC-1APR26-100000-P"), ("BTC_20261002", "BTC-2OCT26"),
    ("xrp-2oct26t14-1.25-c", "XRP-2OCT26T14-1d25-C"), ("XRP-2OCT26T08-0D5-P", "XRP-2OCT26-0d5-P"),
    ("btc-combo-07", "BTC-COMBO-7"),
  ]) func instruments(typed: String, name: String) throws {
    let id = try InstrumentName.resolve(typed, underlyings: underlyings)
    #expect(InstrumentName.format(id, underlyings: underlyings) == name)
  }

  @Test(arguments: [
    ("BCT-1APR26", "did you mean BTC-1APR26?"), ("SOL-1APR26", "BTC, XRP"), ("BTC-1APR26-100000", "such as"),
    ("BTC-1APR26-100,000-C", "comma"), ("BTC-03-04-2026", "ambiguous"), ("BTC-1APR1999", "such as"),
    ("BTC-1APR26-0-C", "strike"), ("BTC", "such as"),
  ]) func instrumentsRefused(typed: String, reason: String) {
    #expect(refusal { try InstrumentName.resolve(typed, underlyings: underlyings) }?.reason.contains(reason) == true)
  }

  @Test func words() throws {
    #expect(try InstrumentName.resolve(underlying: "xrp", underlyings: underlyings) == 1)
    #expect(TypedName.match("Post_Only", in: ["open", "postOnly"]) == "postOnly")
    #expect(TypedName.closest(to: "hatled", in: ["open", "halted"]) == "halted")
    #expect(TypedName.closest(to: "ETH", in: ["BTC"]) == nil)
  }

  @Test func randomTextNeverTrapsAndErrorsStayPrintable() {
    var random = SeededRandom(seed: 32)
    let pieces = [
      "0", "1", "9", "27", "2026", "99999999999999999999", ".", ",", "-", "+", "/", ":", " ", "e", "T", "MAR", "%", "$",
      "_", "pm", "Z", "BTC-", "-C", "h", "\u{1b}", "\u{301}",
    ]
    for _ in 0..<3_000 {
      let text = (0..<Int.random(in: 1...9, using: &random)).compactMap { _ in pieces.randomElement(using: &random) }
        .joined()
      let readers: [() throws -> Any] = [
        { try TypedDecimal.money(text) }, { try TypedDecimal.volatility(text) }, { try TypedTime(text) },
        { try TypedName.instrument(text) }, { TimeSpan.parse(text) as Any },
      ]
      for read in readers {
        do { _ = try read() } catch { #expect(!"\(error)".unicodeScalars.contains("\u{1b}")) }
      }
    }
  }
}
