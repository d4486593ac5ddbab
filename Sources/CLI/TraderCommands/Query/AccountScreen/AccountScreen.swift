// The screen of `novation query account --watch`, and how its parts share the terminal's rows.
//
// The summary always comes first, `RowPlan` divides the rest, and the last line counts what found no room.

import APIModel
import Platform

struct AccountScreen {
  private let risk: AccountRiskDocument
  private let address: String
  /// When the node first answered with this height.
  private let heightSeenAt: ContinuousClock.Instant

  /// A node that has lost its peers keeps answering with its last state, which must not pass for the present one.
  private static let stallMin: Duration = .seconds(10)
  /// Output that is no terminal has room for everything.
  private static let unlimitedRows: Int = 1_000_000
  /// From this height on, empty lines separate the parts.
  private static let roomyRows: Int = 36
  private static let wholeAddressWidth: Int = 130
  private static let chartHeightMax: Int = 15
  private static let chartWidthMax: Int = 120

  init(_ risk: AccountRiskDocument, address: String, following earlier: AccountScreen?) {
    self.risk = risk
    self.address = address
    heightSeenAt = earlier.flatMap { $0.risk.height == risk.height ? $0.heightSeenAt : nil } ?? .now
  }

  /// - Parameter rows: The most lines that the screen may take, or nil for no limit.
  func render(_ output: Style, rows: Int?) -> String {
    // Scripts have --json, so amounts are grouped and rounded in a pipe too.
    let style = Style(isOn: output.isOn, width: output.width, isTerminal: true)
    let rows = max(1, rows ?? Self.unlimitedRows)
    let gap = rows >= Self.roomyRows ? [""] : []
    // Each underlying takes at least three rows of the summary, and the rest of the screen needs about sixteen.
    let underlyings = Array(riskiestFirst.prefix(max(1, (rows - 16) / 3)))
    let top = summary(of: underlyings, gap: gap, style)
    let lists = [RiskLists.positions(risk, limit: rows, style), RiskLists.orders(risk, limit: rows, style)]
    let charts = underlyings.compactMap { ValueChart($0) }
    let across = max(1, min(charts.count, style.isPiped ? 1 : (style.width + 2) / (ValueChart.widthMin + 2)))
    let bands = stride(from: 0, to: charts.count, by: across).map { Array(charts[$0...].prefix(across)) }
    // The footer can take more than one line, and its length depends on what is left out.
    var lines: [String] = []
    var footer: [String] = []
    for reserved in 0...3 {
      let plan = RowPlan(
        rows: rows - top.count - reserved, gap: gap.count, lists: lists, bands: bands.count,
        bandHeight: ValueChart.heightMin...max(ValueChart.heightMin, min(Self.chartHeightMax, rows / 4)))
      lines = top
      for (band, height) in zip(bands, plan.bandHeights) { lines += gap + sideBySide(band, height: height, style) }
      for (list, count) in zip(lists, plan.listRows) where count > 0 { lines += gap + list.lines(ofFirst: count) }
      let undrawn = bands.dropFirst(plan.bandHeights.count).joined().count
      footer = wrapped(omissions(plan, underlyings: underlyings.count, charts: undrawn, style), style)
      if footer.count <= reserved { break }
    }
    return (lines.prefix(max(1, rows - footer.count)) + footer).map { $0 + "\n" }.joined()
  }

  private var riskiestFirst: [AccountRiskDocument.Underlying] {
    func loss(_ underlying: AccountRiskDocument.Underlying) -> Double {
      Double(underlying.outlook?.scenario?.loss ?? "").flatMap { $0.isFinite ? $0 : nil } ?? 0
    }
    return risk.underlyings.sorted { loss($0) > loss($1) }
  }

  private func summary(of underlyings: [AccountRiskDocument.Underlying], gap: [String], _ style: Style) -> [String] {
    let summary = RiskSummary(risk: risk, underlyings: underlyings, style: style)
    var lines = [heading(style)] + stall(style) + summary.warnings + summary.balances
    lines += gap + summary.levels(isShort: underlyings.count > 1 && gap.isEmpty)
    lines += summary.afterExpiry + summary.scenarios + summary.funding
    if !underlyings.isEmpty { lines += gap + summary.greeks }
    if risk.positions.isEmpty {
      lines += gap + [risk.orders.isEmpty && risk.triggers.isEmpty ? "no positions or open orders" : "no positions"]
    }
    return wrapped(lines, style)
  }

  private func heading(_ style: Style) -> String {
    let oldest = risk.underlyings.compactMap(\.outlook).filter(\.isOutdated).map(\.height).min()
    let state =
      "  at height \(risk.height), \(printable(risk.consistency))" + (oldest.map { "; outlook at \($0)" } ?? "")
    // The address keeps its form when the note about the outlook comes and goes.
    let name = style.width >= Self.wholeAddressWidth ? address : "\(address.prefix(15))...\(address.suffix(6))"
    return style(.bold, name) + style(.dim, state)
  }

  private func stall(_ style: Style) -> [String] {
    let age = heightSeenAt.duration(to: .now)
    guard age >= Self.stallMin else { return [] }
    return [style(.yellow, "no new block for \(age.components.seconds) s: these figures may be old")]
  }

  private func sideBySide(_ charts: [ValueChart], height: Int, _ style: Style) -> [String] {
    let width = min(Self.chartWidthMax, (style.width - 2 * (charts.count - 1)) / charts.count)
    let drawn = charts.map { $0.lines(width: width, height: height, style) }
    return (0..<height).map { row in
      let parts = drawn.map { $0[row] }
      let padded = parts.dropLast().map {
        $0 + String(repeating: " ", count: max(1, width + 2 - TextLayout.width(of: $0)))
      }
      return (padded + parts.suffix(1)).joined()
    }
  }

  /// A line that counts what is not shown, or none if all is.
  private func omissions(_ plan: RowPlan, underlyings: Int, charts: Int, _ style: Style) -> [String] {
    let stops = min(plan.listRows[1], risk.triggers.count)
    let orders = plan.listRows[1] - stops
    let counts = [
      (risk.positions.count - plan.listRows[0], "position"), (max(stops, risk.triggerCount) - stops, "stop"),
      (max(orders, risk.orderCount) - orders, "order"), (risk.underlyings.count - underlyings, "underlying"),
      (charts, "drawing"),
    ]
    let parts = counts.filter { $0.0 > 0 }.map { "\(HumanText.count(Int64($0))) \($1)\($0 == 1 ? "" : "s")" }
    return parts.isEmpty ? [] : [style(.yellow, "not shown: " + parts.joined(separator: ", "))]
  }

  private func wrapped(_ lines: [String], _ style: Style) -> [String] {
    lines.flatMap { TextLayout.wrap($0, width: style.width, indent: 2) }
  }
}
