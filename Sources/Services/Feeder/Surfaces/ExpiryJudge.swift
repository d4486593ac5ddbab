// Decides the basis and the volatilities of one expiry from up to three venues' chains. docs/spec/market/price-feed.md
// states the rules. Pure: time is an input.
//
// Every venue has an opinion on every expiry: its own figures if it lists the expiry, and otherwise those that its term
// structure implies. Three opinions need no trust, because their median lies between two honest ones. Doubts matter once
// fewer are left: they keep a venue that was outvoted from winning the argument against a single other one.

import Primitives

struct ExpiryJudge: Sendable {
  typealias Slice = TermStructure.Slice

  struct Opinion: Sendable {
    let venue: Venue
    let slice: Slice
    /// The venue lists the expiry itself.
    let isListed: Bool
    /// The expiry is not far beyond the venue's last one.
    let isInReach: Bool
    /// When the request for the venue's chain was sent.
    let askedAt: Instant
  }

  struct Decision: Sendable {
    let slice: Slice
    /// When the newest chain that bears it out was requested.
    let askedAt: Instant
  }

  /// What the judge must know beside the opinions.
  struct Situation {
    let now: Instant
    let marketTime: Timestamp
    /// While a venue has not answered since the start: how long ago the first chain came.
    let awaitedFor: Instant?
    /// The engine keeps an expiry open on its last surface while no new one comes.
    let engineCarriesSurfaces: Bool
  }

  /// Why a venue is left out.
  private struct Doubt {
    /// When the first chain that disagreed was requested.
    let since: Instant
    /// A later chain of another venue has contradicted it too, so it did not merely see a real jump first.
    var isConfirmed: Bool = false
  }

  /// Two slices contradict each other beyond this distance, which is ten volatility points at the money.
  private static let disputeDistance: Double = 2
  /// Continuity decides only if one venue is so many times further from the last decision than the other.
  private static let clarity: Double = 3
  /// After the start, two venues wait this long for the third, and a single one until the others' requests have timed out.
  private static let patience: (ofTwo: Instant, ofOne: Instant) = (2 * Duration64.second, VenuePoller.chainTimeout)
  /// In an expiry's last hours a volatility point is worth little, and each venue allows for its own settlement average.
  private static let closingTime: Instant = 2 * Duration64.hour

  private let liveFor: Instant
  private let ageMax: Instant
  private var doubts: [Venue: Doubt] = [:]
  /// The two venues of a dispute that nothing decides.
  private var disputants: Set<Venue> = []
  private var last: Decision?

  /// - Parameters:
  ///   - liveFor: a chain that is older than the newest by more than this has no vote.
  ///   - ageMax: how long a decision stays in use if nothing can replace it.
  init(liveFor: Instant, ageMax: Instant) {
    self.liveFor = liveFor
    self.ageMax = ageMax
  }

  /// Whether the venue is in doubt, or in a dispute that nothing decides.
  func isContradicted(_ venue: Venue) -> Bool { isOutlier(venue) || disputants.contains(venue) }

  /// Nil if nothing can decide.
  /// - Parameter opinions: of the venues that have a kept chain, in their order of precedence.
  mutating func decide(_ opinions: [Opinion], in situation: Situation) -> Decision? {
    disputants = []
    let voters = voters(among: opinions)
    if let waited = situation.awaitedFor, waited < (voters.count > 1 ? Self.patience.ofTwo : Self.patience.ofOne) {
      return nil
    }
    switch voters.count {
    case 0: return nil
    case 1: return follow(voters[0])
    case 2: return arbitrate(voters[0], voters[1], in: situation)
    default: return combine(voters, in: situation)
    }
  }

  /// The opinions that are about as recent as the newest trusted one. When all venues stop, their last chains thus stay.
  private func voters(among opinions: [Opinion]) -> [Opinion] {
    let trusted = opinions.filter { doubts[$0.venue]?.isConfirmed != true }
    // If only distrusted venues are left, they can still clear each other by agreeing.
    guard let newest = (trusted.isEmpty ? opinions : trusted).map(\.askedAt).max() else { return [] }
    let recent = opinions.filter { newest - $0.askedAt <= liveFor }
    let inReach = recent.filter(\.isInReach)
    // A far extrapolation can break a tie or bear out another one. It is too rough to contradict a single venue, or to stand
    // alone.
    return recent.count == 3 || (recent.count == 2 && inReach.isEmpty) ? recent : inReach
  }

  // MARK: Three, two and one

