// The question and the result of a stress test, and their JSON forms.

package import APIModel
import Clearing
import Primitives
import Stress

struct StressReport: Sendable {
  /// What the replica's loop copies.
  struct Input: Sendable {
    let house: HouseSnapshot
    let rules: ProtocolRules
    let gaps: [GapView]

    init(_ clearing: ClearingHouse) {
      (house, rules, gaps) = (HouseSnapshot(clearing), clearing.rules, clearing.gapExposures())
    }
  }

  var point: ReadPoint
  var rules: ProtocolRules
  var gaps: [StressDocument.Gap]
  var accounts: Int
  var positions: Int
  var stale: [StressDocument.Stale]
  var outcomes: [StressOutcome]
}

/// The body of `POST /v1/risk/stress`.
package struct StressRequest: Codable {
  package struct Move: Codable {
    let name: String
    let changes: [WhatIfDocument.Move]

    package init(name: String, changes: [WhatIfDocument.Move]) {
      self.name = name
      self.changes = changes
    }
  }

  let moves: [Move]?
  let top: Int?

  package init(moves: [Move]?, top: Int?) {
    self.moves = moves
    self.top = top
  }
}

package struct StressDocument: Codable {
  package struct Stale: Codable, Sendable {
    package var underlying: String
    /// Nil if a price is missing.
    package var ageMilliseconds: Int64?
  }

  /// GAP-1: the debts that a move of a third would leave in one underlying.
  package struct Gap: Codable, Sendable {
    package let underlying: String
    package let fall: String
    package let rise: String
    package let exposure: String
    package let allowance: String
    package let beyond: Bool

    init(_ view: GapView, of symbol: String) {
      let worst = max(view.fall, view.rise)
      (underlying, fall, rise) = (symbol, money(view.fall), money(view.rise))
      (exposure, allowance, beyond) = (money(worst), money(view.allowance), worst > view.allowance)
    }
  }

  package struct Owner: Codable {
    package var owner: String
    package var book: Int?
    package var uncovered: String
    package var accounts: Int
  }

  package struct Layer: Codable {
    package var layer: String
    package var available: String?
    package var used: String
  }

  package struct Move: Codable {
    package var name: String
    package var uncovered: String
    package var accounts: Int
    package var reaches: String?
    package var owners: [Owner]
    package var waterfall: [Layer]
  }

  package let height: UInt64
  package let stateRoot: String
  package let consistency: String
  package let accounts: Int
  package let positions: Int
  package let stalePrices: [Stale]
  package let moves: [Move]
  package let protocolVersion: UInt32
  package let gaps: [Gap]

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
