import Logging
import Platform
import Primitives
import Synchronization
import Testing

@Suite struct ProblemLogTests {
  private final class Lines: Sendable { let all = Mutex<[String]>([]) }

  private struct Recorder: LogHandler {
    let lines: Lines
    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.trace

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
      get { metadata[key] }
      set { metadata[key] = newValue }
    }

    func log(event: LogEvent) { lines.all.withLock { $0.append("\(event.message)") } }
  }

  /// One reason, or none, for each second.
  private func lines(_ reasons: [String?], patience: Int64 = 0) -> [String] {
    let lines = Lines()
    var log = ProblemLog(log: Logger(label: "test") { _ in Recorder(lines: lines) })
    for (second, reason) in reasons.enumerated() {
      log.note(
        "node", reason.map { .init(reason: $0, detail: "") }, now: Int64(second) * Duration64.second,
        patience: patience * Duration64.second)
    }
    return lines.all.withLock { $0 }
  }

  @Test func theFirstErrorAndTheRecoveryAreLogged() {
    #expect(lines([nil, "down", nil, nil, nil, nil]) == ["node: down", "node: recovered"])
  }

  @Test func anErrorWhoseTextChangesIsLoggedOnce() {
    let expired: [String?] = (0..<30).map { "expired at 12:00:\($0)" }
    #expect(lines(expired) == ["node: expired at 12:00:0"])
    #expect(lines(expired, patience: 2) == ["node: expired at 12:00:2"])
  }

  @Test func anErrorThatComesAndGoesIsLoggedOnce() {
    #expect(lines((0..<30).map { $0 % 2 == 0 ? "down" : nil }, patience: 2) == ["node: down"])
    #expect(lines(["down", nil, nil, nil, nil], patience: 2) == [])
  }

  @Test func anotherReasonIsLoggedAfterAPause() {
    #expect(lines(["down"] + Array(repeating: "stale", count: 4)) == ["node: down"])
    #expect(lines(["down"] + Array(repeating: "stale", count: 20)) == ["node: down", "node: stale"])
  }
}
