// The round trips of every link in the committee, second by second (RTT-1 to RTT-3 of docs/spec/operations/reliability.md). It follows the
// same echoes as `RoundTrips`, but nothing here affects a validator's health.

import Primitives

struct LinkLog: Sendable {
  private struct Sample: Sendable {
    /// On this node's monotonic clock.
    let sent: Instant
    /// As in `LinkReport.Sample`.
    var roundTrips: [UInt32]
  }

  /// An echo counts once it has had this long to be answered. A later answer still replaces "unanswered".
  private static let patience: Instant = Duration64.second
  /// RTT-3: a peer's echo stands for one of this node's if they left at most this far apart.
  private static let alignment: Instant = 2_500 * Duration64.millisecond

  /// Oldest first, with the echo that is still waiting.
  private var own: [Sample] = []
  /// Each validator's latest report.
  private var reported: [[Sample]]
  /// Whether each validator has had a session with this node. Before that, its silence says nothing about the link.
  private var hasConnected: [Bool]

  init(validators: Int) {
    reported = Array(repeating: [], count: validators)
    hasConnected = Array(repeating: false, count: validators)
  }

  /// Keeps this node's measurements of the validators that stay. Reports are in the former order, and are dropped.
  mutating func succeed(_ former: [PublicKey], by keys: [PublicKey]) {
    let origins: [Int?] = keys.map { former.firstIndex(of: $0) }
    own = own.map { (sample: Sample) in
      Sample(sent: sample.sent, roundTrips: origins.map { $0.map { sample.roundTrips[$0] } ?? LinkReport.unknown })
    }
    hasConnected = origins.map { $0.map { hasConnected[$0] } ?? false }
    reported = Array(repeating: [], count: keys.count)
  }

  // MARK: Measuring

  /// RTT-1: an echo leaves. `connected` has one entry for each validator.
  mutating func asked(at now: Instant, connected: [Bool]) {
    hasConnected = zip(hasConnected, connected).map { $0 || $1 }
    own.append(Sample(sent: now, roundTrips: hasConnected.map { $0 ? LinkReport.unanswered : LinkReport.unknown }))
    if own.count > LinkReport.samplesMax + 1 { own.removeFirst() }
  }

  /// Only the first answer to an echo that was really sent counts.
  mutating func answered(_ sent: Instant, by peer: ValidatorIndex, at now: Instant) {
    guard reported.indices.contains(Int(peer)), let index = own.lastIndex(where: { $0.sent == sent }),
      own[index].roundTrips[Int(peer)] == LinkReport.unanswered
    else { return }
    let microseconds: UInt32 = UInt32(clamping: (now - sent) / Duration64.microsecond)
    own[index].roundTrips[Int(peer)] = min(max(microseconds, 1), LinkReport.unanswered - 1)
  }

  private func judged(at now: Instant) -> ArraySlice<Sample> {
    own.prefix { now - $0.sent >= Self.patience }.suffix(LinkReport.samplesMax)
  }

  // MARK: Reports

  /// RTT-2. Nil if there is nothing to report, or the committee is too large.
  func report(at now: Instant) -> LinkReport? {
    let report: LinkReport = ownReport(at: now)
    return report.samples.isEmpty || reported.count > LinkReport.validatorsMax ? nil : report
  }

  /// SHARE-8: whether each validator answers this node's echoes, in a committee of any size.
  func answering(at now: Instant) -> [Bool] { ownReport(at: now).answering(validators: reported.count) }

  private func ownReport(at now: Instant) -> LinkReport {
    LinkReport(
      samples: judged(at: now).map {
        LinkReport.Sample(age: UInt32(clamping: (now - $0.sent) / Duration64.millisecond), roundTrips: $0.roundTrips)
      })
  }

  /// Replaces the peer's previous report. Samples that do not fit the committee are ignored.
  mutating func take(_ report: LinkReport, from peer: ValidatorIndex, at now: Instant) {
    guard reported.indices.contains(Int(peer)) else { return }
    let validators: Int = reported.count
    reported[Int(peer)] = report.samples.filter { $0.roundTrips.count == validators }.map {
      Sample(sent: now - Instant($0.age) * Duration64.millisecond, roundTrips: $0.roundTrips)
    }
  }

  // MARK: Reading

  /// RTT-3: one symmetric matrix of round trips for each of this node's echoes, oldest first. Each entry comes from its two
  /// endpoints alone. `least` gives a validator's row of least round trips, which stands in where it has reported nothing.
  func seconds(own index: Int, at now: Instant, least: (Int) -> [Instant?]) -> [[[Instant?]]] {
    guard reported.count <= LinkReport.validatorsMax else { return [] }
    let validators: Range<Int> = reported.indices
    let floors: [[Instant?]] = validators.map(least)
    return judged(at: now).map { (sample: Sample) in
      let rows: [[Instant?]] = validators.map { (from: Int) in
        let row: Sample? = from == index ? sample : nearest(of: from, to: sample.sent)
        return validators.map { (to: Int) in row.flatMap { Self.time($0.roundTrips[to]) } ?? floors[from][to] }
      }
      return validators.map { (from: Int) in
        validators.map { (to: Int) in from == to ? 0 : Self.slower(rows[from][to], rows[to][from]) }
      }
    }
  }

  private func nearest(of peer: Int, to sent: Instant) -> Sample? {
    let nearest: Sample? = reported[peer].min { abs($0.sent - sent) < abs($1.sent - sent) }
    return nearest.flatMap { abs($0.sent - sent) <= Self.alignment ? $0 : nil }
  }

  private static func time(_ microseconds: UInt32) -> Instant? {
    switch microseconds {
    case LinkReport.unknown: nil
    case LinkReport.unanswered: Instant.max
    default: Instant(microseconds) * Duration64.microsecond
    }
  }

  private static func slower(_ one: Instant?, _ other: Instant?) -> Instant? {
    guard let one, let other else { return one ?? other }
    return Mutant.has(.fasterLinkReportBelieved) ? min(one, other) : max(one, other)
  }
}
