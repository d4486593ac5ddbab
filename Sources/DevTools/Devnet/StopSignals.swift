// Commands that stay in the foreground until somebody stops them.

import Glibc
import UnixSignals

public enum StopSignals {
  /// `nohup` says so.
  private static var ignoresHangup: Bool {
    var present = sigaction()
    sigaction(SIGHUP, nil, &present)
    return unsafeBitCast(present.__sigaction_handler.sa_handler, to: UInt.self) == unsafeBitCast(SIG_IGN, to: UInt.self)
  }

  /// Runs `body` again and again, `interval` apart, until SIGINT, SIGTERM, or the end of the terminal.
  public static func untilStopped(every interval: Duration, _ body: @escaping @Sendable () async -> Void) async {
    let signals =
      ignoresHangup
      ? await UnixSignalsSequence(trapping: .sigint, .sigterm)
      : await UnixSignalsSequence(trapping: .sigint, .sigterm, .sighup)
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
}
