// The columns of the exports that have one row for each event of the ledger.

package import Server

package enum EventColumns {
  /// For the events that `tradesOf` asks for: each trade once, as its taker's event with the maker's order and fee.
  package static var trades: [ExportColumn<EventDocument>] {
    [
      .number("height") { $0.height }, .text("time") { $0.time }, .number("sequence") { $0.sequence },
      .number("trade") { $0.trade }, .text("instrument") { $0.instrument }, .text("price") { $0.price },
      .text("quantity") { $0.isSale ? $0.oppositeQuantity : $0.quantity },
      .text("takerSide") { $0.isSale ? "sell" : "buy" },
      .text("taker") { $0.account }, .text("maker") { $0.counterparty },
      .text("takerOrder") { $0.order }, .text("makerOrder") { $0.makerOrder },
      .text("takerFee") { $0.fee }, .text("makerFee") { $0.makerFee }, .text("combo") { $0.detail },
    ]
  }

  package static var settlements: [ExportColumn<EventDocument>] {
    [
      .number("height", \.height), .text("time", \.time), .number("sequence", \.sequence),
      .text("instrument", \.instrument), .text("price", \.price), .text("account", \.account),
      .text("quantity", \.quantity), .text("amount", \.amount),
    ]
  }

  package static var fees: [ExportColumn<EventDocument>] {
    [
      .number("height", \.height), .text("time", \.time), .number("sequence", \.sequence), .number("trade", \.trade),
      .text("instrument", \.instrument), .text("account", \.account), .text("role", \.role),
      .text("quantity", \.quantity), .text("fee", \.fee),
    ]
  }

  package static var interchain: [ExportColumn<EventDocument>] {
    [
      .number("height", \.height), .text("time", \.time), .number("sequence", \.sequence), .text("type", \.type),
      .text("subject", \.interchain?.subject), .number("number", \.interchain?.number),
      .text("account", \.interchain?.account), .text("amount", \.interchain?.amount),
      .text("detail", \.interchain?.detail), .text("reason", \.interchain?.reason),
    ]
  }
}

extension EventDocument {
  package var oppositeQuantity: String? { quantity.map { isSale ? String($0.dropFirst()) : "-" + $0 } }

  fileprivate var isSale: Bool { quantity?.utf8.first == UInt8(ascii: "-") }
}
