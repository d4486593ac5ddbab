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
    /// At most 80 bytes.
    let name: String
    /// At most one for each underlying: spot from -99% to 900%, volatility within 500%, days from 0 to 365.
    let changes: [WhatIfDocument.Move]

    package init(name: String, changes: [WhatIfDocument.Move]) {
      self.name = name
      self.changes = changes
    }
  }

  /// 1 to 256 moves; the built-in ones if omitted.
  let moves: [Move]?
  /// Owners to list for each move, from 1 to 100; 10 if omitted.
  let top: Int?

  package init(moves: [Move]?, top: Int?) {
    self.moves = moves
    self.top = top
  }
}

package struct StressDocument: Codable {
  package struct Stale: Codable, Sendable {
    package var underlying: String
    /// Of the oldest price that marks a position; absent if one is missing.
    package var ageMilliseconds: Int64?
  }

  /// GAP-1: the debts that a move of a third would leave in one underlying.
  package struct Gap: Codable, Sendable {
    package let underlying: String
    /// The sum of all accounts' debts after a fall of a third. It lags by at most 100 rounds.
    package let fall: DecimalText
    /// The same after a rise.
    package let rise: DecimalText
    /// The larger of the two.
    package let exposure: DecimalText
    /// The gap allowance in USD.
    package let allowance: DecimalText
    /// Whether the exposure exceeds the allowance.
    package let beyond: Bool

    init(_ view: GapView, of symbol: String) {
      let worst = max(view.fall, view.rise)
      (underlying, fall, rise) = (symbol, money(view.fall), money(view.rise))
      (exposure, allowance, beyond) = (money(worst), money(view.allowance), worst > view.allowance)
    }
  }

  package struct Owner: Codable {
    package var owner: HashText
    /// The private book whose pool this is.
    package var book: Int?
    package var uncovered: DecimalText
    package var accounts: Int
  }

  package struct Layer: Codable {
    package var layer: StressLayerText
    /// Absent for otherTraders, which takes whatever is left.
    package var available: DecimalText?
    package var used: DecimalText
  }

  package struct Move: Codable {
    package var name: String
    /// The sum of all negative equity.
    package var uncovered: DecimalText
    /// Accounts with negative equity.
    package var accounts: Int
    /// The last layer that pays; absent if nothing is uncovered.
    package var reaches: StressLayerText?
    /// Largest loss first.
    package var owners: [Owner]
    package var waterfall: [Layer]
  }

  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText
  /// Accounts with positions, a debt or a share of the default fund.
  package let accounts: Int
  package let positions: Int
  package let stalePrices: [Stale]
  package let moves: [Move]
  package let protocolVersion: UInt32
  /// One for each underlying. Empty before protocol version 4, and without liquidation.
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
