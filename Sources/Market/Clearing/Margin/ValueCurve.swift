// MARGIN-1 and MARGIN-2: bounds on a lot's value at every forward in the price range, not only in the scenarios.
//
// An option's value is convex in the forward, so it lies above each of its tangents and below each of its chords. Long positions
// count with the first and short ones with the second. Both are straight between two nodes, so a portfolio's bound is lowest at one.

import Pricing
public import Primitives

/// The prices between two neighbouring spot scenarios, under one assumption about volatility and time.
public struct PriceInterval: Hashable, Sendable {
  enum Level: UInt8, Sendable {
    case down, unchanged, up, tomorrow
    /// Any time from the next expiry until tomorrow: options that outlive the day may not have decayed yet.
    case fromExpiry
  }

  /// Intervals in the price range, and steps in an interval.
  static let (count, steps): (Int, Int) = (8, 8)

  let level: Level
  /// From 0 at the lowest prices.
  let number: UInt8

  /// The scenarios at its ends. Those of unchanged volatility stand for tomorrow.
  public var slots: (low: Int, high: Int) {
    let low = 3 * Int(number) + (level == .down ? 0 : level == .up ? 2 : 1)
    return (low, low + 3)
  }

  /// Those that count for a portfolio, which may have options that expire within a day.
  public static func all(hasExpiring: Bool) -> [PriceInterval] { hasExpiring ? withExpiry : withoutExpiry }

  private static let withExpiry: [PriceInterval] = intervals(of: [.down, .unchanged, .up, .fromExpiry])
  private static let withoutExpiry: [PriceInterval] = intervals(of: [.down, .unchanged, .up, .tomorrow])
  /// Z1: from a quarter of the range down to a quarter up.
  static let ofBasis: [PriceInterval] = Array(intervals(of: [.unchanged])[3...4])

  private static func intervals(of levels: [Level]) -> [PriceInterval] {
    levels.flatMap { level in (0..<count).map { PriceInterval(level: level, number: UInt8($0)) } }
  }
}

/// What a long and a short lot count for at the nodes of an interval.
public struct ValueBand: Sendable {
  public typealias Nodes = InlineArray<9, Amount>

  public var long: Nodes = Nodes(repeating: 0)
  public var short: Nodes = Nodes(repeating: 0)
}

/// A lot's value as a function of its forward. It holds only what is needed to price it later.
public struct ValueCurve: Hashable, Sendable {
  /// A strike's total volatilities, in Q56.
  struct Volatilities: Hashable, Sendable {
    var down: Int64 = 0
    var unchanged: Int64 = 0
    var up: Int64 = 0
    var tomorrow: Int64 = 0

    var lowest: Int64 { min(down, tomorrow) }
  }

  /// Nil for a future.
  private(set) var kind: OptionKind?
  private(set) var strike: Price = 0
  /// The forward at the ends of the price range.
  private(set) var low: Price = 0
  private(set) var high: Price = 0
  private(set) var volatilities: Volatilities = Volatilities()
  /// Z1, in 1e-6.
  private(set) var basisWeight: Int64 = 0
  /// MARGIN-2: how far a lot's value can lie below the chord between two scenarios, today or tomorrow.
  public private(set) var sag: Amount = 0

  init() {}

  /// `prices` are at the instrument's strike, and nil for a future.
  init(_ id: InstrumentID, _ prices: StrikePrices?, market: ExpiryMarket) {
    let (lowest, highest) = (2, ExpiryMarket.firstTail - 1)
    (low, high, basisWeight) = (market.shocked[lowest], market.shocked[highest], market.basisWeight)
    guard let prices else { return }
    (kind, strike, volatilities) = (id.kind == .put ? .put : .call, id.strike, prices.volatilities)
    // Gamma is at most 0.4 / (F s), and vega at most 0.4 min(F, K).
    let width = Int128(high - low) / Int128(PriceInterval.count) + 1
    let deviation = (Int128(low) * Int128(volatilities.down)) >> 56
    let bend = width * width / max(20 * deviation, 4 * width)
    let decay = ((Int128(min(strike, high)) * Int128(volatilities.unchanged - volatilities.tomorrow)) >> 56) * 2 / 5
    // A call and a put sag equally, and neither by more than its highest value.
    let most = min(prices.calls[highest], prices.calls[lowest] - (low - strike))
    sag = min(Price(clamping: bend + decay), most) / Limits.pricePerLot + 1
  }

  var expiresWithinDay: Bool { kind != nil && volatilities.tomorrow == 0 }

  public func band(in interval: PriceInterval) -> ValueBand {
    let (long, short): (Int64, Int64) =
      switch interval.level {
      case .down: (volatilities.down, volatilities.down)
      case .unchanged: (volatilities.unchanged, volatilities.unchanged)
      case .up: (volatilities.up, volatilities.up)
      case .tomorrow: (volatilities.tomorrow, volatilities.tomorrow)
      case .fromExpiry: (volatilities.tomorrow, expiresWithinDay ? 0 : volatilities.unchanged)
      }
    let first = Int(interval.number) * PriceInterval.steps
    var band = ValueBand()
    bounds(nodes: PriceInterval.steps + 1, long: long, short: short) {
      forward(first + $0, of: PriceInterval.count * PriceInterval.steps)
    } found: { node, long, short in
      band.long[node] = long
      band.short[node] = short
    }
    return band
  }

  /// The forward after so many of the equal steps that cross the price range.
  func forward(_ step: Int, of steps: Int) -> Price { low + (high - low) * Int64(step) / Int64(steps) }

  /// Reports the bounds per lot at two or more ascending forwards, for the total volatilities of a long and a short position.
  func bounds(
    nodes: Int, long: Int64, short: Int64, at forward: (_ node: Int) -> Price,
    found: (_ node: Int, _ long: Amount, _ short: Amount) -> Void
  ) {
    guard let kind else {
      for node in 0..<nodes { found(node, Valuation.perLot(forward(node)), Valuation.perLot(forward(node))) }
      return
    }
    let lnStrike = FixedMath.lnQ56(strike)
    let (long, short) = (VolatilityState(total: long), VolatilityState(total: short))
    func tangent(at point: Price, _ ends: (Price, Price)) -> (low: Price, high: Price) {
      Black76.tangent(kind, at: point, strike: strike, lnStrike: lnStrike, volatility: long, ends: ends)
    }
    var arriving = Price.max
    for node in 0..<nodes {
      let here = forward(node)
      var least = arriving
      if node + 1 < nodes {
        let next = forward(node + 1)
        var line = tangent(at: (here + next) / 2, (here, next))
        // The tangent at the cheaper end is never negative, so no option is charged more than it is worth.
        if min(line.low, line.high) < -Limits.pricePerLot / 2 {
          line = tangent(at: kind == .call ? here : next, (here, next))
        }
        (least, arriving) = (min(least, line.low), line.high)
      }
      let price = Black76.price(
        kind, forward: here, strike: strike, lnForward: FixedMath.lnQ56(here), lnStrike: lnStrike, volatility: short)
      found(node, Valuation.perLot(max(0, least)), Valuation.perLot(price))
    }
  }
}
