// The volatility that `novation chain` shows beside a bid or an ask.

import APIModel
import Clearing
import Pricing
import Primitives

/// Inverts Black-76 for one expiry, as the node prices it.
struct ImpliedVolatility {
  /// An open share of 1, in the units of a delta.
  private static let whole: Int64 = (0..<TheoreticalPrice.deltaScale).reduce(1) { power, _ in power * 10 }

  private let forward: Price
  /// The nanoseconds that volatility acts over. In the settlement window it acts only on the open share of the settlement
  /// price, which shortens the time by the square of that share (MARK-1).
  private let horizon: Int64

  /// Nil without a forward, or in the settlement window without the open share. The time to expiry is that of the marks, so an
  /// order at the mark has the mark's volatility however old the round is.
  init?(_ valuation: ExpiryGreeksDocument) {
    guard let forward = Decimal.parse(valuation.forward ?? "", scale: Decimal.moneyScale),
      let remaining = Decimal.parse(valuation.days ?? "", scale: 6)?.multiplied(by: Duration64.day / 1_000_000),
      let share = remaining > Limits.settlementWindow ? Self.whole : valuation.openShare
    else { return nil }
    let open = Int128(min(max(0, share), Self.whole))
    self.forward = forward
    horizon = Int64(Int128(remaining) * open / Int128(Self.whole) * open / Int128(Self.whole))
  }

  /// Annual, in 1e-9. Nil for a price that no volatility gives.
  func of(_ kind: OptionKind, strike: Price, at price: Price) -> Int64? {
    Black76.impliedVolatility(kind, price: price, forward: forward, strike: strike, nanoseconds: horizon)
  }
}
