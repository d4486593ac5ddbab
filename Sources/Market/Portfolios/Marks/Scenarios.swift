// The 40 scenarios (rule 21): slots 0-26 a grid of spot and volatility, 27-34 tails, 35-36 skew, 37-38 short volatilities
// against long ones, 39 one day later.

public import Pricing
public import Primitives

/// One expiry's prices, prepared for all its series.
public struct ExpiryMarket: Sendable {
  /// The forward, or in the settlement window the expected settlement price (MARK-1).
  public let forward: Price
  public let forecast: SettlementForecast?
  /// Time to expiry in nanoseconds; 0 after expiry.
  public let remaining: Int64
  /// The time that volatility acts over: `remaining`, or less in the settlement window.
  public let horizon: Int64
  /// What a lot of the underlying changes by from a quarter of the range down to a quarter up; deltas are shares of it.
  let deltaBase: Amount
  /// Of the horizon, and of one day less.
  public let root: YearRoot
  let rootTomorrow: YearRoot
  public let lnForward: Int64
  /// Forward and its logarithm in each slot, and then in `gapSlots`.
  var shocked: [Price] = []
  var lnShocked: [Int64] = []
  /// Weights of the slots in 1e-6: the tails count in part.
  var weights: [Int64] = []
  /// Volatilities at the pillars in 1e-6, and the middle one as total volatility.
  public let pillars: [Int64]
  public let middle: Int64
  /// Z1: what a loss within one expiry counts, in 1e-6.
  let basisWeight: Int64
  public let shock: VolatilityShock
  let tilt: SurfaceTilt
  private let curve: VolatilityCurve
  let standing: PriceStanding
  /// Y4.
  let isDegraded: Bool
  let origin: SurfaceOrigin
  /// Z3: part of a long option's value that is no collateral, in 1e-6.
  let haircut: Int64

  /// GAP-1: 5/24 to 8/24 down and then up, at unchanged volatility. They are no part of the margin.
  static var gapSlots: Range<Int> { Marks.scenarios..<Marks.scenarios + 8 }
  /// Slots 27 to 34.
  public static let firstTail = 27
  static let tails: [(move: Int64, weight: Int64)] = [
    (-660_000, 210_000), (-330_000, 420_000), (500_000, 277_000), (1_000_000, 139_000), (2_000_000, 69_000),
    (3_000_000, 46_000), (4_000_000, 35_000), (5_000_000, 28_000),
  ]

  init(
    _ feed: FeedRecord, expiry: Timestamp, risk: RiskParameters, range: Int64, curve: VolatilityCurve,
    origin: SurfaceOrigin, forecast: SettlementForecast?, movingShare: Int64?
  ) {
    (self.forecast, standing) = (forecast, PriceStanding(time: feed.time, isInDoubt: feed.isInDoubt))
    forward = forecast?.price ?? feed.price
    let left: Int64 = max(0, expiry - feed.marketTime)
    remaining = left
    horizon = forecast?.horizon(remaining: left) ?? left
    let spot: Price = forecast?.index ?? feed.price
    func moved(_ move: Int64) -> Price { Int64(Int128(spot) * Int128(1_000_000 + move) / 1_000_000) }
    deltaBase = Valuation.perLot(moved(range / 4)) - Valuation.perLot(moved(-range / 4))
    root = YearRoot(nanoseconds: horizon)
    rootTomorrow = YearRoot(nanoseconds: horizon - Duration64.day)
    lnForward = FixedMath.lnQ56(forward)
    pillars = curve.pillars
    let at = pillars.count == SurfaceQuote.pillars.count ? pillars[pillars.count / 2] : 0
    middle = root.totalVolatility(at * 1_000)
    let years = Int128(Black76.nanosecondsPerYear)
    basisWeight = Int64(min(1_000_000, Int128(risk.basis) * (years + 4 * Int128(remaining)) / years))
    shock = VolatilityShock(nanoseconds: horizon)
    tilt = SurfaceTilt(nanoseconds: horizon, shock: shock, skew: risk.skew, term: risk.term)
    self.curve = curve
    self.origin = origin
    isDegraded = curve.fault != .none || origin.isCarried && !Mutant.has(.carriedSurfaceNeedsNoReserve)
    // A jump only waits for a second round that says the same.
    let isInDoubt = curve.fault != .none && curve.fault != .jump || feed.isInDoubt
    haircut = isInDoubt && remaining <= Limits.settlementWindow ? 1_000_000 : risk.haircut
    for slot in 0..<Self.gapSlots.upperBound {
      let (move, weight) = Self.move(slot, range: range)
      let price = forecast?.price(afterMove: move, share: movingShare) ?? moved(movingShare == 0 ? 0 : move)
      shocked.append(price)
      lnShocked.append(FixedMath.lnQ56(price))
      weights.append(weight)
    }
  }

