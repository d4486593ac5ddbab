// The scenario that sets a margin, in words that a trader can read.

import APIModel
import Clearing
import Platform
import Primitives

extension AccountRiskDocument.Scenario {
  init(_ scenario: MarginScenario, symbol: String) {
    let (kind, description): (String, String) =
      switch scenario.kind {
      case .move(0, .unchanged): ("move", "the open orders fill at their prices")
      case .move(0, let volatility): ("move", "\(symbol) stays where it is" + Self.clause(volatility))
      case .move(let move, let volatility):
        ("move", "\(symbol) \(move < 0 ? "falls" : "rises") by \(Self.percent(move))" + Self.clause(volatility))
      case .tail(let move, let weight):
        (
          "tail",
          "\(symbol) \(move < 0 ? "falls" : "rises") by \(Self.percent(move)) and volatility rises, "
            + "of which \(Self.percent(weight)) counts"
        )
      case .skew(let highStrikesRise):
        ("skew", "volatility rises at \(highStrikesRise ? "high" : "low") strikes and falls at the others")
      case .termStructure(let shortExpiriesRise):
        ("termStructure", "volatility rises in \(shortExpiriesRise ? "near" : "far") expiries and falls in the others")
      case .dayPasses: ("dayPasses", "a day passes")
      case .basis: ("basis", "the forward of each expiry moves by itself")
      case .smileShapes: ("smileShapes", "each part of the volatility smiles moves by itself")
      case .between(let moves, let volatility):
        ("between", "\(symbol) \(Self.clause(moves))" + (volatility.map(Self.clause) ?? " and up to a day passes"))
      case .premiums: ("premiums", "the long options lose their whole value")
      }
    self.init(kind: kind, description: description, loss: money(scenario.loss))
  }

  private static func clause(_ volatility: MarginScenario.Volatility) -> String {
    switch volatility {
    case .lowered: " and volatility falls"
    case .unchanged: ""
    case .raised: " and volatility rises"
    }
  }

  /// The moves lie on one side of the present price.
  private static func clause(_ moves: ClosedRange<Int64>) -> String {
    let ends = [abs(moves.lowerBound), abs(moves.upperBound)].sorted()
    let size = ends[0] == 0 ? "up to \(percent(ends[1]))" : "\(percent(ends[0])) to \(percent(ends[1]))"
    return "\(moves.lowerBound < 0 ? "falls" : "rises") by \(size)"
  }

  /// The size of a fraction in 1e-6, to a tenth of a percent.
  private static func percent(_ ppm: Int64) -> String {
    HumanText.decimal(Decimal.format((abs(ppm) + 500) / 1_000, scale: 1)) + "%"
  }
}
