// Reads the file of `novation risk stress --moves`.

import Clearing
import OptionChains
import Primitives
public import Stress

extension StressMove {
  /// Rows with the same name form one move. A row for all underlyings applies to those without a row of their own.
  public static func read(_ path: String, symbols: [String]) throws -> [StressMove] {
    var file = try RiskFile(path, texts: ["move", "underlying"], numbers: ["spot", "volatility", "days"])
    var names: [String] = []
    var rows: [String: [String: WhatIf.Move]] = [:]
    while try file.next() {
      let name = try file.name("move")
      if rows[name] == nil { names.append(name) }
      guard names.count <= countMax else { throw file.error("move", "exceeds the limit of \(countMax) moves") }
      let symbol = file.text("underlying").isEmpty ? "ALL" : file.text("underlying").uppercased()
      guard symbol == "ALL" || symbols.contains(symbol) else {
        throw file.error("underlying", "must be \(symbols.joined(separator: ", ")) or all")
      }
      guard rows[name]?[symbol] == nil else { throw file.error("underlying", "appears twice in this move") }
      let spot = try file.share("spot", in: WhatIf.spotRange, bareLimit: 1)
      let volatility = try file.share("volatility", in: -WhatIf.volatilityMax...WhatIf.volatilityMax, bareLimit: 1)
      let days = try file.number("days", in: 0...Double(WhatIf.timeMax / Duration64.day)) ?? 0
      rows[name, default: [:]][symbol] = WhatIf.Move(
        underlying: 0, spot: spot ?? 0, volatility: volatility ?? 0, time: Int64(days * Double(Duration64.day)))
    }
    return names.compactMap { name in
      let changes: [WhatIf.Move] = symbols.enumerated().compactMap { place, symbol in
        var change = rows[name]?[symbol] ?? rows[name]?["ALL"]
        change?.underlying = UnderlyingID(truncatingIfNeeded: place)
        return change
      }
      return StressMove(name: name, changes: changes)
    }
  }
}