  /// Move of the spot and weight of the loss, in 1e-6.
  static func move(_ slot: Int, range: Int64) -> (move: Int64, weight: Int64) {
    if slot < firstTail { return (Int64(slot / 3 - 4) * range / 4, 1_000_000) }
    if slot < firstTail + tails.count {
      let tail = tails[slot - firstTail]
      return (tail.move, min(1_000_000, tail.weight * range / 180_000))
    }
    let point = Int64(slot - gapSlots.lowerBound)
    return (point < 0 ? 0 : (point < 4 ? -5 - point : 1 + point) * 1_000_000 / 24, 1_000_000)
  }

  /// LIQ-12: what a change in each tail counts for the default fund by what it counts here, in 1e-6: that of -33 %
  /// whole, the others in proportion.
  static func stressShares(range: Int64) -> [Int64] {
    tails.indices.map { tail in
      let whole = Int128(tails[tail].weight) * 1_000_000 / Int128(tails[1].weight)
      return Int64(whole * 1_000_000 / Int128(max(1, move(firstTail + tail, range: range).weight)))
    }
  }

  /// Of a mark per lot, rounded up.
  func haircut(of mark: Amount) -> Amount { (mark &* haircut &+ 999_999) / 1_000_000 }

  /// Where a strike is above the forward, in 1e-4 standard deviations; cut towards zero.
  func place(lnStrike: Int64) -> Int64 {
    middle > 0 ? Int64(clamping: Int128(lnStrike - lnForward) * 10_000 / Int128(middle)) : 0
  }

  /// The volatility at a strike in 1e-9.
  public func volatility(lnStrike: Int64) -> Int64 {
    switch curve.form {
    case .slice(let record): record.volatility(lnStrike - lnForward, left: remaining)
    case .smile(let smile): middle > 0 ? smile.volatility(at: place(lnStrike: lnStrike)) : 0
    case .linear: middle > 0 ? curve.linearVolatility(at: place(lnStrike: lnStrike)) : 0
    }
  }
}

extension ExpiryMarket {
  /// A call in a slot; slots differ in their forwards, and the caller gives the volatility.
  @inline(__always)
  fileprivate func call(_ slot: Int, _ strike: Price, lnStrike: Int64, _ volatility: VolatilityState) -> Price {
    Black76.price(
      .call, forward: shocked[slot], strike: strike, lnForward: lnShocked[slot], lnStrike: lnStrike,
      volatility: volatility)
  }
}

/// What a call of one strike is worth in each slot. A put is worth as much less as the forward is above the strike, to the last
/// unit (`Black76`), so that one pricing serves both. One value serves all strikes of an expiry in turn.
struct StrikePrices {
  private(set) var calls = [Price](repeating: 0, count: ExpiryMarket.gapSlots.upperBound)
  private(set) var strike: Price = 0
  /// With one more point of volatility.
  private(set) var moreVolatile: Price = 0
  private(set) var volatilities: ValueCurve.Volatilities = ValueCurve.Volatilities()

  /// Slot of the prices as they are.
  static let now = 13

