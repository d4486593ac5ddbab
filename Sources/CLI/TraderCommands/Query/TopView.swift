// What `novation top` shows: the latest look at a node, rates between looks, and how they went.

import APIModel
import CommandKit
import Platform
import Primitives

struct TopView {
  struct Look {
    var at: Instant
    var status: JSONValue
    var validators: JSONValue
    var oracle: JSONValue
    var liquidations: JSONValue
  }

  private static let kept = 60
  private var looks: [Look] = []
  private var trouble: String?

  mutating func add(_ look: Look) {
    looks.append(look)
    looks.removeFirst(max(0, looks.count - Self.kept - 1))
    trouble = nil
  }

  /// The node did not answer: the last look stays, with the reason.
  mutating func lost(_ reason: String) { trouble = reason }

  /// The latest look, and the rates since the one before.
  var document: JSONValue {
    guard let look = looks.last else { return .null }
    return [
      "status": look.status, "validators": look.validators, "oracle": look.oracle, "liquidations": look.liquidations,
      "perSecond": .object(
        Dictionary(uniqueKeysWithValues: Self.counters.map { ($0.key, .number(rates($0.counter).last ?? 0)) })),
    ]
  }

  func render(_ size: (rows: Int, columns: Int), style: Style) -> String {
    guard let look = looks.last else { return "" }
    var text = MarketWarnings(status: try? look.status.decoded(as: StatusDocument.self)).render(style)
    text += MeasuresInForce(status: try? look.status.decoded(as: StatusDocument.self)).marginRaises.render(style)
    text += head(look.status, style) + "\n" + rates(style) + "\n" + validators(look, style)
    // Before the market's figures, which a short screen cuts off.
    for warning in ["warnings", "priceWarnings"].flatMap({ look.status[$0]?.array ?? [] }) {
      text += style(.yellow, "warning:") + " " + printable(warning.scalarText ?? "") + "\n"
    }
    if let trouble { text += style(.red, "no response:") + " " + printable(trouble) + "\n" }
    let left = size.rows - text.count { $0 == "\n" } - 1
    if left > 4 { text += "\n" + prices(look, style) + funds(look, style) }
    return text
  }

  /// Finds a growing number in a status.
  private typealias Counter = @Sendable (JSONValue) -> JSONValue?

  /// What is shown as a rate.
  private static let counters: [(name: String, key: String, counter: Counter)] = [
    ("blocks", "blocks", { $0["height"] }), ("transactions", "transactions", { $0["totals"]?["transactions"] }),
    ("actions", "actions", { $0["totals"]?["actions"] }), ("trades", "trades", { $0["totals"]?["trades"] }),
    ("skipped views", "viewsSkipped", { $0["totals"]?["viewsSkipped"] }),
  ]

  private static let elected: Counter = { $0["fallback"]?["finalised"] }

  // MARK: Parts

  private func head(_ status: JSONValue, _ style: Style) -> String {
    let role = status["index"]?.integer.map { "validator \($0)" } ?? "observer"
    let isBehind = status["syncing"]?.bool == true
    var state = isBehind ? style(.yellow, "catching up") : style(.green, "in sync")
    if status["fallback"]?["active"]?.bool == true { state += ", " + style(.yellow, "fallback active") }
    let up = HumanText.duration((status["uptimeSeconds"]?.integer ?? 0).multiplied(by: Duration64.second) ?? 0)
    var text = style(.bold, printable(status.text("name"))) + "  \(role), \(state), up \(up)\n"
    // Without separators, as commands take them.
    func number(_ key: String) -> String { status[key]?.scalarText ?? "-" }
    text += "height \(style(.bold, number("height")))  certified \(number("certifiedHeight"))"
    text += "  stored \(number("storedHeight"))  view \(number("view"))\n"
    return text
  }

