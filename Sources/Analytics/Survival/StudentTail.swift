// The heavy-tailed distribution of price moves in DSR-9.

import Glibc

/// Student's t with three degrees of freedom, scaled to unit variance.
public enum StudentTail {
  /// The probability of exceeding `z` standard deviations, with a relative error below 1e-12 for every positive `z`.
  public static func probability(above z: Double) -> Double {
    guard z > 8 else { return z == -.infinity ? 1 : (atan2(1, z) - z / (1 + z * z)) / .pi }
    // The two terms above cancel in the far tail. This is the series of their difference in 1/z.
    let square: Double = 1 / (z * z)
    var sum: Double = 0
    for coefficient in series { sum = coefficient - square * sum }
    return sum * square / z / .pi
  }

  /// Highest power first.
  private static let series: [Double] = (1...8).reversed().map { (power: Int) -> Double in
    let even = Double(2 * power)
    return even / (even + 1)
  }
}
