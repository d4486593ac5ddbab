// Tells the log and the service manager that the disk does not answer. It needs neither a loop nor a task, which may be
// among those that wait.

import Logging
import Platform
import Synchronization

enum DiskAlarm {
  /// The watchdog is fed meanwhile. A process that waits for its disk cannot be ended, and a new one would wait for the same
  /// disk without an API to say so.
  static func start(log: Logger, notifier: SystemdNotifier) -> DiskWatch.Observation {
    let problems: Mutex<ProblemLog> = Mutex(ProblemLog(log: log))
    return DiskWatch.observe { stall in
      let problem: ProblemLog.Problem? = stall.map { .init(reason: $0.text, detail: DiskStall.remedy) }
      problems.withLock { $0.note("storage", problem, now: Clock.monotonic, level: .error) }
      if let stall { notifier.send("WATCHDOG=1\nSTATUS=" + stall.text, isRepeated: true) }
    }
  }
}
