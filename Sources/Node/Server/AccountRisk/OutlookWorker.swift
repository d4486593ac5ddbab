// A thread that computes outlooks in turn. One takes milliseconds for a small account, and a good part of a second for a market maker.

import Clearing
import Dispatch
import Glibc
import Node
import Platform
import Primitives
import Survival

final class OutlookWorker: Sendable {
  typealias Cache = AccountCache<[RiskOutlook]>

  /// Each waiting outlook holds a copy of its account.
  private let cache: Cache = Cache(pendingMax: 32, patienceForFirst: 2 * Duration64.second) {
    $0.hasSimilarRisk(as: $1)
  }
  /// After an outlook, the next one waits this many times as long as it took.
  private let restFactor: Int64
  private let queue: DispatchQueue = DispatchQueue(label: "outlook")

  init(restFactor: Int64) { self.restFactor = restFactor }

  /// Call it on the replica's loop. If a new outlook is due, it calls `copy`, and later charges its time to `allowance`.
  func renew(for standing: AccountStanding, allowance: (any ReadAllowance)?, copy: () -> Portfolio?) {
    cache.renew(for: standing) { deliver in
      guard let portfolio = copy() else { return deliver(nil) }
      queue.async { [restFactor] in
        let began = Clock.threadTime
        // Where cores are scarce, a thread with an order to handle would otherwise wait for the end of this one's time slice.
        deliver(RiskOutlook.all(of: portfolio) { sched_yield() })
        let spent = Clock.threadTime - began
        allowance?.charge(scanning: spent)
        usleep(UInt32(clamping: spent * restFactor / Duration64.microsecond))
      }
    }
  }

  func answer(for standing: AccountStanding) async -> Cache.Answer? { await cache.answer(for: standing) }
}
