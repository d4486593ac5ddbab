// The only place that reads a clock.

import Glibc
public import Primitives
import Synchronization

public enum Clock {
  /// Monotonic nanoseconds; does not run backwards and is not set.
  public static var monotonic: Instant { read(CLOCK_MONOTONIC) }
  /// As `monotonic`, but it also runs while the machine is suspended.
  public static var sinceBoot: Instant { read(CLOCK_BOOTTIME) }
  /// Nanoseconds of processor time that the calling thread has used.
  public static var threadTime: Int64 { read(CLOCK_THREAD_CPUTIME_ID) }
  /// The clock of `threadTime`, by which another thread can read it while this one lives.
  static var threadClock: Int32 {
    var clock: clockid_t = 0
    pthread_getcpuclockid(pthread_self(), &clock)
    return clock
  }
  static func threadTime(on clock: Int32) -> Int64 { read(clock) }
  /// Nanoseconds of processor time that a process has used; 0 if it is not there.
  public static func processTime(of pid: Int32) -> Int64 {
    var clock: clockid_t = 0
    return clock_getcpuclockid(pid, &clock) == 0 ? read(clock) : 0
  }
  /// Nanoseconds since 1970 by the system clock.
  public static var wall: Timestamp { read(CLOCK_REALTIME) &+ error.load(ordering: .relaxed) }
  private static let error = Atomic<Int64>(0)
  /// Lets the system clock seem so many nanoseconds ahead, to try on a test network what a wrong one does.
  public static func seem(aheadBy error: Int64) { Self.error.store(error, ordering: .relaxed) }

  private static func read(_ clock: clockid_t) -> Int64 {
    var time = timespec()
    clock_gettime(clock, &time)
    return Int64(time.tv_sec) &* 1_000_000_000 &+ Int64(time.tv_nsec)
  }
}
