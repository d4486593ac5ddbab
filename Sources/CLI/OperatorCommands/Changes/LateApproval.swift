// A vote that the chain would refuse only because it is not needed: this key has approved the change before, or a quorum has. From
// protocol version 5 a change begins with its last necessary approval (CHANGE-2). The sender has what they wanted, so that is no failure.

import APIModel
import Client
import CommandKit
import Governance
import Platform
import Primitives
import Server

struct LateApproval {
  /// What `--json` prints in place of a receipt.
  private struct Document: Encodable {
    struct Change: Encodable {
      let kind: String
      let summary: String
      let values: [ChangedValue]?
    }

    let status: String = "alreadyApproved"
    let changeId: ChangeID
    let hasQuorum: Bool
    let change: Change
    let outcome: ChangeEnding.Document?
  }

  /// The change's entry among the pending changes, the outcomes or the notices.
  private let entry: any ListedChange
  /// Empty unless the change is pending.
  private let waitsFor: String
  private let height: Height

  /// For a vote that is refused as too late. Nil unless the change is pending, is in force, or waits for the end of its notice.
  init?(of id: ChangeID, signing: OperatorSigningOptions) async throws {
    let document = try await signing.validators()
    let pending = document.changes.last { $0.id == id }
    if let pending {
      entry = pending
    } else if let outcome = document.outcomes?.last(where: { $0.id == id }), outcome.state == "inForce" {
      entry = outcome
    } else {
      let parameters = try await signing.submit.socket.api.read(
        ParametersDocument.self, at: RequestPath("parameters"), timeout: signing.duration)
      guard let notice = parameters.market.notices.last(where: { $0.id == id }) else { return nil }
      entry = notice
    }
    waitsFor = pending?.waitsFor ?? ""
    height = document.height
  }

  func report(wait: Bool, signing: OperatorSigningOptions) async throws {
    let id = entry.id
    let hasQuorum = entry.state != "open"
    let summary = printable(entry.summary)
    if hasQuorum {
      signing.next("Change \(id) is already approved, and needs no further vote: \(summary).")
      if !wait, entry.state == "inForce" { signing.next("It is in force since block \(entry.height).") }
    } else {
      signing.next("You have already approved change \(id): \(summary).")
      if !wait { signing.next("It waits for \(printable(waitsFor)).") }
    }
    var watch = ChangeWatch(id: id, since: height, api: signing.submit.socket.api, patience: signing.duration)
    let ending = wait ? await watch.follow() : nil
    if signing.submit.json.json {
      let change = Document.Change(kind: entry.kind, summary: entry.summary, values: entry.changedValues)
      let document = Document(changeId: id, hasQuorum: hasQuorum, change: change, outcome: ending?.document)
      Terminal.output.line(JSONText.render(document))
    }
    try ending?.conclude(isQuiet: signing.submit.json.json)
  }
}
