// TUNE-3: the profiles among which training selects.

import Primitives
package import Tuning

package enum Candidates {
  private static let short: Profile.Timeout = .scaled(percent: 75)

  /// The heuristic comes first. Most have a short timeout and delay, because long ones rarely win.
  package static let all: [Profile] = [
    .heuristic,
    Profile(timeout: short),
    Profile(timeout: short, batchDelay: milliseconds(1)),
    Profile(timeout: short, batchDelay: milliseconds(1), expeditesPrices: true),
    Profile(timeout: short, batchDelay: milliseconds(1), batchBytes: 8 << 10),
    Profile(timeout: short, batchDelay: milliseconds(1), holdsBatches: true),
    Profile(timeout: short, batchDelay: milliseconds(1), pause: microseconds(500)),
    Profile(timeout: short, batchDelay: microseconds(2_500)),
    Profile(timeout: short, batchDelay: microseconds(2_500), pause: milliseconds(2)),
    Profile(timeout: short, batchDelay: milliseconds(6), holdsBatches: true, pause: milliseconds(3)),
    Profile(batchDelay: milliseconds(1)),
    Profile(batchDelay: microseconds(2_500), expeditesPrices: true),
    Profile(timeout: .scaled(percent: 200), batchDelay: microseconds(2_500), pause: milliseconds(1)),
    Profile(pause: milliseconds(2)),
    Profile(pause: milliseconds(5)),
  ]
}
