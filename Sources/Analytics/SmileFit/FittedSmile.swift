// The surface of one expiry as a feed line carries it, and the engine's reading of it (SURF-1) in floating point.

import Glibc

/// A forward and the volatilities at the nine pillars.
public struct FittedSmile: Sendable, Equatable {
  /// In standard deviations: ln(strike / forward) / (middle volatility x sqrt(years)).
  public static let pillars: [Double] = [-3, -2, -1.2816, -0.6745, 0, 0.6745, 1.2816, 2, 3]
  /// The volatilities that an observation may carry.
  public static let range: ClosedRange<Double> = 0.01...20
  static let middle: Int = pillars.count / 2

  /// In USD.
  public let forward: Double
  /// Time to expiry in years of 365 days.
  public let years: Double
  /// Annual, as fractions, within `range`.
  public let volatilities: [Double]

  /// Samples `volatility` at the pillars.
  public init(forward: Double, years: Double, volatility: (_ deviations: Double) -> Double) {
    self.init(forward: forward, years: years, volatilities: Self.pillars.map(volatility))
  }

  init(forward: Double, years: Double, volatilities: [Double]) {
    self.forward = forward
    self.years = years
    self.volatilities = volatilities.map(Self.clamp)
  }

  /// The nearest value in `range`.
  public static func clamp(_ volatility: Double) -> Double {
    volatility >= range.lowerBound ? min(volatility, range.upperBound) : range.lowerBound
  }

  /// The volatility at which the engine marks a strike, unless it has to repair the smile.
  public func volatility(strike: Double) -> Double {
    let variances: [Double] = volatilities.map { $0 * $0 }
    let weights: [Double] = weights(at: log(strike / forward))
    let variance: Double = zip(weights, variances).reduce(0) { $0 + $1.0 * $1.1 }
    return sqrt(max(variance, (variances.min() ?? 0) / 4))
  }

  /// One standard deviation of log-moneyness.
  var deviation: Double { volatilities[Self.middle] * sqrt(years) }

  /// How much each pillar's variance contributes to the variance at a log-moneyness.
  func weights(at moneyness: Double) -> [Double] {
    let place: Double = deviation > 0 ? moneyness / deviation : 0
    let last: Int = Self.pillars.count - 1
    guard let upper = Self.pillars.firstIndex(where: { place <= $0 }) else { return wing(last, at: place) }
    guard upper > 0 else { return wing(0, at: place) }
    let width: Double = Self.pillars[upper] - Self.pillars[upper - 1]
    let t: Double = (place - Self.pillars[upper - 1]) / width
    var weights: [Double] = zip(Self.slopes[upper - 1], Self.slopes[upper]).map { left, right in
      width * t * (1 - t) * ((1 - t) * left - t * right)
    }
    let share: Double = t * t * (3 - 2 * t)
    weights[upper - 1] += 1 - share
    weights[upper] += share
    return weights
  }

  /// A wing continues in a straight line where it rises, and is flat where it would fall.
  private func wing(_ end: Int, at place: Double) -> [Double] {
    var weights: [Double] = Self.slopes[end].map { $0 * (place - Self.pillars[end]) }
    let rise: Double = zip(weights, volatilities).reduce(0) { $0 + $1.0 * $1.1 * $1.1 }
    if !(rise > 0) { weights = weights.map { _ in 0 } }
    weights[end] += 1
    return weights
  }

  /// The slope at each pillar as a combination of the pillars' variances.
  private static let slopes: [[Double]] = {
    let widths: [Double] = zip(pillars.dropFirst(), pillars).map { $0 - $1 }
    let secants: [[Double]] = widths.indices.map { cell in
      pillars.indices.map { (($0 == cell + 1 ? 1 : 0) - ($0 == cell ? 1 : 0)) / widths[cell] }
    }
    let inner: [[Double]] = widths.indices.dropFirst().map { cell in
      let share: Double = widths[cell] / (widths[cell - 1] + widths[cell])
      return zip(secants[cell - 1], secants[cell]).map { share * $0 + (1 - share) * $1 }
    }
    func end(_ secant: [Double], _ neighbour: [Double]) -> [Double] {
      zip(secant, neighbour).map { 1.5 * $0 - 0.5 * $1 }
    }
    return [end(secants[0], inner[0])] + inner + [end(secants[secants.count - 1], inner[inner.count - 1])]
  }()
}
