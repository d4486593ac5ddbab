// Decides the index of one underlying from the venues' prices. docs/spec/market/price-feed.md states the rules.
// Pure: time is an input.

import Clearing
import Glibc
package import Primitives

package struct IndexJudge: Sendable {
  package struct Decision: Equatable, Sendable {
    package var price: Double
    /// The venues that bear the price out.
    package var sources: Set<Venue>
    /// The venues that agree with it, but had no vote.
    package var standby: Set<Venue> = []
  }

  private typealias Prices = [Venue: Double]

  /// Venues are polled at different moments, so after a real jump they disagree for up to this long.
  static let settlingTime: Instant = Limits.freshFor + Duration64.second
  /// How long a distrusted venue must agree with a single other one before it counts again.
  static let probation: Instant = 5 * Duration64.second
  /// An older price cannot decide between two venues.
  static let continuityFor: Instant = 5 * Duration64.second
  /// The largest move of a lone venue that is followed although no other venue shows it.
  static let loneJumpMax: Double = 0.1
  /// Continuity decides only if one venue is so many times further from the last price than the other.
  private static let clarity: Double = 3
  /// So many independent venues outvote a liar without the help of one whose price is derived from theirs.
  private static let independentVenuesNeeded: Int = 3

  /// Why a venue is left out.
  private struct Doubt {
    let since: Instant
    /// The venues that it disagreed with.
    var witnesses: Set<Venue>
    /// The disagreement has outlasted the settling time.
    var isConfirmed: Bool = false
    var agreesSince: Instant?
  }

  /// The last decision, as the reference for continuity.
  private struct Reference {
    var price: Double
    var time: Instant
    /// The venue that was followed alone, if any.
    var sole: Venue?
    /// False once the price has jumped on one venue's word. It then cannot convict another.
    var isAgreed: Bool
  }

  /// Of two venues that still agree, the one that stepped away from the other.
  private struct Stray {
    let venue: Venue
    let since: Instant
    /// The step was large enough to convict the venue if the gap grows beyond the tolerance.
    var isJump: Bool
    var backSince: Instant?
  }

  private let tolerance: Double
  private var doubts: [Venue: Doubt] = [:]
  private var last: Reference?
  private var stray: Stray?
  /// All fresh prices at the decisions of the last seconds, oldest first.
  private var trail: [(time: Instant, prices: Prices)] = []
  /// Since when a lone venue's move has waited for the others to return.
  private var heldSince: Instant?

  /// - Parameter tolerance: the largest relative difference at which two prices agree.
  package init(tolerance: Double) { self.tolerance = tolerance }

  package func isOutlier(_ venue: Venue) -> Bool { doubts[venue] != nil }

  /// Nil if nothing can decide.
  /// - Parameter network: the network's index, if it is recent. It stands in for the last decision after a restart.
  package mutating func decide(_ readings: [Venue: QuoteBoard.Reading], network: Double?, now: Instant) -> Decision? {
    var prices: Prices = [:]
    for (venue, reading) in readings {
      if case .fresh(let price) = reading { prices[venue] = price }
    }
    dismissWitnesses(readings)
    let needsEveryVenue = prices.keys.count(where: \.isIndependent) < Self.independentVenuesNeeded
    let voters = prices.filter { needsEveryVenue || $0.key.isIndependent }
    let chosen = choose(voters, network: network, now: now)
    if chosen != nil || voters.keys.count(where: { !isOutlier($0) }) != 1 { heldSince = nil }
    guard var decision = chosen else { return nil }
    if voters.count > 3 {
      // Whoever is trusted, the highest and the lowest of four prices may be a lie, and the two between them cannot be.
      let sorted = voters.values.sorted()
      decision.price = min(max(decision.price, sorted[1]), sorted[sorted.count - 2])
    }
    for (venue, price) in prices where voters[venue] == nil {
      if gap(price, decision.price) <= tolerance {
        doubts[venue] = nil
        decision.standby.insert(venue)
      } else {
        doubt(venue, witnesses: decision.sources, now: now)
      }
    }
    trail = trail.filter { now - $0.time <= Self.continuityFor } + [(now, prices)]
    return decision
  }

  /// The price that the others are compared with: the median. Four venues can split evenly, so of four, only the trusted
  /// ones count if they are three, or two that agree.
  private func centre(of prices: Prices) -> Double? {
    let trusted = prices.filter { !isOutlier($0.key) }.map(\.value)
    let isDecisive = trusted.count > 2 || (trusted.count == 2 && gap(trusted[0], trusted[1]) <= tolerance)
    return median(prices.count > 3 && isDecisive ? trusted : Array(prices.values))
  }

  private mutating func choose(_ prices: Prices, network: Double?, now: Instant) -> Decision? {
    guard let middle = centre(of: prices) else { return nil }
    let reach: Double = prices.count == 2 ? tolerance / 2 : tolerance
    let agreeing: Prices = prices.filter { gap($0.value, middle) <= reach }
    review(agreeing: agreeing.count >= 2 ? Set(agreeing.keys) : [], among: prices, now: now)
    if agreeing.count >= 2 {
      for venue in prices.keys where agreeing[venue] == nil { doubt(venue, witnesses: Set(agreeing.keys), now: now) }
      return combine(agreeing.filter { !isOutlier($0.key) }, network: network, now: now)
    }
    // Three or more venues have all left the last price, each by another amount: a crash, not a lie.
    if prices.count >= 3, !doubts.values.contains(where: \.isConfirmed), let last,
      prices.values.allSatisfy({ gap($0, last.price) > tolerance })
    {
      doubts = [:]
    }
    if prices.count == 2, let stray, stray.isJump, prices[stray.venue] != nil, !prices.keys.contains(where: isOutlier) {
      doubt(stray.venue, witnesses: Set(prices.keys).subtracting([stray.venue]), now: now)
    }
    let trusted: Prices = prices.filter { !isOutlier($0.key) }
    if prices.count <= 3, trusted.count == 2, let decision = arbitrate(trusted, network: network, now: now) {
      return decision
    }
    if prices.count <= 3, trusted.count == 1, let (venue, price) = trusted.first,
      let decision = follow(venue, at: price, among: prices, network: network, now: now)
    {
      return decision
    }
    // With one liar, the median of three or more lies between two honest prices.
    guard prices.count >= 3 else { return nil }
    last = Reference(price: middle, time: now, sole: nil, isAgreed: true)
    return Decision(price: middle, sources: Set(prices.keys))
  }

  // MARK: Trust

  private mutating func doubt(_ venue: Venue, witnesses: Set<Venue>, now: Instant) {
    if !isOutlier(venue) { doubts[venue] = Doubt(since: now, witnesses: witnesses) }
  }

  /// A venue that had already stopped when it outvoted another one proved nothing.
  private mutating func dismissWitnesses(_ readings: [Venue: QuoteBoard.Reading]) {
    for case (let witness, .missing(_, let liveUntil)) in readings {
      for (venue, doubt) in doubts where liveUntil <= doubt.since {
        doubts[venue]?.witnesses.remove(witness)
        if doubts[venue]?.witnesses.isEmpty == true { doubts[venue] = nil }
      }
    }
  }

  /// Confirms the doubts about venues that still disagree, and lifts those about venues that agree again.
  private mutating func review(agreeing: Set<Venue>, among prices: Prices, now: Instant) {
    let needsNoProbation: Bool = agreeing.count >= 3 || agreeing.allSatisfy(isOutlier)
    for (venue, var doubt) in doubts {
      doubt.agreesSince = agreeing.contains(venue) ? doubt.agreesSince ?? now : nil
      if let since = doubt.agreesSince, needsNoProbation || !doubt.isConfirmed || now - since >= Self.probation {
        doubts[venue] = nil
        continue
      }
      if prices[venue] != nil, now - doubt.since >= Self.settlingTime { doubt.isConfirmed = true }
      doubts[venue] = doubt
    }
  }

  /// Notes which of two agreeing venues has stepped away, and forgets it when the venue is back.
  private mutating func updateStray(_ prices: Prices, network: Double?, now: Instant) {
    guard prices.count == 2, let low = prices.values.min(), let high = prices.values.max() else { return stray = nil }
    let width: Double = gap(low, high)
    if let known = stray {
      let backSince: Instant? = width <= tolerance / (known.isJump ? 4 : 10) ? known.backSince ?? now : nil
      stray?.backSince = backSince
      // A lasting offset vanishes for a moment if the market moves by as much between the two polls.
      let isBack: Bool =
        backSince.map { $0 - known.since < Self.settlingTime || now - $0 >= Self.settlingTime } ?? false
      if isBack || prices[known.venue] == nil { stray = nil }
    }
    guard width > tolerance / 10, let (venue, step) = mover(of: prices, network: network, now: now) else { return }
    stray = stray ?? Stray(venue: venue, since: now, isJump: false)
    if stray?.venue == venue, min(step, width) >= tolerance / 2 { stray?.isJump = true }
  }

  // MARK: Prices

  /// The median of trusted venues that agree. Of two, one that stepped away is ignored, so that a small lie is too.
  private mutating func combine(_ prices: Prices, network: Double?, now: Instant) -> Decision? {
    guard let middle = median(Array(prices.values)) else { return nil }
    updateStray(prices, network: network, now: now)
    let used: Prices = prices.filter { $0.key != stray?.venue }
    let price: Double = median(Array(used.values)) ?? middle
    // A small step decides which price is published, but is too common to count against a venue.
    let isSole: Bool = prices.count == 1 || stray?.isJump == true
    last = Reference(price: isSole ? price : middle, time: now, sole: isSole ? used.keys.first : nil, isAgreed: true)
    return Decision(price: price, sources: Set((isSole ? used : prices).keys))
  }

  /// Two trusted venues disagree. The one that left the last price is distrusted, or both if that is not clear.
  private mutating func arbitrate(_ prices: Prices, network: Double?, now: Instant) -> Decision? {
    let blamed: Venue? = mover(of: prices, network: network, now: now)?.venue
    for venue in prices.keys where blamed ?? venue == venue {
      doubt(venue, witnesses: Set(prices.keys).subtracting([venue]), now: now)
    }
    guard let (venue, price) = prices.first(where: { !isOutlier($0.key) }) else { return nil }
    last = Reference(price: price, time: now, sole: venue, isAgreed: true)
    return Decision(price: price, sources: [venue])
  }

  /// Of two venues, the one that is clearly further from the last agreed price, and how far.
  private func mover(of prices: Prices, network: Double?, now: Instant) -> (venue: Venue, step: Double)? {
    let own: Reference? = last.flatMap { now - $0.time <= Self.continuityFor ? $0 : nil }
    guard own?.isAgreed != false, let reference = own?.price ?? network else { return nil }
    let steps: [(venue: Venue, step: Double)] = prices.map { ($0.key, gap($0.value, reference)) }
      .sorted { $0.step < $1.step }
    guard let near = steps.first, let far = steps.last, far.step >= Self.clarity * near.step,
      near.step <= (own == nil ? tolerance : Self.loneJumpMax)
    else { return nil }
    return far
  }

  /// Follows the only trusted venue, as long as its price continues from a known one.
  private mutating func follow(
    _ venue: Venue, at price: Double, among prices: Prices, network: Double?, now: Instant
  ) -> Decision? {
    let known: Reference? = last.flatMap { now - $0.time <= Limits.haltAfter ? $0 : nil }
    let isAgreed: Bool
    if let known, gap(price, known.price) <= tolerance {
      isAgreed = known.isAgreed
    } else if let network, gap(price, network) <= tolerance, known?.sole != venue || isTooFar(price, known) {
      isAgreed = true
    } else {
      guard let known, !isTooFar(price, known) || isEchoed(log(price / known.price), of: venue, in: prices) else {
        return nil
      }
      if known.sole != venue {
        // The others have only just gone missing, and may be back in a moment to contradict it.
        heldSince = heldSince ?? now
        guard now - (heldSince ?? now) >= Limits.freshFor else { return nil }
      }
      isAgreed = false
    }
    last = Reference(price: price, time: now, sole: venue, isAgreed: isAgreed)
    return Decision(price: price, sources: [venue])
  }

  private func isTooFar(_ price: Double, _ known: Reference?) -> Bool {
    known.map { abs(price / $0.price - 1) > Self.loneJumpMax } ?? true
  }

  /// Whether another venue, trusted or not, has just made at least half of this move, which is a log return.
  private func isEchoed(_ move: Double, of venue: Venue, in prices: Prices) -> Bool {
    prices.contains { other, price in
      other != venue && trail.contains { $0.prices[other].map { log(price / $0) / move >= 0.5 } ?? false }
    }
  }
}
