// The constants of docs/spec/networks/links.md.

import Primitives

public enum LinkLimits {
  /// LINK-1: 1,000 USD, doubling with every 64 links that exist.
  public static let openingFee: CongestionFee = CongestionFee(base: 1_000_000_000, step: 64)
  public static let linksMax: Int = 1_024
  /// LINK-3 and LINK-4: unsettled packets of one link, and the answers that it keeps.
  public static let window: UInt64 = 16_384
  public static let cashLifetimeMax: Int64 = Duration64.day
  /// LINK-6.
  public static let positionsLifetimeMax: Int64 = Duration64.minute
  /// LINK-6: market time between a packet's deadline and the expiries of its positions.
  public static let expiryDistanceMin: Int64 = Duration64.hour
  /// LINK-8: 10 %, in millionths.
  public static let feeRateMax: UInt32 = 100_000
  /// LINK-13: how long packets may wait without any answer.
  public static let answerDelayMax: Int64 = 2 * Duration64.minute
  /// LINK-9.
  public static let raiseDelay: Int64 = Duration64.day
}
