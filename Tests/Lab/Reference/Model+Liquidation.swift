// The record of an account in liquidation, and what every stage of it needs. Model+Stops.swift has the turns.

package import Clearing
import Primitives

/// An account below its maintenance margin.
package struct Liquidation: Equatable {
  package var stage = LiquidationStage.warned
  /// Rounds in which it was found, and in which the house acted last.
  var found: Round
  var acted: Round
  /// Turns with equity, and without.
  var turns: UInt32 = 0
  var insolventTurns: UInt32 = 0
  /// What others paid for it (LIQ-9).
  var covered: Amount = 0
}

extension Model {
  static let million: Int128 = 1_000_000

  /// No position changes hands at another price. A price in the grace will do (STOP-10).
  package func hasFreshPrice(_ id: InstrumentID) -> Bool {
    priceAge(id).map { $0 <= 3 * Self.second } ?? false
  }

  /// What positions gain in each scenario.
  func scenarios(_ held: [InstrumentID: Position]) -> [Int128] {
    held.reduce(into: Array(repeating: 0, count: 40)) { sums, position in
      for (slot, change) in (state.values[position.key]?.changes ?? []).enumerated() {
        sums[slot] += Int128(position.value.quantity) * Int128(change)
      }
    }
  }

  /// STAGE-2.
  mutating func cancelForLiquidation(_ id: AccountID) {
    for order in state.ordersOf(id) { remove(order, .liquidation) }
    guard state.hasExitRules else {
      return dropTriggers(.liquidation) { $0.account == id && !($0.isMarket && $0.order.reduceOnly) }
    }
    keepOnlyExits(among: Array(state.triggers.filter { $0.value.account == id }.keys), .liquidation)
  }

  func prices(of id: AccountID) -> [PriceReference] {
    let held = Set((state.positions[id] ?? [:]).keys.compactMap { Terms($0)?.series })
    var prices: [PriceReference] = []
    for series in held.union(held.map { Series(underlying: $0.underlying) }).sorted() {
      guard let feed = state.feeds[series] else { continue }
      prices.append(
        PriceReference(
          underlying: series.underlying, expiry: series.expiry, round: feed.round, time: feed.time, price: feed.price))
    }
    return prices
  }

  /// Money that no other event names.
  mutating func pay(_ amount: Int128, from: AccountID, to: AccountID) {
    guard amount > 0 else { return }
    state.move(Int64(clamping: amount), from: from, to: to)
    state.emit(.transfer(from: from, to: to, amount: Int64(clamping: amount)))
  }
}
