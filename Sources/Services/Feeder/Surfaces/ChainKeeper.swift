// Keeps the last option chain that the index bears out, as bases and volatilities. Forwards are then published on the
// fresh index, so they carry neither the chain's age nor Deribit's price level. Pure: time is an input.

import Clearing
import Glibc
import Primitives
import SmileFit

struct ChainKeeper: Sendable {
  /// The largest annual rate of carry, in either direction, that a forward may imply.
  private static let carryMax: Double = 0.5
  /// The same for expiries other than the first, whose bases can be extreme in a crash.
  private static let laterCarryMax: Double = 2

  private let tolerance: Double
  private let ageMax: Instant
  private var terms: TermStructure?
  /// When the request for the kept chain was sent.
  private(set) var askedAt: Instant?
  /// The relative difference between the latest chain's first forward and the index.
  private(set) var deviation: Double?

  init(tolerance: Double, ageMax: Instant) {
    self.tolerance = tolerance
    self.ageMax = ageMax
  }

  /// Nil once the kept chain is too old.
  func terms(now: Instant) -> TermStructure? { askedAt.flatMap { now - $0 <= ageMax ? terms : nil } }

  /// - Parameters:
  ///   - index: the feeder's own, of about the same moment.
  ///   - isSuspect: Deribit's index is distrusted. Its chain then replaces only one that is past half its life.
  mutating func take(
    _ chain: OptionChain, askedAt: Instant, index: Double, isSuspect: Bool, marketTime: Timestamp
  ) throws(SourceFault) {
    // Near its end an expiry's forward turns into a settlement average, which says nothing about carry.
    let isCarried: (OptionChain.Expiry) -> Bool = { $0.time - Limits.settlementWindow > marketTime }
    guard let front = chain.expiries.first(where: isCarried) else {
      throw SourceFault(.empty, "every option has expired")
    }
    deviation = front.forward / index - 1
    let frontYears: Double = TermStructure.years(to: front.time, from: marketTime)
    guard gap(front.forward, index) <= 2 * tolerance + Self.carryMax * frontYears else {
      throw SourceFault(.outlier, "its first forward \(front.forward) is far from the index \(index.rounded())")
    }
    if isSuspect, let kept = self.askedAt, askedAt - kept < ageMax / 2 {
      throw SourceFault(.outlier, "Deribit's index is an outlier")
    }
    // The spot price behind the forwards. If Deribit shifts its index, or its index and its forwards, this still gives
    // the true bases.
    let spot: Double = chain.index.flatMap { median([$0, index, front.forward]) } ?? index
    let slices: [TermStructure.Slice] = chain.expiries.compactMap { expiry in
      let years: Double = TermStructure.years(to: expiry.time, from: marketTime)
      guard let smile = FittedSmile(chain: expiry.options, forward: expiry.forward, years: years) else { return nil }
      let basis: Double = isCarried(expiry) ? log(smile.forward / spot) : 0
      guard abs(basis) <= 4 * tolerance + Self.laterCarryMax * years else { return nil }
      return TermStructure.Slice(expiry: expiry.time, basis: basis, volatilities: smile.volatilities)
    }
    guard !slices.isEmpty else { throw SourceFault(.empty, "no expiry has usable volatilities") }
    terms = TermStructure(slices: slices)
    self.askedAt = askedAt
  }
}
