// The option venues of one underlying: keeps each one's chain, and has every expiry judged. Pure: time is an input.

import Primitives

struct SurfaceBoard: Sendable {
  /// What the venues say about one expiry, and what follows from it.
  struct Verdict: Sendable {
    let expiry: Timestamp
    let opinions: [ExpiryJudge.Opinion]
    let decision: ExpiryJudge.Decision?
  }

  /// In their order of precedence.
  private let venues: [Venue]
  private let newJudge: ExpiryJudge
  private let freshFor: Instant
  private var keepers: [Venue: ChainKeeper] = [:]
  private var judges: [Timestamp: ExpiryJudge] = [:]
  private var firstChainAt: Instant?
  /// For each venue that is contradicted on an expiry that it lists, the first such expiry.
  private var contradicted: [Venue: Timestamp] = [:]
  /// How many of each venue's chains were contradicted, and when the latest of them was requested.
  private var outliers: [Venue: (count: Int, askedAt: Instant)] = [:]

  init(symbol: String, configuration: FeederConfiguration) {
    venues = configuration.optionVenues(of: symbol)
    newJudge = ExpiryJudge(liveFor: configuration.chainLiveFor, ageMax: configuration.chainAgeMax)
    freshFor = configuration.surfaceFreshFor
    for venue in venues { keepers[venue] = ChainKeeper(configuration) }
  }

  mutating func take(_ result: Result<OptionChain, SourceFault>, from venue: Venue, askedAt: Instant, wall: Timestamp) {
    keepers[venue]?.take(result, askedAt: askedAt, wall: wall)
  }

  /// Compares the chains that have come since the last pass with the index.
  /// - Parameter isSuspect: whether a venue's own index is distrusted.
  mutating func judgeChains(index: Double, isSuspect: (Venue) -> Bool, marketTime: Timestamp, now: Instant) {
    for venue in venues {
      keepers[venue]?.judge(index: index, isSuspect: isSuspect(venue), marketTime: marketTime, now: now)
    }
  }

  /// The expiries that any chain of the last two polls lists, in order.
  func listedExpiries(now: Instant) -> [Timestamp] {
    let recent = keepers.values.compactMap { $0.kept(now: now) }.filter { now - $0.askedAt <= freshFor }
    return Set(recent.flatMap { $0.terms.slices.map(\.expiry) }).sorted()
  }

  /// Gives one verdict for each of `expiries`.
  mutating func decide(_ expiries: [Timestamp], engineCarriesSurfaces: Bool, marketTime: Timestamp, now: Instant)
    -> [Verdict]
  {
    let chains = venues.compactMap { venue in keepers[venue]?.kept(now: now).map { (venue: venue, kept: $0) } }
    if !chains.isEmpty { firstChainAt = firstChainAt ?? now }
    let isAwaitingVenue = keepers.values.contains { !$0.hasAnswered }
    let situation = ExpiryJudge.Situation(
      now: now, marketTime: marketTime, awaitedFor: isAwaitingVenue ? now - (firstChainAt ?? now) : nil,
      engineCarriesSurfaces: engineCarriesSurfaces)
    var current: [Timestamp: ExpiryJudge] = [:]
    var verdicts: [Verdict] = []
    contradicted = [:]
    for expiry in expiries {
      let opinions = chains.compactMap { Self.opinion(of: $0.venue, in: $0.kept, on: expiry, marketTime: marketTime) }
      var judge = judges[expiry] ?? newJudge
      let decision = judge.decide(opinions, in: situation).flatMap { maySend($0, in: situation) ? $0 : nil }
      verdicts.append(Verdict(expiry: expiry, opinions: opinions, decision: decision))
      for opinion in opinions where opinion.isListed && judge.isContradicted(opinion.venue) { contradict(opinion) }
      current[expiry] = judge
    }
    judges = current
    return verdicts
  }

  /// The venues whose chain is recent and contradicted nowhere, by name.
  func liveVenues(now: Instant) -> [Venue] {
    venues.filter { keepers[$0]?.isLive(now: now) == true && contradicted[$0] == nil }.sorted()
  }

  func reports(now: Instant) -> [SourceReport] {
    venues.compactMap { venue in keepers[venue].map { report(venue, $0, now: now) } }
  }

  /// The engine takes every line for a current one, and would close positions at its volatilities. If it gets none, it
  /// carries the last surface and knows that this is old. An engine that cannot carry would stop the expiry instead, so
  /// that one gets the kept chains for as long as they last.
  private func maySend(_ decision: ExpiryJudge.Decision, in situation: ExpiryJudge.Situation) -> Bool {
    !situation.engineCarriesSurfaces || situation.now - decision.askedAt <= freshFor
  }

  private static func opinion(of venue: Venue, in kept: ChainKeeper.Kept, on expiry: Timestamp, marketTime: Timestamp)
    -> ExpiryJudge.Opinion?
  {
    kept.terms.slice(at: expiry, now: marketTime).map {
      ExpiryJudge.Opinion(
        venue: venue, slice: $0, isListed: kept.terms.lists(expiry),
        isInReach: kept.terms.reaches(expiry, now: marketTime), askedAt: kept.askedAt)
    }
  }

  private mutating func contradict(_ opinion: ExpiryJudge.Opinion) {
    let venue = opinion.venue
    contradicted[venue] = contradicted[venue] ?? opinion.slice.expiry
    guard outliers[venue]?.askedAt != opinion.askedAt else { return }
    outliers[venue] = ((outliers[venue]?.count ?? 0) + 1, opinion.askedAt)
  }

  private func report(_ venue: Venue, _ keeper: ChainKeeper, now: Instant) -> SourceReport {
    var report = SourceReport(name: venue.chainName)
    report.ageSeconds = keeper.latest.map { seconds(now - $0.askedAt) }
    report.deviation = keeper.deviation
    report.expiries = keeper.kept(now: now)?.terms.slices.count ?? 0
    report.fault =
      keeper.fault(now: now)
      ?? contradicted[venue].map {
        SourceFault(.outlier, "another venue contradicts its forward or volatilities for \(ExpiryName.format($0))")
      }
    report.dropped = keeper.dropped
    if let count = outliers[venue]?.count { report.dropped[.outlier, default: 0] += count }
    return report
  }
}
