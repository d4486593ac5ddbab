// What the engine's state says about trading an underlying at a given time. `MarketReport` puts it into words.

import APIModel
import Clearing
import Governance
import Ledger
import Primitives

struct UnderlyingSurvey {
  /// What `condition` is about.
  enum Subject: Equatable {
    case index
    /// The listing authority has stopped every instrument.
    case listing
    case expiries(affected: Int, of: Int)
  }

  /// The unexpired instruments of one underlying.
  private struct Listed {
    /// For each expiry, the instrument that needs most prices: an option if there is one.
    var byExpiry: [Timestamp: InstrumentID] = [:]
    var isAnyAdmitted: Bool = false
  }

  let symbol: String
  let hasInstruments: Bool
  let measures: [MeasureDocument]
  /// By a measure. `condition` leaves measures out.
  let isHalted: Bool
  /// Whether a measure puts the index in doubt, whatever the validators report (HALT-12).
  let isDoubtedOnRequest: Bool
  private(set) var condition: UnderlyingStatus.Condition = .open
  private(set) var subject: Subject = .index
  /// Of the subject's price, in nanoseconds; nil without one.
  private(set) var age: Int64?
  private(set) var acceptsReducing: Bool = true
  /// Validators whose observation of that price could still count in a round (rule 17).
  private(set) var fed: Int = 0
  /// A carried surface is as fresh as its index (CARRY-2), so `condition` does not show it.
  private(set) var surface: SurfaceStatus?

  /// Whether nothing, or no option, takes new risk.
  var isClosed: Bool {
    if case .expiries(let affected, let all) = subject { affected == all } else { condition != .open }
  }

  /// Every underlying, as a block at `now` would find it. Reads each instrument once.
  static func all(in clearing: ClearingHouse, at now: Timestamp) -> [UnderlyingSurvey] {
    let symbols = clearing.terms.underlyings.map(\.symbol)
    let marketTime = clearing.marketTime(at: clearing.timestamp)
    var listed = [Listed](repeating: Listed(), count: symbols.count)
    clearing.trading.tables.instruments.forEach { id, _, record in
      let place = Int(id.underlying)
      guard id.expiry > marketTime, listed.indices.contains(place) else { return }
      if id.isPerpetual {
        // A genesis lists one for every underlying, so it must not close a market that never had prices for some of them.
        let wasPriced = clearing.market.oracle.tables.feeds[FeedKey(id.underlying)] != nil
        guard wasPriced, !record.state.hasExpired else { return }
      }
      if id.kind != .future || listed[place].byExpiry[id.expiry] == nil { listed[place].byExpiry[id.expiry] = id }
      if record.state != .halted, record.state != .cancelOnly { listed[place].isAnyAdmitted = true }
    }
    let feeds = clearing.oracle().feeds
    let carrySeconds = clearing.rules.carriesSurfaces ? clearing.parameter(.surfaceCarrySeconds) : nil
    var surveys: [UnderlyingSurvey] = []
    for (place, symbol) in symbols.enumerated() {
      var survey = UnderlyingSurvey(
        symbol, UnderlyingID(truncatingIfNeeded: place), listed[place], in: clearing, at: now)
      let surfaces = feeds.filter { $0.underlying == symbol && listed[place].byExpiry[$0.expiry] != nil }
      survey.surface = PriceReport.surface(of: surfaces, carrySeconds: carrySeconds, now: now)
      surveys.append(survey)
    }
    return surveys
  }

  private init(
    _ symbol: String, _ underlying: UnderlyingID, _ listed: Listed, in clearing: ClearingHouse,
    at now: Timestamp
  ) {
    self.symbol = symbol
    hasInstruments = !listed.byExpiry.isEmpty
    let (controls, underlyings) = (clearing.terms.controls, clearing.terms.underlyings)
    measures = controls.measures.filter { $0.measure.underlying == underlying }.map {
      MeasureDocument($0, underlyings: underlyings)
    }
    isHalted = controls.halts(underlying)
    isDoubtedOnRequest = controls.doubtsPrice(of: underlying)
    // A future whose expiry has no feed stands on the index alone.
    var index: PriceStanding?
    if let future = InstrumentID(underlying: underlying, kind: .future, expiry: Self.distantExpiry, strike: 0) {
      index = clearing.priceStanding(of: future)
    }
    take(index, of: FeedKey(underlying), in: clearing, at: now)
    if hasInstruments, !listed.isAnyAdmitted {
      acceptsReducing = false
      if condition == .open { (condition, subject) = (.halted, .listing) }
    } else if condition == .open {
      takeExpiries(listed, in: clearing, at: now)
    }
    if isHalted { acceptsReducing = false }
  }

  /// In the year 2198.
  private static let distantExpiry: Timestamp = 2_000_000 * Duration64.hour

  /// Takes the expiry with the oldest unusable price. One that was just listed has none yet, which counts only if all are so.
  private mutating func takeExpiries(_ listed: Listed, in clearing: ClearingHouse, at now: Timestamp) {
    var count = 0
    var affected: [(feed: FeedKey, standing: PriceStanding?)] = []
    for (expiry, id) in listed.byExpiry {
      let feed = FeedKey(id.underlying, expiry)
      guard id.kind != .future || clearing.market.oracle.tables.feeds[feed] != nil else { continue }
      count += 1
      let standing = clearing.priceStanding(of: id)
      if standing?.permits(.trade, at: now, under: clearing.rules) != true { affected.append((feed, standing)) }
    }
    let oldest = affected.min {
      ($0.standing?.time ?? .max, $0.feed.expiry) < ($1.standing?.time ?? .max, $1.feed.expiry)
    }
    guard let oldest, oldest.standing != nil || affected.count == count else { return }
    subject = .expiries(affected: affected.count, of: count)
    take(oldest.standing, of: oldest.feed, in: clearing, at: now)
  }

  /// Rule 19, DOUBT-1
  private mutating func take(
    _ standing: PriceStanding?, of feed: FeedKey, in clearing: ClearingHouse, at now: Timestamp
  ) {
    let round = clearing.round(at: now)
    fed = 0
    for validator in clearing.validators.indices {
      let observation = clearing.market.oracle.tables.observations[
        ObservationKey(feed, ValidatorIndex(truncatingIfNeeded: validator))]
      if let observation, observation.round.saturatingAdding(2) >= round { fed += 1 }
    }
    guard let standing else { return (condition, self.age, acceptsReducing) = (.unpriced, nil, false) }
    let age = max(0, now - standing.time)
    self.age = age
    acceptsReducing = standing.permitsOrder(isReducing: true, at: now, under: clearing.rules)
    guard !standing.permits(.trade, at: now, under: clearing.rules) else { return }
    condition = age > Limits.haltAfter ? .halted : age > Limits.freshFor ? .stale : .disputed
  }
}
