// The volatility that `novation chain` and the dashboard show beside a price.

public import Pricing
public import Primitives

/// Inverts Black-76 for one strike. Results are annual, in 1e-9, and nil for a price that no volatility gives.
public struct ImpliedVolatility {
  private let forward: Price
  private let strike: Price
  private let nanoseconds: Int64

  public init(forward: Price, strike: Price, nanoseconds: Int64) {
    self.forward = forward
    self.strike = strike
    self.nanoseconds = nanoseconds
  }

  public func of(_ kind: OptionKind, at price: Price) -> Int64? {
    Black76.impliedTotalVolatility(kind, price: price, forward: forward, strike: strike)
      .flatMap { Black76.volatility(totalVolatility: $0, nanoseconds: nanoseconds) }
  }

  /// A call and a put share one volatility. The out-of-the-money mark is all time value, so it gives it more precisely.
  public func ofMarks(call: Price?, put: Price?) -> Int64? {
    let marks: [(kind: OptionKind, price: Price?)] =
      strike >= forward ? [(.call, call), (.put, put)] : [(.put, put), (.call, call)]
    for (kind, price) in marks {
      if let price, let volatility: Int64 = of(kind, at: price) { return volatility }
    }
    return nil
  }
}
