import Foundation

/// Processor time of the thread.
struct Stopwatch {
  private(set) var nanoseconds: UInt64 = 0
  private var begin: UInt64 = 0

  static var now: UInt64 {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
  }

  mutating func start() { begin = Self.now }
  mutating func stop() { nanoseconds += Self.now - begin }
}
