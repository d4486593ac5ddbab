// The market's parameters: what nodes say of them is what the genesis file said.

import APIModel
import Clearing
import Execution
import Platform
import Primitives
import Testing

@Suite struct GenesisTermsTests {
  /// Sections of the genesis file, as nodes tell them where it says nothing.
  private var sections: [(name: String, values: Mirror)] {
    [
      ("risk", Mirror(reflecting: GenesisFile.Risk(RiskParameters()))),
      ("trading", Mirror(reflecting: GenesisFile.Trading(TradingRules()))),
      ("liquidation", Mirror(reflecting: GenesisFile.Liquidation(LiquidationParameters()))),
    ]
  }

  @Test func everyParameterIsTold() {
    for section in sections {
      #expect(section.values.children.count > 5)
      for (label, value) in section.values.children {
        let name = "\(section.name).\(label ?? "")"
        #expect("\(value)" != "nil", "\(name) is missing in Sources/SDK/APIModel/Genesis/GenesisFile+Terms.swift")
      }
    }
  }

  @Test func parametersComeBackAsTheyWereWritten() throws {
    func key(_ digit: Character) -> String { "58" + String(repeating: "66", count: 30) + "6\(digit)" }
    var file = try GenesisFile.create(
      name: "net", network: "main", time: 1_767_600_000 * Duration64.second, underlyings: ["BTC"],
      custodian: key("1"), listingAuthority: key("2"))
    file.validators = [.init(name: "v", key: "58" + String(repeating: "66", count: 31), address: "host:1")]
    func read<Terms: Codable>(_ text: String) throws -> Terms { try JSONText.read(strictly: Array(text.utf8)) }
    file.risk = try read(
      #"""
      {"priceRangePpm": 200000, "priceRangeMostPpm": 300000, "shortOptionPpm": 1, "deltaPpm": 2, "maintenancePpm": 3, "maintenanceShortOptionPpm": 4,
       "basisPpm": 5, "vegaPpm": 6, "skewPpm": 8, "termPpm": 9, "haircutPpm": 10, "surfaceMovePpm": 7}
      """#)
    file.trading = try read(
      #"""
      {"limitOfMarkPpm": 1, "limitOfIndexPpm": 2, "bandOfMarkPpm": 3, "bandOfIndexPpm": 4, "limitOfVolatilityPpm": 5,
       "bandOfVolatilityPpm": 6, "openingAuctionSeconds": 7, "volatilityAuctionSeconds": 8, "outageAuctionSeconds": 9,
       "firstSharePpm": 10, "leastAllocation": "0.011"}
      """#)
    file.liquidation = try read(
      #"""
      {"enabled": false, "insurance": "1.000000", "houseCapital": "2.000000", "graceSeconds": 3, "fundNoticeSeconds": 4,
       "bookTurns": 5, "auctionTurns": 6, "lastTurns": 7}
      """#)
    file.protocolVersion = 3
    let market = try file.genesis().market
    #expect(JSONText.render(GenesisFile.Risk(market.risk)) == JSONText.render(file.risk))
    #expect(JSONText.render(GenesisFile.Trading(market.trading)) == JSONText.render(file.trading))
    #expect(JSONText.render(GenesisFile.Liquidation(market.liquidation)) == JSONText.render(file.liquidation))
  }

  @Test func `SAFE-1: only a new genesis of version 4 is refused for an unsafe value`() throws {
    func key(_ digit: Character) -> String { "58" + String(repeating: "66", count: 30) + "6\(digit)" }
    let cases: [(String, (inout GenesisFile) -> Void)] = [
      ("risk.maintenancePpm is 80, but must be from 500000 to 1000000", { $0.risk = .init(maintenancePpm: 80) }),
      ("liquidation.enabled is false, but must be true", { $0.liquidation = .init(enabled: false) }),
      (
        "marginNoticeSeconds is 604801, but must be from 1 to 604800",
        { $0.parameters = ["marginNoticeSeconds": 604_801] }
      ),
    ]
    for (message, change) in cases {
      var file = try GenesisFile.create(
        name: "net", network: "main", time: 1_767_600_000 * Duration64.second, underlyings: ["BTC"],
        custodian: key("1"), listingAuthority: key("2"))
      file.validators = [.init(name: "v", key: key("6"), address: "host:1")]
      change(&file)
      let error = #expect(throws: GenesisError.self) { try file.genesis() }
      #expect(error?.description == message)
      file.protocolVersion = 3
      #expect(try file.genesis().version == 3)
    }
  }

  /// "a risk parameter is out of range" said of none which one it was, and of a key given twice the first counted.
  @Test func whatIsWrongIsNamed() throws {
    var genesis = MarketGenesis(
      network: "main", time: 0, clockStart: 0, clockRate: 1, underlyings: [UnderlyingTerms(symbol: "BTC")],
      custodian: .zero, listingAuthority: .zero, validators: [.zero])
    #expect(genesis.fault() == nil)
    genesis.risk.haircut = 1_000_001
    #expect(genesis.fault() == "risk: haircut must be 0 to 1000000 ppm, not 1000001")
    genesis.risk = RiskParameters()
    genesis.liquidation.auctionTurns = 0
    #expect(genesis.fault() == "liquidation: auctionTurns must be 1 to 10000")
    let twice = Array(#"{"haircutPpm": 1, "haircut\u0050pm": 2}"#.utf8)
    let fault = #expect(throws: JSONFault.self) { try JSONText.read(GenesisFile.Risk.self, strictly: twice) }
    #expect(fault?.reason == "duplicate key \"haircutPpm\", first given on line 1")
  }
}
