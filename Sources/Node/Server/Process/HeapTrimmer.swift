// Returns freed memory to the system. glibc keeps the free pages inside its heaps, so without this a node stays as large as its
// largest burst made it: replaying the journal, catching up, or serving a peer that catches up.

import CLinux
import Platform
import Primitives

struct HeapTrimmer {
  private static let pauseMin: Instant = 10 * Duration64.second
  /// A trim blocks allocations in one heap after the other. The pause after it is this many times its processor time:
  /// on a busy machine a short trim can wait long for a core.
  private static let pauseFactor: Int64 = 2_000
  private static let pauseMax: Instant = Duration64.hour

  private var due: Instant = 0

  mutating func trimIfDue() {
    guard Clock.monotonic >= due else { return }
    let began: Int64 = Clock.threadTime
    linux_trim_heaps()
    let cost: Int64 = min(Clock.threadTime - began, Self.pauseMax / Self.pauseFactor)
    due = Clock.monotonic + max(Self.pauseMin, cost * Self.pauseFactor)
  }
}
