// The JSON reader: exact numbers, syntax errors, encodings, limits and the bridge to Decodable.

import Platform
import Testing

private func read<Value: Decodable>(_ text: String, as type: Value.Type = JSONValue.self) throws -> Value {
  try JSONText.read(type, strictly: Array(text.utf8))
}

private func fault<Value: Decodable>(_ text: String, as type: Value.Type = JSONValue.self) -> String {
  fault(Array(text.utf8), as: type)
}

private func fault<Value: Decodable>(_ bytes: [UInt8], as type: Value.Type = JSONValue.self) -> String {
  do {
    _ = try JSONText.read(type, strictly: bytes)
    return "accepted"
  } catch { return error.description }
}

@Suite struct JSONNumberTests {
  @Test(arguments: [
    ("0.1", "0.1"), ("9007199254740993.000001", "9007199254740993.000001"), ("1.25e3", "1250"), ("-5E-1", "-0.5"),
    ("1e-7", "0.0000001"), ("123.456e+1", "1234.56"), ("0e400", "0"), ("-0.0", "0"), ("7.0", "7"),
    ("18446744073709551616", "18446744073709551616"), ("1e21", "1000000000000000000000"),
  ]) func decimalTextIsExact(written: String, plain: String) throws {
    #expect(try read(written).decimalText == plain)
  }

  @Test(
    arguments: [
      ("100000.66666666667", 100_000_666_667), ("0.0000005", 1), ("0.00000049999999999999999999", 0),
      ("-0.0000015", -2), ("0.9999996", 1_000_000), ("1e-400", 0), ("9223372036854.775807", .max),
      ("9223372036854.7758075", nil), ("1e400", nil),
    ] as [(String, Int64?)])
  func roundsHalfAwayFromZero(text: String, value: Int64?) throws {
    #expect(try #require(JSONNumber(text)).rounded(scale: 6) == value)
  }

  @Test func wholeNumbersAreIntegersHoweverWritten() throws {
    #expect(
      try read("[1e3,5.0,-9223372036854775808,1.8446744073709551615e19]") == [1000, 5, .integer(.min), .unsigned(.max)])
    #expect(try read("9007199254740993.0", as: Int64.self) == 9_007_199_254_740_993)
    #expect(try read("1.0000000000000000001").integer == nil)
  }

  @Test func equalityIsByValue() throws {
    #expect(try read("0.50") == read("5e-1"))
    #expect(try read("0.1") != read("0.10000000000000001"))
    #expect(try read("1e400").double == .greatestFiniteMagnitude)
    #expect(JSONValue.number(.nan) == .null && JSONText.render(JSONValue.number(0.25)) == "0.25")
  }
}

