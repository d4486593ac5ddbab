// Prices of cheap coins on a real node.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct CheapCoinTests {
    @Test func aCheapCoinGetsAPriceOrARefusal() throws {
      let devnet = try Devnet(["--validators", "1", "--no-instruments"], nodes: 1)
      defer { devnet.tearDown() }
      let api = devnet.api(0)
      for (place, symbol) in ["DOGE", "PEPE", "SHIB1M"].enumerated() {
        try devnet.decide(["underlying", symbol], change: place + 1, quorum: 1)
      }
      try #require(Moment.wait { api.get("/v1/genesis").json["underlyings"].list.count == 5 })
      func feed(_ name: String) -> JSON {
        api.get("/v1/oracle").json["underlyings"].list.first { $0["name"].text == name } ?? .null
      }
      func body(_ prices: [String: String]) -> [UInt8] {
        let entries = prices.map { #"{"underlying":"\#($0)","price":"\#($1)"}"# }
        return Array(#"{"prices":[\#(entries.joined(separator: ","))],"surfaces":[]}"#.utf8)
      }

      for (step, price) in ["0.0804", "0.08096"].enumerated() {
        let prices = ["BTC": "9000\(step)", "DOGE": price, "SHIB": "0.00001234"]
        #expect(api.post("/v1/test/observations", body(prices)).status == 200)
        try #require(Moment.wait { feed("BTC")["index"].text == "9000\(step).000000" })
        #expect(feed("DOGE")["index"].text == "0.080000" && Double(feed("DOGE")["confidence"].text) == 1)
        #expect(feed("SHIB1M")["index"].text == "12.340000")
      }

      let refused = api.post("/v1/test/observations", body(["BTC": "90001", "PEPE": "0.00001"]))
      #expect(refused.status == 400 && refused.body.contains("PEPE: out of range"), refused.summary)
      let round = feed("BTC")["round"].integer
      #expect(Moment.wait { feed("BTC")["round"].integer > round + 1 })

      let isFed = Moment.wait {
        let lines = ["PEPE", "SHIB"].map {
          #"{"underlying":"\#($0)","price":0.00001301,"time":\#(Date().timeIntervalSince1970)}"#
        }
        let answer = api.post("/v1/oracle/lines", Array(lines.joined(separator: "\n").utf8))
        return answer.body.contains("contract size") && feed("SHIB1M")["index"].text == "13.010000"
      }
      #expect(isFed, devnet.logs())
    }
  }
}
