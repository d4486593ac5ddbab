// The conditions under which a smile admits no static arbitrage (SURF-2).
// Source: J. Gatheral and A. Jacquier, "Arbitrage-free SVI volatility surfaces", Quantitative Finance 14 (2014), section 2.

/// The kind of arbitrage that a smile admits.
public enum SmileDefect: Hashable, Sendable {
  /// A wing rises too steeply, or a pillar is out of all proportion to the middle one.
  case wings
  /// A butterfly between the outer pillars has a negative price.
  case butterfly
  /// There is less total variance than in the earlier expiry.
  case calendar
}

/// The checks for one expiry at one moment.
public struct ArbitrageChecks: Sendable {
  /// The preceding expiry of the same underlying.
  public struct Earlier: Sendable {
    let smile: Smile
    let nanoseconds: Int64

    public init(smile: Smile, nanoseconds: Int64) {
      self.smile = smile
      self.nanoseconds = nanoseconds
    }
  }

  /// One inequality at one place.
  enum Condition {
    /// The density of the price at expiry is not negative.
    case density(place: Int64)
    /// The variance, in 1e-12, is at least this much.
    case floor(place: Int64, variance: Int128)

    var defect: SmileDefect {
      switch self {
      case .density(let place): abs(place) > Smile.pillars[Smile.pillars.count - 1] ? .wings : .butterfly
      case .floor: .calendar
      }
    }
  }

  /// One in the scale of `slack`.
  static let one: Int128 = 1 << 30
  /// No pillar is more than this many times above or below the middle one.
  static let proportionMax: Int64 = 8

  /// Nine places in each cell, because the curvature jumps at the pillars, and the wings out to 1,000 standard deviations. The
  /// centre comes first, so that a repair works outwards.
  private static let densityPlaces: [Int64] = {
    let upper: [Int64] = Array(Smile.pillars[Smile.middlePillar...])
    let cells: [Int64] = zip(upper, upper.dropFirst()).flatMap { low, high in
      (0...8).map { (step: Int64) in low + 1 + (high - low - 2) * step / 8 }
    }
    let wing: [Int64] = [30_001, 33_000, 37_000, 42_000, 50_000, 60_000, 80_000, 120_000, 240_000, 640_000, 10_000_000]
    return (cells + wing).flatMap { [-$0, $0] }
  }()

  /// From -2 to 2 of the earlier expiry's standard deviations. Further out its smile is often an extrapolation, which must not
  /// override the later expiry's quotes.
  private static let calendarPlaces: [Int64] =
    [0] + (1...32).flatMap { (step: Int64) in [-625 * step, 625 * step] }

  /// The time to expiry.
  public let nanoseconds: Int64
  let earlier: Earlier?
  private let root: YearRoot

  /// `earlier` is ignored unless it expires between now and this expiry.
  public init(nanoseconds: Int64, earlier: Earlier? = nil) {
    self.nanoseconds = nanoseconds
    self.earlier = earlier.flatMap { $0.nanoseconds > 0 && $0.nanoseconds < nanoseconds ? $0 : nil }
    root = YearRoot(nanoseconds: nanoseconds)
  }

  /// The same checks without the earlier expiry.
  public var withoutCalendar: ArbitrageChecks { ArbitrageChecks(nanoseconds: nanoseconds) }

  /// The first check that a smile fails, or nil.
  public func defect(of smile: Smile) -> SmileDefect? {
    guard smile.volatilities.allSatisfy(Self.proportionate(to: smile.middle).contains) else { return .wings }
    return conditions(middle: smile.middle).first { slack(of: $0, in: smile) < 0 }?.defect
  }

  static func proportionate(to middle: Int64) -> ClosedRange<Int64> { middle / proportionMax...middle * proportionMax }

  /// What a smile with this middle volatility must satisfy.
  func conditions(middle: Int64) -> [Condition] {
    let densities: [Condition] = Self.densityPlaces.map { .density(place: $0) }
    guard let earlier else { return densities }
    let theirs: Int128 = Int128(
      YearRoot(nanoseconds: earlier.nanoseconds).totalVolatility(earlier.smile.middle * 1_000))
    let ours: Int128 = max(1, Int128(root.totalVolatility(middle * 1_000)))
    let floors: [Condition] = Self.calendarPlaces.map {
      .floor(place: Int64(clamping: Int128($0) * theirs / ours), variance: floor(at: $0, of: earlier))
    }
    return floors + densities
  }

  /// The least volatility at the forward, and the least of a flat smile, that the earlier expiry allows; in 1e-6.
  var leastVolatilities: (middle: Int64, flat: Int64) {
    guard let earlier else { return (0, 0) }
    let floors: [Int128] = Self.calendarPlaces.map { floor(at: $0, of: earlier) }
    return (Int64(FixedMath.isqrt(UInt128(floors[0]))) + 1, Int64(FixedMath.isqrt(UInt128(floors.max() ?? 0))) + 1)
  }

  /// The annual variance that gives this expiry the total variance which the earlier one has at one of its places.
  private func floor(at place: Int64, of earlier: Earlier) -> Int128 {
    earlier.smile.point(at: place).variance * Int128(earlier.nanoseconds) / Int128(nanoseconds)
  }

  /// By how much a condition holds, in Q30 within 2^50; negative if it does not. The pillars must be roughly proportionate.
  func slack(of condition: Condition, in smile: Smile) -> Int128 {
    let slack: Int128 =
      switch condition {
      case .density(let place): durrleman(smile, at: place)
      case .floor(let place, let variance): ((smile.point(at: place).variance - variance) << 30) / max(1, variance)
      }
    return min(max(slack, -(1 << 50)), 1 << 50)
  }

  /// Durrleman's function, which has the sign of the density. With u the variance over the middle one, z the place in standard
  /// deviations and s the middle total volatility, it is (1 - z u' / 2u)^2 - u'^2 / 4u - (s u')^2 / 16 + u'' / 2.
  private func durrleman(_ smile: Smile, at place: Int64) -> Int128 {
    let point: Smile.Point = smile.point(at: place)
    let middle: Int128 = Smile.square(smile.middle)
    let slope: Int128 = (point.slope << 30) / middle
    let relativeSlope: Int128 = (point.slope << 30) / point.variance
    let skew: Int128 = Self.one - Int128(place) * relativeSlope / (2 * Smile.unit)
    let totalSlope: Int128 = (Int128(root.totalVolatility(smile.middle * 1_000)) * slope) >> 56
    let squares: Int128 = skew * skew - slope * relativeSlope / 4 - totalSlope * totalSlope / 16
    return squares >> 30 + (point.curvature << 29) / middle
  }
}
