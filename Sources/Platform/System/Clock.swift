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
