// A proposal and a genesis file mean the same by a parameter's name.

import APIModel
import ChainModel
import ClearingModel
import Governance
import Platform
import Primitives
import Sodium
import Testing

@Suite struct MarketParameterTests {
  private func terms(_ sections: [String: [String: JSONValue]]) throws -> MarketTerms {
    MarketTerms(try genesis(sections).market)
  }

  private func genesis(_ sections: [String: [String: JSONValue]]) throws -> Genesis {
    let key = JSONValue.string(try #require(SigningKey(seed: Array(repeating: 1, count: 32))).publicKey.hex)
    var file: [String: JSONValue] = [
      "name": "n", "network": "test", "time": "2026-01-05T08:00:00Z", "underlyings": ["BTC"], "custodian": key,
      "listingAuthority": key, "accounts": [], "instruments": [],
      "validators": [["name": "v", "key": key, "address": "h:1"]],
    ]
    for (name, section) in sections { file[name] = .object(section) }
    let read: GenesisFile = try JSONText.read(strictly: Array(JSONText.render(JSONValue.object(file)).utf8))
    return try read.genesis()
  }

  private var least: [String: [String: JSONValue]] {
    [
      "fees": ["takerPpm": .integer(10_000), "makerPpm": .integer(0), "premiumCapPpm": .integer(5)],
      "custody": ["sources": ["bank"]],
    ]
  }

  @Test func `GOV-1: both ends of each range are those of the genesis file, and set the same value`() throws {
    let base = try terms(least)
    for parameter in MarketParameter.all where parameter.section != .governance {
      guard case .number(_, let range, let unit) = parameter.kind, unit != .flag else { continue }
      func read(_ value: Int64) -> MarketTerms? {
        var sections = least
        sections[parameter.section.rawValue, default: [:]][String(parameter.name.split(separator: ".")[1])] =
          [.money, .contracts].contains(unit) ? .string(unit.format(value)) : .integer(value)
        return try? terms(sections)
      }
      for value in [range.lowerBound, range.upperBound] {
        var proposed = base
        #expect(
          proposed.take(MarketSetting(parameter, .number(value))) == nil && proposed == read(value), "\(parameter.name)"
        )
      }
      #expect(read(range.lowerBound - 1) == nil && read(range.upperBound + 1) == nil, "\(parameter.name)")
    }
  }

  @Test func `GOV-1: every value of the five sections is a parameter, but the opening balances`() throws {
    let base = try terms(least)
    let point = ReadPoint(height: 0, stateRoot: "", consistency: "local")
    let document = JSONValue.members(of: GenesisDocument(genesis: try genesis(least), at: point))
    let sections: [String: JSONValue] = [
      "risk": .object(JSONValue.members(of: GenesisFile.Risk(base.risk))),
      "trading": .object(JSONValue.members(of: GenesisFile.Trading(base.trading))),
      "liquidation": .object(JSONValue.members(of: GenesisFile.Liquidation(base.liquidation))),
      "custody": try #require(document["custody"]),
    ]
    let names = Set(sections.flatMap { section, values in (values.object ?? [:]).keys.map { "\(section).\($0)" } })
    #expect(
      names.subtracting(MarketParameter.all.map(\.name)) == ["liquidation.insurance", "liquidation.houseCapital"])
    #expect(Set(MarketParameter.all.map(\.code)).count == MarketParameter.all.count)
  }
}
