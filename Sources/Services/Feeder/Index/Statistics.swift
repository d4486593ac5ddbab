// Arithmetic on positive prices.

import Glibc

/// Of an even count, the mean of the two middle values. Nil if there are none.
func median(_ values: [Double]) -> Double? {
  let sorted: [Double] = values.sorted()
  return sorted.isEmpty ? nil : (sorted[(sorted.count - 1) / 2] + sorted[sorted.count / 2]) / 2
}

/// The relative difference of two prices, the same in either order.
func gap(_ first: Double, _ second: Double) -> Double { abs(log(first / second)) }
