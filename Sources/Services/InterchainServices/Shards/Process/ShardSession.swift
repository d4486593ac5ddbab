// What the three services have in common once they know their shard: the steps that each takes, and how a step fails.

import APIModel
import Interchain
import Ledger
import Logging
import Platform
import Primitives
import Segments
import ServiceRuntime
import Shards

/// One service's part. A pass does what the anchor's records call for now; nothing but the archive outlives the process.
protocol Duty {
  mutating func pass(_ view: AnchorView, in session: ShardSession) async
  /// In place of a pass while the anchor cannot be read. `view` is the last one.
  mutating func idle(since view: AnchorView, in session: ShardSession) async
}

extension Duty {
  mutating func idle(since view: AnchorView, in session: ShardSession) async {}
}

final class ShardSession {
  /// One file is read again this often, and the archive is checked for gaps.
  private static let auditInterval: Instant = 5 * Duration64.second

  let anchor: AnchorLink
  let history: ShardHistory
  let claims: ClaimDesk
  let health: ServiceHealth
  let reporter: DutyReporter
  /// Between two passes.
  let interval: Instant
  /// Once the shard is valued. Never differs from a root that the anchor has adopted.
  private(set) var payouts: PayoutTree?

  /// How long accepted segments stay in the archive.
  private let retention: Timestamp
  private var pauses: [String: (backoff: Backoff, until: Instant)] = [:]
  private var nextAudit: Instant = 0
  private var audits: Int = 0
  private var hasGap: Bool = false
  private var compacted: (state: UInt64?, accepted: UInt64)?
  private var nextNotice: Instant = 0
  private var valuation: PayoutTree?

  init(
    anchor: AnchorLink, history: ShardHistory, claims: ClaimDesk, health: ServiceHealth, reporter: DutyReporter,
    retention: Timestamp
  ) {
    (self.anchor, self.history, self.claims) = (anchor, history, claims)
    (self.health, self.reporter, self.retention) = (health, reporter, retention)
    let periods: ShardPeriods = history.terms.periods
    interval = min(max(min(periods.segment, periods.challenge) / 8, 50 * Duration64.millisecond), Duration64.second)
  }

  var log: Logger { history.log }
  var archive: ShardArchive { history.archive }

  /// Runs a step unless it failed a moment ago. A lasting failure is logged once, and so is its end.
  func attempt(_ subject: String, _ step: () async throws -> Void) async {
    guard !Task.isCancelled, Clock.monotonic >= pauses[subject]?.until ?? 0 else { return }
    do {
      try await step()
      pauses[subject] = nil
      health.clear(subject)
    } catch let download as StillDownloading {
      health.report(subject, .external, download.description, detail: "waiting", patience: 2 * Duration64.second)
    } catch {
      guard !Task.isCancelled else { return }
      var backoff = pauses[subject]?.backoff ?? Backoff()
      let length = backoff.next(in: interval / 2...4 * interval)
      pauses[subject] = (backoff, Clock.monotonic + length)
      health.report(subject, error)
    }
  }

  // MARK: - The archive

  /// Compacts and audits the archive. `state` is the newest that the service has in memory.
  func keepArchive(_ view: AnchorView, state: ShardState?, upTo newest: CheckpointID?) async {
    await attempt("archive") {
      if compacted?.state != state?.checkpoint.number || compacted?.accepted != view.accepted
        || Clock.monotonic >= nextAudit
      {
        // Nothing is added to the archive of a closed shard, so one snapshot can serve its exit.
        let isFinal = !view.record.status.isActive && state?.checkpoint.id == view.acceptedID
        try history.compact(
          state, accepted: view.accepted, isUrgent: hasGap || isFinal, keeping: retention)
        compacted = (state?.checkpoint.number, view.accepted)
      }
      guard Clock.monotonic >= nextAudit || hasGap, let newest else { return }
      if Clock.monotonic >= nextAudit { await reread(accepted: view.accepted) }
      hasGap = true
      if archive[.genesis] == nil { _ = try await history.genesis() }
      try await history.complete(to: newest, accepted: view.accepted)
      hasGap = false
    }
  }

