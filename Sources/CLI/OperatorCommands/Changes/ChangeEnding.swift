// How the wait for a change ends, as a sentence, a JSON document and an exit code.

import APIModel
import Governance
import Platform
import Primitives

struct ChangeEnding {
  enum State: String, Encodable { case inForce, dropped, unknown }

  /// What the node says of a change that is no longer pending.
  struct Verdict {
    let state: State
    /// The word of an outcome record (CHANGE-6), which only changes of the committee have.
    var reason: String?
    /// Whole sentences.
    var explanation: String?
    /// The block in which it ended, if the chain has recorded that.
    var height: Height?
  }

  /// The member `outcome` of what `--json` prints.
  struct Document: Encodable {
    @Nullable var id: ChangeID?
    @Nullable var summary: String?
    let state: State
    @Nullable var reason: String?
    @Nullable var explanation: String?
    @Nullable var height: Height?
  }

  /// Nil for a change that was over before its number could be read.
  let id: ChangeID?
  let summary: String?
  let verdict: Verdict

  var document: Document {
    Document(
      id: id, summary: summary, state: verdict.state, reason: verdict.reason, explanation: verdict.explanation,
      height: verdict.height)
  }

  /// Says that the change is in force, or throws the failure that gives the exit code.
  func conclude(isQuiet: Bool) throws(CommandFailure) {
    let explanation = verdict.explanation.map(printable)
    let name = id.map { "change \($0)" } ?? "the change"
    switch verdict.state {
    case .inForce:
      guard !isQuiet else { return }
      let subject = id.map { "Change \($0)" } ?? "The change"
      let block = verdict.height.map { " since block \($0)" } ?? ""
      Terminal.output.line("\(subject) is in force\(block)\(summary.map { ": " + printable($0) } ?? "").")
    case .dropped: throw CommandFailure(.failed, "\(name) was dropped", hint: explanation)
    case .unknown: throw CommandFailure(.unknown, "the outcome of \(name) is unknown", hint: explanation)
    }
  }
}
