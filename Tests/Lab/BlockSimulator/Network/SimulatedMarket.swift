// The instruments that every simulated network lists, and the prices that its validators observe.

public import Clearing
public import Primitives

public func dollars(_ count: Int64) -> Amount { count * 1_000_000 }

/// All but one are on BTC, which starts at 100,000 USD.
public struct SimulatedMarket: Sendable {
  public static let tick: Price = 10_000

  /// These four expire after 30 days.
  public let call: InstrumentID
  public let higherCall: InstrumentID
  public let put: InstrumentID
  public let future: InstrumentID
  /// These two expire after two hours.
  public let nearCall: InstrumentID
  public let nearFuture: InstrumentID
  /// Listed only where a run asks for them: a put with the near expiry, and a future on the other underlying.
  let nearPut: InstrumentID
  let otherFuture: InstrumentID

  /// `start` is the market time at genesis, and `underlying` the number of BTC on this network.
  init(start: Timestamp, underlying: UnderlyingID) {
    let hour: Timestamp = start - start % Duration64.hour
    let (near, far): (Timestamp, Timestamp) = (hour + 2 * Duration64.hour, hour + 30 * Duration64.day)
    func series(_ kind: InstrumentKind, _ expiry: Timestamp, _ strike: Int64, on: UnderlyingID? = nil) -> InstrumentID {
      guard let id = InstrumentID(underlying: on ?? underlying, kind: kind, expiry: expiry, strike: dollars(strike))
      else {
        preconditionFailure("the market clock starts outside the range of expiries")
      }
      return id
    }
    call = series(.call, far, 100_000)
    higherCall = series(.call, far, 110_000)
    put = series(.put, far, 90_000)
    future = series(.future, far, 0)
    nearCall = series(.call, near, 100_000)
    nearFuture = series(.future, near, 0)
    nearPut = series(.put, near, 90_000)
    otherFuture = series(.future, far, 0, on: underlying == 0 ? 1 : 0)
  }

  public var instruments: [InstrumentID] { [call, higherCall, put, future, nearCall, nearFuture] }

  var listings: [Listing] { instruments.map { Listing(instrument: $0, tick: Self.tick, lot: 1) } }

  static func firstPrice(of symbol: String) -> Price { dollars(symbol == "BTC" ? 100_000 : 4_000) }

  /// Forwards equal the index, and volatility is a flat 50 %.
  static func observation(
    round: Round, prices: [Price], expiries: [(underlying: UnderlyingID, expiry: Timestamp)]
  ) -> Observation {
    let volatilities: [Int64] = SurfaceQuote.pillars.map { _ in 500_000 }
    return Observation(
      round: round, prices: prices.enumerated().map { IndexQuote(underlying: UnderlyingID($0), price: $1) },
      surfaces: expiries.map {
        SurfaceQuote(underlying: $0, expiry: $1, forward: prices[Int($0)], volatilities: volatilities)
      })
  }
}
