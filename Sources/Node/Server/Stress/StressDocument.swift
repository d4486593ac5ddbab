// The result of a stress test, and its JSON form.

import APIModel
import Clearing
import Primitives
import Stress

struct StressReport: Sendable {
  struct Stale: Encodable, Sendable {
    var underlying: String
    /// Nil if a price is missing.
    var ageMilliseconds: Int64?
  }

  var point: ReadPoint
  var accounts: Int
  var positions: Int
  var stale: [Stale]
  var outcomes: [StressOutcome]
}

struct StressDocument: Encodable {
  private struct Owner: Encodable {
    var owner: String
    var book: Int?
    var uncovered: String
    var accounts: Int
  }

  private struct Layer: Encodable {
    var layer: String
    var available: String?
    var used: String
  }

  private struct Move: Encodable {
    var name: String
    var uncovered: String
    var accounts: Int
    var reaches: String?
    var owners: [Owner]
    var waterfall: [Layer]
  }

  private let height: UInt64
  private let stateRoot: String
  private let consistency: String
  private let accounts: Int
  private let positions: Int
  private let stalePrices: [StressReport.Stale]
  private let moves: [Move]

  init(_ report: StressReport) {
    (height, stateRoot, consistency) = (report.point.height, report.point.stateRoot, report.point.consistency)
    (accounts, positions, stalePrices) = (report.accounts, report.positions, report.stale)
    moves = report.outcomes.map { outcome in
      let owners = outcome.owners.map {
        Owner(
          owner: $0.id.hex, book: $0.id.poolNumber.map { Int($0) }, uncovered: money($0.uncovered),
          accounts: $0.accounts)
      }
      let layers = outcome.waterfall.map {
        Layer(layer: $0.layer.rawValue, available: $0.available.map(money), used: money($0.used))
      }
      return Move(
        name: outcome.name, uncovered: money(outcome.uncovered), accounts: outcome.accounts,
        reaches: outcome.reaches?.rawValue, owners: owners, waterfall: layers)
    }
  }
}