  mutating func move(to strike: Price, market: ExpiryMarket) {
    self.strike = strike
    let lnStrike = FixedMath.lnQ56(strike)
    let volatility = market.volatility(lnStrike: lnStrike)
    let total = market.root.totalVolatility(volatility)
    let flat = VolatilityState(total: total)
    let up = VolatilityState(total: market.shock.up(total))
    let down = VolatilityState(total: market.shock.down(total))
    for slot in stride(from: 0, to: 27, by: 3) {
      calls[slot] = market.call(slot, strike, lnStrike: lnStrike, down)
      calls[slot + 1] = market.call(slot + 1, strike, lnStrike: lnStrike, flat)
      calls[slot + 2] = market.call(slot + 2, strike, lnStrike: lnStrike, up)
    }
    for slot in 27..<35 { calls[slot] = market.call(slot, strike, lnStrike: lnStrike, up) }
    for slot in ExpiryMarket.gapSlots { calls[slot] = market.call(slot, strike, lnStrike: lnStrike, flat) }
    let (tilt, place) = (market.tilt, market.place(lnStrike: lnStrike))
    fill(35, market, lnStrike, tilt.tilted(total, at: place))
    fill(36, market, lnStrike, tilt.tilted(total, at: -place))
    fill(37, market, lnStrike, tilt.turned(total, shortRise: true))
    fill(38, market, lnStrike, tilt.turned(total, shortRise: false))
    let tomorrow = market.rootTomorrow.totalVolatility(volatility)
    fill(39, market, lnStrike, tomorrow)
    volatilities = ValueCurve.Volatilities(down: down.total, unchanged: flat.total, up: up.total, tomorrow: tomorrow)
    let more = market.root.totalVolatility(volatility + Black76.volatilityUnit / 100)
    moreVolatile = market.call(Self.now, strike, lnStrike: lnStrike, VolatilityState(total: more))
  }

  private mutating func fill(_ slot: Int, _ market: ExpiryMarket, _ lnStrike: Int64, _ total: Int64) {
    calls[slot] = market.call(slot, strike, lnStrike: lnStrike, VolatilityState(total: total))
  }
}

/// An instrument's mark per lot, its delta in 1e-6 and the changes of value per lot in the scenarios. As in `Cells`, 64 bits are
/// enough, and wrap rather than trap.
public struct Valuation {
  let mark: Amount
  let delta: Int64
  private(set) var vega: Amount = 0
  private(set) var term: TermPart
  let gap: GapLosses

  /// `prices`: at its strike; nil for a future. `changes`: where those of the scenarios go.
  init(_ id: InstrumentID, _ prices: StrikePrices?, market: ExpiryMarket, changes: UnsafeMutableBufferPointer<Int64>) {
    let isPut = id.kind == .put
    let strike = id.strike
    let values = prices?.calls ?? market.shocked
    func value(_ slot: Int) -> Amount {
      Self.perLot(isPut ? values[slot] - (market.shocked[slot] - strike) : values[slot])
    }
    let mark = value(StrikePrices.now)
    for slot in 0..<Marks.scenarios { changes[slot] = value(slot) - mark }
    let quarter = market.deltaBase
    delta = quarter > 0 ? (changes[16] &- changes[10]) &* 1_000_000 / quarter : 0
    term = TermPart(expiry: id.expiry)
    term.down = Self.weigh(changes[10], market.basisWeight)
    term.up = Self.weigh(changes[16], market.basisWeight)
    for slot in 27..<Marks.scenarios { changes[slot] = Self.weigh(changes[slot], market.weights[slot]) }
    self.mark = mark
    gap = GapLosses(points: InlineArray { mark - value(Marks.scenarios + $0) })
    guard let prices else { return }
    let more = prices.moreVolatile - (isPut ? market.forward - strike : 0)
    vega = Self.perLot(more) - mark
    term.vega = Int64(clamping: (Int128(vega) * Int128(market.shock.factor)) >> 32)
  }

  /// 0.001 USD of price is one unit for each lot; rounded to nearest.
  public static func perLot(_ price: Price) -> Amount { (price + Limits.pricePerLot / 2) / Limits.pricePerLot }

  /// Rounded towards the loss.
  static func weigh(_ change: Int64, _ weight: Int64) -> Int64 {
    let product = change &* weight
    return (product &- (product < 0 ? 999_999 : 0)) / 1_000_000
  }
}
