// Questions about margin and their answers, and Greeks, as documents.

/// `POST /v1/margin/what-if`: trades now, orders that come to rest now, then a move of prices. Everything is optional but the
/// account.
public struct WhatIfDocument: Codable, Sendable {
  public struct Trade: Codable, Sendable {
    public var instrument: String
    /// Bought, or with a minus sold.
    public var quantity: DecimalText
    /// The mark if omitted.
    public var price: DecimalText?
  }

  public struct Order: Codable, Sendable {
    public var instrument: String
    public var side: SideText
    public var quantity: DecimalText
    public var price: DecimalText
  }

  public struct Move: Codable, Sendable {
    public var underlying: String
    /// Relative move of the index and forwards, from -0.99 to 9.
    public var spot: DecimalText?
    /// Added to every volatility, from -5 to 5.
    public var volatility: DecimalText?
    public var days: DecimalText?
  }

  /// The largest what-if file.
  public static let bytesMax: Int = 1 << 20

  /// The API requires it; the command takes it from its argument.
  public var account: AccountText?
  /// Paid in, or with a minus out.
  public var cash: DecimalText?
  /// Hypothetical trades. Trades and orders together are limited to 512.
  public var positions: [Trade]?
  public var orders: [Order]?
  public var moves: [Move]?

  public init() {}
}

public struct MarginAnswerDocument: Codable, Sendable {
  /// The first part of the question that the engine would refuse.
  public struct Refusal: Codable, Sendable {
    /// One of cash, positions or orders.
    public var part: String
    /// The index in that list, starting at 0. Absent for cash.
    public var index: Int?
    public var error: ErrorDocument.Detail
  }

  public var account: HashText
  public var before: MarginDocument
  public var after: MarginDocument
  /// Whether equity covers the initial margin afterwards. That is only one of the rules behind `accepted`.
  public var covered: Bool
  /// Whether it covers the outage add-on as well, which new risk and withdrawals require.
  public var coversOutageAddOn: Bool
  /// Whether the engine would accept the payment, the trades and the orders now, in that order, under all of its rules.
  /// The moves have no part in it. Absent for a pool.
  public var accepted: Bool?
  /// Only if accepted is false: the first part of the question that would be refused.
  public var refusal: Refusal?
  public var balances: [String: DecimalText]
  public var positions: [PositionDocument]
  /// Of the supposed trades.
  public var fees: DecimalText
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
}

/// Of one contract, bought; positions have their quantity beside it.
public struct GreeksDocument: Codable, Sendable {
  public var instrument: String
  /// Present only in an account's Greeks.
  public var quantity: DecimalText?
  public var price: DecimalText
  /// Index or forward, the volatility of a year at the strike, and days to the expiry (0 for a perpetual). A combo has the
  /// volatility 0, and the forward and days of the leg which expires first.
  public var forward: DecimalText
  public var volatility: DecimalText
  public var days: DecimalText
  public var delta: DecimalText
  public var gamma: DecimalText
  public var vega: DecimalText
  public var theta: DecimalText
  /// For a point of volatility (0.01), and for a day.
  public var vegaPerPoint: DecimalText
  public var thetaPerDay: DecimalText
}

public struct InstrumentGreeksDocument: Codable, Sendable {
  public var greeks: GreeksDocument
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(greeks: GreeksDocument, height: UInt64, stateRoot: String, consistency: String) {
    self.greeks = greeks
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

public struct AccountGreeksDocument: Codable, Sendable {
  public struct Total: Codable, Sendable {
    public var underlying: String
    /// Only in the sums of one expiry. Among those, the row without it is the perpetual's.
    public var expiry: TimeText?
    public var delta: DecimalText
    /// Delta times the index, in USD.
    public var deltaValue: DecimalText
    public var gamma: DecimalText
    public var vegaPerPoint: DecimalText
    public var thetaPerDay: DecimalText
  }

  public var account: HashText
  public var positions: [GreeksDocument]
  public var totals: [Total]
  /// The same sums for each expiry of each underlying, the nearest first. A node of release 0.6.0 omits them.
  public var expiries: [Total]?
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(
    account: String, positions: [GreeksDocument], totals: [Total], expiries: [Total], height: UInt64, stateRoot: String,
    consistency: String
  ) {
    self.account = account
    self.positions = positions
    self.totals = totals
    self.expiries = expiries
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}
