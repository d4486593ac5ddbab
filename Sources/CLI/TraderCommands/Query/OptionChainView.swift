// The screen of `novation chain`.

import CommandKit
import Platform
import Primitives

enum OptionChainView {
  private static let titles: [String] = ["BID", "ASK", "MARK", "IV %", "OI", "DELTA", "VEGA", "THETA"]

  static func render(_ chain: JSONValue, _ style: Style) -> String {
    var text = MarketWarnings(chain["marketWarnings"]?.array?.compactMap(\.string) ?? []).render(style)
    text +=
      style(.bold, printable(chain.text("underlying"))) + "  index "
      + printable(style.money(HumanText.decimal(chain.text("index"))))
      + style(.dim, "  at height \(chain["height"]?.integer ?? 0), local") + "\n"
    for expiry in chain["expiries"]?.array ?? [] {
      text += "\n" + style(.bold, printable(expiry.text("name")))
      let forward = style.money(HumanText.decimal(expiry.text("forward")))
      text += printable("  forward \(forward), \(expiry.text("days")) days")
      text += style(.dim, "  Greeks of one long contract") + "\n"
      if let note = MarketView.carryNote(expiry) { text += style(.yellow, note) + "\n" }
      text += tables(expiry, style)
    }
    return text
  }

  /// Calls and puts side by side if there is room, and otherwise one above the other.
  private static func tables(_ expiry: JSONValue, _ style: Style) -> String {
    func columns(_ prefix: String) -> [TextTable.Column] {
      titles.map { TextTable.Column($0 == "BID" ? prefix + $0 : $0, .decimal) }
    }
    var both = TextTable(columns("CALL ") + [.init("STRIKE", .decimal)] + columns("PUT "))
    var calls: TextTable = TextTable([.init("CALL STRIKE", .decimal)] + columns(""))
    var puts: TextTable = TextTable([.init("PUT STRIKE", .decimal)] + columns(""))
    let forward: Price = Decimal.parse(expiry.text("forward"), scale: Decimal.moneyScale) ?? 0
    // Options on a cheap underlying are worth fractions of a cent.
    let places: Int = forward < 100_000_000 ? 3 : 2
    for row in expiry["rows"]?.array ?? [] {
      let price: Price = Decimal.parse(row.text("strike"), scale: Decimal.moneyScale) ?? 0
      let strike: [TextTable.Cell] = [TextTable.Cell(HumanText.decimal(row.text("strike")), .cyan)]
      let call: [TextTable.Cell] = cells(row["call"] ?? .null, places: places, isInTheMoney: price < forward)
      let put: [TextTable.Cell] = cells(row["put"] ?? .null, places: places, isInTheMoney: price > forward)
      both.add(call + strike + put)
      if row["call"]?.object != nil { calls.add(strike + call) }
      if row["put"]?.object != nil { puts.add(strike + put) }
    }
    guard !both.rows.isEmpty else { return "no options\n" }
    if both.fits(style) { return both.render(style: style) }
    return [calls, puts].filter { !$0.rows.isEmpty }.map { $0.render(style: style) }.joined(separator: "\n")
  }

  private static func cells(_ option: JSONValue, places: Int, isInTheMoney: Bool) -> [TextTable.Cell] {
    func exact(_ key: String) -> TextTable.Cell { TextTable.Cell(option[key]?.string.map(HumanText.decimal) ?? "-") }
    func rounded(_ key: String, _ places: Int, shift: Int = 0) -> String {
      let value: Int64? = try? TypedDecimal.parse(option.text(key), scale: places + shift, rounding: .nearest)
      return value.map { Decimal.format($0, scale: places) } ?? "-"
    }
    return [
      exact("bid"), exact("ask"), TextTable.Cell(rounded("mark", places), isInTheMoney ? .green : nil),
      TextTable.Cell(rounded("volatility", 1, shift: 2)), exact("openInterest"), TextTable.Cell(rounded("delta", 3)),
      TextTable.Cell(rounded("vega", places)), TextTable.Cell(rounded("theta", places)),
    ]
  }
}
