// `novation pnl`: an account's realised and unrealised profit and loss.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

struct ProfitCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "pnl", abstract: "Show realised and unrealised P&L by position, with totals.",
    discussion: """
      Amounts are in USD, at average cost and at the mark price. Net is realised plus unrealised plus a \
      perpetual's funding, less fees. Funding is positive if it was received, and counts as soon as it accrues. The \
      total also includes fees for sealed orders and position transfers, and the result of liquidations and defaults. \
      The screen rounds to cents; --json is exact, and adds average and mark prices.

      With --from or --to, the figures are those of that period, and unrealised is its change. Both are dates or whole \
      minutes, in UTC and in market time. For one day, give its date twice. Without --to, the period ends now.
      """)

  @OptionGroup var options: HistoryOptions
  @Option(help: "Start of a period: a date or a whole minute.") var from: DateArgument?
  @Option(help: "End of the period: a whole minute, or the last date that it includes.") var to: DateArgument?
  @Flag(help: "Leave out closed positions. The totals still include them.") var open: Bool = false
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func validate() throws { try ProfitRequest.validate(from: from?.value, to: to?.value) }

  func run() async throws {
    let request = ProfitRequest(account: try options.accountID().hex, from: from?.value, to: to?.value)
    let first = try await request.read(from: options.socket.api, timeout: timeout.timeout.duration)
    var positions = first.positions.filter { !open || HumanText.decimal($0.quantity) != "0" }
    let listed = Set(positions.map(\.instrument))
    var next = first.next
    while !open, let cursor = next {
      let rest = request.path.with("cursor", cursor)
      let page = try await options.read(ProfitDocument.self, at: rest, timeout: timeout.timeout.duration)
      // A position may have closed since the first page.
      positions += page.positions.filter { !listed.contains($0.instrument) }
      next = page.next
    }
    let report = ProfitReport(
      account: first.account, positions: positions, totals: first.totals, reconciliation: first.reconciliation,
      period: first.period, coverage: first.coverage, height: first.height, stateRoot: first.stateRoot,
      consistency: first.consistency)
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
  let period: ProfitDocument.Period?
  let coverage: CoverageDocument
  let height: UInt64
  let stateRoot: String
  let consistency: String

  func render(_ style: Style) -> String {
    var text = heading(style) + results.render(style: style) + "\n" + equity.render(style: style)
    if !coverage.complete {
      text +=
        style(.yellow, "incomplete:")
        + " realised P&L and fees count from \(coverage.start); this node lacks earlier blocks\n"
    }
    return text + style(.dim, "at height \(height), \(printable(consistency))") + "\n"
  }

  private func heading(_ style: Style) -> String {
    guard let period else { return "" }
    let (start, end) = (HumanText.time(period.opening.time), HumanText.time(period.closing.time))
    return style(.bold, printable("P&L from \(start) to \(end)")) + "\n"
      + style(.dim, "Quantities are those at the end, and unrealised is the change in the period.") + "\n"
  }

  private var results: TextTable {
    var columns: [TextTable.Column] = [
      .init("INSTRUMENT", priority: .high), .init("QUANTITY", .decimal), .init("REALISED", .money),
      .init("UNREALISED", .money),
    ]
    if showsFunding { columns.append(.init("FUNDING", .money)) }
    columns += [.init("FEES", .money), .init("NET", .money, priority: .high)]
    var table = TextTable(columns)
    for row in positions {
      table.add(
        [.init(row.instrument), .init(decimal: row.quantity)]
          + cells([row.realised, row.unrealised], funding: row.funding, fees: row.fees, net: row.net))
    }
    if HumanText.decimal(totals.liquidation) != "0" {
      let blanks = [TextTable.Cell](repeating: "", count: columns.count - 2)
      table.add(["liquidation, defaults"] + blanks + [.init(HumanText.cents(totals.liquidation))])
    }
    let sums = cells([totals.realised, totals.unrealised], funding: totals.funding, fees: totals.fees, net: totals.net)
    table.add([.init("total", .bold), ""] + sums)
    return table
  }

  /// With --open, the total can have the funding of a perpetual that has no row.
  private var showsFunding: Bool {
    positions.contains { $0.funding != nil } || HumanText.decimal(totals.funding ?? "0") != "0"
  }

  private func cells(_ gains: [String], funding: String?, fees: String, net: String) -> [TextTable.Cell] {
    var cells = gains.map { TextTable.Cell(HumanText.cents($0)) }
    if showsFunding { cells.append(TextTable.Cell(funding.map { HumanText.cents($0) } ?? "")) }
    cells.append(TextTable.Cell(HumanText.cents(fees)))
    let net = HumanText.cents(net)
    return cells + [TextTable.Cell(net, net == "0.00" ? nil : net.hasPrefix("-") ? .red : .green)]
  }

  private var equity: TextTable {
    let flows = [
      ("deposits less withdrawals", reconciliation.deposits), ("transfers", reconciliation.transfers),
      ("default fund and bond", reconciliation.collateral),
    ]
    var table = TextTable([.init("EQUITY"), .init("USD", .money)])
    table.add([period == nil ? "opening balance" : "opening equity", .init(HumanText.cents(reconciliation.opening))])
    for (title, amount) in flows where HumanText.decimal(amount) != "0" {
      table.add([.init(title), .init(HumanText.cents(amount))])
    }
    table.add(["net P&L", .init(HumanText.cents(totals.net))])
    table.add([
      .init(period == nil ? "equity" : "closing equity", .bold), .init(HumanText.cents(reconciliation.equity), .bold),
    ])
    return table
  }
}
