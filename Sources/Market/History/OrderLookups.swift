// The records that find an order by its ID or client ID, and how far they have been made for a file that lacked them (HISTORY-6).

import Ledger
import Wire

struct OrderLookups {
  /// For a file that has none.
  static let missing: OrderLookups = OrderLookups(next: HistoryKeys.allOrders)

  /// The key of the first saved order that may lack them; empty if none does.
  private(set) var next: [UInt8] = []

  var isComplete: Bool { next.isEmpty }

  /// Each leads to the order's key.
  static func records(of order: OrderEntry) -> [HistoryChange] {
    let byID: HistoryChange = (HistoryKeys.orderLookup(order.id), HistoryKeys.order(order))
    guard let client = order.clientID else { return [byID] }
    return [byID, (HistoryKeys.orders(of: order.account, client: client) + order.cursor.key, [0])]
  }

  /// Those of the next `limit` saved orders.
  mutating func backfill(from saved: HistoryReader, limit: Int) throws(StoreError) -> [HistoryChange] {
    var (records, count, rest): ([HistoryChange], Int, [UInt8]) = ([], 0, [])
    try saved.store.scan(from: next) { (key, value) throws(StoreError) in
      guard key.starts(with: HistoryKeys.allOrders) else { return false }
      if count < limit { records += Self.records(of: try HistoryReader.decode(value)) } else { rest = key }
      count += 1
      return rest.isEmpty
    }
    next = rest
    return records
  }
}

extension OrderLookups: WireCodable {
  func encode(to writer: inout WireWriter) {
    writer.write(bytes: next)
  }

  init(from reader: inout WireReader) throws(WireError) {
    next = try reader.readBytes(limit: 64)
  }
}
