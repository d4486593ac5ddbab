// How the wait for a change ends, as a sentence, a JSON document and an exit code.

import Governance
import Platform
import Primitives

struct ChangeEnding {
  enum State: String { case inForce, dropped, unknown }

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

  /// Nil for a change that was over before its number could be read.
  let id: ChangeID?
  let summary: String?
  let verdict: Verdict

  var document: JSONValue {
    func text(_ value: String?) -> JSONValue { value.map { .string($0) } ?? .null }
    func number(_ value: UInt64?) -> JSONValue { value.map { .integer(Int64(clamping: $0)) } ?? .null }
    return [
      "id": number(id), "summary": text(summary), "state": .string(verdict.state.rawValue),
      "reason": text(verdict.reason), "explanation": text(verdict.explanation), "height": number(verdict.height),
    ]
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