@Suite struct JSONSyntaxTests {
  @Test(arguments: [
    ("{\n  \"a\": 1\n  b: 2\n}", "line 3, column 3: expected a comma or }, found \"b\""),
    ("[\r\n1\r\n2]", "line 3, column 1: expected a comma or ], found \"2\""),
    ("[\r{}\r{}]", "line 3, column 1: expected a comma or ], found \"{\""),
    ("// note\n{}", "line 1, column 1: expected a JSON value, found \"/\""),
    ("{\"é\": 1 /* x */}", "line 1, column 9: expected a comma or }, found \"/\""),
    ("{'a': 1}", "line 1, column 2: expected a key in double quotes, found \"'\""),
    ("{\"a\": “x”}", "line 1, column 7: expected a JSON value, found U+201C"),
    ("[\u{a0}1]", "line 1, column 2: expected a JSON value, found U+00A0"),
    ("[\u{1b}]", "line 1, column 2: expected a JSON value, found U+001B"),
    ("{\"a\" = 1}", "line 1, column 6: expected a colon, found \"=\""),
    ("{\"a\": }", "line 1, column 7: expected a JSON value, found \"}\""),
    ("{\"a\": 1,,}", "line 1, column 9: expected a key in double quotes, found \",\""),
    ("[,]", "line 1, column 2: expected a JSON value, found \",\""),
    ("{\"a\": 2,500}", "line 1, column 9: expected a key in double quotes, found \"5\""),
    ("[True]", "line 1, column 2: expected a JSON value, found \"T\""),
    ("[NaN]", "line 1, column 2: expected a JSON value, found \"N\""),
    ("[.5]", "line 1, column 2: expected a JSON value, found \".\""),
    ("[5.]", "line 1, column 2: this number lacks a digit"),
    ("[65%]", "line 1, column 4: expected a comma or ], found \"%\""),
    ("[007]", "line 1, column 2: a number must not have a leading zero"),
    ("[\"a\n\"]", "line 1, column 4: this string has no closing quote on its line"),
    ("[\"a\tb\"]", "line 1, column 4: the control character U+0009 must be escaped"),
    (#"["C:\data"]"#, "line 1, column 5: invalid escape"),
    (#"["\ud800"]"#, "line 1, column 3: invalid escape"),
    ("{\"a\":\n[1}", "line 2, column 3: expected a comma or ], found \"}\""),
    ("{\"a\": 1\n", "line 2, column 1: expected a comma or }, but the document ends"),
    ("{}\n{}", "line 2, column 1: expected the end of the document, found \"{\""),
    (" \n", "the document is empty"),
  ]) func errorsGivePositionAndCause(text: String, message: String) {
    #expect(fault(text) == message)
  }

  @Test func duplicateKeysAreNamed() {
    #expect(fault("[{\"p\": 1,\n \"p\": 1}]") == "line 2, column 2: duplicate key \"p\", first given on line 1")
    #expect(fault(#"{"p": 1, "\u0070": 2}"#).contains("duplicate key \"p\""))
    #expect(fault("{\"\u{e9}\": 1, \"e\u{301}\": 2}").contains("duplicate key"))
    let many = (0..<100).map { "\"k\($0)\": 0," }.joined()
    #expect(fault("{\(many) \"k7\": 1}").contains("duplicate key \"k7\""))
    #expect(fault(#"{"p": {"p": 1}, "q": {"p": "p"}, "P": 1}"#) == "accepted")
    // Even where the type would not look.
    #expect(JSONText.parse([String: Int].self, Array(#"{"p": 1, "p": 2}"#.utf8)) == nil)
  }

  @Test func messagesCannotControlATerminal() {
    #expect(!fault(#"{"\u001b[2J": 1, "\u001b[2J": 2}"#).contains("\u{1b}"))
    #expect(!fault(#""\u001b[2J""#, as: Int.self).contains("\u{1b}"))
    #expect(fault("\"\(String(repeating: "x", count: 10_000))\"", as: Int.self).count < 200)
  }

  /// Version 1 accepted them, so stored files may have them.
  @Test func trailingCommasAreAccepted() throws {
    #expect(try read("{\"a\": [1, 2, ], }") == ["a": [1, 2]])
  }

  @Test(arguments: [false, true]) func onlyAByteOrderMarkSelectsUTF16(isBigEndian: Bool) throws {
    let text = "{\"a\": \"é😀\"}\r\n"
    let marked = "\u{feff}" + text
    func bytes<Unit: FixedWidthInteger>(_ units: [Unit]) -> [UInt8] {
      units.flatMap { withUnsafeBytes(of: isBigEndian ? $0.bigEndian : $0.littleEndian) { Array($0) } }
    }
    for encoded in [Array(text.utf8), Array(marked.utf8), bytes(Array(marked.utf16))] {
      #expect(try JSONText.read(JSONValue.self, encoded) == ["a": "é😀"])
    }
    for encoded in [bytes(Array(text.utf16)), bytes(marked.unicodeScalars.map(\.value))] {
      #expect(fault(encoded).hasSuffix("not UTF-8 text; save the file as UTF-8"))
    }
  }

  @Test func otherEncodingsAreRefused() {
    #expect(fault([0x5b, 0x22, 0xe9, 0x22, 0x5d]) == "line 1, column 3: not UTF-8 text; save the file as UTF-8")
    #expect(fault([0x22, 0xed, 0xa0, 0x80, 0x22]).contains("not UTF-8 text"))
    #expect(fault([UInt8](repeating: 0, count: 4096)).hasPrefix("line 1, column 1: not UTF-8 text"))
  }

  @Test func limitsAreExact() {
    func nested(_ depth: Int) -> String { String(repeating: "[", count: depth) + String(repeating: "]", count: depth) }
    #expect(fault(nested(64)) == "accepted")
    #expect(fault(nested(65)) == "line 1, column 65: lists and objects are nested deeper than the limit of 64 levels")
    #expect(fault(String(repeating: "{\"a\":", count: 200_000)).contains("limit of 64 levels"))
    #expect(fault(String(repeating: "9", count: 400)) == "accepted" && fault("1e-400") == "accepted")
    for number in [String(repeating: "9", count: 401), "1e401", "1e-99999999999999999999999"] {
      #expect(fault(number).contains("limit of 400"))
    }
    #expect(fault([UInt8](repeating: 0x20, count: JSONLimits.bytes + 1)).contains("limit of 64MiB"))
  }

  @Test func tooManyValuesAreRefused() {
    #expect(fault("[" + String(repeating: "[],", count: JSONLimits.values) + "]").contains("limit of 4000000 values"))
  }
}

@Suite struct JSONDecodingTests {
  private enum Side: String, Decodable { case buy, sell }

  private struct Leg: Decodable, Equatable {
    var price: String
    var count: UInt8?
    var postOnly: Bool?
    var side: Side?
    var weight: Double?
  }

  private struct Basket: Decodable {
    var legs: [Leg]
    var limits: [String: Int]?
  }

  @Test func numbersAndStringsStandForEachOther() throws {
    let basket = try read(#"{"legs": [{"price": 1.250e3, "count": "7", "weight": "0.5"}]}"#, as: Basket.self)
    #expect(basket.legs == [Leg(price: "1250", count: 7, weight: 0.5)])
    #expect(try read("0.10000000000000000001", as: String.self) == "0.10000000000000000001")
    #expect(try read("[\"1.50\", 2]", as: [JSONNumber].self).map(\.plain) == ["1.50", "2"])
  }

  @Test(arguments: [
    (#"{"price": true}"#, "column 36: legs[1].price: expected a string, found true"),
    (#"{"price": null}"#, "column 36: legs[1].price: expected a string, found null"),
    (#"{"prise": 1}"#, "column 26: legs[1].price is missing; is prise misspelt?"),
    (#"{"price": 1, "count": 256}"#, "legs[1].count: expected a whole number from 0 to 255, found 256"),
    (#"{"price": 1, "count": 1.5}"#, "legs[1].count: expected a whole number from 0 to 255, found 1.5"),
    (#"{"price": 1, "count": "few"}"#, "legs[1].count: expected a whole number, found \"few\""),
    (#"{"price": 1, "postOnly": "no"}"#, "legs[1].postOnly: expected true or false, found \"no\""),
    (#"{"price": 1, "post_only": true}"#, "column 39: legs[1].post_only: unknown key; did you mean postOnly?"),
    (#"{"price": 1, "colour": 1}"#, "legs[1].colour: unknown key"),
    (#"{"price": 1, "side": "hold"}"#, "invalid String value hold"),
    ("[]", "column 26: legs[1]: expected an object, found a list"),
  ]) func errorsGiveThePath(leg: String, ending: String) {
    let message = fault(#"{"legs": [{"price": 1},  \#(leg)]}"#, as: Basket.self)
    #expect(message.hasSuffix(ending), "\(message)")
  }

  @Test func unknownKeysAreRefusedOnlyInStrictReads() throws {
    let text = #"{"legs": [], "later": {"a": 1}}"#
    #expect(try JSONText.read(Basket.self, Array(text.utf8)).legs.isEmpty)
    #expect(fault(text, as: Basket.self) == "line 1, column 14: later: unknown key")
    #expect(fault(#"{"legs": [], "later": null}"#, as: Basket.self) == "accepted")
  }

  @Test func largeObjectsDecodeAsDictionaries() throws {
    let members = (0..<500).map { "\"k\($0)\": \($0)" }.joined(separator: ",")
    let limits = try read("{\"legs\": [], \"limits\": {\(members)}}", as: Basket.self).limits
    #expect(limits == Dictionary(uniqueKeysWithValues: (0..<500).map { ("k\($0)", $0) }))
  }
}
