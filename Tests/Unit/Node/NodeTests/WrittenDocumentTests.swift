// Submit files, feed lines and genesis files as people and their programs write them.

import APIModel
import Clearing
import Client
import Execution
import Node
import Platform
import Primitives
import Testing
import Wire

private let terms = NetworkTerms(chain: .zero, underlyings: ["BTC", "ETH"].map { UnderlyingTerms(symbol: $0) })

private func actions(_ bytes: [UInt8]) throws -> [Action] {
  guard case .actions(let document) = try SubmitFile(bytes, name: "f") else { return [] }
  return try ActionDocument(document, terms: terms).actions
}

private func refusal(_ body: () throws -> Any) -> String {
  do { return "accepted: \(try body())" } catch { return "\(error)" }
}

private func utf16(_ text: String) -> [UInt8] {
  ("\u{feff}" + text).utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
}

private func quote(_ line: String) throws(ObservationRefusal) -> TimedQuote {
  try ObservationLine.parse(Array(line.utf8), underlyings: terms.underlyings)
}

@Suite struct SubmitFileTests {
  private func order(_ fields: String) -> String {
    #"{"actions": [{"type": "place", "instrument": "eth-25dec26-4000-p", "side": "sell", \#(fields)}]}"#
  }

  @Test func numbersAreExact() throws {
    let text = order(#""quantity": 2.125, "price": 3.0725e2, "clientId": 18446744073709551615"#)
    for bytes in [Array(text.utf8), utf16(text), [0xef, 0xbb, 0xbf] + text.utf8] {
      guard case .place(let placed)? = try actions(bytes).first else { throw CommandFailure(.failed, "no order") }
      #expect(placed.quantity == 2_125 && placed.price == 307_250_000 && placed.clientID == .max)
    }
    let account = String(repeating: "ab", count: 32)
    let transfer = #"{"actions": [{"type": "transfer", "to": "\#(account)", "amount": 9007199254.740993}]}"#
    #expect(
      try actions(Array(transfer.utf8)) == [
        .transfer(to: try #require(AccountID(hex: account)), amount: 9_007_199_254_740_993)
      ])
  }

  @Test func anOrderIsNeverRounded() {
    let message = refusal { try actions(Array(order(#""quantity": 0.30000000000000004, "price": 1"#).utf8)) }
    #expect(message.contains("actions[0].quantity") && message.contains("0.30000000000000004"), "\(message)")
  }

  @Test func brokenJSONIsNotTakenForATransaction() {
    let good = order(#""quantity": 1, "price": 2"#)
    for (text, message) in [
      ("# mine\n" + good, "f: line 1, column 1: expected a JSON value, found \"#\""),
      ("orders = " + good, "f: line 1, column 1: expected a JSON value"),
      (String(good.dropFirst()), "f: line 1, column 10: expected the end of the document, found \":\""),
      (order(#""quantity": 1, "price": 2, "price": 3"#), "duplicate key \"price\""),
      ("buy low", "neither hexadecimal nor JSON"), ("01a", "odd number"), ("\n", "it is empty"),
    ] {
      let found = refusal { try actions(Array(text.utf8)) }
      #expect(found.contains(message), "\(found)")
    }
  }

  @Test func signedTransactionsAreReadRawOrInHexadecimal() throws {
    // The chain's bytes look like JSON.
    let chain = try #require(Digest(hex: String(repeating: "7b22", count: 16)))
    let raw = Transaction(chain: chain, signer: .zero, nonce: 1, expiry: 2, mode: .bestEffort, actions: [.cancel(.all)])
      .wireBytes
    let hex = Hex.encode(raw)
    for file in [raw, Array(hex.utf8), Array("0x\(hex.uppercased())\r\n".utf8), utf16(hex + "\r\n")] {
      guard case .signed(_, let bytes) = try SubmitFile(file, name: "f") else { throw CommandFailure(.failed, "JSON") }
      #expect(bytes == raw)
    }
    #expect(refusal { try SubmitFile(raw.dropLast(), name: "f") }.contains("f is not a signed transaction"))
  }
}

@Suite struct FeedLineFormTests {
  private func surface(_ volatilities: [String], expiry: String = #""2026-06-26T08:00:00Z""#) -> String {
    #"{"underlying":"eth","expiry":\#(expiry),"forward":3.1e3,"time":2,"volatilities":["#
      + volatilities.joined(separator: ",") + "]}"
  }

  private func every(_ text: String) -> [String] { Array(repeating: text, count: SurfaceQuote.pillars.count) }

  @Test(
    arguments: [
      ("3100.3333333333335", 3_100_333_333), ("\"3100.0000005\"", 3_100_000_001), ("3.1E+3", 3_100_000_000),
      ("2.500", 2_500_000), ("\"3,100.50\"", 3_100_500_000),
    ] as [(String, Int64)])
  func pricesAreRoundedToSixPlaces(text: String, price: Int64) throws {
    let line = try quote(#"{"underlying": "Eth", "price": \#(text), "time": 2, "expiry": null}"#)
    #expect(line == TimedQuote(feed: FeedKey(1), price: price, volatilities: [], time: 2_000_000_000))
  }

  @Test(arguments: ["1782460800.125", "1.782460800125e12", "1782460800125000000", #""2026-06-26 10:00:00.125+0200""#])
  func timesAreExact(text: String) throws {
    #expect(try quote(#"{"underlying": "BTC", "price": 1, "time": \#(text)}"#).time == 1_782_460_800_125_000_000)
  }

  @Test(arguments: [#""2026-06-26""#, #""26JUN26""#, "1782460800000"]) func expiriesHaveManyForms(text: String) throws {
    #expect(try quote(surface(every("0.5"), expiry: text)).feed == FeedKey(1, 1_782_460_800_000_000_000))
  }

  @Test func percentNeedsItsSign() throws {
    #expect(try quote(surface(every("0.6500000000000001"))).volatilities.allSatisfy { $0 == 650_000 })
    #expect(try quote(surface(every("\"65%\""))).volatilities.allSatisfy { $0 == 650_000 })
    #expect(try quote(surface(every("\"650%\""))).volatilities.allSatisfy { $0 == 6_500_000 })
    // A steep wing is no percentage.
    #expect(try quote(surface(["7.5", "5.5"] + every("2").dropFirst(2))).volatilities.first == 7_500_000)
    for text in ["15", "\"65\""] {
      let error = #expect(throws: ObservationRefusal.self) { try quote(surface(every(text))) }
      #expect(error?.verdict == .wild && error?.message.contains("look like percentages") == true)
    }
  }

  @Test(arguments: [
    (#""price": 1, "price": 2"#, "column 46: duplicate key \"price\""), (#""price": NaN"#, "expected a JSON value"),
    (#""price": "3,100""#, "is ambiguous"), (#""price": 4e-7"#, "is not positive"),
    (#""price": 1, "Expiry": "2026-06-26""#, "did you mean expiry?"),
    (#""price": 1, "volatilites": [1]"#, "did you mean volatilities?"),
  ]) func mistakesAreNamed(fields: String, message: String) {
    let error = #expect(throws: ObservationRefusal.self) { try quote(#"{"underlying": "BTC", "time": 2, \#(fields)}"#) }
    #expect(error?.verdict == .malformed && error?.message.contains(message) == true, "\(error?.message ?? "")")
  }

  @Test func `COIN-2: a line prices a contract under its symbol, and a coin under the coin's`() {
    let listed = ["SHIB1M", "DOGE", "DOGE1K", "X1K", "X1M"].map(UnderlyingTerms.init(symbol:))
    func price(_ name: String, _ text: String) -> Price? {
      try? ObservationLine.parse(
        Array(#"{"underlying":"\#(name)","time":2,"price":\#(text)}"#.utf8), underlyings: listed
      ).price
    }
    for (name, text) in [("SHIB", "0.00001234"), ("shib", "1.234e-5"), ("SHIB1M", "12.34")] {
      #expect(price(name, text) == 12_340_000)
    }
    #expect(price("DOGE", "0.08") == 80_000)
    #expect(price("X", "1") == nil && price("SHIB", "1e12") == nil)
  }

  @Test func aFeedersOwnKeysAreIgnored() throws {
    let line = #"{"underlying": "BTC", "time": 2, "price": 5, "expires": 9, "volatility": 0.6, "venues": ["a"]}"#
    #expect(try quote(line).price == 5_000_000)
  }

  /// Splitting UTF-16 at the byte 0x0a leaves a stray zero at one end of each line.
  @Test func linesOfAUTF16FileAreRead() throws {
    let file = utf16(String(repeating: "{\"underlying\": \"BTC\", \"price\": 5, \"time\": 2}\r\n", count: 2))
    for line in file.split(separator: 0x0a).prefix(2) {
      #expect(try ObservationLine.parse(Array(line), underlyings: terms.underlyings).price == 5_000_000)
    }
  }
}

@Suite struct GenesisFormTests {
  /// The base point of RFC 8032.
  private static let key = "58" + String(repeating: "66", count: 31)
  private static let clean = """
    {"name": "forms", "network": "test", "time": "2026-02-02T00:00:00Z", "clockRate": 60, "underlyings": ["ETH"],
     "validators": [{"name": "a", "key": "\(key)", "address": "localhost:1"}],
     "custodian": "\(key)", "listingAuthority": "\(key)",
     "accounts": [{"account": "\(key)", "amount": "9007199254.740993"}],
     "instruments": [{"name": "ETH-5JUN26-4000-C", "tick": "0.05", "lot": "0.1"}]}
    """

  private func genesis(_ text: String) throws -> Genesis {
    try JSONText.read(GenesisFile.self, strictly: Array(text.utf8)).genesis()
  }

  @Test(arguments: [
    (#""9007199254.740993""#, "9007199254.740993"), ("9007199254.740993", "9,007,199,254.740993"),
    (#""0.05""#, "5e-2"), (": 60", #": "60""#), (#"["ETH"]"#, #"["eth",]"#),
    ("ETH-5JUN26-4000-C", "eth-05jun26-4000-c"),
    ("2026-02-02T00:00:00Z", "2026-02-02"),
  ]) func otherSpellingsGiveTheSameChain(old: String, new: String) throws {
    let text = Self.clean.replacing(old, with: new)
    #expect(text != Self.clean)
    #expect(try genesis(text).chain == genesis(Self.clean).chain)
  }

  @Test(arguments: [
    ("\"clockRate\"", "\"clockrate\"", "line 1, column 70: clockrate: unknown key; did you mean clockRate?"),
    ("[\"ETH\"],", "[\"ETH\"]", "line 2, column 2: expected a comma or }"),
    ("\"0.05\"", "0.0000001", "tick: \"0.0000001\" has more than 6 decimals"),
    ("\"9007199254.740993\"", "\"2,500\"", "is ambiguous"),
  ]) func mistakesAreNamed(old: String, new: String, message: String) {
    let found = refusal { try genesis(Self.clean.replacing(old, with: new)) }
    #expect(found.contains(message), "\(found)")
  }
}
