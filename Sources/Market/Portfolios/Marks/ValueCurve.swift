// MARGIN-1 and MARGIN-2: bounds on a lot's value at every forward in the price range, not only in the scenarios.
//
// An option's value is convex in the forward, so it lies above each of its tangents and below each of its chords. Long positions
// count with the first and short ones with the second. Both are straight between two nodes, so a portfolio's bound is lowest at one.

package import Pricing
public import Primitives

/// The prices between two neighbouring spot scenarios, under one assumption about volatility and time.
public struct PriceInterval: Hashable, Sendable {
  enum Level: UInt8, Sendable {
    case down, unchanged, up, tomorrow
    /// Any time from the next expiry until tomorrow: options that outlive the day may not have decayed yet.
    case fromExpiry
    /// The same with several expiries within the day: no option need have decayed.
    case fromNow
  }

  /// Intervals in the price range, and steps in an interval.
  static var count: Int { 8 }
  static var steps: Int { 8 }

  let level: Level
  /// From 0 at the lowest prices.
  let number: UInt8

  /// Of all levels, and the place among them.
  static var total: Int { 48 }
  var index: Int { Int(level.rawValue) * Self.count + Int(number) }

  /// The scenarios at its ends. Those of unchanged volatility stand for tomorrow.
  public var slots: (low: Int, high: Int) {
    let low = 3 * Int(number) + (level == .down ? 0 : level == .up ? 2 : 1)
    return (low, low + 3)
  }

  /// Those that count for a portfolio whose options have so many expiries within a day.
  public static func all(expiring: Int) -> [PriceInterval] { byExpiries[min(expiring, 2)] }

  private static let byExpiries: [[PriceInterval]] = [Level.tomorrow, .fromExpiry, .fromNow].map {
    intervals(of: [.down, .unchanged, .up, $0])
  }
  /// STOP-1: among `all`, those within a quarter of the range at unchanged volatility, today and tomorrow. One bit for each.
  static var nearby: UInt64 { 0x1800_1800 }
  /// Z1: from a quarter of the range down to a quarter up.
  static let ofBasis: [PriceInterval] = Array(intervals(of: [.unchanged])[3...4])

  private static func intervals(of levels: [Level]) -> [PriceInterval] {
    levels.flatMap { level in (0..<count).map { PriceInterval(level: level, number: UInt8($0)) } }
  }
}

/// What a long and a short lot count for at the nodes of an interval.
public struct ValueBand: Sendable {
  /// The nine nodes twice, for two bounds of which a portfolio takes the better. The first is within a quarter of a step of a long
  /// option's value. The second is never negative, so that worthless options cost nothing.
  public typealias Nodes = InlineArray<18, Amount>
  static var count: Int { 18 }

  public var long: Nodes = Nodes(repeating: 0)
  public var short: Nodes = Nodes(repeating: 0)
}

/// A lot's value as a function of its forward. It holds only what is needed to price it later.
public struct ValueCurve: Hashable, Sendable {
  /// A strike's total volatilities, in Q56.
  package struct Volatilities: Hashable, Sendable {
    package var down: Int64 = 0
    package var unchanged: Int64 = 0
    package var up: Int64 = 0
    package var tomorrow: Int64 = 0

    package var lowest: Int64 { min(down, tomorrow) }
  }

  /// Nil for a future.
  package private(set) var kind: OptionKind?
  package private(set) var strike: Price = 0
  /// The forward at the ends of the price range.
  package private(set) var low: Price = 0
  package private(set) var high: Price = 0
  package private(set) var volatilities: Volatilities = Volatilities()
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
      case .fromNow: (volatilities.tomorrow, volatilities.unchanged)
      }
    let (steps, below, above) = (PriceInterval.steps, pricer(long), pricer(short))
    func node(_ place: Int) -> Price { forward(Int(interval.number) * steps + place, of: PriceInterval.count * steps) }
    let values = InlineArray<9, Price> { below.price(at: node($0)) }
    // Each node's tangent, at its neighbours.
    let lines = InlineArray<9, (low: Price, high: Price)> {
      below.tangent(at: node($0), ends: (node(max(0, $0 - 1)), node(min(steps, $0 + 1))))
    }
    // How far below a step's chord the tangents at its ends meet.
    let gaps = InlineArray<8, Amount> {
      let (left, right) = (max(0, values[$0] - lines[$0 + 1].low), max(0, values[$0 + 1] - lines[$0].high))
      return Valuation.perLot(Price(Int128(left) * Int128(right) / Int128(max(1, left + right))))
    }
    var band = ValueBand()
    for place in 0...steps {
      let value = Valuation.perLot(values[place])
      var fromCheaper = values[place]
      if kind == .call, place > 0 { fromCheaper = lines[place - 1].high }
      if kind == .put, place < steps { fromCheaper = lines[place + 1].low }
      band.long[place] = value - max(gaps[max(0, place - 1)], gaps[min(steps - 1, place)])
      band.long[place + steps + 1] = min(value, Valuation.perLot(fromCheaper))
      band.short[place] = long == short ? value : max(value, Valuation.perLot(above.price(at: node(place))))
      band.short[place + steps + 1] = band.short[place]
    }
    return band
  }

  /// The forward after so many of the equal steps that cross the price range.
  package func forward(_ step: Int, of steps: Int) -> Price { low + (high - low) * Int64(step) / Int64(steps) }

  package func pricer(_ totalVolatility: Int64) -> Pricer {
    Pricer(
      kind: kind, strike: strike, lnStrike: kind == nil ? 0 : FixedMath.lnQ56(strike),
      volatility: VolatilityState(total: totalVolatility))
  }

  /// The contract at one total volatility.
  package struct Pricer {
    fileprivate let kind: OptionKind?
    fileprivate let strike: Price
    fileprivate let lnStrike: Int64
    fileprivate let volatility: VolatilityState

    package func price(at forward: Price) -> Price {
      guard let kind else { return forward }
      return Black76.price(
        kind, forward: forward, strike: strike, lnForward: FixedMath.lnQ56(forward), lnStrike: lnStrike,
        volatility: volatility)
    }

    func tangent(at forward: Price, ends: (Price, Price)) -> (low: Price, high: Price) {
      guard let kind else { return ends }
      return Black76.tangent(kind, at: forward, strike: strike, lnStrike: lnStrike, volatility: volatility, ends: ends)
    }

    /// The ends of a line that stays below the price and is not negative: the tangent at the middle, or the first that will do at
    /// the eighths from there to the cheaper end.
    package func support(from low: Price, to high: Price) -> (low: Price, high: Price) {
      for eighths: Int64 in [4, 3, 2, 1, 0] {
        let way = (high - low) * eighths / 8
        let line = tangent(at: kind == .put ? high - way : low + way, ends: (low, high))
        if min(line.low, line.high) >= -Limits.pricePerLot / 2 { return line }
      }
      return (0, 0)
    }
  }
}
