// SCRUB-8: a starting node waits for a file that its disk cannot read. Replacing the file at once would punish a fault that
// passes, and exiting would forget how long the fault has lasted.

import Glibc
import Ledger
public import Logging
import Platform
import Primitives

public struct UnreadableFileWait {
  /// With the first three pauses, a fault counts as lasting after seven seconds.
  private static let failuresUntilLasting: Int = 3
  private static let pauses: ClosedRange<Instant> = Duration64.second...30 * Duration64.second
  /// The next attempt may have to read the whole ledger, and no start is given longer for that.
  private static let attemptTimeMax: Instant = Duration64.day

  private let log: Logger

  public init(log: Logger) { self.log = log }

  /// Repeats `attempt` for as long as it fails with an unreadable file. Once the fault `isLasting`, it may replace the file.
  public func repeating<Value>(_ attempt: (_ isLasting: Bool) throws -> Value) throws -> Value {
    let notifier = SystemdNotifier()
    var backoff = Backoff()
    var failures = 0
    while true {
      do {
        let value = try attempt(failures >= Self.failuresUntilLasting)
        if failures > 0 { log.notice("no longer waiting for the disk") }
        return value
      } catch  where error.isDiskFault {
        failures += 1
        log.error("waiting for a file that the disk cannot read", metadata: ["reason": "\(error)"])
        let status = "\(error)".split(whereSeparator: \.isNewline).joined(separator: " ")
        notifier.send("STATUS=\(status)\nWATCHDOG=1\nEXTEND_TIMEOUT_USEC=\(Self.attemptTimeMax / 1000)")
        // A thread that slept through would seem to `DiskWatch` to wait for an answer of the disk.
        for _ in 0..<backoff.next(in: Self.pauses) / Duration64.second { sleep(1) }
      }
    }
  }
}

extension Error {
  /// Whether this says that the disk failed to deliver a file's bytes, which it may do the next time.
  public var isDiskFault: Bool {
    switch self {
    case let error as StoreError: error.isUnreadable
    case let error as NodeError: error.isUnreadable
    case let error as FileError: error.isDiskFailure
    default: false
    }
  }
}
