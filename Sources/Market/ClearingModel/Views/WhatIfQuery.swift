// A question about an account's margin after trades, orders or a move of the market, and its answer.

public import Primitives

/// Trades that happen now, orders that come to rest now, then a move of prices.
public struct WhatIf: Hashable, Sendable {
  /// Bought (positive) or sold lots of an instrument. Those of a combo become positions in its legs.
  public struct Trade: Hashable, Sendable {
    public var instrument: InstrumentID
    public var lots: Quantity
    /// Nil: at the mark.
    public var price: Price?

    public init(instrument: InstrumentID, lots: Quantity, price: Price? = nil) {
      self.instrument = instrument
      self.lots = lots
      self.price = price
    }
  }

  public struct Order: Hashable, Sendable {
    public var instrument: InstrumentID
    public var side: Side
    public var lots: Quantity
    public var price: Price

    public init(instrument: InstrumentID, side: Side, lots: Quantity, price: Price) {
      self.instrument = instrument
      self.side = side
      self.lots = lots
      self.price = price
    }
  }

  /// Of one underlying: index and forwards by a share in 1e-6, volatilities by an amount in 1e-6, time by nanoseconds.
  public struct Move: Hashable, Sendable {
    public var underlying: UnderlyingID
    public var spot: Int64
    public var volatility: Int64
    public var time: Int64

    public init(underlying: UnderlyingID, spot: Int64 = 0, volatility: Int64 = 0, time: Int64 = 0) {
      self.underlying = underlying
      self.spot = spot
      self.volatility = volatility
      self.time = time
    }
  }

  /// A part of the question. Trades and orders go by their places in its lists.
  public enum Item: Hashable, Sendable {
    case cash
    case trade(Int)
    case order(Int)
  }

  /// What the engine would say to the payment, the trades and the orders, if they were sent in that order at present
  /// prices. The moves come afterwards, and have no part in it.
  public enum Verdict: Hashable, Sendable {
    case accepted
    /// The first item that would be refused.
    case refused(Item, Rejection)
  }

  /// Paid in (positive) or out.
  public var cash: Amount = 0
  public var trades: [Trade] = []
  public var orders: [Order] = []
  public var moves: [Move] = []

  public init() {}

  /// Trades and orders together.
  public static let itemsMax = 512
  /// From -99 % to +900 %, up to five whole points of volatility, a year of time.
  public static let spotRange: ClosedRange<Int64> = -990_000...9_000_000
  public static let volatilityMax: Int64 = 5_000_000
  public static let timeMax: Int64 = 365 * Duration64.day
}

/// Why a question has no answer.
public enum WhatIfFault: Error, Hashable, Sendable {
  case noAccount
  case tooManyItems
  /// Not listed, expired, or a combo for a fully collateralised account.
  case noInstrument(InstrumentID)
  /// There is no mark yet.
  case noPrice(InstrumentID)
  case badQuantity(InstrumentID)
  case badPrice(InstrumentID)
  /// A fully collateralised account cannot hold it (PERP-8).
  case perpetualNeedsMargin(InstrumentID)
  case badCash
  case badMove(UnderlyingID)
}

public struct WhatIfView: Hashable, Sendable {
  public var before: AccountView
  public var after: AccountView
  /// Of the trades, by the taker's rate.
  public var fees: Amount
  /// Nil unless it was asked for. `after` shows the whole question, whatever the verdict is.
  public var verdict: WhatIf.Verdict?

  package init(before: AccountView, after: AccountView, fees: Amount) {
    self.before = before
    self.after = after
    self.fees = fees
  }
}
