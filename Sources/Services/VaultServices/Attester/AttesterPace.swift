// How long an attester pauses between two passes. Pure.

public import Primitives

public struct AttesterPace: Sendable {
  /// With very many open withdrawals a pass burdens the validator. The pause is therefore this many times as long as the validator
  /// took to answer. A slow Ethereum node is no reason to rest.
  private static let restFactor: Instant = 4
  private static let restMax: Instant = Duration64.minute
  private static let hurriedPause: Instant = 200 * Duration64.millisecond

  private let interval: Instant
  private var nextDeposit: UInt64?
  private var hurriesUntil: Instant = 0

  public init(interval: Instant) { self.interval = interval }

  public static func rest(afterReading booksTime: Instant) -> Instant { min(restFactor * booksTime, restMax) }

  /// The network takes only 64 deposits beyond its lowest open number. So while more are waiting, the attester looks again at once,
  /// for as long as the others could take to join it. It slows down again if they do not.
  public mutating func pause(booksTime: Instant, nextDeposit: UInt64, hasBacklog: Bool, now: Instant) -> Instant {
    if hasBacklog, nextDeposit != self.nextDeposit { hurriesUntil = now + 2 * interval }
    self.nextDeposit = hasBacklog ? nextDeposit : nil
    let least = hasBacklog && now < hurriesUntil ? min(Self.hurriedPause, interval) : interval
    return max(least, Self.rest(afterReading: booksTime))
  }
}
