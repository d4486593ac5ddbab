// The screen of `novation chain`.

import CommandKit
import Platform
import Primitives

enum OptionChainView {
  private static let titles: [String] = ["BID", "ASK", "MARK", "IV %", "OI", "DELTA", "VEGA", "THETA"]

  static func render(_ chain: OptionChainDocument, _ style: Style) -> String {
    var text = MarketWarnings(chain.marketWarnings).render(style)
    text +=
      style(.bold, printable(chain.underlying)) + "  index " + printable(style.money(HumanText.decimal(chain.index)))
      + style(.dim, "  at height \(chain.height), local") + "\n"
    for expiry in chain.expiries {
      text += "\n" + style(.bold, printable(expiry.name))
      text += printable("  forward \(style.money(HumanText.decimal(expiry.forward))), \(expiry.days) days")
      text += style(.dim, "  Greeks of one long contract") + "\n"
      if let note = MarketView.carryNote(origin: expiry.origin ?? "", observedAt: expiry.observedAt ?? "") {
        text += style(.yellow, note) + "\n"
      }
      text += tables(expiry, style)
    }
    return text
  }

  /// Calls and puts side by side if there is room, and otherwise one above the other.
  private static func tables(_ expiry: OptionChainDocument.Expiry, _ style: Style) -> String {
    func columns(_ prefix: String) -> [TextTable.Column] {
      titles.map { TextTable.Column($0 == "BID" ? prefix + $0 : $0, .decimal) }
    }
    var both = TextTable(columns("CALL ") + [.init("STRIKE", .decimal)] + columns("PUT "))
    var calls: TextTable = TextTable([.init("CALL STRIKE", .decimal)] + columns(""))
    var puts: TextTable = TextTable([.init("PUT STRIKE", .decimal)] + columns(""))
    let forward: Price = Decimal.parse(expiry.forward, scale: Decimal.moneyScale) ?? 0
    // Options on a cheap underlying are worth fractions of a cent.
    let places: Int = forward < 100_000_000 ? 3 : 2
    for row in expiry.rows {
      let price: Price = Decimal.parse(row.strike, scale: Decimal.moneyScale) ?? 0
      let strike: [TextTable.Cell] = [TextTable.Cell(HumanText.decimal(row.strike), .cyan)]
      let call: [TextTable.Cell] = cells(row.call, places: places, isInTheMoney: price < forward)
      let put: [TextTable.Cell] = cells(row.put, places: places, isInTheMoney: price > forward)
      both.add(call + strike + put)
      if row.call != nil { calls.add(strike + call) }
      if row.put != nil { puts.add(strike + put) }
    }
    guard !both.rows.isEmpty else { return "no options\n" }
    if both.fits(style) { return both.render(style: style) }
    return [calls, puts].filter { !$0.rows.isEmpty }.map { $0.render(style: style) }.joined(separator: "\n")
  }

  private static func cells(_ option: OptionChainDocument.Contract?, places: Int, isInTheMoney: Bool) -> [TextTable
    .Cell]
  {
    func exact(_ figure: String?) -> TextTable.Cell { TextTable.Cell(decimal: figure ?? "-") }
    func rounded(_ figure: String?, _ places: Int, shift: Int = 0) -> String {
      let value = try? TypedDecimal.parse(figure ?? "", scale: places + shift, rounding: .nearest)
      return value.map { Decimal.format($0, scale: places) } ?? "-"
    }
    return [
      exact(option?.bid), exact(option?.ask), .init(rounded(option?.mark, places), isInTheMoney ? .green : nil),
      .init(rounded(option?.volatility, 1, shift: 2)), exact(option?.openInterest), .init(rounded(option?.delta, 3)),
      .init(rounded(option?.vega, places)), .init(rounded(option?.theta, places)),
    ]
  }
}
