// What is wrong with a service at this moment. The log, the metrics, readiness and `--check` all come from here.

public import Logging
import Platform
public import Primitives
import ServiceKit
import Synchronization

public final class ServiceHealth: Sendable {
  /// The label of `novation_service_problems`.
  public enum Kind: String, CaseIterable, Sendable {
    /// No node of a network answers.
    case node
    /// No node of a network has the newest state.
    case stale
    /// A node is unusable, but another one works.
    case fallback
    case clock
    case funds
    /// Half of the time for a duty is gone.
    case deadline
    /// A step of the work fails.
    case duty
    /// Part of the work fails for a reason that the service cannot remove, such as one link or one venue.
    case external

    fileprivate var stopsWork: Bool { [.node, .stale, .duty].contains(self) }
  }

  public struct Finding: Sendable {
    public let subject: String
    /// Nil if all is well.
    public let problem: (kind: Kind, reason: String, detail: String)?
  }

  private struct State {
    var log: ProblemLog
    var findings: [String: Finding] = [:]
  }

  public let log: Logger
  private let state: Mutex<State>

  public init(log: Logger) {
    self.log = log
    state = Mutex(State(log: ProblemLog(log: log)))
  }

  /// The problem stands until its subject is cleared. It is logged after `patience`.
  public func report(_ subject: String, _ kind: Kind, _ reason: String, detail: String, patience: Instant = 0) {
    state.withLock { state in
      state.findings[subject] = Finding(subject: subject, problem: (kind, reason, detail))
      state.log.note(
        subject, .init(reason: reason, detail: detail), now: Clock.monotonic,
        level: [.stale, .deadline].contains(kind) ? .error : .warning, patience: patience)
    }
  }

  /// A failed step. Text in brackets at the end is its detail.
  public func report(_ subject: String, _ error: any Error) {
    let text = "\(error)"
    let reason = text.prefix { $0 != "(" }
    let detail = text.dropFirst(reason.count + 1)
    guard reason.hasSuffix(" "), detail.hasSuffix(")") else {
      return report(subject, .duty, text, detail: "will retry")
    }
    report(subject, .duty, String(reason.dropLast()), detail: String(detail.dropLast()))
  }

  public func clear(_ subject: String) {
    state.withLock { state in
      state.findings[subject] = Finding(subject: subject, problem: nil)
      state.log.note(subject, nil, now: Clock.monotonic)
    }
  }

  /// Reports `task` once less than half of `period` is left. Nil means that nothing is due.
  public func watch(deadline subject: String, left: Timestamp?, of period: Timestamp, _ task: @autoclosure () -> String)
  {
    guard let left, left <= period / 2 else { return clear(subject) }
    report(subject, .deadline, task(), detail: "\(HumanText.duration(max(0, left))) left")
  }

  /// By subject.
  public var findings: [Finding] { state.withLock { $0.findings.values.sorted { $0.subject < $1.subject } } }

  /// The first problem that keeps the service from its work.
  var obstacle: String? {
    findings.lazy.compactMap { finding in
      finding.problem.flatMap { $0.kind.stopsWork ? printable("\(finding.subject): \($0.reason)") : nil }
    }.first
  }

  func logRecoveries() { state.withLock { $0.log.settle(now: Clock.monotonic) } }

  func render(into text: inout PrometheusText) {
    let kinds = findings.compactMap { $0.problem?.kind }
    text.add(
      .gauge("novation_service_problems", "Present problems, by `kind`. The log names them."),
      Kind.allCases.map { kind in ([("kind", kind.rawValue)], Double(kinds.count { $0 == kind })) })
  }
}
