// The fixed-point units that the oracle computes in.

import ClearingModel
import Primitives

enum Units {
  /// A ratio of one, in parts per million. Confidences, price ranges and quoted volatilities have this unit.
  static let onePpm: Int64 = 1_000_000
  /// A ratio of one, in parts per billion. `Pricing` takes volatilities in this unit.
  static let onePpb: Int64 = 1_000_000_000
  static let ppbPerPpm: Int64 = 1_000

  /// Rounds towards zero to a multiple of 0.001 USD, at which the payoff of a lot is a whole amount.
  static func roundedToLotPrice(_ price: Price) -> Price { price / Limits.pricePerLot * Limits.pricePerLot }
}

extension FeedKey {
  /// Whether this is an underlying's index, as opposed to the forward and volatilities of one of its expiries.
  var isIndex: Bool { expiry == 0 }

  /// The order in which rounds complete and views list feeds: by underlying, and the index before its expiries.
  func precedes(_ other: FeedKey) -> Bool { (underlying, expiry) < (other.underlying, other.expiry) }
}
