// The prices that the oracle has agreed on, and the observations that it is fed.

public struct OracleDocument: Codable, Sendable {
  public struct Underlying: Codable, Sendable {
    public var name: String
    public var index: DecimalText
    public var round: UInt64
    /// Of the last complete round, in real time.
    public var time: TimeText
    /// Of that round, from 0 to 1; below 0.55 nothing may increase risk.
    public var confidence: DecimalText
    /// The largest spot move in the scenario grid, as a fraction of the index (rule Z4).
    public var priceRange: DecimalText
    /// The price range from the next hour of market time.
    public var nextPriceRange: DecimalText
    public var expiries: [Expiry]
  }

  public struct Expiry: Codable, Sendable {
    public var expiry: TimeText
    public var forward: DecimalText
    public var round: UInt64
    public var confidence: DecimalText
    public var volatilities: [DecimalText]
    /// The fitted SVI surface; null if volatilities are interpolated.
    @Nullable public var surface: Surface?
    /// observed; carried while the engine moves the last surface with the index (CARRY-2); or overdue once that takes
    /// no new option risk (CARRY-4).
    public var origin: String
    /// The real time of the round in which a quorum last reported this expiry.
    public var observedAt: TimeText
    /// The forward that the validators have reported. Present only while forward, which the marks use, trails it
    /// (BASIS-1). A shard never has it.
    public var reportedForward: DecimalText?
  }

  /// The fitted volatility surface of one expiry.
  public struct Surface: Codable, Sendable {
    /// The SVI slice nearest to volatilities. Under protocol version 1 marks stand on it, and it is null until one has
    /// been accepted.
    @Nullable public var slice: Slice?
    /// Why the expiry is degraded: none, shape, wings, butterfly, calendar or jump.
    public var fault: String
    /// The nine volatilities that marks stand on: the medians after any repair (SURF-1). Absent under protocol version
    /// 1.
    public var volatilities: [DecimalText]?
    /// The check that the latest medians failed: none, wings, butterfly or calendar. Absent under protocol version 1.
    public var repaired: String?
  }

  /// SVI total variance w(k) = a + b (rho (k - m) + sqrt((k - m)^2 + sigma^2)) at k = ln(strike / forward).
  public struct Slice: Codable, Sendable {
    public var a: DecimalText
    public var b: DecimalText
    public var rho: DecimalText
    public var m: DecimalText
    public var sigma: DecimalText
    /// The time to expiry for which the variance was fitted, in seconds of market time. The variance decays with the
    /// time left.
    public var seconds: Int64
    public var round: UInt64
  }

  public var round: UInt64
  public var marketTime: TimeText
  public var underlyings: [Underlying]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
}

/// Real prices from a validator's feeder, or of a test network's replay.
public struct ObservationDocument: Codable, Sendable {
  public struct Index: Codable, Sendable {
    public var underlying: String
    public var price: DecimalText

    public init(underlying: String, price: String) {
      self.underlying = underlying
      self.price = price
    }
  }

  public struct Surface: Codable, Sendable {
    public var underlying: String
    /// In market time.
    public var expiry: TimeText
    public var forward: DecimalText
    /// Annual volatilities at -3, -2, -1.2816, -0.6745, 0, 0.6745, 1.2816, 2 and 3 standard deviations.
    /// - Count: 9
    public var volatilities: [DecimalText]

    public init(underlying: String, expiry: String, forward: String, volatilities: [String]) {
      self.underlying = underlying
      self.expiry = expiry
      self.forward = forward
      self.volatilities = volatilities
    }
  }

  public var prices: [Index]
  public var surfaces: [Surface]

  public init(prices: [Index], surfaces: [Surface]) {
    self.prices = prices
    self.surfaces = surfaces
  }
}
