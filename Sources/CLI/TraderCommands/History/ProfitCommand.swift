// `novation pnl`: an account's realised and unrealised profit and loss.

import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

struct ProfitCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "pnl", abstract: "Show realised and unrealised P&L by position, with totals.",
    discussion: """
      Amounts are in USD, at average cost and at the mark price. Net is realised plus unrealised, less fees. The \
      total also includes fees for sealed orders and position transfers, and the result of liquidations and defaults. \
      The screen rounds to cents; --json is exact, and adds average and mark prices.
      """)

  @OptionGroup var options: HistoryOptions
  @Flag(help: "Leave out closed positions. The totals still include them.") var open: Bool = false
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func run() async throws {
    let path: RequestPath = RequestPath("accounts", try options.accountID().hex, "pnl")
    var members: [String: JSONValue] = try await options.read(path, timeout: timeout.timeout.duration).object ?? [:]
    var positions: [JSONValue] = members["positions"]?.array ?? []
    var next: String? = members["next"]?.string
    members["next"] = nil
    let listed: Set<String> = Set(positions.map { $0.text("instrument") })
    while !open, let cursor = next {
      let page: JSONValue = try await options.read(path.with("cursor", cursor), timeout: timeout.timeout.duration)
      // A position may have closed since the first page.
      positions += (page["positions"]?.array ?? []).filter { !listed.contains($0.text("instrument")) }
      next = page["next"]?.string
    }
    members["positions"] = .array(positions.filter { !open || $0.amount("quantity") != "0" })
    guard !json.json else { return Terminal.output.line(JSONText.render(JSONValue.object(members))) }
    Terminal.output.show(Self.render(.object(members), Terminal.output.style))
  }

  private static func render(_ document: JSONValue, _ style: Style) -> String {
    var table: TextTable = TextTable([
      .init("INSTRUMENT", priority: .high), .init("QUANTITY", .decimal), .init("REALISED", .money),
      .init("UNREALISED", .money), .init("FEES", .money), .init("NET", .money, priority: .high),
    ])
    for position in document["positions"]?.array ?? [] {
      table.add([.init(position.text("instrument")), .init(position.amount("quantity"))] + results(position))
    }
    let totals: JSONValue = document["totals"] ?? .null
    if totals.amount("liquidation") != "0" {
      table.add(["liquidation, defaults", "", "", "", "", .init(totals.cents("liquidation"))])
    }
    table.add([.init("total", .bold), ""] + results(totals))
    var text: String = table.render(style: style) + "\n" + reconciliation(document).render(style: style)
    if let coverage = document["coverage"], coverage["complete"] == false {
      text +=
        style(.yellow, "incomplete:") + " realised P&L and fees count from height \(coverage.text("fromHeight")), "
        + "\(printable(HumanText.time(coverage.text("fromTime")))); this node lacks earlier blocks\n"
    }
    return text + style(.dim, "at height \(document.text("height")), \(printable(document.text("consistency")))") + "\n"
  }

  private static func results(_ row: JSONValue) -> [TextTable.Cell] {
    let net: String = row.cents("net")
    return ["realised", "unrealised", "fees"].map { TextTable.Cell(row.cents($0)) }
      + [TextTable.Cell(net, net == "0.00" ? nil : net.hasPrefix("-") ? .red : .green)]
  }

  private static func reconciliation(_ document: JSONValue) -> TextTable {
    let parts: JSONValue = document["reconciliation"] ?? .null
    let flows: [(key: String, title: String)] = [
      ("deposits", "deposits less withdrawals"), ("transfers", "transfers"),
      ("collateral", "default fund and bond"),
    ]
    var table: TextTable = TextTable([.init("EQUITY"), .init("USD", .money)])
    table.add(["opening balance", .init(parts.cents("opening"))])
    for flow in flows where parts.amount(flow.key) != "0" {
      table.add([.init(flow.title), .init(parts.cents(flow.key))])
    }
    table.add(["net P&L", .init(document["totals"]?.cents("net") ?? "")])
    table.add([.init("equity", .bold), .init(parts.cents("equity"), .bold)])
    return table
  }
}
