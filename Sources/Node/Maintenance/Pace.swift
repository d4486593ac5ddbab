// Long work on a disk that a node writes to: what the node promises waits for its own writes, so the node comes first.

import Glibc
import Platform
import Primitives

/// Takes a fifth of the time: after each step it rests four times as long as the step took.
final class Pace {
  private static let rests: Int64 = 4
  private static let longestRest = 10 * Duration64.second
  private var since = Clock.monotonic

  /// At the end of a step, of some megabytes.
  func rest() {
    let rest = min((Clock.monotonic - since) * Self.rests, Self.longestRest)
    usleep(UInt32(clamping: rest / Duration64.microsecond))
    since = Clock.monotonic
  }
}
