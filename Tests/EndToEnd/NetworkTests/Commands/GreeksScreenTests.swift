// Every screen with Greeks says whether they are those of one contract or of a position.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct GreeksScreenTests {
    private static let call = """
      {"instrument":"BTC-22APR26-110000-C","quantity":"-3.000","price":"2711.123456","forward":"100000.000000",
      "volatility":"0.551234567","days":"27.958333","delta":"0.309310748522","gamma":"0.000023107654321",
      "vega":"9751.234567891","theta":"-35000.123456789","vegaPerPoint":"97.512345678","thetaPerDay":"-95.890749"}
      """
    private static let answer = """
      {"account":"a","greeks":\(call),"positions":[\(call)],"totals":[{"underlying":"BTC","delta":"-0.927932245566",
      "deltaValue":"-92793.224556","gamma":"-0.000069322962963","vegaPerPoint":"-292.537037034",
      "thetaPerDay":"287.672247"}],"height":1,"stateRoot":"b","consistency":"local"}
      """
    private let account = String(repeating: "a", count: 64)

    @Test func threeShortCallsHaveTheGreeksOfThreeShortCalls() throws {
      let screen = try show(account, columns: 80)
      #expect(
        screen.contains(/each whole position\n.*\n\S+ +-3 +-0\.9279 +-0\.00006932 +-292\.54 +287\.67\n/), "\(screen)")
      #expect(screen.contains(/one long contract[\s\S]* 0\.3093\s/) && !screen.contains(/\d{9}/), "\(screen)")
    }

    @Test func anInstrumentHasThoseOfOneLongContract() throws {
      let screen = try show("BTC-22APR26-110000-C", columns: 80)
      #expect(screen.hasPrefix("Greeks of one long contract") && screen.contains(" 0.3093 "), "\(screen)")
      let price = [
        "price", "--kind", "call", "--forward", "100", "--strike", "100", "--days", "365", "--volatility", "0.2",
      ]
      let table = Program.run(price, columns: 80).output
      #expect(table.contains("ONE LONG CONTRACT") && table.contains(/delta +0\.5398\n/), "\(table)")
    }

    @Test func aPipeGetsTheTablesOfAScreen() throws {
      func words(columns: Int?) throws -> [Substring] {
        try show(account, columns: columns).replacing(",", with: "").split(whereSeparator: \.isWhitespace)
      }
      #expect(try words(columns: nil) == words(columns: 200))
    }

    private func show(_ subject: String, columns: Int?) throws -> String {
      let server = try RecordingProxy(to: API(socket: "/nonexistent")) { _, _ in
        var reply = Answer()
        reply.status = 200
        reply.body = Self.answer
        return reply
      }
      defer { server.stop() }
      let result = Program.run(["query", "greeks", subject, "--socket", server.socket], columns: columns)
      try #require(result.code == 0, result.summary)
      return result.output
    }
  }
}
