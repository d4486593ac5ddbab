// SHARE-8: what each other validator says about whom it reaches. A node sees only its own sessions, so it learns of a link
// between two others from their link reports, or from their echoes where they send no reports.

import Primitives

struct PeerReach: Sendable {
  /// What one validator says about its link to another.
  enum State: Sendable {
    case working
    /// Its latest echo is overdue, which also happens when the other side restarts or is busy for a moment.
    case failing
    /// It has been failing for `cutAfter`.
    case cut
  }

  /// A validator speaks about once a second.
  private static let lifetime: Instant = 3 * Duration64.second
  private static let cutAfter: Instant = 5 * Duration64.second

  private struct Statement {
    let at: Instant
    let isReport: Bool
    /// For each validator, since when the sender has said that it does not answer; nil if it answers.
    let failingSince: [Instant?]
  }

  private var statements: [Statement?]

  init(validators: Int) { statements = Array(repeating: nil, count: validators) }

  /// The session has ended.
  mutating func forget(_ peer: Int) { statements[peer] = nil }

  mutating func take(_ report: LinkReport, from peer: Int, at now: Instant) {
    note(report.answering(validators: statements.count), isReport: true, from: peer, at: now)
  }

  /// An echo counts only while its sender sends no reports, because it otherwise keeps the round trips of broken links.
  mutating func take(_ echo: Echo, from peer: Int, at now: Instant) {
    guard current(of: peer, at: now)?.isReport != true else { return }
    note(echo.measured.map { $0 > 0 }, isReport: false, from: peer, at: now)
  }

  /// What a validator says about its link to each member of the committee; nil if it has said nothing lately.
  func states(of peer: Int, at now: Instant) -> [State]? {
    guard let statement = current(of: peer, at: now) else { return nil }
    return statement.failingSince.map { (since: Instant?) in
      guard let since else { return .working }
      return statement.at - since >= Self.cutAfter ? .cut : .failing
    }
  }

  private mutating func note(_ answering: [Bool], isReport: Bool, from peer: Int, at now: Instant) {
    guard statements.indices.contains(peer), answering.count == statements.count else { return }
    let before: Statement? = current(of: peer, at: now)
    let failingSince: [Instant?] = answering.indices.map { answering[$0] ? nil : before?.failingSince[$0] ?? now }
    statements[peer] = Statement(at: now, isReport: isReport, failingSince: failingSince)
  }

  private func current(of peer: Int, at now: Instant) -> Statement? {
    guard statements.indices.contains(peer), let statement = statements[peer] else { return nil }
    return now - statement.at <= Self.lifetime ? statement : nil
  }
}

extension LinkReport {
  /// An echo is overdue after this many milliseconds, or after twice the link's latest round trip if that is longer.
  private static let overdueMilliseconds: UInt32 = 1000

  /// SHARE-8: for each validator, whether it has answered an echo and no later one is overdue.
  func answering(validators: Int) -> [Bool] {
    let samples: [Sample] = samples.filter { $0.roundTrips.count == validators }
    return (0..<validators).map { (peer: Int) in
      let answered: Int? = samples.lastIndex {
        $0.roundTrips[peer] != Self.unknown && $0.roundTrips[peer] != Self.unanswered
      }
      guard let answered else { return false }
      guard answered + 1 < samples.count else { return true }
      let roundTripMilliseconds: UInt32 = samples[answered].roundTrips[peer] / 1000
      return samples[answered + 1].age < max(Self.overdueMilliseconds, 2 * roundTripMilliseconds)
    }
  }
}
