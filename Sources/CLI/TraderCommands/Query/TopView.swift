// What `novation top` shows: the latest look at a node, rates between looks, and how they went.

import APIModel
import Client
import CommandKit
import Platform
import Primitives

struct TopView {
  struct Look {
    var at: Instant
    var status: NodeAnswer<StatusDocument>
    var validators: NodeAnswer<ValidatorsDocument>
    var oracle: NodeAnswer<OracleDocument>
    var liquidations: NodeAnswer<LiquidationsDocument>
  }

  /// The latest look, and the rates since the one before.
  struct Document: Encodable {
    let status: NodeAnswer<StatusDocument>
    let validators: NodeAnswer<ValidatorsDocument>
    let oracle: NodeAnswer<OracleDocument>
    let liquidations: NodeAnswer<LiquidationsDocument>
    let perSecond: [String: JSONValue]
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

  var document: Document? {
    guard let look = looks.last else { return nil }
    let perSecond = Self.counters.map { ($0.key, JSONValue.number(rates($0.counter).last ?? 0)) }
    return Document(
      status: look.status, validators: look.validators, oracle: look.oracle, liquidations: look.liquidations,
      perSecond: Dictionary(uniqueKeysWithValues: perSecond))
  }

  func render(_ size: (rows: Int, columns: Int), style: Style) -> String {
    guard let look = looks.last else { return "" }
    let status = look.status.document
    var text = MarketWarnings(status: status).render(style)
    text += MeasuresInForce(status: status).marginRaises.render(style)
    text += head(status, style) + "\n" + rates(status, style) + "\n" + validators(look, style)
    // Before the market's figures, which a short screen cuts off.
    for warning in status.warnings + (status.priceWarnings ?? []) {
      text += style(.yellow, "warning:") + " " + printable(warning) + "\n"
    }
    if let trouble { text += style(.red, "no response:") + " " + printable(trouble) + "\n" }
    let left = size.rows - text.count { $0 == "\n" } - 1
    if left > 4 { text += "\n" + prices(look, style) + funds(look, style) }
    return text
  }

  /// Finds a growing number in a status.
  private typealias Counter = @Sendable (StatusDocument) -> UInt64

  /// What is shown as a rate, with its name on the screen and in JSON.
  private static let counters: [(name: String, key: String, counter: Counter)] = [
    ("blocks", "blocks", { $0.height }), ("transactions", "transactions", { $0.totals.transactions }),
    ("actions", "actions", { $0.totals.actions }), ("trades", "trades", { $0.totals.trades }),
    ("skipped views", "viewsSkipped", { $0.totals.viewsSkipped }),
  ]

  // MARK: Parts

  private func head(_ status: StatusDocument, _ style: Style) -> String {
    let role = status.index.map { "validator \($0)" } ?? "observer"
    var state = status.syncing ? style(.yellow, "catching up") : style(.green, "in sync")
    if status.fallback.active { state += ", " + style(.yellow, "fallback active") }
    let up = HumanText.duration(seconds: status.uptimeSeconds)
    var text = style(.bold, printable(status.name)) + "  \(role), \(state), up \(up)\n"
    // Without separators, as commands take them.
    text += "height \(style(.bold, String(status.height)))  certified \(status.certifiedHeight)"
    text += "  stored \(status.storedHeight)  view \(status.view)\n"
    return text
  }

  private func rates(_ status: StatusDocument, _ style: Style) -> String {
    var table = TextTable([.init(""), .init("per second", .right), .init("total", .right), .init("trend")])
    let bars = max(10, style.width - 46)
    func add(_ name: String, _ counter: Counter) {
      let rates = rates(counter)
      table.add([
        .init(name), .init(rates.last.map(tenths) ?? "-"), .init(HumanText.count(counter(status))),
        .init(Self.spark(rates.suffix(bars)), .cyan),
      ])
    }
    for (name, _, counter) in Self.counters { add(name, counter) }
    // The screen is short, so this row appears only once there has been an elected block.
    if status.fallback.finalised > 0 { add("elected blocks") { $0.fallback.finalised } }
    let finality = looks.compactMap(\.status.document.finality.p50Milliseconds)
    let p50 = status.finality.p50Milliseconds.map { tenths($0) + " ms" } ?? "-"
    let p99 = status.finality.p99Milliseconds.map { "p99 " + tenths($0) + " ms" } ?? ""
    table.add([.init("finality p50"), .init(p50), .init(p99), .init(Self.spark(finality.suffix(bars)), .cyan)])
    return table.render(style: style)
  }

  private func validators(_ look: Look, _ style: Style) -> String {
    var table = TextTable([.init("#", .right), .init("validator"), .init("state"), .init("address")])
    let own = look.status.document.index
    for validator in look.validators.document.validators {
      let state: TextTable.Cell =
        validator.index == own ? "this node" : validator.connected ? .init("up", .green) : .init("down", .red)
      table.add([.init(number: validator.index), .init(validator.name), state, .init(validator.address)])
    }
    return table.render(style: style)
  }

  private func prices(_ look: Look, _ style: Style) -> String {
    var table = TextTable([.init("index"), .init("USD", .money), .init("expiries", .right), .init("round", .right)])
    for underlying in look.oracle.document.underlyings {
      table.add([
        .init(underlying.name), .init(decimal: underlying.index), .init(number: underlying.expiries.count),
        .init(HumanText.count(underlying.round)),
      ])
    }
    return table.rows.isEmpty ? "" : table.render(style: style) + "\n"
  }

  private func funds(_ look: Look, _ style: Style) -> String {
    let funds = look.liquidations.document.funds
    let totals = look.status.document.totals
    let inLiquidation = look.liquidations.document.total ?? look.liquidations.document.liquidations.count
    func usd(_ amount: String) -> String { printable(style.money(HumanText.decimal(amount))) }
    let liquidations = "\(inLiquidation) in liquidation"
    return "\(HumanText.count(totals.accounts)) accounts, \(HumanText.count(totals.openOrders)) open orders, "
      + "\(HumanText.count(totals.marginCalls)) margin calls, "
      + (inLiquidation > 0 ? style(.yellow, liquidations) : liquidations)
      + "\ninsurance \(usd(funds.insurance)), default fund \(usd(funds.defaultFund)) USD\n"
  }

  // MARK: Numbers

  /// Growth a second between neighbouring looks.
  private func rates(_ counter: Counter) -> [Double] {
    zip(looks, looks.dropFirst()).map { before, after in
      let grown = counter(after.status.document).subtracting(counter(before.status.document)) ?? 0
      return Double(grown) * 1e9 / Double(max(1, after.at - before.at))
    }
  }

  private func tenths(_ value: Double) -> String {
    guard let tenths = Int64(exactly: (value * 10).rounded()), tenths >= 0 else { return "-" }
    return "\(HumanText.count(tenths / 10)).\(tenths % 10)"
  }

  private static let levels = Array("▁▂▃▄▅▆▇█")

  /// A line of bars, the highest one full.
  private static func spark(_ values: [Double]) -> String {
    guard let highest = values.max(), highest > 0 else { return String(repeating: "▁", count: values.count) }
    return String(values.map { levels[min(levels.count - 1, Int(max(0, $0) / highest * 7.999))] })
  }
}
