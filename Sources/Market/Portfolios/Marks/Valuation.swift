// One contract's mark, its Greeks and its gain in each scenario, all for one long lot.
//
// This is where prices of whole contracts become the rounded amounts that margins are summed from. The limits on prices
// keep every figure within 64 bits. The products wrap rather than trap.

import Pricing
public import Primitives

public struct Valuation {
  let mark: Amount
  /// The gain from a quarter of the range down to a quarter up, as a share of the underlying's, in 1e-6.
  let delta: Int64
  /// The gain with one more point of volatility.
  private(set) var vega: Amount = 0
  /// What counts when the contract's expiry moves apart from the others (Z1, Z2, MARGIN-8).
  private(set) var term: TermPart
  /// The loss in each gap (GAP-1).
  let gap: GapLosses

  /// Values a contract, and writes its weighted gain in each scenario to `changes`. `prices` are those of its strike,
  /// or nil for a future.
  init(
    _ id: InstrumentID, _ prices: StrikePrices?, market: borrowing ExpiryMarket,
    changes: UnsafeMutableBufferPointer<Int64>
  ) {
    invariant(changes.count == Marks.scenarios, "a contract's changes do not have one place for each scenario")
    let isPut = id.kind == .put
    let strike = id.strike
    // A future is worth its forward, and a put follows from the call by parity.
    let forwards = market.shocked
    let values = prices?.calls ?? forwards
    func value(_ slot: Int) -> Amount {
      Self.perLot(isPut ? values[slot] - (forwards[slot] - strike) : values[slot])
    }
    let mark = value(ScenarioSlot.now)
    for slot in 0..<Marks.scenarios { changes[slot] = value(slot) - mark }

    let gainDown = changes[ScenarioSlot.quarterDown]
    let gainUp = changes[ScenarioSlot.quarterUp]
    delta = market.deltaBase > 0 ? (gainUp &- gainDown) &* 1_000_000 / market.deltaBase : 0
    term = TermPart(expiry: id.expiry)
    term.down = Self.weigh(gainDown, market.basisWeight)
    term.up = Self.weigh(gainUp, market.basisWeight)

    // The grid always counts in full.
    for slot in ExpiryMarket.firstTail..<Marks.scenarios {
      changes[slot] = Self.weigh(changes[slot], market.weights[slot])
    }
    self.mark = mark
    gap = GapLosses(points: InlineArray { mark - value(Marks.scenarios + $0) })

    guard let prices else { return }
    let moreVolatile = prices.moreVolatile - (isPut ? market.forward - strike : 0)
    vega = Self.perLot(moreVolatile) - mark
    // The volatilities of short expiries move more, by a factor that is in units of 2^-32.
    term.vega = Int64(clamping: (Int128(vega) * Int128(market.shock.factor)) >> 32)
    term.knots = prices.knotGains
  }

  /// The value of one lot at a contract's price, rounded to the nearest 1e-6 USD.
  public static func perLot(_ price: Price) -> Amount { (price + Limits.pricePerLot / 2) / Limits.pricePerLot }

  /// A gain times a weight in 1e-6. It is rounded down, so that a loss is never understated.
  static func weigh(_ change: Int64, _ weight: Int64) -> Int64 {
    let product = change &* weight
    return (product &- (product < 0 ? 999_999 : 0)) / 1_000_000
  }
}
