// One underlying from the venues' replies to the feed lines. Pure: time is an input.

import Clearing
import Glibc
import Platform
package import Primitives
import SmileFit

/// What one request brought for one underlying.
package enum Delivery: Sendable {
  case quote(Venue, Result<Quote, SourceFault>)
  case chain(Venue, Result<OptionChain, SourceFault>)
}

package struct UnderlyingFeed: Sendable {
  private let symbol: String
  private let venues: [Venue]
  private let tolerance: Double
  private var board: QuoteBoard
  private var judge: IndexJudge
  private var surfaces: SurfaceBoard
  /// Venues whose latest quote has not been through a pass.
  private var unjudged: Set<Venue> = []
  private var dropped: [Venue: [SourceFault.Reason: Int]] = [:]
  private var lineTime: Timestamp = 0

  package init(symbol: String, configuration: FeederConfiguration) {
    self.symbol = symbol
    venues = configuration.indexVenues(of: symbol)
    tolerance = configuration.tolerance
    board = QuoteBoard(staleAfter: configuration.staleAfter)
    judge = IndexJudge(tolerance: configuration.tolerance)
    surfaces = SurfaceBoard(symbol: symbol, configuration: configuration)
  }

  package mutating func take(_ delivery: Delivery, askedAt: Instant, wall: Timestamp) {
    switch delivery {
    case .quote(let venue, let result):
      if let fault = board.take(result, from: venue, askedAt: askedAt, wall: wall) {
        count(fault, of: venue)
      } else {
        unjudged.insert(venue)
      }
    case .chain(let venue, let result): surfaces.take(result, from: venue, askedAt: askedAt, wall: wall)
    }
  }

  /// Judges the sources. There are lines only if `list` has this underlying.
  package mutating func pass(list: FeedList?, now: Instant, wall: Timestamp) -> UnderlyingReport {
    let wanted = list?.underlyings[symbol]
    let network = wanted?.index.flatMap { $0.time >= wall - IndexJudge.continuityFor ? $0.price : nil }
    let readings = Dictionary(uniqueKeysWithValues: venues.map { ($0, board.reading(of: $0, now: now)) })
    let decision = judge.decide(readings, network: network, now: now)
    let marketTime = list?.marketTime ?? wall
    if let decision {
      surfaces.judgeChains(index: decision.price, isSuspect: judge.isOutlier, marketTime: marketTime, now: now)
    }
    let listed = surfaces.listedExpiries(now: now)
    let verdicts = surfaces.decide(
      wanted?.expiries.map(\.time) ?? listed, engineCarriesSurfaces: list?.rules.carriesSurfaces ?? true,
      marketTime: marketTime, now: now)

    var report = UnderlyingReport(symbol: symbol, index: decision?.price)
    for (venue, reading) in readings.sorted(by: { $0.key < $1.key }) {
      report.sources.append(review(venue, reading, decision, now: now))
    }
    report.sources += surfaces.reports(now: now)
    report.chainExpiries = listed.count
    report.optionVenues = surfaces.liveVenues(now: now).map(\.rawValue)
    report.surfaceAgeSeconds = verdicts.compactMap(\.decision?.askedAt).min().map { seconds(now - $0) }
    report.unpriced = wanted?.expiries.count ?? 0
    guard let decision else { return report }
    report.indexVenues = decision.sources.sorted().map(\.rawValue)
    report.expiries = verdicts.map { Self.describe($0, index: decision.price) }
    if let list { addLines(to: &report, decision, verdicts, list: list, now: now, wall: wall) }
    return report
  }

  // MARK: Sources

  private mutating func count(_ fault: SourceFault, of venue: Venue) {
    dropped[venue, default: [:]][fault.reason, default: 0] += 1
  }

  private mutating func review(
    _ venue: Venue, _ reading: QuoteBoard.Reading, _ decision: IndexJudge.Decision?, now: Instant
  ) -> SourceReport {
    var report = SourceReport(name: venue.rawValue)
    report.price = board.entries[venue]?.quote.price
    report.ageSeconds = board.entries[venue].map { seconds(now - $0.askedAt) }
    switch reading {
    case .missing(let fault, _):
      report.deviation = deviationIfQuiet(venue, from: decision, now: now)
      report.isOnStandby = report.deviation != nil
      report.fault = report.isOnStandby ? nil : fault
    case .fresh(let price):
      report.deviation = decision.map { price / $0.price - 1 }
      report.isOnStandby = decision?.standby.contains(venue) ?? false
      if !report.isOnStandby, decision.map({ !$0.sources.contains(venue) }) ?? judge.isOutlier(venue) {
        let others = decision.map { "the index \(Self.cents($0.price))" } ?? "the other venues"
        report.fault = SourceFault(.outlier, "its price \(Self.cents(price)) is not borne out by \(others)")
      }
    }
    if unjudged.remove(venue) != nil, let fault = report.fault { count(fault, of: venue) }
    report.dropped = dropped[venue] ?? [:]
    return report
  }

  /// A thin book can rest while other venues move, which looks just like a frozen ticker. Neither has a vote, but the
  /// operator need not hear of it while two other venues bear out the index and the resting price agrees with it.
  /// Returns that price over the index, minus one, or nil if the venue is to be reported.
  private func deviationIfQuiet(_ venue: Venue, from decision: IndexJudge.Decision?, now: Instant) -> Double? {
    guard let decision, decision.sources.count >= 2, let price = board.standingPrice(of: venue, now: now),
      gap(price, decision.price) <= tolerance
    else { return nil }
    return price / decision.price - 1
  }

  private static func describe(_ verdict: SurfaceBoard.Verdict, index: Double) -> ExpiryReport {
    func figures(_ slice: TermStructure.Slice) -> ExpiryReport.Figures {
      ExpiryReport.Figures(forward: index * exp(slice.basis), volatility: slice.volatilityAtTheMoney)
    }
    return ExpiryReport(
      expiry: verdict.expiry, venues: verdict.opinions.map { ($0.venue.rawValue, figures($0.slice), $0.isListed) },
      result: verdict.decision.map { figures($0.slice) })
  }

  // MARK: Lines

  private mutating func addLines(
    to report: inout UnderlyingReport, _ index: IndexJudge.Decision, _ verdicts: [SurfaceBoard.Verdict], list: FeedList,
    now: Instant, wall: Timestamp
  ) {
    guard let wanted = list.underlyings[symbol],
      let askedAt = index.sources.compactMap({ board.entries[$0]?.askedAt }).max()
    else { return }
    // Lines are as old as the newest quote in the index. The node refuses a line that is older than the one before.
    lineTime = min(max(lineTime, wall - (now - askedAt)), wall)
    let time = ISO8601.format(lineTime)
    report.lines = [line(["price": Self.decimal(index.price)], time: time, sources: report.indexVenues)]
    for (expiry, verdict) in zip(wanted.expiries, verdicts) {
      guard let decision = verdict.decision else { continue }
      var members = Self.surface(decision.slice, average: expiry.average, index: index.price, list: list)
      members["surfaceTime"] = .string(ISO8601.format(max(wall - (now - decision.askedAt), 0)))
      report.lines.append(line(members, time: time, sources: report.optionVenues))
      report.unpriced -= 1
    }
  }

  private static func surface(_ slice: TermStructure.Slice, average: Double?, index: Double, list: FeedList)
    -> [String: JSONValue]
  {
    var forward = index * exp(slice.basis)
    var factor = 1.0
    if !list.rules.marksFollowSettlementMean {
      (forward, factor) = SettlementAverage.blend(
        forward: forward, index: index, average: average, left: slice.expiry - list.marketTime)
    }
    return [
      "expiry": .string(ISO8601.format(slice.expiry)), "forward": decimal(forward),
      "volatilities": .array(slice.volatilities.map { decimal(FittedSmile.clamp($0 * factor)) }),
    ]
  }

  private func line(_ members: [String: JSONValue], time: String, sources: [String]) -> JSONValue {
    var members = members
    members["underlying"] = .string(symbol)
    members["time"] = .string(time)
    members["sources"] = .string(sources.joined(separator: ","))
    return .object(members)
  }

  /// A value that does not fit becomes zero, which the node refuses.
  private static func decimal(_ value: Double) -> JSONValue {
    .string(Decimal.format(Int64(exactly: (value * 1e6).rounded()) ?? 0, scale: Decimal.moneyScale))
  }

  private static func cents(_ price: Double) -> Double { (price * 100).rounded() / 100 }
}
