// Commands that stay in the foreground until somebody stops them.

import Glibc
import UnixSignals

package enum StopSignals {
  /// `nohup` says so.
  private static var ignoresHangup: Bool {
    var present = sigaction()
    sigaction(SIGHUP, nil, &present)
    return unsafeBitCast(present.__sigaction_handler.sa_handler, to: UInt.self) == unsafeBitCast(SIG_IGN, to: UInt.self)
  }

  /// Runs `body` again and again, `interval` apart, until SIGINT, SIGTERM, or the end of the terminal.
  package static func untilStopped(every interval: Duration, _ body: @escaping @Sendable () async -> Void) async {
    let signals: UnixSignalsSequence = await trap()
    let work = Task {
      while !Task.isCancelled {
        await body()
        do { try await Task.sleep(for: interval) } catch { return }
      }
    }
    for await _ in signals { break }
    work.cancel()
    await work.value
  }

  /// Runs `body`, and cancels it on the same signals, so that it can clean up. Nil if it was stopped.
  package static func unlessStopped<Value: Sendable>(
    _ body: @escaping @Sendable () async throws -> Value
  ) async throws -> Value? {
    let signals: UnixSignalsSequence = await trap()
    return try await withThrowingTaskGroup(of: Value?.self) { (group: inout ThrowingTaskGroup<Value?, any Error>) in
      group.addTask { try await body() }
      group.addTask {
        for await _ in signals { break }
        return nil
      }
      defer { group.cancelAll() }
      return try await group.next() ?? nil
    }
  }

  private static func trap() async -> UnixSignalsSequence {
    await UnixSignalsSequence(trapping: ignoresHangup ? [.sigint, .sigterm] : [.sigint, .sigterm, .sighup])
  }
}
