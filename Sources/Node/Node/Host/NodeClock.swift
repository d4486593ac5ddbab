// The time that a running node goes by: the machine's clocks behind a `ClockGuard` (CLOCK-1).

import Consensus
import Logging
import Platform
public import Primitives
import Synchronization

/// Everything that is compared with block time reads this clock instead of `Clock.wall`. Any thread may.
public final class NodeClock: Sendable {
  private let state: Mutex<ClockGuard>
  private let log: Logger

  /// `blockTime`: of the ledger's last block.
  init(blockTime: Timestamp, log: Logger) {
    state = Mutex(ClockGuard(system: Clock.wall, sinceBoot: Clock.sinceBoot, blockTime: blockTime))
    self.log = log
  }

  public var wall: Timestamp { now.wall }

  var now: Moment {
    let (moment, hasChanged) = state.withLock { clock in
      let wasIgnoring = clock.isIgnoringJump
      let moment = clock.read(system: Clock.wall, sinceBoot: Clock.sinceBoot, monotonic: Clock.monotonic)
      return (moment, clock.isIgnoringJump != wasIgnoring)
    }
    guard hasChanged else { return moment }
    if let warning = NodeWarnings.ignoredJump(moment.ignoredJump) {
      log.warning("\(warning)")
    } else {
      log.notice("this node follows the system clock again")
    }
    return moment
  }

  /// Of the newest final block.
  var blockTime: Timestamp { state.withLock { $0.blockTime } }

  func noteFinalBlock(at time: Timestamp) { state.withLock { $0.noteFinalBlock(at: time) } }
}
