// Long work on a disk that a node writes to: what the node promises waits for its own writes, so the node comes first.

import Glibc
import Platform
import Primitives

/// After each step it rests four times as long as the step waited, for the disk or for a processor. So it rests more
/// on a busy host. Time in which it computed earns no rest, since its low priority already lets the node go first.
///
/// One thread must create it and do the work.
package final class Pace {
  private static let restFactor: Int64 = 4
  private static let longestRest: Int64 = 10 * Duration64.second

  private var stepBegan: Instant = Clock.monotonic
  private var computedBefore: Int64 = Clock.threadTime

  /// The rest after a step that took `elapsed`, of which the thread ran for `computed`. All are nanoseconds.
  package static func restLength(elapsed: Int64, computed: Int64) -> Int64 {
    let waited = max(0, elapsed - computed)
    return min(waited, longestRest / restFactor) * restFactor
  }

  /// At the end of a step, of some megabytes.
  func rest() {
    let length = Self.restLength(elapsed: Clock.monotonic - stepBegan, computed: Clock.threadTime - computedBefore)
    let microseconds = UInt32(clamping: length / Duration64.microsecond)
    if microseconds > 0 { usleep(microseconds) }
    stepBegan = Clock.monotonic
    computedBefore = Clock.threadTime
  }
}
