// Scheduling of threads whose work must not delay anything else.

import CLinux
import Glibc

public enum ThreadPriority {
  /// SCHED_IDLE of sched(7), which Swift's Glibc module lacks.
  private static let idlePolicy: Int32 = 5

  /// From now on the calling thread gets almost only the processor time that no other thread wants, and yields at once
  /// to one that wakes. It cannot be undone without privileges. Returns 0, or the error number if a sandbox forbids it.
  public static func becomeIdle() -> Int32 {
    var parameters: sched_param = sched_param()
    return sched_setscheduler(0, idlePolicy, &parameters) == 0 ? 0 : errno
  }

  /// For a thread that may not become idle: while `body` runs, a timer interrupts it four times a millisecond and lets
  /// any waiting thread run first. Sleeps in `body` end early. If there is no timer to be had, `body` just runs.
  public static func yielding(_ body: () -> Void) {
    var timer: timer_t? = nil
    let isStarted: Bool = linux_start_yielding(&timer, 250_000)
    body()
    if isStarted { timer_delete(timer) }
  }

  /// Of the calling thread.
  public static var isIdle: Bool { sched_getscheduler(0) == idlePolicy }
}
