// A trade of the stream as `novation trades --watch` shows it.

import APIModel
import Client
import Platform

struct TapeRow {
  private let time: String
  private let name: String
  private let takerSide: String
  private let price: String
  private let quantity: String
  private var isLeg: Bool = false

  /// One for a trade, and for a combo's trade one more for each leg. A negotiated trade has one for each leg and maker.
  /// None for another event.
  static func rows(of event: ServerSentEvent) -> [TapeRow] {
    switch event.event {
    case "trade": event.document(TradeDocument.self).map { [row($0)] } ?? []
    case "comboTrade": event.document(ComboTradeDocument.self).map { [row($0)] + $0.legs.map(row) } ?? []
    case "negotiatedTrade": event.document(NegotiatedTradeDocument.self)?.parts.flatMap(\.trades).map(row) ?? []
    default: []
    }
  }

  private static func row(_ trade: TradeDocument) -> TapeRow {
    TapeRow(
      time: trade.time, name: trade.instrument, takerSide: trade.takerSide, price: trade.price,
      quantity: trade.quantity, isLeg: trade.combo != nil)
  }

  /// The trade of a whole combo has no time of its own.
  private static func row(_ trade: ComboTradeDocument) -> TapeRow {
    TapeRow(
      time: trade.legs.first?.time ?? "", name: trade.combo, takerSide: trade.takerSide, price: trade.price,
      quantity: trade.quantity)
  }

  var line: String {
    let words = [
      HumanText.time(time), name, takerSide, HumanText.decimal(quantity), HumanText.decimal(price), isLeg ? "leg" : "",
    ]
    return words.filter { !$0.isEmpty }.map(printable).joined(separator: "  ")
  }

  static func table(_ rows: [TapeRow], _ style: Style) -> String {
    guard !rows.isEmpty else { return "no trades yet\n" }
    var table = TextTable([
      .init("TIME"), .init("INSTRUMENT"), .init("TAKER"), .init("PRICE", .exactMoney), .init("QUANTITY", .decimal),
      .init(""),
    ])
    for row in rows {
      table.add([
        .init(HumanText.time(row.time)), .init(row.name), .init(side: row.takerSide), .init(decimal: row.price),
        .init(decimal: row.quantity), .init(row.isLeg ? "leg" : ""),
      ])
    }
    return table.render(style: style)
  }
}
