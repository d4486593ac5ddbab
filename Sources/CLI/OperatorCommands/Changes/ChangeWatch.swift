// Follows one change from the list of pending changes to its end, for `--wait`.
//
// Only changes of the committee leave an outcome record, and only from protocol version 5. A change of the market leaves an event.
// Every other change is judged by whether the state has what it asked for.

import APIModel
import ChainModel
import Client
import CommandKit
import Governance
import Platform
import Primitives
import Server
import Wire

struct ChangeWatch {
  private typealias Verdict = ChangeEnding.Verdict

  private enum Sighting {
    /// The phrase follows "waits for".
    case waiting(String, isNotice: Bool = false)
    case ended(Verdict)
  }

  /// How far back the event of a change is looked for that was over when the watch began.
  private static let lookBackBlocks: Height = 1_000

  /// Nil until a new proposal has been found among the pending changes.
  private(set) var id: ChangeID?
  private var change: ValidatorChange?
  /// Nil until the node has described the change.
  private var summary: String?
  private var values: [ChangedValue]
  private let api: NodeAPI
  private let patience: Duration
  /// The block of the proposal or approval.
  private let since: Height
  /// The newest block that an answer has had. No later answer may be older, even from a node that has restarted.
  private var height: Height
  /// The newest block after which the change had not ended.
  private var openAt: Height
  private var reportedFailures: UInt32 = 0
  /// The block of the latest failed resharing that was shown.
  private var reportedRetry: Height = 0

  /// - Parameter patience: For how long the node may fail to answer.
  init(
    id: ChangeID?, change: ValidatorChange? = nil, described: ChangeForecastDocument? = nil, since: Height,
    api: NodeAPI,
    patience: Duration
  ) {
    self.id = id
    self.change = change
    summary = described?.summary
    values = described?.values ?? []
    self.api = api
    self.patience = patience
    self.since = since
    height = since
    openAt = change == nil ? since - min(since, Self.lookBackBlocks) : since
  }

  /// Its entry in the list of pending changes.
  mutating func findPending() async throws -> ValidatorsDocument.Change? {
    await notePending(in: try await validators())
  }

  /// Reports each stage on standard error until the change has ended, or the node has been away for too long.
  mutating func follow() async -> ChangeEnding {
    var report = StageReport()
    defer { report.finish() }
    var answeredAt = ContinuousClock.now
    while true {
      var pause = Duration.milliseconds(100)
      do {
        switch try await look(&report) {
        case .ended(let verdict): return ending(verdict)
        case .waiting(let awaited, let isNotice):
          report.show("\(name) waits for \(awaited)")
          if isNotice { pause = .milliseconds(500) }
        }
        answeredAt = .now
      } catch {
        guard ContinuousClock.now - answeredAt < patience else {
          let advice = id.map { " `novation validator status --wait \($0)` follows it again." } ?? ""
          return ending(Verdict(state: .unknown, explanation: "The node gave no answer: \(error.message).\(advice)"))
        }
        report.show("the node gives no answer; trying again")
      }
      try? await Task.sleep(for: pause)
    }
  }

  private var name: String { id.map { "change \($0)" } ?? "the change" }

  private func ending(_ verdict: Verdict) -> ChangeEnding {
    ChangeEnding(id: id, summary: summary, verdict: verdict)
  }

  // MARK: Looking

  private mutating func validators() async throws(CommandFailure) -> ValidatorsDocument {
    let document = try await api.read(ValidatorsDocument.self, at: current("validators"), timeout: patience)
    height = max(height, document.height)
    return document
  }

  private mutating func parameters() async throws(CommandFailure) -> ParametersDocument {
    let document = try await api.read(ParametersDocument.self, at: current("parameters"), timeout: patience)
    height = max(height, document.height)
    return document
  }

  private func current(_ route: String) -> RequestPath {
    RequestPath(route).with("consistency", "causal").with("atLeast", String(height))
  }

  /// Whether an entry of a list is about this change. Without a number, that is one with its summary from the step's block on.
  private func isOwn(_ entry: some ListedChange) -> Bool {
    if let id { return entry.id == id }
    return entry.summary == summary && entry.height >= since
  }

  private mutating func adopt(_ entry: some ListedChange) {
    id = entry.id
    guard summary == nil else { return }
    summary = entry.summary
    values = entry.changedValues ?? []
  }

