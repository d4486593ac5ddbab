// Figures of watched accounts that are too slow to compute for every request.
//
// Screens ask every second. An answer uses the last figure as long as the account stands much as it did then. If it does not, the
// request waits briefly for the next figure, and otherwise gets the last one marked as outdated. So a slow figure never holds up the
// others for long.

import Platform
import Primitives
import Synchronization

final class AccountCache<Value: Sendable>: Sendable {
  struct Answer: Sendable {
    let value: Value
    let height: Height
    var isOutdated: Bool = false
  }

  /// Takes the new figure, or nil if there is none. It must be called once, on any thread.
  typealias Delivery = @Sendable (Value?) -> Void

  private struct Entry: Sendable {
    let standing: AccountStanding
    let value: Value
    let madeAt: Instant
  }

  private struct State {
    var entries: [AccountID: Entry] = [:]
    /// The accounts whose next figure has been started.
    var pending: Set<AccountID> = []
  }

  /// Time passes and volatilities drift, so a figure is renewed at this age even if it seems to hold.
  private static var renewalAge: Int64 { 30 * Duration64.second }
  /// An older one is not shown at all.
  private static var ageMax: Int64 { Duration64.minute }
  private static var entriesMax: Int { 1_024 }
  /// How long a request waits if there is an outdated figure to show.
  private static var patienceWithFigure: Int64 { 500 * Duration64.millisecond }
  private static var pollInterval: Duration { .milliseconds(10) }

  private let pendingMax: Int
  private let patienceForFirst: Int64
  private let holds: @Sendable (_ now: AccountStanding, _ earlier: AccountStanding) -> Bool
  private let state: Mutex<State> = Mutex(State())

  /// - Parameters:
  ///   - pendingMax: A request that finds so many figures under way starts none, and a later request will.
  ///   - patienceForFirst: How long a request waits if there is no figure to show.
  ///   - holds: Whether a figure that was computed for the earlier standing is still right.
  init(
    pendingMax: Int, patienceForFirst: Int64,
    holds: @escaping @Sendable (_ now: AccountStanding, _ earlier: AccountStanding) -> Bool
  ) {
    self.pendingMax = pendingMax
    self.patienceForFirst = patienceForFirst
    self.holds = holds
  }

  /// Calls `start` if a new figure is due. Call it on the replica's loop, while the state is that of `standing`.
  func renew(for standing: AccountStanding, start: (@escaping Delivery) -> Void) {
    let entry = state.withLock { $0.entries[standing.account] }
    if let entry, Clock.monotonic - entry.madeAt < Self.renewalAge, holds(standing, entry.standing) { return }
    guard state.withLock({ $0.pending.count < pendingMax && $0.pending.insert(standing.account).inserted }) else {
      return
    }
    start { [self] value in store(value, for: standing) }
  }

  /// How long a request waits for a new figure.
  func patience(hasFigure: Bool) -> Int64 { hasFigure ? Self.patienceWithFigure : patienceForFirst }

  /// Nil if the account has no figure yet. The request's patience counts from `began`.
  func answer(for standing: AccountStanding, since began: Instant) async -> Answer? {
    while true {
      let now = Clock.monotonic
      let (stored, isPending) = state.withLock {
        ($0.entries[standing.account], $0.pending.contains(standing.account))
      }
      let entry = stored.flatMap { now - $0.madeAt < Self.ageMax ? $0 : nil }
      if let entry, holds(standing, entry.standing) { return Answer(value: entry.value, height: entry.standing.height) }
      let isWorthWaiting = isPending && now - began < patience(hasFigure: entry != nil)
      guard isWorthWaiting, (try? await Task.sleep(for: Self.pollInterval)) != nil else {
        return entry.map { Answer(value: $0.value, height: $0.standing.height, isOutdated: true) }
      }
    }
  }

  private func store(_ value: Value?, for standing: AccountStanding) {
    let now = Clock.monotonic
    state.withLock { state in
      state.pending.remove(standing.account)
      guard let value else { return }
      state.entries = state.entries.filter { now - $0.value.madeAt < Self.ageMax }
      if state.entries.count >= Self.entriesMax, let oldest = state.entries.min(by: { $0.1.madeAt < $1.1.madeAt }) {
        state.entries[oldest.key] = nil
      }
      state.entries[standing.account] = Entry(standing: standing, value: value, madeAt: now)
    }
  }
}
