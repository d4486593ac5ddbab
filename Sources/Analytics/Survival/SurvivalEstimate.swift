// The answer to DSR-9's question: will an account's buffer last until a hedge, or its liquidation, is final?

public import Clearing
public import Primitives

/// The chance that one buffer lasts.
public struct SurvivalFigure: Hashable, Sendable {
  /// The nearest log moves that exhaust an underlying's share of the buffer. Nil if there is none from -99 % to +900 %.
  public struct Moves: Hashable, Sendable {
    public let underlying: UnderlyingID
    public let up: Double?
    /// Not positive.
    public let down: Double?
  }

  /// Negative if the account is below the level already.
  public let buffer: Amount
  /// Ascending by underlying.
  public let moves: [Moves]
  /// The probability that the buffer does not last. Its complement would lose the digits that matter.
  public let failure: Double
  /// The same at three times the volatility, after the worse volatility shock. It is never below `failure`.
  public let stressedFailure: Double

  /// The nearest of all underlyings.
  public var moveUp: Double? { moves.compactMap(\.up).min() }
  public var moveDown: Double? { moves.compactMap(\.down).max() }

  /// The decimal places of `survival(failing:)`.
  public static let scale: Int = 12

  /// The probability of survival in 1e-12, rounded down, so that only certainty gives 1.
  public static func survival(failing failure: Double) -> Int64 {
    let whole: Int64 = 1_000_000_000_000
    guard failure < 1 else { return 0 }
    return whole - Int64((max(0, failure) * Double(whole)).rounded(.up))
  }
}

public struct SurvivalEstimate: Hashable, Sendable {
  /// What the estimate assumes about one underlying.
  public struct Market: Hashable, Sendable {
    public let underlying: UnderlyingID
    public let index: Price
    /// A year of market time; 0.6 is 60 %.
    public let volatility: Double
    /// Of the oldest price that marks a position, in nanoseconds.
    public let priceAge: Int64
  }

  /// Ascending by underlying. Empty if prices cannot hurt the account.
  public let markets: [Market]
  public let hedge: SurvivalFigure
  /// Nil if the network does not liquidate.
  public let liquidation: SurvivalFigure?
}

/// Rule 19: the account holds something whose price is missing, older than 3 s or in doubt.
public struct StalePrices: Error, Hashable, Sendable {
  public let underlyings: [UnderlyingID]
}
