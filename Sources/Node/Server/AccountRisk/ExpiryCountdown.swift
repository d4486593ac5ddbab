// An account's next expiry, and how long it is until then. Unlike the outlook, this is found anew for every request.

import Clearing
import Primitives

struct ExpiryCountdown: Sendable {
  let expiry: NextExpiry
  private let marketNow: Timestamp
  /// The seconds of market time in one real second.
  private let clockRate: Int64

  /// Nil if the account has no position. `now` is the real time.
  init?(of id: AccountID, in house: borrowing ClearingHouse, now: Timestamp) {
    guard let expiry = house.nextExpiry(of: id) else { return nil }
    self.expiry = expiry
    marketNow = house.marketTime(at: now)
    clockRate = house.genesis.clockRate
  }

  /// The whole real seconds until a market time, or zero if it has come.
  func seconds(until time: Timestamp) -> Int64 { max(0, time - marketNow) / clockRate / Duration64.second }
}
