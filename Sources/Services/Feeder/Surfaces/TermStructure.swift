// Forward bases and volatilities for any expiry, from those of the expiries that one venue lists.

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

  /// The largest annual rate of carry, in either direction, that is plausible in an orderly market.
  static let carryMax: Double = 0.5
  /// A venue can price an expiry on its own up to this multiple of its longest time to expiry.
  private static let reach: Double = 2

  /// By expiry.
  var slices: [Slice]

  static func years(to expiry: Timestamp, from now: Timestamp) -> Double {
    (Double(expiry) - Double(now)) / Double(365 * Duration64.day)
  }

  func lists(_ expiry: Timestamp) -> Bool { slices.contains { $0.expiry == expiry } }

  func reaches(_ expiry: Timestamp, now: Timestamp) -> Bool {
    slices.last.map { Self.years(to: expiry, from: now) <= Self.reach * Self.years(to: $0.expiry, from: now) } ?? false
  }

  /// Between two slices, the basis and each pillar's total variance are linear in time, which adds no calendar arbitrage.
  /// Outside them, the nearest slice's volatilities and rate of carry apply. Nil if the expiry or all slices have passed.
  func slice(at expiry: Timestamp, now: Timestamp) -> Slice? {
    guard expiry > now else { return nil }
    let after: Slice? = slices.first { $0.expiry >= expiry }
    if after?.expiry == expiry { return after }
    let before: Slice? = slices.last { $0.expiry > now && $0.expiry < expiry }
    let time: Double = Self.years(to: expiry, from: now)
    guard let before, let after else {
      guard let nearest = before ?? after else { return nil }
      let basis = nearest.basis * time / Self.years(to: nearest.expiry, from: now)
      // Out of reach, a small error in a short expiry's basis would grow without bound.
      let limit = reaches(expiry, now: now) ? .infinity : Self.carryMax * time
      return Slice(expiry: expiry, basis: min(max(basis, -limit), limit), volatilities: nearest.volatilities)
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
