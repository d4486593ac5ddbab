// How an account stood at one height, as far as is needed to tell whether a figure from then still holds.

import Clearing
import Primitives

struct AccountStanding: Sendable {
  /// An outlook names prices, such as the one at which liquidation begins, and those hardly depend on where their own index
  /// stands. So it outlasts a move of this size, in 1e-6 of the index.
  private static let indexDriftMax: Int128 = 2_000
  /// They do depend on the equity that is left above each level, which other prices and volatilities change too.
  private static let bufferDriftMax: Int128 = 20_000

  let account: AccountID
  let height: Height
  private let cash: Amount
  private let mode: MarginMode
  private let positions: [PositionView]
  private let orders: [OrderView]
  /// A large expiry settles some blocks before the view's positions and cash show it (SETTLE-2).
  private let nextExpiry: NextExpiry?
  private let indexes: [Price]
  private let buffers: [Int128]

  /// It shares the view's lists, so it is quick for any account.
  init(_ valuation: AccountValuation, nextExpiry: NextExpiry?, at height: Height) {
    let view = valuation.view
    account = view.account
    self.height = height
    cash = view.cash
    mode = view.margin.mode
    positions = view.positions
    orders = view.orders
    self.nextExpiry = nextExpiry
    indexes = valuation.underlyings.map(\.index)
    let levels = [view.margin.initial, view.margin.maintenance, view.margin.stopLevel]
    buffers = levels.compactMap { level in level.map { Int128(view.margin.equity) - Int128($0) } }
  }

  /// Whatever realises a profit or costs a fee changes the cash or a position.
  func hasSameHoldings(as earlier: AccountStanding) -> Bool {
    cash == earlier.cash
      && positions.elementsEqual(earlier.positions) {
        $0.instrument == $1.instrument && $0.quantity == $1.quantity
          && Self.bookedPrice(of: $0) == Self.bookedPrice(of: $1)
      }
  }

  func hasSimilarRisk(as earlier: AccountStanding) -> Bool {
    hasSameHoldings(as: earlier) && mode == earlier.mode && orders == earlier.orders && nextExpiry == earlier.nextExpiry
      && buffers.elementsEqual(earlier.buffers) { Self.isWithin(Self.bufferDriftMax, $0, of: $1) }
      && indexes.elementsEqual(earlier.indexes) { Self.isWithin(Self.indexDriftMax, Int128($0), of: Int128($1)) }
  }

  /// A perpetual's average price moves with its funding, and this does not.
  private static func bookedPrice(of position: PositionView) -> Price {
    position.averagePrice &- position.fundingTotal.perContract
  }

  private static func isWithin(_ driftPpm: Int128, _ value: Int128, of earlier: Int128) -> Bool {
    abs(value - earlier) * 1_000_000 <= abs(earlier) * driftPpm
  }
}
