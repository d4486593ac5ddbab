// A stress test for people: the moves, the owners who owe most, the waterfall in the worst move, and the gap allowances.

import CommandKit
import Platform
import Primitives
import Stress

enum StressView {
  static func render(_ report: JSONValue, top: Int, _ style: Style) -> String {
    let rules = ProtocolRules(version: ProtocolVersion(clamping: report["protocolVersion"]?.integer ?? 1))
    let moves = report["moves"]?.array ?? []
    var table = TextTable([.init("move"), .init("uncovered", .right), .init("accounts", .right), .init("reaches")])
    for move in moves {
      table.add([
        .init(move.text("name")), usd(move["uncovered"]), count(move["accounts"]), layer(move["reaches"], rules),
      ])
    }
    var text = table.render(style: style) + "\n"
    if let worst = moves.max(by: { loss($0) < loss($1) }), loss(worst) > 0 {
      text += owners(in: moves, top: top).render(style: style)
      text += "\nWaterfall in the worst move (\(printable(worst.text("name")))):\n"
      text += waterfall(of: worst, rules).render(style: style) + "\n"
    } else {
      text += "Every account covers its loss in every move.\n"
    }
    if let entries = report["gaps"]?.array, !entries.isEmpty {
      text += "Debts after a move of a third:\n" + gaps(entries).render(style: style) + "\n"
    }
    for stale in report["stalePrices"]?.array ?? [] {
      let age = stale["ageMilliseconds"]?.integer?.multiplied(by: Duration64.millisecond)
      let state = age.map { "stale (\(HumanText.duration($0)) old)" } ?? "missing"
      text += style(.yellow, "warning:") + " prices of \(printable(stale.text("underlying"))) are \(state)\n"
    }
    return text + "\(count(report["accounts"]).text) accounts, \(count(report["positions"]).text) positions; in USD\n"
  }

  /// Each owner once, in the move that is worst for it.
  private static func owners(in moves: [JSONValue], top: Int) -> TextTable {
    let all = moves.flatMap { move in
      (move["owners"]?.array ?? []).map { (owner: $0, loss: loss($0), move: move.text("name")) }
    }
    var table = TextTable([.init("owner"), .init("uncovered", .right), .init("accounts", .right), .init("worst move")])
    var seen: Set<String> = []
    for (owner, _, move) in all.sorted(by: { $0.loss > $1.loss }) {
      guard seen.count < top, seen.insert(owner.text("owner")).inserted else { continue }
      let name = owner["book"]?.integer.map { "pool of book \($0)" } ?? HumanText.short(owner.text("owner"))
      table.add([.init(name), usd(owner["uncovered"]), count(owner["accounts"]), .init(move)])
    }
    return table
  }

  private static func waterfall(of move: JSONValue, _ rules: ProtocolRules) -> TextTable {
    var table = TextTable([.init("layer"), .init("available", .right), .init("used", .right)])
    for draw in move["waterfall"]?.array ?? [] {
      table.add([layer(draw["layer"], rules), usd(draw["available"]), usd(draw["used"])])
    }
    return table
  }

  private static func gaps(_ entries: [JSONValue]) -> TextTable {
    let amounts = ["fall", "rise", "exposure", "allowance"]
    var table = TextTable([.init("underlying")] + amounts.map { .init($0, .right) } + [.init("state")])
    for entry in entries {
      let state: TextTable.Cell = entry["beyond"]?.bool == true ? .init("beyond", .yellow) : .init("within")
      table.add([.init(entry.text("underlying"))] + amounts.map { usd(entry[$0]) } + [state])
    }
    return table
  }

  private static func loss(_ entry: JSONValue) -> Double { entry["uncovered"]?.double ?? 0 }

  /// Whole dollars, rounded up so that a small loss still shows.
  private static func usd(_ value: JSONValue?) -> TextTable.Cell {
    let amount = value?.string.flatMap { Decimal.parse($0, scale: Decimal.moneyScale) }
    return .init(amount.map { HumanText.count($0.saturatingAdding(999_999) / 1_000_000) } ?? "-")
  }

  private static func count(_ value: JSONValue?) -> TextTable.Cell { .init(HumanText.count(value?.integer ?? 0)) }

  private static func layer(_ value: JSONValue?, _ rules: ProtocolRules) -> TextTable.Cell {
    .init(value?.string.map { WaterfallLayer(rawValue: $0)?.title(under: rules) ?? $0 } ?? "-")
  }
}
