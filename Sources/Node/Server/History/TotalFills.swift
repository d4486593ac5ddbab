// What open orders have filled in all. A new price or more quantity gives an order a new record, which counts its fills from
// zero, so the total of an order that has left its first place in the queue comes from the account history.

import APIModel
import Clearing
import Ledger
import NIOCore
import Primitives
import Replica

struct TotalFills: Sendable {
  private var fromRecords: [OrderID: Quantity] = [:]
  private var fromHistory: EventLoopFuture<[OrderID: Quantity]>?

  /// On the replica's loop, with orders of its state at `height`.
  init(of orders: [OrderView], at height: Height, in replica: inout Replica, history: HistoryService) {
    var moved: [OrderID] = []
    var areQuotes = true
    for order in orders {
      guard let record = replica.clearing.trading.tables.orders[OrderKey(order.id)] else { continue }
      if record.priority == order.id {
        fromRecords[order.id] = order.filled
      } else {
        moved.append(order.id)
        areQuotes = areQuotes && record.quote
      }
    }
    guard !moved.isEmpty, height == replica.finalHeight else { return }
    // Every maker requotes, and a look at one's account should not make a node index its whole chain.
    fromHistory = history.totalFills(of: moved, at: height, starts: !areQuotes)
  }

  /// Nil if the history is needed.
  var known: [OrderID: Quantity]? { fromHistory == nil ? fromRecords : nil }

  /// On the replica's loop; at once unless the history is needed.
  func whenKnown(_ body: @escaping ([OrderID: Quantity]) -> Void) {
    guard let fromHistory else { return body(fromRecords) }
    fromHistory.assumeIsolated().whenSuccess { body(fromRecords.merging($0) { $1 }) }
  }

  func added(to orders: [OrderDocument]) async throws -> [OrderDocument] {
    let totals = fromRecords.merging(try await fromHistory?.get() ?? [:]) { $1 }
    return orders.map { order in
      var order = order
      order.totalFilled = OrderID(order.id).flatMap { totals[$0] }.map {
        Decimal.format($0, scale: Decimal.quantityScale)
      }
      return order
    }
  }
}
