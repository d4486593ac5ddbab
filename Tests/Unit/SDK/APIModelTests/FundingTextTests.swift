// Perpetuals as people type and read them.

import APIModel
import ClearingModel
import Testing

@Suite struct FundingTextTests {
  @Test(arguments: [
    ("0.000045662", "0.0046% in 8 h, longs pay"), ("-0.001000000", "0.1000% in 8 h, shorts pay"),
    ("0.000000499", "0.0000% in 8 h"),
  ])
  func aRateSaysWhoPays(rate: String, expected: String) {
    #expect(FundingText.describe(rate) == expected)
  }

  @Test(arguments: ["ETH-PERP", "eth-perp", "ETH-PERPETUAL", "eth perp"])
  func aPerpetualsNameIsReadInAnySpelling(text: String) throws {
    let underlyings = [UnderlyingTerms(symbol: "BTC"), UnderlyingTerms(symbol: "ETH")]
    #expect(try InstrumentName.resolve(text, underlyings: underlyings) == InstrumentID(perpetualOf: 1))
  }
}