  private mutating func combine(_ voters: [Opinion], in situation: Situation) -> Decision {
    precondition(voters.count == 3, "the median is written for three option venues")
    let middle = Slice.median(voters[0].slice, voters[1].slice, voters[2].slice)
    let agreeing = voters.filter { distance($0.slice, middle, in: situation) <= Self.disputeDistance }
    for voter in voters {
      if agreeing.contains(where: { $0.venue == voter.venue }) {
        doubts[voter.venue] = nil
      } else {
        doubt(voter, witnesses: agreeing)
      }
    }
    // The only venue that lists an expiry knows what interpolation misses, such as an announcement on that day. It counts
    // fully while it is near the median, and fades out so that marks do not jump at a threshold.
    let listers = voters.filter(\.isListed)
    var slice = middle
    if listers.count == 1 {
      let apart = listers[0].slice.distance(to: middle, at: Slice.allPillars, now: situation.marketTime)
      slice = middle.moved(towards: listers[0].slice, by: min(max(Self.disputeDistance - apart, 0), 1))
    }
    return record(slice, from: agreeing.isEmpty ? voters : agreeing)
  }

  private mutating func arbitrate(_ first: Opinion, _ second: Opinion, in situation: Situation) -> Decision? {
    guard distance(first.slice, second.slice, in: situation) > Self.disputeDistance else {
      doubts[first.venue] = nil
      doubts[second.venue] = nil
      return record(mix(first, second, marketTime: situation.marketTime), from: [first, second])
    }
    if let (honest, liar) = blame(first, second, in: situation) {
      doubt(liar, witnesses: [honest])
      return record(honest.slice, from: [honest])
    }
    disputants = [first.venue, second.venue]
    // Nothing says which is right. An engine that carries the last surface asks more margin for it, which is the safe answer.
    guard !situation.engineCarriesSurfaces else { return nil }
    // Any other engine would stop the expiry, and nobody could close a position.
    if let last, situation.now - last.askedAt <= ageMax { return last }
    return Decision(slice: first.slice, askedAt: first.askedAt)
  }

  private mutating func follow(_ voter: Opinion) -> Decision? {
    guard doubts[voter.venue]?.isConfirmed != true else { return nil }
    // The venues that contradicted it stopped before they could show whether the market had moved.
    doubts[voter.venue] = nil
    return record(voter.slice, from: [voter])
  }

  /// Of two venues that agree, the one that lists the expiry, or else their mean. Where they differ widely all the same, as
  /// in a wing, the last decision breaks the tie.
  private func mix(_ first: Opinion, _ second: Opinion, marketTime: Timestamp) -> Slice {
    if let last, first.slice.distance(to: second.slice, at: Slice.allPillars, now: marketTime) > 1 {
      return Slice.median(first.slice, second.slice, last.slice)
    }
    guard first.isListed == second.isListed else { return first.isListed ? first.slice : second.slice }
    return first.slice.moved(towards: second.slice, by: 0.5)
  }

  // MARK: Trust

  private func isOutlier(_ venue: Venue) -> Bool { doubts[venue] != nil }

  /// Of two venues that contradict each other, blames the one that is in doubt already, or else the one that has left the
  /// last decision.
  private func blame(_ first: Opinion, _ second: Opinion, in situation: Situation) -> (honest: Opinion, liar: Opinion)?
  {
    if isOutlier(first.venue) != isOutlier(second.venue) {
      return isOutlier(first.venue) ? (second, first) : (first, second)
    }
    guard let last, situation.now - last.askedAt <= 2 * liveFor else { return nil }
    let firstStep = distance(first.slice, last.slice, in: situation)
    let secondStep = distance(second.slice, last.slice, in: situation)
    if firstStep >= Self.clarity * secondStep { return (second, first) }
    return secondStep >= Self.clarity * firstStep ? (first, second) : nil
  }

  private mutating func doubt(_ opinion: Opinion, witnesses: [Opinion]) {
    var doubt = doubts[opinion.venue] ?? Doubt(since: opinion.askedAt)
    if witnesses.contains(where: { $0.askedAt > doubt.since }) { doubt.isConfirmed = true }
    doubts[opinion.venue] = doubt
  }

  /// The distance in the figures that can convict a venue.
  private func distance(_ first: Slice, _ second: Slice, in situation: Situation) -> Double {
    let isClosing = first.expiry - situation.marketTime < Self.closingTime
    return first.distance(to: second, at: isClosing ? [] : Slice.corePillars, now: situation.marketTime)
  }

  private mutating func record(_ slice: Slice, from sources: [Opinion]) -> Decision {
    let decision = Decision(slice: slice, askedAt: sources.reduce(.min) { max($0, $1.askedAt) })
    last = decision
    return decision
  }
}
