// Sensitivities of instruments and accounts.

public import Pricing
public import Primitives

/// Of 1.0 contract, bought.
public struct InstrumentGreeks: Hashable, Sendable {
  public var instrument: InstrumentID
  /// Index, forward or expected settlement price (MARK-1) that it is valued on.
  public var forward: Price
  /// A year, in 1e-9, at its strike; 0 for a future and a combo.
  public var volatility: Int64
  /// Left to the expiry, nanoseconds of market time; 0 for a perpetual.
  public var remaining: Int64
  public var values: TheoreticalPrice

  package init(
    instrument: InstrumentID, forward: Price, volatility: Int64, remaining: Int64, values: TheoreticalPrice
  ) {
    self.instrument = instrument
    self.forward = forward
    self.volatility = volatility
    self.remaining = remaining
    self.values = values
  }
}

/// Of all positions of an account in one underlying: sums of position x sensitivity, cut towards zero.
public struct PortfolioGreeks: Hashable, Sendable {
  public var underlying: UnderlyingID
  /// In the scales of `TheoreticalPrice`.
  public var delta: Int64
  public var gamma: Int64
  public var vegaPerPoint: Int64
  public var thetaPerDay: Int64
  /// What a rise of the forwards by one USD each gains is `delta`; this is `delta` x index, in 1e-6 USD.
  public var deltaValue: Amount

  package init(
    underlying: UnderlyingID, delta: Int64, gamma: Int64, vegaPerPoint: Int64, thetaPerDay: Int64, deltaValue: Amount
  ) {
    self.underlying = underlying
    self.delta = delta
    self.gamma = gamma
    self.vegaPerPoint = vegaPerPoint
    self.thetaPerDay = thetaPerDay
    self.deltaValue = deltaValue
  }
}

public struct AccountGreeks: Hashable, Sendable {
  public struct Position: Hashable, Sendable {
    public var quantity: Quantity
    public var greeks: InstrumentGreeks

    package init(quantity: Quantity, greeks: InstrumentGreeks) {
      self.quantity = quantity
      self.greeks = greeks
    }
  }

  /// The sums over the positions in one expiry of an underlying.
  public struct Expiry: Hashable, Sendable {
    public var expiry: Timestamp
    public var total: PortfolioGreeks

    package init(expiry: Timestamp, total: PortfolioGreeks) {
      self.expiry = expiry
      self.total = total
    }
  }

  /// Ascending by instrument; what has no price yet is left out.
  public var positions: [Position]
  /// Ascending by underlying, of those with a position.
  public var totals: [PortfolioGreeks]
  /// Ascending by underlying, and then by expiry.
  public var expiries: [Expiry]

  package init(positions: [Position], totals: [PortfolioGreeks], expiries: [Expiry]) {
    self.positions = positions
    self.totals = totals
    self.expiries = expiries
  }
}
