// One instrument of the stream event `expiryGreeks`.

public import ClearingModel
public import Pricing
public import Primitives

public struct GreeksRow: Equatable, Sendable {
  public let id: InstrumentID
  /// Nil without a price, and once it has expired.
  public let mark: Price?
  /// Annual, in 1e-9.
  public var volatility: Int64?
  public var values: TheoreticalPrice?
  let state: InstrumentState
  let tick: Price
  let lot: Quantity

  public init(_ view: InstrumentView, state: InstrumentState) {
    (id, self.state, tick, lot) = (view.id, state, view.tick, view.lot)
    mark = state.hasExpired ? nil : view.markPrice
  }
}
