// The index of everything in Trading that ends by itself, so that a block finds what is due without a scan.

import MarketState
import Primitives

/// An entry stays when its subject is cancelled or rolled back, so whoever takes one must compare it with the record.
struct TradingDeadlines: Sendable {
  /// Orders and triggers that are good till a time.
  var timed: Deadlines<OrderID> = Deadlines()
  /// Orders and triggers that are good till a block height.
  var heights: Deadlines<OrderID> = Deadlines()
  var leases: Deadlines<AccountID> = Deadlines()
  var acceptances: Deadlines<AccountID> = Deadlines()

  var count: Int { timed.count + heights.count + leases.count + acceptances.count }

  /// Notes when an order or a trigger ends, if its time in force gives it an end.
  mutating func insert(_ id: OrderID, _ timeInForce: TimeInForce, _ goodTill: Int64) {
    if timeInForce == .gtt { timed.insert(id, at: goodTill) }
    if timeInForce == .gth { heights.insert(id, at: goodTill) }
  }
}
