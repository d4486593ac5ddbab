// Logs when a problem begins, changes and ends, instead of in every pass.

public import Logging
public import Primitives

public struct ProblemLog: Sendable {
  public struct Problem: Sendable {
    /// A change of reason is logged; a change of detail is not.
    var reason: String
    var detail: String

    public init(reason: String, detail: String) { (self.reason, self.detail) = (reason, detail) }
  }

  /// Shorter states are not logged: a node restarts, or price sources differ for a moment.
  private static let patience: Instant = 2 * Duration64.second

  private struct State {
    var logged: String?
    var current: String?
    var since: Instant
  }

  private let log: Logger
  private var states: [String: State] = [:]

  public init(log: Logger) { self.log = log }

  public mutating func note(_ subject: String, _ problem: Problem?, now: Instant) {
    var state: State = states[subject] ?? State(since: now)
    defer { states[subject] = state }
    if problem?.reason != state.current { (state.current, state.since) = (problem?.reason, now) }
    guard state.current != state.logged, now - state.since >= Self.patience else { return }
    state.logged = state.current
    guard let problem else { return log.notice("\(subject): recovered") }
    log.warning("\(subject): \(problem.reason)", metadata: ["detail": "\(problem.detail)"])
  }
}
