// Has one checkpoint at a time replayed by a child process, and starts the child again when it dies.

import Glibc
import Logging
import Platform
package import Primitives
package import Segments
package import Shards

package enum ReplayOutcome: Equatable, CustomStringConvertible {
  case valid
  case invalid(String)
  case needsVersion(ProtocolVersion)
  /// Each attempt ended in a trap while the segment was executed. That is no verdict, but no valid segment does it.
  case crashes

  package var description: String {
    switch self {
    case .valid: "valid"
    case .invalid(let reason): "invalid: \(reason)"
    case .needsVersion(let version): "invalid or too new: it runs protocol version \(version)"
    case .crashes: "one whose replay always crashes"
    }
  }
}

package final class ReplayRunner {
  private struct Attempt {
    let began: Instant = Clock.monotonic
    var progressLines: LogLimit = LogLimit(interval: ReplayRunner.progressInterval, start: Clock.monotonic)
    var isExecuting: Bool = false
  }

  /// What a fault in the program's own logic raises. A lack of memory or an operator raises others.
  private static let traps: [Int32] = [SIGILL, SIGTRAP, SIGSEGV, SIGFPE]
  private static let trapsMax: Int = 3
  private static let progressInterval: Instant = 5 * Duration64.second

  /// SHARD-13: those of the checkpoint that was just found valid, if the runner lists them.
  package private(set) var claims: [AnchorClaim] = []

  private let isBackground: Bool
  private let listsClaims: Bool
  private let program: [String]
  private var process: ReplayProcess?
  private var target: CheckpointID?
  private var attempt: Attempt?
  private var result: ReplayOutcome?
  private var trapCount: Int = 0

  /// The default program is this very executable, even if its file has been replaced since.
  package init(
    isBackground: Bool, listsClaims: Bool = false, program: [String] = ["/proc/self/exe", "shard", "replay"]
  ) {
    self.isBackground = isBackground
    self.listsClaims = listsClaims
    self.program = program
  }

  func stop() { (process, target, attempt) = (nil, nil, nil) }

  /// Nil while the replay runs. After an error, the next call starts it again.
  package func outcome(of id: CheckpointID, accepted: UInt64, history: ShardHistory) async throws -> ReplayOutcome? {
    if id != target {
      if attempt != nil { stop() }
      (target, result, trapCount) = (id, nil, 0)
    }
    if let result { return result }
    if attempt == nil { try await start(id, accepted: accepted, history: history) }
    for event in process?.events() ?? [] { try handle(event, of: id, history: history) }
    if attempt?.isExecuting == false { logProgress("loading the state", of: id, history.log) }
    return result
  }

  private func start(_ id: CheckpointID, accepted: UInt64, history: ShardHistory) async throws {
    if history.archive[.genesis] == nil { _ = try await history.genesis() }
    try await history.complete(to: id, accepted: accepted)
    if process == nil {
      process = try ReplayProcess(
        program + ["--dir", FilePaths.absolute(history.archive.directory)] + (isBackground ? ["--background"] : []))
    }
    process?.start(ReplayJob(id: id, period: history.terms.periods.segment, listsClaims: listsClaims))
    (attempt, claims) = (Attempt(), [])
    history.log.log(level: isBackground ? .notice : .debug, "replaying checkpoint \(id.number)")
  }

  private func handle(_ event: ReplayProcess.Event, of id: CheckpointID, history: ShardHistory) throws {
    switch event {
    case .report(.progress(let done, let total)):
      attempt?.isExecuting = true
      if done > 0 { logProgress("block \(done) of \(total)", of: id, history.log) }
    case .report(.claim(let claim)): claims.append(claim)
    case .report(.valid): (result, attempt) = (.valid, nil)
    case .report(.invalid(let reason)): (result, attempt) = (.invalid(reason), nil)
    case .report(.needsVersion(let version)): (result, attempt) = (.needsVersion(version), nil)
    case .report(.failed(let reason)):
      (process, attempt) = (nil, nil)
      // Find the damaged file, so that the next attempt fetches it.
      for item in history.archive.items { _ = try? history.archive.file(item) }
      throw CommandFailure(.failed, "cannot replay checkpoint \(id.number): \(reason)")
    case .ended(let signal):
      if attempt?.isExecuting == true, Self.traps.contains(signal) { trapCount += 1 }
      (process, attempt) = (nil, nil)
      history.log.warning("the replay of checkpoint \(id.number) died", metadata: ["signal": "\(signal)"])
      guard trapCount >= Self.trapsMax else { throw CommandFailure(.failed, "the replay keeps dying") }
      result = .crashes
    }
  }

  private func logProgress(_ text: String, of id: CheckpointID, _ log: Logger) {
    guard attempt?.progressLines.allows(at: Clock.monotonic) == true else { return }
    let seconds: Instant = (Clock.monotonic - (attempt?.began ?? 0)) / Duration64.second
    log.info("replaying checkpoint \(id.number): \(text)", metadata: ["seconds": "\(seconds)"])
  }
}
