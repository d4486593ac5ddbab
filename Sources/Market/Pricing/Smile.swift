// The volatilities of one expiry as a smooth curve through nine pillars (SURF-1).
//
// An SVI slice would not do. Its five parameters cannot follow the sharp bottom and the uneven wings of a smile in a
// crash.

/// Variance as a function of a strike's *place*: its log-moneyness in 1e-4 standard deviations of the middle volatility.
///
/// Between two pillars the variance is the cubic with the pillars' values and slopes. The slope at a pillar is that of the
/// parabola through it and its neighbours. Beyond the outer pillars a rising wing continues in a straight line, as total
/// variance must in the limit (R. Lee, "The moment formula for implied volatility at extreme strikes", 2004), and a falling one is
/// flat.
public struct Smile: Hashable, Sendable {
  /// The pillars' places.
  public static let pillars: [Int64] = [-30_000, -20_000, -12_816, -6_745, 0, 6_745, 12_816, 20_000, 30_000]
  public static let middlePillar: Int = 4
  /// What a difference at each pillar is divided by in `distance`. The wings are quoted less precisely and move further.
  private static let leeway: [Int64] = [3, 2, 1, 1, 1, 1, 1, 2, 3]
  /// Of a pillar's annual volatility, in 1e-6.
  public static let range: ClosedRange<Int64> = 10_000...20_000_000
  /// Places in a standard deviation.
  static let unit: Int128 = 10_000
  /// The variance of 10,000 %, in 1e-12.
  private static let varianceMax: Int128 = 10_000_000_000_000_000

  /// Annual, in 1e-6, at the pillars.
  public let volatilities: [Int64]
  /// Of the variance at the pillars, in 1e-12 per standard deviation.
  private let slopes: [Int128]
  /// A quarter of the lowest pillar's variance. It keeps the cubic positive between wild pillars.
  private let varianceMin: Int128

  /// Nil unless there is a volatility for each pillar. Values outside `range` are clamped.
  public init?(_ volatilities: [Int64]) {
    guard volatilities.count == Self.pillars.count else { return nil }
    self.init { volatilities[$0] }
  }

  /// `volatility` is called with the index of each pillar. Values outside `range` are clamped.
  public init(volatility: (_ pillar: Int) -> Int64) {
    let values: [Int64] = Self.pillars.indices.map {
      min(max(volatility($0), Self.range.lowerBound), Self.range.upperBound)
    }
    let last: Int = values.count - 1
    var slopes: [Int128] = Array(repeating: 0, count: values.count)
    for pillar in 1..<last {
      let (before, after): (Int128, Int128) = (Self.width(pillar - 1), Self.width(pillar))
      slopes[pillar] =
        (after * Self.secant(pillar - 1, values) + before * Self.secant(pillar, values)) / (before + after)
    }
    // The curvature is zero at the outer pillars, where the wings begin.
    slopes[0] = (3 * Self.secant(0, values) - slopes[1]) / 2
    slopes[last] = (3 * Self.secant(last - 1, values) - slopes[last - 1]) / 2
    volatilities = values
    self.slopes = slopes
    varianceMin = Self.square(values.min() ?? 0) / 4
  }

  /// The volatility at the forward, in 1e-6.
  public var middle: Int64 { volatilities[Self.middlePillar] }

  /// The annual volatility in 1e-9, rounded down; at most 10,000 %.
  public func volatility(at place: Int64) -> Int64 {
    Int64(FixedMath.isqrt(UInt128(point(at: place).variance) * 1_000_000))
  }

  /// The largest difference from another smile at a pillar, in 1e-6. The outer ones count a half and a third.
  public func distance(to other: Smile) -> Int64 {
    Self.leeway.indices.reduce(0) { max($0, abs(volatilities[$1] - other.volatilities[$1]) / Self.leeway[$1]) }
  }

  /// The variance in 1e-12, with its first and second derivatives by standard deviations.
  struct Point {
    var variance: Int128
    var slope: Int128 = 0
    var curvature: Int128 = 0
  }

  /// The variance is positive.
  func point(at place: Int64) -> Point {
    let point: Point = unboundedPoint(at: place)
    let bounded: Int128 = min(max(point.variance, varianceMin), Self.varianceMax)
    return bounded == point.variance ? point : Point(variance: bounded)
  }

  private func unboundedPoint(at place: Int64) -> Point {
    let last: Int = Self.pillars.count - 1
    guard let upper = Self.pillars.firstIndex(where: { place < $0 }) else {
      return wing(last, slope: max(slopes[last], 0), at: place)
    }
    guard upper > 0 else { return wing(0, slope: min(slopes[0], 0), at: place) }
    let cell: Int = upper - 1
    let (x, width): (Int128, Int128) = (Int128(place - Self.pillars[cell]), Self.width(cell))
    let secant: Int128 = Self.secant(cell, volatilities)
    // The cubic's coefficients, times the square of the width.
    let first: Int128 = slopes[cell] * width * width
    let second: Int128 = (3 * secant - 2 * slopes[cell] - slopes[upper]) * width
    let third: Int128 = slopes[cell] + slopes[upper] - 2 * secant
    return Point(
      variance: Self.square(volatilities[cell]) + x * (first + x * (second + x * third)) / (width * width * Self.unit),
      slope: (first + x * (2 * second + 3 * x * third)) / (width * width),
      curvature: (2 * second + 6 * x * third) * Self.unit / (width * width))
  }

  private func wing(_ pillar: Int, slope: Int128, at place: Int64) -> Point {
    let distance: Int128 = Int128(place) - Int128(Self.pillars[pillar])
    return Point(variance: Self.square(volatilities[pillar]) + slope * distance / Self.unit, slope: slope)
  }

  /// Cell `i` lies between pillars `i` and `i + 1`.
  private static func width(_ cell: Int) -> Int128 { Int128(pillars[cell + 1] - pillars[cell]) }

  private static func secant(_ cell: Int, _ volatilities: [Int64]) -> Int128 {
    (square(volatilities[cell + 1]) - square(volatilities[cell])) * unit / width(cell)
  }

  static func square(_ volatility: Int64) -> Int128 { Int128(volatility) * Int128(volatility) }
}
