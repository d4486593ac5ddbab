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

  /// It works for this long between two rests, or for one revaluation if that takes longer.
  private static let stint: Int64 = 200 * Duration64.microsecond

  /// Each waiting outlook holds a copy of its account.
  private let cache: Cache = Cache(pendingMax: 32, patienceForFirst: 2 * Duration64.second) {
    $0.hasSimilarRisk(as: $1)
  }
  /// The thread rests for this many times as long as it has worked.
  private let restFactor: Int64
  private let queue: DispatchQueue = DispatchQueue(label: "outlook")

  init(restFactor: Int64) { self.restFactor = restFactor }

  /// Call it on the replica's loop. If a new outlook is due, it calls `copy`, and later charges its time to `allowance`.
  func renew(for standing: AccountStanding, allowance: (any ReadAllowance)?, copy: () -> Portfolio?) {
    cache.renew(for: standing) { deliver in
      guard let portfolio = copy() else { return deliver(nil) }
      queue.async { [self] in
        let began = Clock.threadTime
        deliver(compute(portfolio))
        allowance?.charge(scanning: Clock.threadTime - began)
      }
    }
  }

  func answer(for standing: AccountStanding) async -> Cache.Answer? { await cache.answer(for: standing) }

  /// It rests often and briefly. Where cores are scarce, a thread with an order to handle would otherwise wait for the end of
  /// this one's time slice.
  private func compute(_ portfolio: Portfolio) -> [RiskOutlook] {
    var restedAt = Clock.threadTime
    return RiskOutlook.all(of: portfolio) {
      let worked = Clock.threadTime - restedAt
      guard restFactor > 0, worked >= Self.stint else { return }
      usleep(UInt32(clamping: worked * restFactor / Duration64.microsecond))
      restedAt = Clock.threadTime
    }
  }
}
