// An order book as people read it: bids left, asks right, best first.

import APIModel
import Platform

struct BookView {
  /// A price level, or one order.
  private struct Entry {
    let price: String
    let quantity: String
    var order: String?
  }

  private let instrument: String
  private let height: UInt64
  private let bids: [Entry]
  private let asks: [Entry]
  /// Says whether a combo's book includes what the books of its legs offer.
  private var note: String?

  init(levels book: BookDocument) {
    instrument = book.instrument
    height = book.height
    bids = book.bids.map { Entry(price: $0.price, quantity: $0.quantity) }
    asks = book.asks.map { Entry(price: $0.price, quantity: $0.quantity) }
    if (book.bids + book.asks).contains(where: { $0.implied != nil }) { note = "includes what the legs' books offer" }
  }

  init(orders book: OrderBookReadDocument) {
    instrument = book.instrument
    height = book.height
    bids = book.bids.map { Entry(price: $0.price, quantity: $0.quantity, order: $0.order) }
    asks = book.asks.map { Entry(price: $0.price, quantity: $0.quantity, order: $0.order) }
    if instrument.contains("-COMBO-") { note = "without --orders, the book also has what the legs' books offer" }
  }

  func render(_ style: Style) -> String {
    let body = bids.isEmpty && asks.isEmpty ? "no orders\n" : table.render(style: style)
    let footer = [note, "at height \(height), local"].compactMap(\.self).map { style(.dim, $0) + "\n" }
    return style(.bold, printable(instrument)) + "\n" + body + footer.joined()
  }

  private var table: TextTable {
    let isByOrder = (bids.first ?? asks.first)?.order != nil
    let columns: [TextTable.Column] = [
      .init("BID QUANTITY", .decimal), .init("BID", .exactMoney), .init("ASK", .exactMoney),
      .init("ASK QUANTITY", .decimal),
    ]
    var table = TextTable(isByOrder ? [.init("BID ORDER", .right)] + columns + [.init("ASK ORDER", .right)] : columns)
    for row in 0..<max(bids.count, asks.count) {
      let bid = row < bids.count ? bids[row] : nil
      let ask = row < asks.count ? asks[row] : nil
      let cells: [TextTable.Cell] = [
        .init(decimal: bid?.quantity), .init(decimal: bid?.price, .green), .init(decimal: ask?.price, .red),
        .init(decimal: ask?.quantity),
      ]
      table.add(isByOrder ? [.init(bid?.order ?? "")] + cells + [.init(ask?.order ?? "")] : cells)
    }
    return table
  }
}
