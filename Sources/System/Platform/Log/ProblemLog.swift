// Logs when a problem begins, changes and ends, instead of in every pass.

public import Logging
public import Primitives

public struct ProblemLog: Sendable {
  public struct Problem: Sendable, Equatable {
    /// A change of reason is logged, unless it is only in words with digits, such as times, heights and hashes.
    public var reason: String
    /// A change of detail is not logged.
    public var detail: String

    public init(reason: String, detail: String) { (self.reason, self.detail) = (reason, detail) }

    fileprivate var gist: [Substring] { reason.split(separator: " ").filter { !$0.contains(where: \.isNumber) } }
  }

  /// A problem that returns sooner has not ended.
  private static let calm: Instant = 2 * Duration64.second
  /// Between two lines about one lasting problem.
  private static let changePause: Instant = 5 * Duration64.second

  private struct State {
    let since: Instant
    var logged: (gist: [Substring], at: Instant)?
    var goneSince: Instant?
  }

  private let log: Logger
  private var states: [String: State] = [:]

  public init(log: Logger) { self.log = log }

  /// The problem is logged once its subject has been in trouble for `patience`, whatever the reasons were.
  public mutating func note(
    _ subject: String, _ problem: Problem?, now: Instant, level: Logger.Level = .warning, patience: Instant = 0
  ) {
    settle(now: now)
    guard let problem else {
      if states[subject]?.goneSince == nil { states[subject]?.goneSince = now }
      return
    }
    var state = states[subject] ?? State(since: now)
    defer { states[subject] = state }
    state.goneSince = nil
    let isDue = state.logged.map { now - $0.at >= Self.changePause && $0.gist != problem.gist }
    guard isDue ?? (now - state.since >= patience) else { return }
    state.logged = (problem.gist, now)
    log.log(level: level, "\(subject): \(problem.reason)", metadata: ["detail": "\(problem.detail)"])
  }

  /// Logs the recoveries that have lasted.
  public mutating func settle(now: Instant) {
    for (subject, state) in states where now - (state.goneSince ?? now) >= Self.calm {
      if state.logged != nil { log.notice("\(subject): recovered") }
      states[subject] = nil
    }
  }
}