  private mutating func notePending(in document: ValidatorsDocument) async -> ValidatorsDocument.Change? {
    guard let entry = document.changes.first(where: isOwn) else { return nil }
    adopt(entry)
    openAt = document.height
    if change == nil, let id { change = await api.pendingChange(id, atLeast: height, timeout: patience) }
    return entry
  }

  private mutating func look(_ report: inout StageReport) async throws(CommandFailure) -> Sighting {
    let document = try await validators()
    let pending = await notePending(in: document)
    let outcome = document.outcomes?.last(where: isOwn)
    if let pending {
      if pending.failures > reportedFailures {
        reportedFailures = pending.failures
        let allowed = pending.attemptsAllowed.map { " of \($0)" } ?? ""
        report.show("attempt \(pending.failures)\(allowed) failed. \(outcome?.explanation ?? "")")
      } else if let outcome, outcome.height > reportedRetry {
        // CHANGE-5: a resharing that only a present validator held up costs no attempt.
        report.show("the resharing starts again. \(outcome.explanation ?? "")")
      }
      reportedRetry = outcome?.height ?? 0
      return .waiting(pending.waitsFor)
    }
    if let outcome, let state = ChangeEnding.State(rawValue: outcome.state) {
      adopt(outcome)
      return .ended(
        Verdict(state: state, reason: outcome.reason, explanation: outcome.explanation, height: outcome.height))
    }
    guard let change, change.market == nil else { return try await lookAtMarket() }
    return .ended(ChangeEffect(of: change).verdict(Roster(document), parameters: try await parameters()))
  }

  private mutating func lookAtMarket() async throws(CommandFailure) -> Sighting {
    let market = try await parameters().market
    if let notice = market.notices.last(where: isOwn) {
      adopt(notice)
      openAt = height
      return .waiting("the end of its notice, at \(HumanText.time(notice.from))", isNotice: true)
    }
    // A node may have pruned the blocks from before the watch.
    let event = change == nil ? try? await lastEvent() : try await lastEvent()
    if let event { adopt(event) }
    if let event, event.state != "announced" {
      guard event.state == "refused" else { return .ended(Verdict(state: .inForce, height: event.height)) }
      return .ended(
        Verdict(
          state: .dropped, explanation: "It no longer fitted the market when its turn came.", height: event.height))
    }
    guard change != nil else {
      let explanation = "No such change is pending, and the chain has kept no outcome of it."
      return .ended(Verdict(state: .unknown, explanation: explanation))
    }
    if TermsReview(market).hasInForce(values) { return .ended(Verdict(state: .inForce)) }
    return .ended(
      Verdict(state: .dropped, explanation: "It was withdrawn, has lapsed, or a later change has replaced it."))
  }

  /// The change's latest `marketChange` event since it was last seen.
  private func lastEvent() async throws(CommandFailure) -> MarketChangeDocument? {
    var found: MarketChangeDocument?
    var from = max(1, openAt)
    while from <= height {
      let path = RequestPath("events").with("types", "marketChange").with("from", String(from)).with(
        "to", String(height))
      let page = try await api.read(EventsDocument.self, at: path, timeout: patience)
      found = page.events.compactMap(\.marketChange).last(where: isOwn) ?? found
      guard page.to >= from else {
        throw CommandFailure(.unreachable, "its ledger does not have block \(from) yet")
      }
      guard page.to < height else { break }
      from = page.to + 1
    }
    return found
  }
}

/// A line on standard error for each new stage. A terminal also shows the time passing.
private struct StageReport {
  private let began: Instant = Clock.monotonic
  private let progress: Progress = Progress("waiting")
  private var shown: String = ""

  mutating func show(_ stage: String) {
    if stage != shown {
      shown = stage
      progress.finish()
      let tenths = (Clock.monotonic - began) / (Duration64.second / 10)
      Terminal.error.line("\(printable(stage))  (\(tenths / 10).\(tenths % 10) s)")
    } else if Terminal.error.isInteractive {
      progress.update("Ctrl-C ends only the wait")
    }
  }

  func finish() { progress.finish() }
}

extension NodeAPI {
  /// What a pending change asks for. Nil if there is none with this number, or the node or this release cannot tell.
  func pendingChange(_ id: ChangeID, atLeast height: Height, timeout: Duration) async -> ValidatorChange? {
    var key = WireWriter()
    key.write(id)
    let name = RecordName(table: GovernanceTable.changes, key: key.bytes)
    guard let bytes = try? await records([name], atLeast: height, timeout: timeout).values[0] else { return nil }
    return try? WireReader.decode(ChangeRecord.self, from: bytes).change
  }
}
