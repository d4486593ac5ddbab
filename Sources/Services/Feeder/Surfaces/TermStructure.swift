// Forward bases and volatilities for any expiry, from those of the expiries that Deribit lists.

import Glibc
import Primitives

struct TermStructure: Sendable {
  struct Slice: Equatable, Sendable {
    var expiry: Timestamp
    /// ln(forward / index).
    var basis: Double
    /// Annual, at the pillars of a feed line.
    var volatilities: [Double]
  }

  /// Nothing is extrapolated beyond this multiple of the longest time to expiry.
  private static let reach: Double = 2

  /// By expiry.
  var slices: [Slice]

  static func years(to expiry: Timestamp, from now: Timestamp) -> Double {
    (Double(expiry) - Double(now)) / Double(365 * Duration64.day)
  }

  /// Between two slices, the basis and each pillar's total variance are linear in time, which adds no calendar arbitrage.
  /// Outside them, the nearest slice's volatilities and rate of carry apply. Nil for an expiry that is out of reach.
  func slice(at expiry: Timestamp, now: Timestamp) -> Slice? {
    guard expiry > now else { return nil }
    let after: Slice? = slices.first { $0.expiry >= expiry }
    if after?.expiry == expiry { return after }
    let before: Slice? = slices.last { $0.expiry > now && $0.expiry < expiry }
    let time: Double = Self.years(to: expiry, from: now)
    guard let before, let after else {
      guard let nearest = before ?? after else { return nil }
      let ratio: Double = time / Self.years(to: nearest.expiry, from: now)
      guard ratio <= Self.reach else { return nil }
      return Slice(expiry: expiry, basis: nearest.basis * ratio, volatilities: nearest.volatilities)
    }
    let start: Double = Self.years(to: before.expiry, from: now)
    let end: Double = Self.years(to: after.expiry, from: now)
    let weight: Double = (time - start) / (end - start)
    let volatilities: [Double] = zip(before.volatilities, after.volatilities).map { (early: Double, late: Double) in
      let variances: (early: Double, late: Double) = (early * early * start, late * late * end)
      return sqrt((variances.early + weight * (variances.late - variances.early)) / time)
    }
    return Slice(
      expiry: expiry, basis: before.basis + weight * (after.basis - before.basis), volatilities: volatilities)
  }
}
