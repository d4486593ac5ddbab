// The screens of `novation query greeks`.
//
// The node gives each instrument's Greeks for one long contract, also in an account. Every table here says whether it shows
// those or a whole position's.

import APIModel
import Platform
import Primitives

enum GreeksView {
  /// Delta, gamma, vega and theta.
  private static let titles: [String] = ["DELTA", "GAMMA", "VEGA/POINT", "THETA/DAY"]

  static func instrument(_ document: InstrumentGreeksDocument, _ style: Style) -> String {
    contracts([document.greeks], style)
  }

  static func account(_ document: AccountGreeksDocument, _ style: Style) -> String {
    let list = document.positions
    guard !list.isEmpty else { return "no positions\n" }
    let byExpiry = document.expiries.map { sums($0, titled: "EXPIRY", named: name(ofExpiry:), style) + "\n" } ?? ""
    let totals = byExpiry + sums(document.totals, titled: "TOTAL", named: \.underlying, style)
    var table = TextTable([.init("POSITION"), .init("QUANTITY", .decimal)] + columns(titles))
    for (greeks, figures) in zip(list, rounded(list.map(ofPosition))) {
      table.add([TextTable.Cell(greeks.instrument), TextTable.Cell(decimal: greeks.quantity)] + figures)
    }
    return style(.bold, "Greeks of each whole position") + "\n" + table.render(style: style) + "\n" + totals + "\n"
      + contracts(list, style)
  }

  /// Rows of figures, rounded column by column.
  static func rounded(_ rows: [[Double?]]) -> [[TextTable.Cell]] {
    let width = rows.map(\.count).min() ?? 0
    let roundings = (0..<width).map { column in Rounding(for: rows.map { $0[column] }) }
    return rows.map { row in zip(roundings, row).map { TextTable.Cell($0.format($1)) } }
  }

  /// The titles are short, so that a row usually fits 80 columns.
  private static func contracts(_ list: [GreeksDocument], _ style: Style) -> String {
    let inputs = ["PRICE", "VOL %", "DAYS"].map { TextTable.Column($0, .decimal, priority: .low) }
    var table = TextTable([.init("INSTRUMENT")] + inputs + columns(["DELTA", "GAMMA", "VEGA", "THETA"]))
    let rows = list.map { (greeks: GreeksDocument) -> [Double?] in
      let percent = Double(greeks.volatility).map { $0 * 100 }
      return [Double(greeks.price), percent, Double(greeks.days)] + ofContract(greeks).map { Double($0) }
    }
    for (greeks, figures) in zip(list, rounded(rows)) { table.add([TextTable.Cell(greeks.instrument)] + figures) }
    return style(.bold, "Greeks of one long contract") + style(.dim, " (vega per volatility point, theta per day)")
      + "\n"
      + table.render(style: style)
  }

  private static func sums(
    _ totals: [AccountGreeksDocument.Total], titled title: String, named name: (AccountGreeksDocument.Total) -> String,
    _ style: Style
  ) -> String {
    var table = TextTable([.init(title)] + columns(["DELTA", "DELTA USD", "GAMMA", "VEGA/POINT", "THETA/DAY"]))
    let exact = totals.map { [$0.delta, $0.deltaValue, $0.gamma, $0.vegaPerPoint, $0.thetaPerDay] }
    let rows = rounded(exact.map { $0.map { Double($0) } })
    for (total, figures) in zip(totals, rows) { table.add([TextTable.Cell(name(total))] + figures) }
    return table.render(style: style)
  }

  /// Such as `BTC 27MAR26` or `BTC PERP`.
  private static func name(ofExpiry total: AccountGreeksDocument.Total) -> String {
    guard let expiry = total.expiry else { return total.underlying + " PERP" }
    return total.underlying + " " + (ISO8601.parse(expiry).map(ExpiryName.format) ?? expiry)
  }

  private static func columns(_ titles: [String]) -> [TextTable.Column] {
    titles.map { TextTable.Column($0, .decimal) }
  }

  private static func ofContract(_ greeks: GreeksDocument) -> [String] {
    [greeks.delta, greeks.gamma, greeks.vegaPerPoint, greeks.thetaPerDay]
  }

  private static func ofPosition(_ greeks: GreeksDocument) -> [Double?] {
    ofContract(greeks).map { (text: String) -> Double? in
      guard let figure = Double(text), let quantity = Double(greeks.quantity ?? "") else { return nil }
      return figure * quantity
    }
  }
}
