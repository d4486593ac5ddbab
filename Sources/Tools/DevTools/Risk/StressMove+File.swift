// Reads the file of `novation risk stress --moves`.

import Clearing
import OptionChains
import Primitives
public import Stress

extension StressMove {
  /// Rows with the same name form one move. A row for all underlyings applies to those without a row of their own.
  public static func read(_ path: String, symbols: [String], warn: @escaping (String) -> Void) throws -> [StressMove] {
    var file = try RiskFile(path, texts: ["move", "underlying"], numbers: ["spot", "volatility", "days"], warn: warn)
    var names: [String] = []
    var rows: [String: [String: WhatIf.Move]] = [:]
    var blanks: [(move: String, part: KeyPath<WhatIf.Move, Int64>, warning: CSVError)] = []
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
      let days = try file.number("days", in: 0...Double(WhatIf.timeMax / Duration64.day))
      let cells: [(String, KeyPath<WhatIf.Move, Int64>, Bool)] = [
        ("spot", \.spot, spot == nil), ("volatility", \.volatility, volatility == nil), ("days", \.time, days == nil),
      ]
      for (column, part, isMissing) in cells where isMissing {
        if !file.text(column).isEmpty || cells.allSatisfy(\.2) {
          warn(file.error(column, "is not a number, and counts as zero").description)
        } else {
          blanks.append((name, part, file.error(column, "counts as zero, not as the value in the row for all")))
        }
      }
      rows[name, default: [:]][symbol] = WhatIf.Move(
        underlying: 0, spot: spot ?? 0, volatility: volatility ?? 0, time: Int64((days ?? 0) * Double(Duration64.day)))
    }
    for blank in blanks where rows[blank.move]?["ALL"]?[keyPath: blank.part] ?? 0 != 0 {
      warn(blank.warning.description)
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
