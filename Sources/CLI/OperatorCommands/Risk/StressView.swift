// A stress test for people: the moves, the owners who owe most, the waterfall in the worst move, and the gap allowances.

import Platform
import Primitives
import Server
import Stress

enum StressView {
  static func render(_ report: StressDocument, top: Int, _ style: Style) -> String {
    let rules = ProtocolRules(version: report.protocolVersion)
    let moves = report.moves
    var table = TextTable([.init("move"), .init("uncovered", .right), .init("accounts", .right), .init("reaches")])
    for move in moves {
      table.add([
        .init(move.name), usd(move.uncovered), count(move.accounts), layer(move.reaches, rules),
      ])
    }
    var text = table.render(style: style) + "\n"
    if let worst = moves.max(by: { loss($0.uncovered) < loss($1.uncovered) }), loss(worst.uncovered) > 0 {
      text += owners(in: moves, top: top).render(style: style)
      text += "\nWaterfall in the worst move (\(printable(worst.name))):\n"
      text += waterfall(of: worst, rules).render(style: style) + "\n"
    } else {
      text += "Every account covers its loss in every move.\n"
    }
    if !report.gaps.isEmpty {
      text += "Debts after a move of a third:\n" + gaps(report.gaps).render(style: style) + "\n"
    }
    for stale in report.stalePrices {
      let age = stale.ageMilliseconds?.multiplied(by: Duration64.millisecond)
      let state = age.map { "stale (\(HumanText.duration($0)) old)" } ?? "missing"
      text += style(.yellow, "warning:") + " prices of \(printable(stale.underlying)) are \(state)\n"
    }
    return text + "\(count(report.accounts).text) accounts, \(count(report.positions).text) positions; in USD\n"
  }

  /// Each owner once, in the move that is worst for it.
  private static func owners(in moves: [StressDocument.Move], top: Int) -> TextTable {
    let all = moves.flatMap { move in
      move.owners.map { (owner: $0, loss: loss($0.uncovered), move: move.name) }
    }
    var table = TextTable([.init("owner"), .init("uncovered", .right), .init("accounts", .right), .init("worst move")])
    var seen: Set<String> = []
    for (owner, _, move) in all.sorted(by: { $0.loss > $1.loss }) {
      guard seen.count < top, seen.insert(owner.owner).inserted else { continue }
      let name = owner.book.map { "pool of book \($0)" } ?? HumanText.short(owner.owner)
      table.add([.init(name), usd(owner.uncovered), count(owner.accounts), .init(move)])
    }
    return table
  }

  private static func waterfall(of move: StressDocument.Move, _ rules: ProtocolRules) -> TextTable {
    var table = TextTable([.init("layer"), .init("available", .right), .init("used", .right)])
    for draw in move.waterfall {
      table.add([layer(draw.layer, rules), usd(draw.available), usd(draw.used)])
    }
    return table
  }

  private static func gaps(_ entries: [StressDocument.Gap]) -> TextTable {
    let amounts = ["fall", "rise", "exposure", "allowance"]
    var table = TextTable([.init("underlying")] + amounts.map { .init($0, .right) } + [.init("state")])
    for gap in entries {
      table.add([
        .init(gap.underlying), usd(gap.fall), usd(gap.rise), usd(gap.exposure), usd(gap.allowance),
        gap.beyond ? .init("beyond", .yellow) : "within",
      ])
    }
    return table
  }

  /// For sorting.
  private static func loss(_ uncovered: String) -> Double { JSONNumber(uncovered)?.double ?? 0 }

  /// Whole dollars, rounded up so that a small loss still shows.
  private static func usd(_ text: String?) -> TextTable.Cell {
    let amount = text.flatMap { Decimal.parse($0, scale: Decimal.moneyScale) }
    return .init(amount.map { HumanText.count($0.saturatingAdding(999_999) / 1_000_000) } ?? "-")
  }

  private static func count(_ value: Int) -> TextTable.Cell { .init(HumanText.count(Int64(value))) }

  private static func layer(_ name: String?, _ rules: ProtocolRules) -> TextTable.Cell {
    .init(name.map { WaterfallLayer(rawValue: $0)?.title(under: rules) ?? $0 } ?? "-")
  }
}
