// TUNE-3: the profiles among which training selects.

import Primitives
import Tuning

enum Candidates {
  /// The heuristic comes first.
  static let all: [Profile] =
    [.heuristic]
    + [75, 100, 200].flatMap { (percent: Int64) -> [Profile] in
      let timeout: Profile.Timeout = .scaled(percent: percent)
      return [
        Profile(timeout: timeout, expeditesPrices: true),
        Profile(timeout: timeout, batchDelay: milliseconds(1), expeditesPrices: true),
        Profile(timeout: timeout, batchDelay: milliseconds(4), batchBytes: 8 << 10, expeditesPrices: true),
        Profile(timeout: timeout, batchDelay: milliseconds(4), pause: milliseconds(2), expeditesPrices: true),
        Profile(timeout: timeout, batchDelay: milliseconds(10), holdsBatches: true, pause: milliseconds(5)),
      ]
    }
}
