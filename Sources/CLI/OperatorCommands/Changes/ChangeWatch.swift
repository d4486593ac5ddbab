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
  /// Its summary and values.
  private var described: JSONValue?
  private let api: NodeAPI
  private let patience: Duration
  /// The block of the proposal or approval.
  private let since: Height
  /// The newest block that an answer has had. No later answer may be older, even from a node that has restarted.
  private var height: Height
  /// The newest block after which the change had not ended.
  private var openAt: Height
  private var reportedFailures: Int64 = 0
  /// The block of the latest failed resharing that was shown.
  private var reportedRetry: Height = 0

  /// - Parameter patience: For how long the node may fail to answer.
  init(
    id: ChangeID?, change: ValidatorChange? = nil, described: JSONValue? = nil, since: Height, api: NodeAPI,
    patience: Duration
  ) {
    self.id = id
    self.change = change
    self.described = described
    self.api = api
    self.patience = patience
    self.since = since
    height = since
    openAt = change == nil ? since - min(since, Self.lookBackBlocks) : since
  }

  /// Its entry in the list of pending changes.
  mutating func findPending() async throws -> JSONValue? { await notePending(in: try await read("validators")) }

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
    ChangeEnding(id: id, summary: described?["summary"]?.string, verdict: verdict)
  }

  // MARK: Looking

  private mutating func read(_ route: String) async throws(CommandFailure) -> JSONValue {
    let path = RequestPath(route).with("consistency", "causal").with("atLeast", String(height))
    let document = try await api.read(path, timeout: patience)
    height = max(height, document.height)
    return document
  }

  /// Whether an entry of a list is about this change. Without a number, that is one with its summary from the step's block on.
  private func isOwn(_ entry: JSONValue, at block: String) -> Bool {
    if let id { return entry.text("id") == String(id) }
    return entry["summary"] == described?["summary"] && Height(entry.text(block)) ?? 0 >= since
  }

  private mutating func adopt(_ entry: JSONValue) {
    id = ChangeID(entry.text("id"))
    described = described ?? entry
  }

  private mutating func notePending(in document: JSONValue) async -> JSONValue? {
    let own = (document["changes"]?.array ?? []).filter { isOwn($0, at: "proposedAt") }
    guard let entry = own.first else { return nil }
    adopt(entry)
    openAt = document.height
    if change == nil, let id { change = await api.pendingChange(id, atLeast: height, timeout: patience) }
    return entry
  }

  private mutating func look(_ report: inout StageReport) async throws(CommandFailure) -> Sighting {
    let document = try await read("validators")
    let pending = await notePending(in: document)
    let outcome = document["outcomes"]?.array?.last { isOwn($0, at: "height") }
    if let pending {
      if let failures = pending["failures"]?.integer, failures > reportedFailures {
        reportedFailures = failures
        let allowed = pending["attemptsAllowed"]?.integer.map { " of \($0)" } ?? ""
        report.show("attempt \(failures)\(allowed) failed. \(outcome?.text("explanation") ?? "")")
      } else if let outcome, outcome.height > reportedRetry {
        // CHANGE-5: a resharing that only a present validator held up costs no attempt.
        report.show("the resharing starts again. \(outcome.text("explanation"))")
      }
      reportedRetry = outcome?.height ?? 0
      return .waiting(pending.text("waitsFor"))
    }
    if let outcome, let state = ChangeEnding.State(rawValue: outcome.text("state")) {
      adopt(outcome)
      return .ended(
        Verdict(
          state: state, reason: outcome["reason"]?.string, explanation: outcome["explanation"]?.string,
          height: outcome.height))
    }
    guard let change, change.market == nil else { return try await lookAtMarket() }
    return .ended(ChangeEffect(of: change).verdict(Roster(document), parameters: try await read("parameters")))
  }

  private mutating func lookAtMarket() async throws(CommandFailure) -> Sighting {
    let market = try await read("parameters")["market"]
    if let notice = market?["notices"]?.array?.last(where: { isOwn($0, at: "height") }) {
      adopt(notice)
      openAt = height
      return .waiting("the end of its notice, at \(HumanText.time(notice.text("from")))", isNotice: true)
    }
    // A node may have pruned the blocks from before the watch.
    let event = change == nil ? try? await lastEvent() : try await lastEvent()
    if let event { adopt(event) }
    if let event, event.text("state") != "announced" {
      guard event.text("state") == "refused" else { return .ended(Verdict(state: .inForce, height: event.height)) }
      return .ended(
        Verdict(
          state: .dropped, explanation: "It no longer fitted the market when its turn came.", height: event.height))
    }
    guard change != nil else {
      let explanation = "No such change is pending, and the chain has kept no outcome of it."
      return .ended(Verdict(state: .unknown, explanation: explanation))
    }
    if market.map(TermsReview.init)?.hasInForce(described?["values"]?.array ?? []) == true {
      return .ended(Verdict(state: .inForce))
    }
    return .ended(
      Verdict(state: .dropped, explanation: "It was withdrawn, has lapsed, or a later change has replaced it."))
  }

  /// The change's latest `marketChange` event since it was last seen.
  private func lastEvent() async throws(CommandFailure) -> JSONValue? {
    var found: JSONValue?
    var from = max(1, openAt)
    while from <= height {
      let path = RequestPath("events").with("types", "marketChange").with("from", String(from)).with(
        "to", String(height))
      let page = try await api.read(path, timeout: patience)
      let events = (page["events"]?.array ?? []).compactMap { $0["marketChange"] }
      found = events.last { isOwn($0, at: "height") } ?? found
      guard let last = Height(page.text("to")), last >= from else {
        throw CommandFailure(.unreachable, "its ledger does not have block \(from) yet")
      }
      from = last + 1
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
