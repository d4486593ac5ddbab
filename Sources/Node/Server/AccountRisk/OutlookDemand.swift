// Which accounts' outlooks somebody still wants.
//
// An outlook can take longer than a request waits for it. A screen then gets an answer without it, and asks again, so the work has to
// outlast that request for a moment. A client that leaves before its answer wants nothing more.

import Platform
import Primitives
import Synchronization

final class OutlookDemand: Sendable {
  private struct Interest {
    var requests: Int = 0
    var answeredAt: Instant?
  }

  private struct State {
    var interests: [AccountID: Interest] = [:]
    var prunedAt: Instant = Clock.monotonic
  }

  /// The slowest page asks every five seconds (`PagePace`), and most screens every second.
  private static let slowScreenPause: Int64 = 6 * Duration64.second
  private static let screenPause: Int64 = 1_500 * Duration64.millisecond

  private let state: Mutex<State> = Mutex(State())

  /// Each call needs one of `endRequest`.
  func beginRequest(for account: AccountID) {
    state.withLock { $0.interests[account, default: Interest()].requests += 1 }
  }

  func endRequest(for account: AccountID, isAnswered: Bool) {
    let now = Clock.monotonic
    state.withLock { state in
      state.interests[account]?.requests -= 1
      if isAnswered { state.interests[account]?.answeredAt = now }
      guard now - state.prunedAt >= Self.slowScreenPause else { return }
      state.interests = state.interests.filter { Self.lasts($0.value, for: Self.slowScreenPause, at: now) }
      state.prunedAt = now
    }
  }

  /// Whether a request is waiting for the account, or a screen may be about to ask again. Slow screens count only while the
  /// work would keep nobody else waiting.
  func wants(_ account: AccountID, whileOthersWait: Bool) -> Bool {
    guard let interest = state.withLock({ $0.interests[account] }) else { return false }
    return Self.lasts(interest, for: whileOthersWait ? Self.screenPause : Self.slowScreenPause, at: Clock.monotonic)
  }

  private static func lasts(_ interest: Interest, for pause: Int64, at now: Instant) -> Bool {
    interest.requests > 0 || interest.answeredAt.map { now - $0 < pause } == true
  }
}
