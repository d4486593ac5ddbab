// How long an account's page waits between two updates.
//
// A lone page asks every second. Each update takes a little from the threads that carry orders, so pages ask less often when they
// are long or many. With 100 watched accounts, for example, a small one's page asks every three seconds.

import Platform
import Primitives
import Synchronization

final class PagePace: Sendable {
  /// Each so many rows of the page, and each so many watched accounts, add a second.
  private static let rowsPerSecond: Int = 200
  private static let accountsPerSecond: Int = 40
  private static let pauseMaxSeconds: Int = 5
  /// An account counts as watched for at least this long after a request, and for at most twice as long.
  private static let period: Int64 = 6 * Duration64.second

  private struct Watched {
    var periodBegan: Instant = Clock.monotonic
    var accounts: Set<AccountID> = []
    var countOfLastPeriod: Int = 0
  }

  private let watched: Mutex<Watched> = Mutex(Watched())

  /// Notes a request for the account, and returns the seconds after which its page should ask again.
  func pauseSeconds(for account: AccountID, rows: Int) -> Int {
    let now = Clock.monotonic
    let count = watched.withLock { watched in
      let age = now - watched.periodBegan
      if age >= Self.period {
        watched = Watched(periodBegan: now, countOfLastPeriod: age < 2 * Self.period ? watched.accounts.count : 0)
      }
      watched.accounts.insert(account)
      return max(watched.accounts.count, watched.countOfLastPeriod)
    }
    return min(Self.pauseMaxSeconds, 1 + rows / Self.rowsPerSecond + count / Self.accountsPerSecond)
  }
}
