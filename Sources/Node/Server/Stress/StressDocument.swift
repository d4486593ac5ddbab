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

  /// What the replica's loop copies.
  struct Input: Sendable {
    let house: HouseSnapshot
    let rules: ProtocolRules
    let gaps: [GapView]

    init(_ clearing: ClearingHouse) {
      (house, rules, gaps) = (HouseSnapshot(clearing), clearing.rules, clearing.gapExposures())
    }
  }

  /// GAP-1: the debts that a move of a third would leave in one underlying.
  struct Gap: Encodable, Sendable {
    let underlying: String
    let fall: String
    let rise: String
    let exposure: String
    let allowance: String
    let beyond: Bool

    init(_ view: GapView, of symbol: String) {
      let worst = max(view.fall, view.rise)
      (underlying, fall, rise) = (symbol, money(view.fall), money(view.rise))
      (exposure, allowance, beyond) = (money(worst), money(view.allowance), worst > view.allowance)
    }
  }

  var point: ReadPoint
  var rules: ProtocolRules
  var gaps: [Gap]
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
  private let protocolVersion: UInt32
  private let gaps: [StressReport.Gap]

  init(_ report: StressReport) {
    (height, stateRoot, consistency) = (report.point.height, report.point.stateRoot, report.point.consistency)
    (accounts, positions, stalePrices) = (report.accounts, report.positions, report.stale)
    (protocolVersion, gaps) = (report.rules.version, report.gaps)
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
