// `novation pnl`: an account's realised and unrealised profit and loss.

import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives
import Server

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
    let first = try await options.read(ProfitDocument.self, at: path, timeout: timeout.timeout.duration)
    var positions = first.positions.filter { !open || HumanText.decimal($0.quantity) != "0" }
    let listed = Set(positions.map(\.instrument))
    var next = first.next
    while !open, let cursor = next {
      let rest = path.with("cursor", cursor)
      let page = try await options.read(ProfitDocument.self, at: rest, timeout: timeout.timeout.duration)
      // A position may have closed since the first page.
      positions += page.positions.filter { !listed.contains($0.instrument) }
      next = page.next
    }
    let report = ProfitReport(
      account: first.account, positions: positions, totals: first.totals, reconciliation: first.reconciliation,
      coverage: first.coverage, height: first.height, stateRoot: first.stateRoot, consistency: first.consistency)
    guard !json.json else { return Terminal.output.line(JSONText.render(report)) }
    Terminal.output.show(report.render(Terminal.output.style))
  }
}

/// The first page of a `ProfitDocument`, with the positions of all pages.
private struct ProfitReport: Encodable {
  let account: String
  let positions: [ProfitDocument.Position]
  let totals: ProfitDocument.Totals
  let reconciliation: ProfitDocument.Reconciliation
  let coverage: CoverageDocument
  let height: UInt64
  let stateRoot: String
  let consistency: String

  func render(_ style: Style) -> String {
    var text = results.render(style: style) + "\n" + equity.render(style: style)
    if !coverage.complete {
      text +=
        style(.yellow, "incomplete:")
        + " realised P&L and fees count from \(coverage.start); this node lacks earlier blocks\n"
    }
    return text + style(.dim, "at height \(height), \(printable(consistency))") + "\n"
  }

  private var results: TextTable {
    var table = TextTable([
      .init("INSTRUMENT", priority: .high), .init("QUANTITY", .decimal), .init("REALISED", .money),
      .init("UNREALISED", .money), .init("FEES", .money), .init("NET", .money, priority: .high),
    ])
    for row in positions {
      table.add(
        [.init(row.instrument), .init(decimal: row.quantity)]
          + Self.cells([row.realised, row.unrealised, row.fees], net: row.net))
    }
    if HumanText.decimal(totals.liquidation) != "0" {
      table.add(["liquidation, defaults", "", "", "", "", .init(HumanText.cents(totals.liquidation))])
    }
    table.add(
      [.init("total", .bold), ""] + Self.cells([totals.realised, totals.unrealised, totals.fees], net: totals.net))
    return table
  }

  private static func cells(_ parts: [String], net: String) -> [TextTable.Cell] {
    let net = HumanText.cents(net)
    return parts.map { TextTable.Cell(HumanText.cents($0)) }
      + [TextTable.Cell(net, net == "0.00" ? nil : net.hasPrefix("-") ? .red : .green)]
  }

  private var equity: TextTable {
    let flows = [
      ("deposits less withdrawals", reconciliation.deposits), ("transfers", reconciliation.transfers),
      ("default fund and bond", reconciliation.collateral),
    ]
    var table = TextTable([.init("EQUITY"), .init("USD", .money)])
    table.add(["opening balance", .init(HumanText.cents(reconciliation.opening))])
    for (title, amount) in flows where HumanText.decimal(amount) != "0" {
      table.add([.init(title), .init(HumanText.cents(amount))])
    }
    table.add(["net P&L", .init(HumanText.cents(totals.net))])
    table.add([.init("equity", .bold), .init(HumanText.cents(reconciliation.equity), .bold)])
    return table
  }
}
