// An approval that comes after the quorum. From protocol version 5 a change begins with its last necessary approval (CHANGE-2), so the chain
// refuses every further one. Its sender has what they wanted, so that is no failure.

import CommandKit
import Governance
import Platform
import Primitives

struct LateApproval {
  private let id: ChangeID
  /// The change's entry among the pending changes or the outcomes.
  private let entry: JSONValue
  private let height: Height

  /// Nil unless the change has been approved, and is under way or in force.
  ///
  /// - Parameter document: `/v1/validators`.
  init?(of id: ChangeID, in document: JSONValue) {
    guard let outcomes = document["outcomes"]?.array else { return nil }
    let underWay = document["changes"]?.array?.first { $0.text("id") == String(id) && $0.text("state") != "open" }
    let inForce = outcomes.first { $0.text("id") == String(id) && $0.text("state") == "inForce" }
    guard let entry = underWay ?? inForce else { return nil }
    self.id = id
    self.entry = entry
    height = document.height
  }

  func report(wait: Bool, signing: SigningOptions) async throws {
    signing.next("Change \(id) is already approved, so nothing was sent: \(printable(entry.text("summary"))).")
    var watch = ChangeWatch(id: id, since: height, api: signing.submit.socket.api, patience: signing.duration)
    let ending = wait ? await watch.follow() : nil
    if signing.submit.json.json {
      var document: [String: JSONValue] = [
        "status": "alreadyApproved", "changeId": .integer(Int64(clamping: id)),
        "change": entry.keeping(["kind", "summary", "values"]),
      ]
      document["outcome"] = ending?.document
      Terminal.output.line(JSONText.render(JSONValue.object(document)))
    }
    try ending?.conclude(isQuiet: signing.submit.json.json)
  }
}