  private func rates(_ style: Style) -> String {
    var table = TextTable([.init(""), .init("per second", .right), .init("total", .right), .init("trend")])
    let bars: Int = max(10, style.width - 46)
    for (name, _, counter) in Self.counters { table.add(row(name, counter, bars: bars)) }
    // The screen is short, so this row appears only once there has been an elected block.
    if value(Self.elected)?.integer ?? 0 > 0 {
      table.add(row("elected blocks", Self.elected, bars: bars))
    }
    let finality = looks.compactMap { number($0.status["finality"]?["p50Milliseconds"]) }
    let last = looks.last?.status["finality"]
    let p50 = number(last?["p50Milliseconds"]).map { tenths($0) + " ms" } ?? "-"
    let p99 = number(last?["p99Milliseconds"]).map { "p99 " + tenths($0) + " ms" } ?? ""
    table.add([.init("finality p50"), .init(p50), .init(p99), .init(Self.spark(finality.suffix(bars)), .cyan)])
    return table.render(style: style)
  }

  private func row(_ name: String, _ counter: Counter, bars: Int) -> [TextTable.Cell] {
    let rates: [Double] = rates(counter)
    return [
      .init(name), .init(rates.last.map(tenths) ?? "-"), .init(count(value(counter))),
      .init(Self.spark(rates.suffix(bars)), .cyan),
    ]
  }

  private func validators(_ look: Look, _ style: Style) -> String {
    var table = TextTable([.init("#", .right), .init("validator"), .init("state"), .init("address")])
    let own = look.status["index"]?.integer
    for validator in look.validators["validators"]?.array ?? [] {
      let index = validator["index"]?.integer
      let state: TextTable.Cell =
        index == own ? "this node" : validator["connected"]?.bool == true ? .init("up", .green) : .init("down", .red)
      table.add([
        .init(index.map(String.init) ?? ""), .init(validator.text("name")), state, .init(validator.text("address")),
      ])
    }
    return table.render(style: style)
  }

  private func prices(_ look: Look, _ style: Style) -> String {
    var table = TextTable([.init("index"), .init("USD", .money), .init("expiries", .right), .init("round", .right)])
    for underlying in look.oracle["underlyings"]?.array ?? [] {
      table.add([
        .init(underlying.text("name")), .init(HumanText.decimal(underlying.text("index"))),
        .init("\(underlying["expiries"]?.array?.count ?? 0)"), .init(count(underlying["round"])),
      ])
    }
    return table.rows.isEmpty ? "" : table.render(style: style) + "\n"
  }

  private func funds(_ look: Look, _ style: Style) -> String {
    let funds = look.liquidations["funds"]
    let open = look.status["totals"]
    let inLiquidation = look.liquidations["liquidations"]?.array?.count ?? 0
    func usd(_ key: String) -> String { style.money(HumanText.decimal(funds?.text(key) ?? "")) }
    let liquidations = "\(inLiquidation) in liquidation"
    return "\(count(open?["accounts"])) accounts, \(count(open?["openOrders"])) open orders, "
      + "\(count(open?["marginCalls"])) margin calls, "
      + (inLiquidation > 0 ? style(.yellow, liquidations) : liquidations)
      + "\ninsurance \(usd("insurance")), default fund \(usd("defaultFund")) USD\n"
  }

  // MARK: Numbers

  private func value(_ counter: Counter, in look: Look? = nil) -> JSONValue? {
    (look ?? looks.last).flatMap { counter($0.status) }
  }

  /// Growth a second between neighbouring looks.
  private func rates(_ counter: Counter) -> [Double] {
    zip(looks, looks.dropFirst()).map { before, after in
      let grown = Int128(value(counter, in: after)?.integer ?? 0) - Int128(value(counter, in: before)?.integer ?? 0)
      return Double(max(0, grown)) * 1e9 / Double(max(1, after.at - before.at))
    }
  }

  private func number(_ value: JSONValue?) -> Double? { value?.double }

  private func tenths(_ value: Double) -> String {
    guard let tenths = Int64(exactly: (value * 10).rounded()), tenths >= 0 else { return "-" }
    return "\(HumanText.count(tenths / 10)).\(tenths % 10)"
  }

  private func count(_ value: JSONValue?) -> String { value?.integer.map(HumanText.count) ?? "-" }

  private static let levels = Array("▁▂▃▄▅▆▇█")

  /// A line of bars, the highest one full.
  private static func spark(_ values: [Double]) -> String {
    guard let highest = values.max(), highest > 0 else { return String(repeating: "▁", count: values.count) }
    return String(values.map { levels[min(levels.count - 1, Int(max(0, $0) / highest * 7.999))] })
  }
}
