// The outlooks of the accounts that somebody is watching.
//
// An outlook takes milliseconds for a small account and a good part of a second for a market maker, and screens ask every
// second. So one thread computes them in turn, and an answer uses the last one while its basis holds. If it no longer holds,
// a request waits briefly for the next, and otherwise gets the last one marked as outdated. The account's other figures are
// never held up for longer than that.

import Clearing
import Dispatch
import Glibc
import Node
import Platform
import Primitives
import Survival
import Synchronization

final class OutlookCache: Sendable {
  struct Answer: Sendable {
    let outlooks: [RiskOutlook]
    let height: Height
    var isOutdated: Bool = false
  }

  /// The result of `lookUp`, for `answer(to:)`.
  struct Lookup: Sendable {
    fileprivate let basis: OutlookBasis
    fileprivate let height: Height
    /// The copy of the account, if this request is the one that starts the next outlook.
    fileprivate let portfolio: Portfolio?
  }

  private struct Entry: Sendable {
    let basis: OutlookBasis
    let answer: Answer
    let madeAt: Instant
  }

  private struct State {
    var entries: [AccountID: Entry] = [:]
    /// The accounts whose next outlook waits or is being computed.
    var pending: Set<AccountID> = []
  }

  /// Time passes and volatilities drift, so an outlook is renewed at this age even if its basis holds.
  private static let renewalAge: Int64 = 10 * Duration64.second
  /// An older one is not shown at all.
  private static let ageMax: Int64 = Duration64.minute
  private static let entriesMax: Int = 1_024
  /// Each holds a copy of an account. A request that finds the queue full starts nothing, and a later one will.
  private static let pendingMax: Int = 32
  /// How long a request waits for an outlook if there is an outdated one to show, and if there is none.
  private static let patience: Int64 = 500 * Duration64.millisecond
  private static let patienceForFirst: Int64 = 2 * Duration64.second
  private static let pollInterval: Duration = .milliseconds(20)

  /// After an outlook, the next one waits this many times as long as it took.
  private let restFactor: Int64
  private let state: Mutex<State> = Mutex(State())
  private let queue: DispatchQueue = DispatchQueue(label: "outlook")

  init(restFactor: Int64) { self.restFactor = restFactor }

  /// Call it on the replica's loop, and pass the result to `answer(to:)`. It calls `copy` only if a new outlook is due.
  func lookUp(_ basis: OutlookBasis, at height: Height, copy: () -> Portfolio?) -> Lookup {
    let (entry, mayStart) = state.withLock {
      ($0.entries[basis.account], $0.pending.count < Self.pendingMax && !$0.pending.contains(basis.account))
    }
    let isFresh = entry.map { Clock.monotonic - $0.madeAt < Self.renewalAge && basis.isClose(to: $0.basis) } ?? false
    return Lookup(basis: basis, height: height, portfolio: mayStart && !isFresh ? copy() : nil)
  }

  /// Nil if the account has no outlook yet.
  func answer(to lookup: Lookup) async -> Answer? {
    let account = lookup.basis.account
    if let portfolio = lookup.portfolio, state.withLock({ $0.pending.insert(account).inserted }) {
      // The task keeps the request's allowance, and may outlive the request.
      Task { await renew(lookup, from: portfolio) }
    }
    let began = Clock.monotonic
    while true {
      let now = Clock.monotonic
      let (stored, isPending) = state.withLock { ($0.entries[account], $0.pending.contains(account)) }
      let entry = stored.flatMap { now - $0.madeAt < Self.ageMax ? $0 : nil }
      if let entry, entry.answer.height >= lookup.height || lookup.basis.isClose(to: entry.basis) {
        return entry.answer
      }
      let isWorthWaiting = isPending && now - began < (entry == nil ? Self.patienceForFirst : Self.patience)
      guard isWorthWaiting, (try? await Task.sleep(for: Self.pollInterval)) != nil else {
        var answer = entry?.answer
        answer?.isOutdated = true
        return answer
      }
    }
  }

  private func renew(_ lookup: Lookup, from portfolio: Portfolio) async {
    let account = lookup.basis.account
    let askedAt = Clock.monotonic
    let (outlooks, spent) = await compute(portfolio)
    let entry = Entry(basis: lookup.basis, answer: Answer(outlooks: outlooks, height: lookup.height), madeAt: askedAt)
    state.withLock { state in
      state.entries = state.entries.filter { askedAt - $0.value.madeAt < Self.ageMax }
      if state.entries.count >= Self.entriesMax, let oldest = state.entries.min(by: { $0.1.madeAt < $1.1.madeAt }) {
        state.entries[oldest.key] = nil
      }
      state.entries[account] = entry
      state.pending.remove(account)
    }
    // A client that is in debt has its next answers slowed.
    try? await ReadBudget.current?.rest(afterScanning: spent)
  }

  /// Returns the processor time too.
  private func compute(_ portfolio: Portfolio) async -> ([RiskOutlook], Int64) {
    await withCheckedContinuation { caller in
      queue.async { [restFactor] in
        let began = Clock.threadTime
        let outlooks = RiskOutlook.all(of: portfolio)
        let spent = Clock.threadTime - began
        caller.resume(returning: (outlooks, spent))
        usleep(UInt32(clamping: spent * restFactor / Duration64.microsecond))
      }
    }
  }
}
