// The price at which an expiry is marked in its last half hour (MARK-1).
//
// The settlement price is the mean of the index over the *settlement window*, the 30 minutes before expiry. During the
// window part of that mean is already fixed, and only the *open share* can still change. For example, the index has
// been 100,000 and falls to 88,000 with a minute left. A thirtieth is open, so the expected settlement price is 99,600.

public import Primitives

public struct SettlementForecast: Equatable, Sendable {
  /// The settlement price if the index stays where it is, rounded down like the real one.
  public let price: Price
  /// The index that stands in for the rest of the window.
  let index: Price
  /// The weight of the rest of the window in the mean, in 1e-6. It is rounded up, and is at least `openShareMin`.
  let openShare: Int64
  /// The same weight without that minimum.
  public let exactShare: Int64

  /// Rounds that go missing can still change the mean in the last seconds, so time value and price bands must not
  /// vanish then.
  static let openShareMin: Int64 = 50_000

  public init(price: Price, index: Price, openShare: Int64) {
    self.price = price
    self.index = index
    self.openShare = max(Self.openShareMin, openShare)
    exactShare = openShare
  }

  /// The expected settlement price if the index moves now by `move`, in 1e-6 of itself. `share` replaces the open
  /// share. The result is at least the smallest price.
  public func price(afterMove move: Int64, share: Int64? = nil) -> Price {
    let change = Int128(index) * Int128(share ?? openShare) * Int128(move) / 1_000_000_000_000
    return max(Limits.pricePerLot, price + Int64(change))
  }

  /// The time to expiry with which options are priced, in nanoseconds like `remaining`. Volatility acts only on the
  /// open share, and scaling a volatility by a share is the same as scaling its time by the square of that share.
  public func horizon(remaining: Int64) -> Int64 {
    Int64(Int128(remaining) * Int128(openShare) * Int128(openShare) / 1_000_000_000_000)
  }

  /// The open share of a value, cut towards zero.
  public func open(_ value: Int64) -> Int64 { Int64(Int128(value) * Int128(openShare) / 1_000_000) }
}
