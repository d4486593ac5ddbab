// Listed instruments as `Marks` shows them to the rest of the engine.
//
// "Live" values are those that the engine derives and keeps in memory, as opposed to the records in its tables.

public import Primitives

/// A contract or a combo, with its present mark.
public struct LiveInstrument: Sendable {
  public let id: InstrumentID
  /// Where its record lies in the table of instruments.
  public var slot: Int32
  /// The legs of a combo. It is nil for a contract, which is the only kind of instrument that an account can hold.
  public let combo: LiveCombo?
  /// The mark of one lot, or nil while it has none.
  public var mark: Amount?
  /// The funding total of a perpetual, as of that mark. It is zero for all else, also for a combo with such a leg.
  public var funding: FundingTotal = .zero
  /// The change of a contract's value, as a share of the change of the underlying that causes it, in 1e-6.
  public var delta: Int64 = 0
  /// The change of a lot's value with one more point of volatility.
  public var vega: Amount = 0
  /// The expected settlement price that its mark stands on (MARK-1). It is nil outside the settlement window, and for a
  /// combo.
  public var forecast: SettlementForecast?
  /// Whether the volatilities of an option, or of any leg, are suspect, so that new risk needs a reserve (Y4).
  public var isDegraded: Bool = false
  /// Where the volatilities of an option, or of a combo's oldest leg, come from. A future needs none, and counts as
  /// observed.
  public var origin: SurfaceOrigin = .observed
  /// The age and doubt of the round that it is marked on. `Marks.standing` joins it with that of the index.
  var standing: PriceStanding?

  /// The kind of a contract. A combo has none, and counts as a future here.
  @inlinable public var kind: InstrumentKind { id.kind ?? .future }
  @inlinable public var underlying: Int { Int(id.underlying) }
  /// Whether a private book can be valued on its surface. A carried one will do until it is overdue (CARRY-3).
  public var hasSurfaceForBooks: Bool { !isDegraded || origin == .carried }
  /// The number of contracts in one unit of it, which is 1 unless it is a combo.
  @inlinable public var weight: Int64 { combo?.weight ?? 1 }
  /// The mark of a whole contract.
  @inlinable public var price: Price? { mark.map { $0 * Limits.pricePerLot } }

  /// The mark at which positions are valued (PERP-3).
  @inlinable public var bookedMark: BookedPrice? { mark.map { funding.book($0) } }
}

/// What a combo is made of.
public struct LiveCombo: Sendable {
  /// Buying one lot of the combo buys `ratio` lots of a contract, or sells them if the ratio is negative.
  public typealias Leg = (number: InstrumentIndex, ratio: Int64)

  public var legs: [Leg] = []
  /// The number of contracts in one unit of the combo, which is the sum of the ratios without their signs.
  public var weight: Int64 = 0
}

/// All contracts of one expiry of one underlying. They are marked together, from one source.
public struct ExpiryGroup: Sendable {
  public let key: FeedKey
  /// The contracts, in an order that differs between nodes.
  public var instruments: [InstrumentIndex]
  /// What they were last marked on. It is nil before the underlying's first price.
  public var source: MarkSource?
  /// Whether all of them are marked on `source`. It is false from a listing until the next marks.
  public var isMarked: Bool = false
}

extension InstrumentKind {
  /// What one lot pays at a settlement price. For a future, the caller subtracts the value at which it was entered.
  public func payoff(strike: Price, price: Price) -> Amount {
    switch self {
    case .future: price / Limits.pricePerLot
    case .call: max(0, price - strike) / Limits.pricePerLot
    case .put: max(0, strike - price) / Limits.pricePerLot
    }
  }
}
