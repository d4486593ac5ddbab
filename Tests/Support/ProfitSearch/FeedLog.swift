// What the validators have reported, and when. The referee learns from this which surfaces the house has to carry, so it does not
// have to take the engine's word for that (CARRY-2, CARRY-4).

import Clearing
import Primitives

struct FeedLog {
  private struct Report {
    var time: Timestamp
    var isDisputed: Bool = false
  }

  /// An expiry is carried once its last report is so much older than its index (CARRY-2).
  private static let carriedAfter: Timestamp = 2 * Duration64.second
  /// The greatest age of a fresh price (rule 19).
  private static let ageMax: Timestamp = 3 * Duration64.second
  /// A longer time without an index is an outage, and a grace follows it (LIQ-2).
  private static let outageAfter: Timestamp = 10 * Duration64.second

  /// The time of each expiry, by underlying and expiry. The methods take an expiry by its number in this order.
  private let expiries: [Timestamp]
  /// How long a surface is carried before it is overdue.
  private let overdueAfter: Timestamp
  private let grace: Timestamp
  private var indices: [Report]
  private var surfaces: [Report]
  /// By underlying: the time of the last undisputed index, and the latest time at which a grace can end.
  private var agreedAt: [Timestamp]
  private var graceEnds: [Timestamp] = [.min, .min]

  init(expiries: [Timestamp], overdueAfter: Timestamp, grace: Timestamp, at time: Timestamp) {
    (self.expiries, self.overdueAfter, self.grace) = (expiries, overdueAfter, grace)
    indices = [Report(time: time), Report(time: time)]
    surfaces = expiries.map { _ in Report(time: time) }
    agreedAt = [time, time]
  }

  mutating func reportIndex(of underlying: Int, at time: Timestamp, isDisputed: Bool) {
    indices[underlying] = Report(time: time, isDisputed: isDisputed)
    if time - agreedAt[underlying] > Self.outageAfter { graceEnds[underlying] = time + grace }
    if !isDisputed { agreedAt[underlying] = time }
  }

  mutating func reportSurface(of expiry: Int, at time: Timestamp, isDisputed: Bool) {
    surfaces[expiry] = Report(time: time, isDisputed: isDisputed)
  }

  /// Nothing is carried once the index has reached the expiry.
  func origin(of expiry: Int) -> SurfaceOrigin {
    let age = index(under: expiry).time - surfaces[expiry].time
    guard age >= Self.carriedAfter, index(under: expiry).time < expiries[expiry] else {
      return .observed
    }
    return age > overdueAfter ? .overdue : .carried
  }

  /// Whether the expiry came with the latest index, and still lies ahead.
  func isUpToDate(_ expiry: Int) -> Bool {
    surfaces[expiry].time == index(under: expiry).time && surfaces[expiry].time < expiries[expiry]
  }

  /// Whether the index is fresh and undisputed, and the expiry's surface is either the same or carried on that index.
  func isFresh(_ expiry: Int, at time: Timestamp) -> Bool {
    guard time - index(under: expiry).time <= Self.ageMax, !index(under: expiry).isDisputed else { return false }
    return origin(of: expiry).isCarried || isUpToDate(expiry) && !surfaces[expiry].isDisputed
  }

  /// Only an outage of an index starts a grace. One of the surfaces does not.
  func mayBeInGrace(at time: Timestamp) -> Bool { graceEnds.contains { time < $0 } }

  private func index(under expiry: Int) -> Report { indices[expiry / 2] }
}
