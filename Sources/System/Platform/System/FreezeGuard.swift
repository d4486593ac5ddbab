// Ends a command that has frozen while it reads a running node's ledger.

import Glibc
import Primitives
import Synchronization

/// A reader keeps LMDB from reusing pages, so a frozen one makes the node's ledger grow many times as fast as usual.
///
/// The kernel kills this process once the thread that made the guard has not run for two minutes. That covers Ctrl-Z, a frozen
/// container and a write to a network disk that hangs, none of which the process could act on itself. The node then clears the
/// dead reader away within a few hundred commits.
public final class FreezeGuard: Sendable {
  private static let limitSeconds: Int = 120

  /// The address of the kernel's timer; nil after `end`, or if the system gave none.
  private let timer: Mutex<UInt?> = Mutex(nil)

  /// Watches the calling thread, which must call `end`.
  public init() {
    var event = sigevent()
    event.sigev_notify = Int32(SIGEV_SIGNAL)
    event.sigev_signo = SIGKILL
    var created: timer_t?
    guard timer_create(CLOCK_MONOTONIC, &event, &created) == 0 else { return }
    timer.withLock { $0 = UInt(bitPattern: created) }
    let clock = Clock.threadClock
    let start = postpone(ifRunning: clock, since: -1)
    let code = DetachedThread.start { [self] in
      var used = start
      while let before = used {
        sleep(1)
        used = postpone(ifRunning: clock, since: before)
      }
    }
    // Without that thread, the timer would end a process that works.
    if code != 0 { end() }
  }

  public func end() {
    timer.withLock { timer in
      if let timer { timer_delete(timer_t(bitPattern: timer)) }
      timer = nil
    }
  }

  /// Returns the processor time that the watched thread has used, or nil once the guard has ended.
  private func postpone(ifRunning clock: Int32, since before: Int64) -> Int64? {
    timer.withLock { timer in
      guard let timer else { return nil }
      let used = Clock.threadTime(on: clock)
      var deadline = itimerspec(it_interval: timespec(), it_value: timespec(tv_sec: Self.limitSeconds, tv_nsec: 0))
      if used != before { timer_settime(timer_t(bitPattern: timer), 0, &deadline, nil) }
      return used
    }
  }
}
