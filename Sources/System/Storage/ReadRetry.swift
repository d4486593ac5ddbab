// SCRUB-6: a read that the disk failed is tried again for a moment, and then becomes an error that names file and byte.

import Glibc
import Ledger
import Synchronization

/// Allocates nothing and takes no lock, so a signal handler may use it.
enum ReadRetry {
  /// What is lost if the read is given up.
  enum Stake {
    case read, process

    /// A reader may be the node's event loop. The longer time is well within the service's watchdog.
    fileprivate var milliseconds: Int { self == .read ? 250 : 5_000 }
  }

  /// After one read was given up, others are not tried again for so long. Otherwise whoever keeps asking for a bad sector
  /// could hold up a thread all the time.
  private static let impatienceMilliseconds: Int = 60_000
  private static let impatientUntil: Atomic<Int> = Atomic(0)

  /// Initialises what a signal handler needs.
  static func prepare() { _ = impatientUntil.load(ordering: .relaxed) }

  /// Calls `read` after growing pauses, until it returns true or the time is over.
  static func succeeds(for stake: Stake, _ read: () -> Bool) -> Bool {
    guard stake == .process || now >= impatientUntil.load(ordering: .relaxed) else { return false }
    let deadline = now + stake.milliseconds
    var pause = 4
    while now < deadline {
      poll(nil, 0, Int32(max(0, min(pause, deadline - now))))
      if read() { return true }
      pause *= 4
    }
    impatientUntil.store(now + impatienceMilliseconds, ordering: .relaxed)
    return false
  }

  private static var now: Int {
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    return time.tv_sec * 1000 + time.tv_nsec / 1_000_000
  }
}

extension StoreError {
  /// The disk does not deliver the bytes at `offset`.
  static func unreadable(_ path: String, at offset: Int?, advice: String) -> StoreError {
    let place = offset.map { " at byte \($0)" } ?? ""
    return StoreError(.unreadable, "\(path) cannot be read from its disk\(place).", advice: advice)
  }
}
