// The top of the live account screen: what is wrong, what the account is worth, and how far it is from each margin level, now
// and after its next expiry.

import APIModel
import CommandKit
import Platform

struct RiskSummary {
  private typealias Cell = TextTable.Cell
  private typealias Level = AccountRiskDocument.Level
  private typealias Move = AccountRiskDocument.Move
  private typealias Underlying = AccountRiskDocument.Underlying

  /// A lot is a thousandth of a contract.
  private static let deltaPlaces: Int = 3

  let risk: AccountRiskDocument
  /// Those that the screen has room for.
  let underlyings: [AccountRiskDocument.Underlying]
  let style: Style

  /// A gain in green or a loss in red, in cents.
  static func gain(_ amount: String?) -> TextTable.Cell {
    let text = Rounding.cents.format(Double(amount ?? ""))
    let value = Double(text) ?? 0
    return Cell(text, value > 0 ? .green : value < 0 ? .red : nil)
  }

  var warnings: [String] {
    var lines: [String] = []
    if let lowest = risk.levels.last(where: Self.isBelow) {
      lines.append(style(.red, Self.consequence(of: lowest.level)))
    }
    lines += expiryWarning
    let unpriced = risk.underlyings.filter { $0.index == nil }.map(\.symbol)
    let stale = risk.underlyings.filter { $0.index != nil && $0.isPriceStale }.map(\.symbol)
    for (symbols, problem) in [(unpriced, "no price"), (stale, "stale or doubtful prices")] where !symbols.isEmpty {
      let names = printable(symbols.joined(separator: ", "))
      lines.append(style(.yellow, "\(problem) for \(names): these figures may be wrong"))
    }
    if let notice = MarginReport.notice(risk.margin, style) {
      lines.append(style(.yellow, "margin notice: " + printable(notice)))
    }
    return lines
  }

  /// It names the start of the settlement window, because a liquidation can begin well before the expiry itself.
  private var expiryWarning: [String] {
    guard let next = risk.nextExpiry, let breach = next.after?.breach else { return [] }
    let shortfall = Double(breach.buffer).map { Rounding.short($0.magnitude) } ?? Rounding.missing
    let start = "from \(HumanText.time(next.fadesAt)), in \(HumanText.seconds(next.secondsToFade))"
    let text =
      "by expiry \(next.expiry), at unchanged prices, equity is \(shortfall) below the \(Self.name(of: breach.level)): "
      + "expiring hedges fade \(next.secondsToFade > 0 ? start : "now")"
    return [style(breach.level == .initial ? .yellow : .red, printable(text))]
  }

  var balances: [String] {
    var figures = [figure("equity", risk.margin.equity)]
    if risk.value != risk.margin.equity { figures.append(figure("value", risk.value)) }
    figures.append(figure("cash", risk.cash))
    if OutageAddOnView.isCharged(risk.margin) {
      figures.append(figure("outage add-on", OutageAddOnView.addOn(risk.margin)))
    }
    return flowed(figures) + flowed(profit)
  }

  private var profit: [String] {
    let unrealised = figure("P&L unrealised", Self.gain(risk.unrealised))
    guard let profit = risk.profit else {
      return [unrealised, style(.dim, "(the rest needs the node's history index)")]
    }
    var figures = [unrealised, figure("realised", Self.gain(profit.realised)), figure("fees", profit.fees)]
    if Double(profit.liquidation) != 0 { figures.append(figure("liquidation", Self.gain(profit.liquidation))) }
    figures.append(figure("net", Self.gain(profit.net)))
    if let since = profit.since { figures.append(style(.dim, "since " + printable(HumanText.time(since)))) }
    return figures
  }

  /// The three levels side by side, with the moves that would take equity below each.
  ///
  /// - Parameter isShort: Whether a fall and a rise should share a row, which leaves no room for the prices that they reach.
  func levels(isShort: Bool) -> [String] {
    let isWide = style.width >= TextLayout.standardWidth
    var rows: [[Cell]] = [
      [Cell("level")] + risk.levels.map { Cell(money($0.amount)) },
      [Cell("equity above it")] + risk.levels.map { Cell(money($0.buffer), Self.isBelow($0) ? .red : nil) },
    ]
    for underlying in underlyings {
      if isShort, isWide {
        rows.append(moves("if \(underlying.symbol) moves", of: underlying, Self.bothWays))
      } else {
        rows.append(moves("if \(underlying.symbol) falls", of: underlying) { Self.oneWay($0.fall, withPrice: isWide) })
        rows.append(moves("if \(underlying.symbol) rises", of: underlying) { Self.oneWay($0.rise, withPrice: isWide) })
      }
    }
    // Rows are scarce, and that of an account that needs no margin afterwards would say nothing.
    if let next = risk.nextExpiry, let after = next.after, after.levels.contains(where: { Double($0.amount) != 0 }) {
      rows.append(
        [Cell("after \(next.expiry)")] + after.levels.map { Cell(money($0.amount), Self.isBelow($0) ? .red : nil) })
    }
    let whole = table(of: risk.levels.indices, rows)
    guard whole.heading.count > 1, let last = risk.levels.indices.last else { return whole.lines() }
    // On a narrow screen, a second table is easier to read than rows that wrap, and takes as many lines.
    return table(of: 0..<last, rows).lines() + table(of: last..<last + 1, rows).lines()
  }

  /// Each row has a title, and then a cell for each level. A row can be shorter, because its levels are a node's word.
  private func table(of levels: Range<Int>, _ rows: [[Cell]]) -> CompactTable {
    let columns = risk.levels[levels].map { TextTable.Column($0.level.rawValue.uppercased(), .right) }
    let cells = rows.map { row in Array(row.prefix(1) + row.dropFirst(1 + levels.lowerBound).prefix(levels.count)) }
    return CompactTable([TextTable.Column("MARGIN")] + columns, cells, style)
  }

