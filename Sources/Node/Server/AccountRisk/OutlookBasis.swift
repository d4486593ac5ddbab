// What an account's outlook was computed from, as far as is needed to tell whether it still holds.
//
// An outlook names prices, such as the one at which liquidation begins, and those hardly depend on where the index stands
// now. So it outlasts the small moves of most rounds. It does not outlast a change of the account.

import Clearing
import Primitives

struct OutlookBasis: Sendable {
  /// An index may move this far, in 1e-6 of itself.
  private static let indexDriftMax: Int128 = 2_000
  /// The initial margin may change this much, as it does when volatilities or the margin's parameters change.
  private static let marginDriftMax: Int128 = 20_000

  let account: AccountID
  private let cash: Amount
  private let mode: MarginMode
  private let positions: [PositionView]
  private let orders: [OrderView]
  private let indexes: [Price]
  private let initial: Amount
  /// For each level of margin, whether equity is below it.
  private let breaches: [Bool]

  /// It shares the view's lists, so it is quick for any account.
  init(_ valuation: AccountValuation) {
    let view = valuation.view
    account = view.account
    cash = view.cash
    mode = view.margin.mode
    positions = view.positions
    orders = view.orders
    indexes = valuation.underlyings.map(\.index)
    initial = view.margin.initial
    breaches = [view.margin.initial, view.margin.maintenance, view.margin.stopLevel ?? .min].map {
      view.margin.equity < $0
    }
  }

  func isClose(to earlier: OutlookBasis) -> Bool {
    let hasSamePositions = positions.elementsEqual(earlier.positions) {
      $0.instrument == $1.instrument && $0.quantity == $1.quantity && $0.averagePrice == $1.averagePrice
    }
    return hasSamePositions && cash == earlier.cash && mode == earlier.mode && orders == earlier.orders
      && breaches == earlier.breaches && Self.isWithin(Self.marginDriftMax, initial, of: earlier.initial)
      && indexes.elementsEqual(earlier.indexes) { Self.isWithin(Self.indexDriftMax, $0, of: $1) }
  }

  private static func isWithin(_ driftPpm: Int128, _ value: Int64, of earlier: Int64) -> Bool {
    abs(Int128(value) - Int128(earlier)) * 1_000_000 <= abs(Int128(earlier)) * driftPpm
  }
}
