// The reply of `GET /v1/oracle/feeds`: the prices that a validator wants from its feeder.

public struct FeedListDocument: Codable, Sendable {
  public struct Underlying: Codable, Sendable {
    public var name: String
    /// The network's latest index in USD; null before the first round.
    @Nullable public var index: DecimalText?
    /// The real time of that index.
    @Nullable public var time: TimeText?
    /// Every listed expiry that has not passed.
    public var expiries: [Expiry]

    public init(name: String, index: String?, time: String?, expiries: [Expiry]) {
      self.name = name
      self.index = index
      self.time = time
      self.expiries = expiries
    }
  }

  public struct Expiry: Codable, Sendable {
    public var expiry: TimeText
    /// The time-weighted average of the index since the settlement window opened; null until then.
    @Nullable public var average: DecimalText?

    public init(expiry: String, average: String?) {
      self.expiry = expiry
      self.average = average
    }
  }

  /// The node's clock, by which it judges lines.
  public var time: TimeText
  public var marketTime: TimeText
  public var protocolVersion: UInt32
  public var underlyings: [Underlying]

  public init(time: String, marketTime: String, protocolVersion: UInt32, underlyings: [Underlying]) {
    self.time = time
    self.marketTime = marketTime
    self.protocolVersion = protocolVersion
    self.underlyings = underlyings
  }
}