  /// A damaged file drops out of the archive, and is then fetched like any other that is missing.
  private func reread(accepted: UInt64) async {
    archive.recover()
    let items: [ArchiveItem] = archive.items
    audits += 1
    nextAudit = Clock.monotonic + Self.auditInterval
    // The many files that are only retained must not delay the turn of those in use.
    let base = archive.snapshots.last { $0 <= accepted } ?? 0
    for files in Dictionary(grouping: items, by: { $0 == .genesis || $0.number >= base }).values {
      let item = files[audits % files.count]
      guard (try? archive.file(item)) == nil, item.number < base, item != .genesis,
        let id = archive[.segment(item.number + 1)]?.checkpoint.predecessorID
      else { continue }
      // No other step misses a retained file.
      try? await history.download(item) { [sources = history.sources] in
        [try await sources.segment(id, orItsSnapshot: item == .snapshot(id.number))]
      }
    }
  }

  // MARK: - Claims

  /// SHARD-11: values a shard whose closing marks are stored, and tells the desk what claims rest on.
  func prepareClaims(_ view: AnchorView, state: ShardState?) async {
    // A shard that never opened has nothing to value.
    guard [.valuing, .finished].contains(view.record.status),
      view.record.vault.entered > 0 || view.record.payouts == nil
    else {
      return claims.publish(.accepted(view.acceptedID))
    }
    await attempt("valuation") {
      payouts = nil
      if valuation == nil { valuation = try await value(view, state: state) }
      guard view.record.payouts == nil || view.record.payouts == valuation?.root else {
        throw CommandFailure(.failed, "the anchor has adopted other payouts", hint: "run the same release as its nodes")
      }
      payouts = valuation
    }
    let adopted: PayoutTree? = view.record.payouts == nil ? nil : payouts
    claims.publish(adopted.map(ClaimDesk.Basis.payouts) ?? .none(reason: "the shard's accounts are being valued"))
  }

  private func value(_ view: AnchorView, state: ShardState?) async throws -> PayoutTree {
    let shard: Digest = view.record.id
    let accepted: ShardState = try await history.state(at: view.acceptedID, from: state, accepted: view.accepted)
    let queue: [HomeMessage?] = try await anchor.reader.read(view.record.queue.map { .homeMessage(shard, number: $0) })
    let messages: [HomeMessage] = queue.compactMap { $0 }
    guard let marks: ClosingMarks = try await anchor.reader.read([.closingMarks(shard)])[0],
      messages.count == queue.count
    else { throw CommandFailure(.failed, "the anchor lacks the closing marks or a queued message") }
    let result: ExitValuation = ExitValuation(
      shard: shard, records: accepted.records, marks: marks, unexecuted: messages, entered: view.record.vault.entered)
    log.notice(
      "valued the accounts at checkpoint \(view.accepted)",
      metadata: [
        "owners": "\(result.payouts.payouts.count)",
        "total": "\(Decimal.format(result.payouts.root.sum, scale: Decimal.moneyScale))",
        "shortfall": "\(Decimal.format(result.shortfall, scale: Decimal.moneyScale))",
      ])
    return result.payouts
  }

  // MARK: - Notices

  /// Warns when half of the halt period is gone, after which the shard closes.
  func watchHaltClock(_ view: AnchorView) {
    let left = view.record.status == .open ? view.record.haltClock.timeLeft(at: view.runningTime) : nil
    health.watch(
      deadline: "halt clock", left: left, of: view.record.terms.periods.halt,
      "the shard closes unless a posted checkpoint answers its messages")
  }

  /// SHARD-10: starts the halt clock once a message is a tick later than a checkpoint should have covered it.
  func giveNotice(_ view: AnchorView) async {
    await attempt("notice") {
      guard Clock.monotonic >= nextNotice, let plan = NoticePlan(view.record) else { return }
      let action: ShardAction? = plan.action(from: try await anchor.reader.certified(plan.wanted))
      if let action, try await anchor.send(action) {
        log.warning("message \(view.record.messagesNoticed) is overdue; started the halt clock")
      }
      nextNotice = Clock.monotonic + view.record.terms.periods.tick / 2
    }
  }
}
