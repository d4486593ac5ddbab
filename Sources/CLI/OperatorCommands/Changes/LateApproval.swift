// A vote that the chain would refuse only because it is not needed: this key has approved the change before, or a quorum has. From
// protocol version 5 a change begins with its last necessary approval (CHANGE-2). The sender has what they wanted, so that is no failure.

import Client
import CommandKit
import Governance
import Platform
import Primitives

struct LateApproval {
  private let id: ChangeID
  /// The change's entry among the pending changes, the outcomes or the notices.
  private let entry: JSONValue
  private let height: Height

  /// For a vote that is refused as too late. Nil unless the change is pending, is in force, or waits for the end of its notice.
  init?(of id: ChangeID, signing: SigningOptions) async throws {
    func find(in list: JSONValue?) -> JSONValue? { list?.array?.last { $0.text("id") == String(id) } }
    let document = try await signing.validators()
    var entry = find(in: document["changes"])
    if entry == nil, let outcome = find(in: document["outcomes"]), outcome.text("state") == "inForce" {
      entry = outcome
    }
    if entry == nil {
      let parameters = try await signing.submit.socket.api.read(RequestPath("parameters"), timeout: signing.duration)
      entry = find(in: parameters["market"]?["notices"])
    }
    guard let entry else { return nil }
    self.id = id
    self.entry = entry
    height = document.height
  }

  func report(wait: Bool, signing: SigningOptions) async throws {
    let hasQuorum = entry.text("state") != "open"
    let summary = printable(entry.text("summary"))
    if hasQuorum {
      signing.next("Change \(id) is already approved, and needs no further vote: \(summary).")
      if !wait, entry.text("state") == "inForce" { signing.next("It is in force since block \(entry.height).") }
    } else {
      signing.next("You have already approved change \(id): \(summary).")
      if !wait { signing.next("It waits for \(printable(entry.text("waitsFor"))).") }
    }
    var watch = ChangeWatch(id: id, since: height, api: signing.submit.socket.api, patience: signing.duration)
    let ending = wait ? await watch.follow() : nil
    if signing.submit.json.json {
      var document: [String: JSONValue] = [
        "status": "alreadyApproved", "changeId": .integer(Int64(clamping: id)), "hasQuorum": .bool(hasQuorum),
        "change": entry.keeping(["kind", "summary", "values"]),
      ]
      document["outcome"] = ending?.document
      Terminal.output.line(JSONText.render(JSONValue.object(document)))
    }
    try ending?.conclude(isQuiet: signing.submit.json.json)
  }
}