  /// When the next expiry is, and the equity and the deltas that it leaves.
  var afterExpiry: [String] {
    guard let next = risk.nextExpiry else { return [] }
    let time = next.secondsToExpiry > 0 ? "in " + HumanText.seconds(next.secondsToExpiry) : "settling"
    let title = style(.dim, "after \(printable(next.expiry)) (\(time)):")
    guard let after = next.after else {
      return flowed([title, style(.dim, risk.lacksPrice ? "no price" : "computing")])
    }
    let deltas = underlyings.compactMap { shown in after.deltas.first { $0.underlying == shown.symbol } }
    return flowed([title, figure("equity", after.equity)] + deltas.map(figure))
  }

  /// The rate of each perpetual that the account holds.
  var funding: [String] {
    let rates = risk.positions.compactMap { position in
      position.fundingRate.map {
        style(.dim, "funding of \(printable(position.instrument)):") + " " + FundingText.describe($0)
      }
    }
    return flowed(rates)
  }

  /// The loss is left out where it would take a line of its own.
  var scenarios: [String] {
    underlyings.compactMap(\.outlook?.scenario).map { scenario in
      let loss = Double(scenario.loss).map(Rounding.short) ?? Rounding.missing
      let line = style(.dim, "margin set by:") + " " + printable(scenario.description)
      let withLoss = line + style(.dim, " (loses \(loss))")
      return TextLayout.width(of: withLoss) <= style.width ? withLoss : line
    }
  }

  /// The sums over each underlying's positions.
  var greeks: [String] {
    let figures = underlyings.map { (underlying: Underlying) -> [Double?] in
      let sum = underlying.greeks
      return [underlying.index, sum?.delta, sum?.deltaValue, sum?.gamma, sum?.vegaPerPoint, sum?.thetaPerDay]
        .map { Double($0 ?? "") }
    }
    let rows = zip(underlyings, GreeksView.rounded(figures)).map {
      [Cell($0.symbol, $0.isPriceStale ? .yellow : nil)] + $1
    }
    let titles = ["INDEX", "DELTA", "DELTA USD", "GAMMA", "VEGA/POINT", "THETA/DAY"]
    let columns = [TextTable.Column("ALL POSITIONS")] + titles.map { TextTable.Column($0, .decimal) }
    return CompactTable(columns, rows, dispensable: ["DELTA USD", "INDEX", "GAMMA"], style).lines()
  }

  private func moves(_ title: String, of underlying: Underlying, _ text: (AccountRiskDocument.Limit) -> String)
    -> [Cell]
  {
    let cells = risk.levels.map { (level: Level) -> Cell in
      if Self.isBelow(level) { return Cell("below it now", .red) }
      guard let limit = underlying.outlook?.limits.first(where: { $0.level == level.level }) else {
        return Cell(underlying.index == nil ? "no price" : "computing", .dim)
      }
      return Cell(text(limit))
    }
    return [Cell(title)] + cells
  }

  private static func oneWay(_ move: Move?, withPrice: Bool) -> String {
    guard let move else { return "not reached" }
    guard withPrice else { return percentage(move) }
    return "\(percentage(move)) to \(Double(move.price).map(Rounding.short) ?? Rounding.missing)"
  }

  private static func bothWays(_ limit: AccountRiskDocument.Limit) -> String {
    let moves = [limit.fall, limit.rise].compactMap(\.self)
    return moves.isEmpty ? "not reached" : moves.map(percentage).joined(separator: " or ")
  }

  /// Cut towards zero, so that a level never looks further away than it is.
  private static func percentage(_ move: Move) -> String {
    guard let change = Double(move.change) else { return Rounding.missing }
    let millionths = (change.magnitude * 1e6).rounded()
    return (change < 0 ? "-" : "+") + Rounding(places: 1).format((millionths / 1_000).rounded(.down) / 10) + "%"
  }

  private static func isBelow(_ level: Level) -> Bool { level.buffer.hasPrefix("-") }

  private static func name(of level: AccountRiskDocument.LevelName) -> String {
    level == .stop ? "stop level" : "\(level.rawValue) margin"
  }

  private static func consequence(of level: AccountRiskDocument.LevelName) -> String {
    switch level {
    case .initial: "below the initial margin: only orders that lower the risk are accepted"
    case .maintenance: "below the maintenance margin: a margin call, and then liquidation"
    case .stop: "below the stop level: the house closes positions at once"
    }
  }

  private func money(_ amount: String) -> String { style.money(Rounding.cents.format(Double(amount))) }

  private func figure(_ name: String, _ amount: String) -> String { style(.dim, name) + " " + money(amount) }

  private func figure(_ name: String, _ gain: Cell) -> String {
    let amount = style.money(gain.text)
    return style(.dim, name) + " " + (gain.colour.map { style($0, amount) } ?? amount)
  }

  private func figure(_ delta: AccountRiskDocument.Delta) -> String {
    let amount = HumanText.decimal(Rounding(places: Self.deltaPlaces).format(Double(delta.delta)))
    return style(.dim, printable(delta.underlying) + " delta") + " " + amount
  }

  /// As many figures on a line as fit.
  private func flowed(_ figures: [String]) -> [String] {
    figures.reduce(into: [String]()) { lines, figure in
      if let last = lines.last, TextLayout.width(of: last + "  " + figure) <= style.width {
        lines[lines.count - 1] += "  " + figure
      } else {
        lines.append(figure)
      }
    }
  }
}
