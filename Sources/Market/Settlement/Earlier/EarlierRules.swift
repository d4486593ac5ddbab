// How expiries settled under earlier protocol versions.
//
// Nothing here is needed to understand today's rules, and nothing here may change: old blocks replay through it.
//
// - Versions 1 and 2 hold no expiry that falls into a gap between two blocks (CLOCK-2).
// - Version 3 holds it, but does not tell an idle chain's heartbeat from an outage (PERIOD-2).
// - Until the risk rules of version 4 begin, every expiry is paid in one block (SETTLE-2).

import MarketState
import Primitives

enum EarlierRules {
  /// In version 3 a long gap prolongs the running holds even if it is only the heartbeat of an idle chain.
  static func prolongsHolds(gap: Timestamp) -> Bool { RunningTime.outage(inGap: gap, wasIdle: false) > 0 }
}
