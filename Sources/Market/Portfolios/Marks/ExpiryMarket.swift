// One expiry's market, prepared once for pricing all its contracts.
//
// It holds what does not depend on the strike: the forward in each scenario, the time that is left, and the shocks of
// volatility. The *forward* is the price of the underlying for delivery at the expiry. A *total volatility* is a
// volatility times the square root of the time to expiry, which is the form in which Black-76 takes it. Logarithms and
// total volatilities are in Q56, that is, in units of 2^-56.

public import Pricing
public import Primitives

public struct ExpiryMarket: Sendable {
  /// The forward, or in the settlement window the expected settlement price (MARK-1).
  public let forward: Price
  /// What `forward` comes from in the settlement window. It is nil outside the window.
  public let forecast: SettlementForecast?
  /// The funding total of a perpetual. It moves no price and no scenario (PERP-3).
  let funding: FundingTotal
  /// The time to expiry in nanoseconds, or 0 after expiry and for a perpetual.
  public let remaining: Int64
  /// The time that volatility acts over. It is `remaining`, or less in the settlement window.
  public let horizon: Int64
  /// What a lot of the underlying gains from a quarter of the range down to a quarter up. A contract's delta is its own
  /// gain as a share of this.
  let deltaBase: Amount
  /// The square roots of the horizon, and of one day less.
  public let root: YearRoot
  let rootTomorrow: YearRoot
  public let lnForward: Int64
  /// The forward and its logarithm in each slot, including `gapSlots`.
  var shocked: [Price] = []
  var lnShocked: [Int64] = []
  /// The weight with which each slot's result counts, in 1e-6. Only the tails count in part.
  var weights: [Int64] = []
  /// The volatilities at the pillars, in 1e-6. There are none before the expiry's first round.
  public let pillars: [Int64]
  /// The total volatility at the forward. It is the standard deviation in which distances on the smile are measured.
  public let middle: Int64
  /// The weight of what this expiry loses when its forward moves by itself, in 1e-6 (Z1).
  let basisWeight: Int64
  /// How the grid and the tails lower and raise volatilities.
  public let shock: VolatilityShock
  /// How the scenarios of skew and term structure change volatilities.
  let tilt: SurfaceTilt
  private let curve: VolatilityCurve
  /// The age and doubt of the round.
  let standing: PriceStanding
  /// Whether the volatilities are suspect or carried, so that new risk in options needs a reserve (Y4, CARRY-3).
  let isDegraded: Bool
  let origin: SurfaceOrigin
  /// The share of a long option's value that is no collateral, in 1e-6 (Z3).
  let haircut: Int64

  /// `MarkSource` describes the arguments.
  init(
    _ feed: FeedRecord, expiry: Timestamp, risk: RiskParameters, range: Int64, curve: VolatilityCurve,
    origin: SurfaceOrigin, forecast: SettlementForecast?, movingShare: Int64?, gapBase: Price?, funding: FundingTotal
  ) {
    invariant(ScenarioSlot.isLayoutConsistent, "the scenarios are counted differently in two places")
    self.forecast = forecast
    self.curve = curve
    self.origin = origin
    self.funding = funding
    standing = PriceStanding(time: feed.time, isInDoubt: feed.isInDoubt)

    // Prices. In the settlement window, moves and deltas are measured against the index.
    forward = forecast?.price ?? feed.price
    lnForward = FixedMath.lnQ56(forward)
    let spot = forecast?.index ?? feed.price
    func moved(_ move: Int64) -> Price { Int64(Int128(spot) * Int128(1_000_000 + move) / 1_000_000) }
    deltaBase = Valuation.perLot(moved(range / 4)) - Valuation.perLot(moved(-range / 4))

    // Time. A perpetual is marked on the index, so its price stays as close to that as one that is about to expire (PERP-7).
    let timeLeft = expiry == InstrumentID.perpetualExpiry ? 0 : max(0, expiry - feed.marketTime)
    remaining = timeLeft
    horizon = forecast?.horizon(remaining: timeLeft) ?? timeLeft
    root = YearRoot(nanoseconds: horizon)
    rootTomorrow = YearRoot(nanoseconds: horizon - Duration64.day)
    // Distant forwards drift further apart, so the weight grows by `risk.basis` for each quarter of a year.
    let year = Int128(Black76.nanosecondsPerYear)
    basisWeight = Int64(min(1_000_000, Int128(risk.basis) * (year + 4 * Int128(remaining)) / year))

    // Volatilities. The pillars are in 1e-6, and pricing takes 1e-9.
    pillars = curve.pillars
    let middleVolatility = pillars.count == SurfaceQuote.pillars.count ? pillars[pillars.count / 2] : 0
    middle = root.totalVolatility(middleVolatility * 1_000)
    shock = VolatilityShock(nanoseconds: horizon)
    tilt = SurfaceTilt(nanoseconds: horizon, shock: shock, skew: risk.skew, term: risk.term)
    isDegraded = curve.fault != .none || (origin.isCarried && !Mutant.has(.carriedSurfaceNeedsNoReserve))

    // Just before expiry, an option whose price is in doubt is no collateral at all. A jump of the volatilities is no
    // such doubt, because it only waits for a second round that says the same.
    let isInDoubt = (curve.fault != .none && curve.fault != .jump) || feed.isInDoubt
    haircut = isInDoubt && remaining <= Limits.settlementWindow ? 1_000_000 : risk.haircut

    for slot in 0..<Self.gapSlots.upperBound {
      let (move, weight) = Self.move(slot, range: range)
      // Once the index has passed the expiry, no move can change the settlement price.
      var price = forecast?.price(afterMove: move, share: movingShare) ?? moved(movingShare == 0 ? 0 : move)
      if let gapBase, Self.gapSlots.contains(slot), forecast == nil, movingShare != 0 {
        price = Self.forward(forward, afterGap: move, of: gapBase)
      }
      shocked.append(price)
      lnShocked.append(FixedMath.lnQ56(price))
      weights.append(weight)
    }
  }

  /// The haircut of one lot of a long option with this mark, rounded up.
  func haircut(of mark: Amount) -> Amount { (mark &* haircut &+ 999_999) / 1_000_000 }

  /// A strike's place on the smile: its distance above the forward in 1e-4 standard deviations, cut towards zero.
  func place(lnStrike: Int64) -> Int64 {
    middle > 0 ? Int64(clamping: Int128(lnStrike - lnForward) * 10_000 / Int128(middle)) : 0
  }

  /// The volatility at a strike, in 1e-9.
  public func volatility(lnStrike: Int64) -> Int64 {
    if let slice = curve.slice { return slice.volatility(lnStrike - lnForward, left: remaining) }
    return middle > 0 ? curve.volatility(at: place(lnStrike: lnStrike)) : 0
  }
}
