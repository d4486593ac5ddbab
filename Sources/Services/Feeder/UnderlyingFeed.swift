// One underlying from the venues' replies to the feed lines. Pure: time is an input.

import Clearing
import Glibc
import Platform
package import Primitives
import SmileFit

/// What one request brought for one underlying.
package enum Delivery: Sendable {
  case quote(Venue, Result<Quote, SourceFault>)
  case chain(Result<OptionChain, SourceFault>)
}

package struct UnderlyingFeed: Sendable {
  private let symbol: String
  private let venues: [Venue]
  private let staleAfter: Instant
  private var board: QuoteBoard
  private var judge: IndexJudge
  private var keeper: ChainKeeper
  /// A chain waits here for an index to be compared with.
  private var newChain: (chain: OptionChain, askedAt: Instant)?
  private var chainFault: SourceFault? = SourceFault(.timeout, "no reply yet")
  /// Venues whose latest quote has not been through a pass.
  private var unjudged: Set<Venue> = []
  private var dropped: [String: [SourceFault.Reason: Int]] = [:]
  private var lineTime: Timestamp = 0

  package init(symbol: String, configuration: FeederConfiguration) {
    self.symbol = symbol
    venues = configuration.venues(of: symbol)
    staleAfter = configuration.staleAfter
    board = QuoteBoard(staleAfter: configuration.staleAfter)
    judge = IndexJudge(tolerance: configuration.tolerance)
    keeper = ChainKeeper(tolerance: configuration.tolerance, ageMax: configuration.chainAgeMax)
  }

  package mutating func take(_ delivery: Delivery, askedAt: Instant, wall: Timestamp) {
    switch delivery {
    case .quote(let venue, let result):
      if let fault = board.take(result, from: venue, askedAt: askedAt, wall: wall) {
        count(fault, of: venue.rawValue)
      } else {
        unjudged.insert(venue)
      }
    case .chain(.failure(let fault)): dropChain(fault)
    case .chain(.success(let chain)):
      if let fault = SourceFault(staleAt: chain.time, now: wall, limit: staleAfter) {
        dropChain(fault)
      } else {
        newChain = (chain, askedAt)
      }
    }
  }

  /// Judges the sources. There are lines only if `list` has this underlying.
  package mutating func pass(list: FeedList?, now: Instant, wall: Timestamp) -> UnderlyingReport {
    let wanted: FeedList.Underlying? = list?.underlyings[symbol]
    let network: Double? = wanted?.index.flatMap { $0.time >= wall - IndexJudge.continuityFor ? $0.price : nil }
    let readings: [Venue: QuoteBoard.Reading] = Dictionary(
      uniqueKeysWithValues: venues.map { ($0, board.reading(of: $0, now: now)) })
    let decision: IndexJudge.Decision? = judge.decide(readings, network: network, now: now)
    if let decision { judgeChain(index: decision.price, marketTime: list?.marketTime ?? wall, now: now) }

    var report: UnderlyingReport = UnderlyingReport(symbol: symbol, index: decision?.price)
    for (venue, reading) in readings.sorted(by: { $0.key < $1.key }) {
      report.sources.append(review(venue, reading, decision, now: now))
    }
    report.sources.append(chainReport(now: now))
    report.chainExpiries = keeper.terms(now: now)?.slices.count ?? 0
    guard let list, let wanted else { return report }
    report.unpriced = wanted.expiries.count
    guard let decision, let askedAt = decision.sources.compactMap({ board.entries[$0]?.askedAt }).max() else {
      return report
    }
    // Lines are as old as the newest quote in the index. The node refuses a line that is older than the one before.
    lineTime = min(max(lineTime, wall - (now - askedAt)), wall)
    let surfaces: [JSONValue] = wanted.expiries.compactMap {
      surfaceLine(expiry: $0.time, average: $0.average, index: decision.price, list: list, now: now)
    }
    report.unpriced -= surfaces.count
    report.lines = [line(["price": Self.decimal(decision.price)])] + surfaces
    return report
  }

  // MARK: Sources

  private mutating func count(_ fault: SourceFault, of source: String) {
    dropped[source, default: [:]][fault.reason, default: 0] += 1
  }

  private mutating func review(
    _ venue: Venue, _ reading: QuoteBoard.Reading, _ decision: IndexJudge.Decision?, now: Instant
  ) -> SourceReport {
    var report: SourceReport = SourceReport(name: venue.rawValue)
    report.price = board.entries[venue]?.quote.price
    report.ageSeconds = board.entries[venue].map { Self.seconds(now - $0.askedAt) }
    switch reading {
    case .missing(let fault, _): report.fault = fault
    case .fresh(let price):
      report.deviation = decision.map { price / $0.price - 1 }
      if decision.map({ !$0.sources.contains(venue) }) ?? judge.isOutlier(venue) {
        let others: String = decision.map { "the index \(Self.cents($0.price))" } ?? "the other venues"
        report.fault = SourceFault(.outlier, "its price \(Self.cents(price)) is not borne out by \(others)")
      }
    }
    if unjudged.remove(venue) != nil, let fault = report.fault { count(fault, of: venue.rawValue) }
    report.dropped = dropped[venue.rawValue] ?? [:]
    return report
  }

  private mutating func dropChain(_ fault: SourceFault) {
    chainFault = fault
    count(fault, of: SourceReport.chainName)
  }

  private mutating func judgeChain(index: Double, marketTime: Timestamp, now: Instant) {
    guard let (chain, askedAt) = newChain.take() else { return }
    guard now - askedAt <= staleAfter else {
      return dropChain(SourceFault(.stale, "there was no index to compare it with"))
    }
    do {
      try keeper.take(
        chain, askedAt: askedAt, index: index, isSuspect: judge.isOutlier(.deribit), marketTime: marketTime)
      chainFault = nil
    } catch {
      dropChain(error)
    }
  }

  private func chainReport(now: Instant) -> SourceReport {
    var report: SourceReport = SourceReport(name: SourceReport.chainName)
    report.ageSeconds = keeper.askedAt.map { Self.seconds(now - $0) }
    report.deviation = keeper.deviation
    report.fault = newChain == nil ? chainFault : SourceFault(.stale, "there is no index to compare it with")
    report.dropped = dropped[SourceReport.chainName] ?? [:]
    return report
  }

  // MARK: Lines

  private func surfaceLine(expiry: Timestamp, average: Double?, index: Double, list: FeedList, now: Instant)
    -> JSONValue?
  {
    guard let slice = keeper.terms(now: now)?.slice(at: expiry, now: list.marketTime) else { return nil }
    var (forward, factor): (Double, Double) = (index * exp(slice.basis), 1)
    if !list.rules.marksFollowSettlementMean {
      (forward, factor) = SettlementAverage.blend(
        forward: forward, index: index, average: average, left: expiry - list.marketTime)
    }
    return line([
      "expiry": .string(ISO8601.format(expiry)), "forward": Self.decimal(forward),
      "volatilities": .array(slice.volatilities.map { Self.decimal(FittedSmile.clamp($0 * factor)) }),
    ])
  }

  private func line(_ members: [String: JSONValue]) -> JSONValue {
    .object(members.merging(["underlying": .string(symbol), "time": .string(ISO8601.format(lineTime))]) { $1 })
  }

  /// A value that does not fit becomes zero, which the node refuses.
  private static func decimal(_ value: Double) -> JSONValue {
    .string(Decimal.format(Int64(exactly: (value * 1e6).rounded()) ?? 0, scale: Decimal.moneyScale))
  }

  private static func cents(_ price: Double) -> Double { (price * 100).rounded() / 100 }
  private static func seconds(_ span: Instant) -> Double { Double(span / Duration64.millisecond) / 1000 }
}
