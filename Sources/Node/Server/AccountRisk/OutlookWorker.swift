// A thread that computes outlooks in turn. One takes milliseconds for a small account, and seconds for one that is full of orders.
//
// So that no client can keep the others waiting, each has at most one outlook pending, and one that nobody wants any more is given up.

import Clearing
import Dispatch
import Glibc
import Networking
import Node
import Platform
import Primitives
import Survival
import Synchronization

final class OutlookWorker: Sendable {
  typealias Cache = AccountCache<AccountOutlook>

  /// A client's right to one pending outlook. It ends with the last reference to it.
  final class Turn: Sendable {
    private let end: @Sendable () -> Void

    fileprivate init(end: @escaping @Sendable () -> Void) { self.end = end }
    deinit { end() }
  }

  private static let pollInterval: Duration = .milliseconds(10)
  /// It works for this long between two rests, or for one revaluation if that takes longer.
  private static let stint: Int64 = 200 * Duration64.microsecond

  /// Each waiting outlook holds a copy of its account.
  private let cache: Cache = Cache(pendingMax: 32, patienceForFirst: 2 * Duration64.second) {
    $0.hasSimilarRisk(as: $1)
  }
  /// The thread rests for this many times as long as it has worked.
  private let restFactor: Int64
  private let queue: DispatchQueue = DispatchQueue(label: "outlook")
  private let demand: OutlookDemand
  private let clientsWithTurn: Mutex<Set<IPAddress>> = Mutex([])
  /// The outlooks in the queue, and the requests that wait for their client's turn.
  private let waiting: Atomic<Int> = Atomic(0)

  init(restFactor: Int64, demand: OutlookDemand) {
    self.restFactor = restFactor
    self.demand = demand
  }

  /// Nil while the client has an outlook pending.
  func turn(of client: IPAddress) -> Turn? {
    guard clientsWithTurn.withLock({ $0.insert(client).inserted }) else { return nil }
    return Turn { [self] in clientsWithTurn.withLock { _ = $0.remove(client) } }
  }

  /// Waits for the end of the client's pending outlook, as long as a request that has `last` to show waits for a better one.
  func awaitTurn(of client: IPAddress, having last: Cache.Answer?, since began: Instant) async throws -> Turn? {
    waiting.add(1, ordering: .relaxed)
    defer { waiting.subtract(1, ordering: .relaxed) }
    while Clock.monotonic - began < cache.patience(hasFigure: last != nil) {
      if let turn = turn(of: client) { return turn }
      try await Task.sleep(for: Self.pollInterval)
    }
    return nil
  }

  /// Call it on the replica's loop. If a new outlook is due, it calls `takeTurn` and `copy`, and later charges its time to
  /// `allowance`.
  ///
  /// - Returns: False if an outlook is due, and could not start for want of a turn.
  func renew(
    for standing: AccountStanding, allowance: (any ReadAllowance)?, takeTurn: () -> Turn?, copy: () -> Portfolio?
  ) -> Bool {
    var hasTurn = true
    cache.renew(for: standing) { deliver in
      let turn = takeTurn()
      hasTurn = turn != nil
      guard let turn, let portfolio = copy() else { return deliver(nil) }
      waiting.add(1, ordering: .relaxed)
      queue.async { [self] in
        defer { withExtendedLifetime(turn) {} }
        waiting.subtract(1, ordering: .relaxed)
        let began = Clock.threadTime
        deliver(try? compute(portfolio, of: standing.account))
        allowance?.charge(scanning: Clock.threadTime - began)
      }
    }
    return hasTurn
  }

  func answer(for standing: AccountStanding, since began: Instant) async -> Cache.Answer? {
    await cache.answer(for: standing, since: began)
  }

  /// It rests often and briefly. Where cores are scarce, a thread with an order to handle would otherwise wait for the end of
  /// this one's time slice. It throws as soon as nobody wants the result.
  private func compute(_ portfolio: Portfolio, of account: AccountID) throws -> AccountOutlook {
    try requireDemand(for: account)
    var restedAt = Clock.threadTime
    return try AccountOutlook(portfolio) {
      let worked = Clock.threadTime - restedAt
      guard worked >= Self.stint else { return }
      if restFactor > 0 { usleep(UInt32(clamping: worked * restFactor / Duration64.microsecond)) }
      restedAt = Clock.threadTime
      try requireDemand(for: account)
    }
  }

  private func requireDemand(for account: AccountID) throws {
    guard demand.wants(account, whileOthersWait: waiting.load(ordering: .relaxed) > 0) else {
      throw CancellationError()
    }
  }
}
