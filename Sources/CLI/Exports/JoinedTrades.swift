// The rows of `export trades`: each trade once, as its taker's event with the maker's order and fee.

package import Server

package enum JoinedTrades {
  /// Takes a page that was asked for with `tradesOf`, which has these rows already. A client also works with a node of the
  /// release before its own, and that ignores the parameter: it sends everybody's trades, with the maker's side after the taker's.
  package static func rows(in events: [EventDocument], of account: String?) -> [EventDocument] {
    guard let first = events.first, first.makerOrder == nil else { return events }
    var rows: [EventDocument] = []
    for (taker, maker) in zip(events, events.dropFirst()) where maker.role == "maker" {
      guard account == nil || account == taker.account || account == maker.account else { continue }
      var row = taker
      row.makerOrder = maker.order
      row.makerFee = maker.fee
      rows.append(row)
    }
    return rows
  }
}
