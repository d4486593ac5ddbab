// Listed instruments as `Marks` shows them.

public import Primitives

public struct LiveInstrument: Sendable {
  public let id: InstrumentID
  /// Of its record.
  public var slot: Int32
  /// Nil for what can be held.
  public let combo: LiveCombo?
  /// Mark price per lot; nil before the first.
  public var mark: Amount?
  /// Change of a contract's value for a change of the underlying, in 1e-6.
  public var delta: Int64 = 0
  /// Change of value per lot with one more point of volatility.
  public var vega: Amount = 0
  /// MARK-1: what its mark stands on; nil for a combo, and outside the settlement window.
  public var forecast: SettlementForecast?
  /// Y4, of an option or of a leg.
  public var isDegraded: Bool = false
  /// Where the volatilities of an option, or of a combo's oldest leg, come from. A future needs none, and counts as observed.
  public var origin: SurfaceOrigin = .observed
  /// Of the round that it is marked on.
  var standing: PriceStanding?

  @inlinable public var kind: InstrumentKind { id.kind ?? .future }
  @inlinable public var underlying: Int { Int(id.underlying) }
  /// Whether a private book can be valued on its surface. A carried one will do until it is overdue (CARRY-3).
  public var hasSurfaceForBooks: Bool { !isDegraded || origin == .carried }
  /// Contracts in one of it: more than one for a combo.
  @inlinable public var weight: Int64 { combo?.weight ?? 1 }
  /// Per contract.
  @inlinable public var price: Price? { mark.map { $0 * Limits.pricePerLot } }
}

public struct LiveCombo: Sendable {
  public typealias Leg = (number: InstrumentIndex, ratio: Int64)
  public var legs: [Leg] = []
  /// Contracts in one contract of it.
  public var weight: Int64 = 0
}

/// All series of one expiry of one underlying.
public struct ExpiryGroup: Sendable {
  public let key: FeedKey
  /// Their order differs between nodes.
  public var instruments: [InstrumentIndex]
  /// Nil before the underlying's first price.
  public var source: MarkSource?
  /// False from a listing until the next marks.
  public var isMarked: Bool = false
}

extension InstrumentKind {
  /// What one lot pays at expiry; a future against its entry value.
  public func payoff(strike: Price, price: Price) -> Amount {
    switch self {
    case .future: price / Limits.pricePerLot
    case .call: max(0, price - strike) / Limits.pricePerLot
    case .put: max(0, strike - price) / Limits.pricePerLot
    }
  }
}
