// The arithmetic of shares: parts per million, and the exact division of an amount in proportion to weights.

import Primitives

/// Shares and rates are in parts per million (ppm).
enum Ppm {
  /// 100 %, as a term of the market states it.
  static var whole: Int64 { 1_000_000 }
  /// 100 %, for products with amounts, which need 128 bits.
  static var million: Int128 { 1_000_000 }
}

enum ProRata {
  /// Divides `amount` in proportion to the weights. No part exceeds its weight, so the parts add up to `amount` or to the sum
  /// of the weights, whichever is less. A negative weight counts as zero.
  ///
  /// Each part is the difference of two running totals that are rounded down, so that rounding loses nothing and no part is
  /// a whole unit off its due. For example, 10 over the weights 7, 7 and 7 gives the totals 3, 6 and 10, and the parts 3, 3 and 4.
  static func split(_ amount: Amount, over weights: [Amount]) -> [Amount] {
    let totalWeight = weights.reduce(Int128(0)) { $0 + Int128(max(0, $1)) }
    guard totalWeight > 0, amount > 0 else { return weights.map { _ in 0 } }
    let divided = min(Int128(amount), totalWeight)
    var weightSoFar: Int128 = 0
    var givenSoFar: Int128 = 0
    let parts = weights.map { weight in
      weightSoFar += Int128(max(0, weight))
      let dueSoFar = product(divided, weightSoFar, over: totalWeight)
      let part = dueSoFar - givenSoFar
      invariant(part >= 0 && part <= max(0, weight), "a pro-rata part lies outside its weight")
      givenSoFar = dueSoFar
      return Amount(clamping: part)
    }
    invariant(givenSoFar == divided, "pro-rata parts do not add up")
    return parts
  }

  /// Returns a * b / c, rounded down, for a and b between 0 and c. Each factor can be near 2^96, so the product needs 256 bits.
  private static func product(_ a: Int128, _ b: Int128, over c: Int128) -> Int128 {
    if a == c { return b }
    let wide = UInt128(a).multipliedFullWidth(by: UInt128(b))
    return Int128(UInt128(c).dividingFullWidth(wide).quotient)
  }
}
