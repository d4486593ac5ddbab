// `novation export statement --summary`: an account at both ends of a period, and what lies between its two equities.

import APIModel
import ArgumentParser
import CommandKit
import Exports
import Platform
import Primitives

struct StatementSummary {
  private struct Row {
    let balance: ProfitDocument.Balance
    let type: String
    let amount: String
    var instrument: String?
    var holding: ProfitDocument.Holding?
  }

  private static var columns: [ExportColumn<Row>] {
    [
      .number("height") { $0.balance.height }, .text("time") { $0.balance.time }, .text("type") { $0.type },
      .text("instrument") { $0.instrument }, .text("quantity") { $0.holding?.quantity },
      .text("markPrice") { $0.holding?.markPrice }, .text("amount") { $0.amount },
    ]
  }

  private let options: ExportOptions
  private let from: TypedTime
  private let to: TypedTime?

  /// Throws unless the options name a period.
  init(_ options: ExportOptions) throws {
    guard let from = try Self.time(options.from) else { throw ValidationError("--summary needs --from.") }
    self.options = options
    self.from = from
    to = try Self.time(options.to)
    try ProfitRequest.validate(from: from, to: to)
  }

  func export() async throws {
    let request = ProfitRequest(account: try options.accountID ?? "", from: from, to: to)
    let profit = try await request.read(from: options.socket.api, timeout: options.timeout.timeout.duration)
    let sheet = ExportSheet("statement", Self.columns, isJSON: options.json.json)
    sheet.add(Self.rows(of: profit))
    sheet.end()
  }

  private static func time(_ bound: ExportBound?) throws -> TypedTime? {
    switch bound {
    case .time(let time): time
    case .height: throw ValidationError("With --summary, --from and --to are dates or whole minutes, not heights.")
    case nil: nil
    }
  }

  /// The amounts between `openingEquity` and the closing rows lead from one equity to the other.
  private static func rows(of profit: ProfitDocument) -> [Row] {
    guard let period = profit.period else { return [] }
    let (flows, totals) = (profit.reconciliation, profit.totals)
    let changes = [
      ("deposits", flows.deposits), ("transfers", flows.transfers), ("collateral", flows.collateral),
      ("realised", totals.realised), ("unrealisedChange", totals.unrealised), ("funding", totals.funding ?? money(0)),
      ("fees", negated(totals.fees)),
      ("liquidation", totals.liquidation),
    ]
    return rows(named: "opening", period.opening, profit.positions, \.opening)
      + changes.map { Row(balance: period.closing, type: $0, amount: $1) }
      + rows(named: "closing", period.closing, profit.positions, \.closing)
  }

  /// The amounts of the positions and the cash add up to the equity.
  private static func rows(
    named end: String, _ balance: ProfitDocument.Balance, _ positions: [ProfitDocument.Position],
    _ holding: (ProfitDocument.Position) -> ProfitDocument.Holding?
  ) -> [Row] {
    var rows: [Row] = []
    for position in positions {
      guard let held = holding(position), HumanText.decimal(held.quantity) != "0" else { continue }
      rows.append(
        Row(
          balance: balance, type: end + "Position", amount: held.value, instrument: position.instrument, holding: held))
    }
    rows.append(Row(balance: balance, type: end + "Cash", amount: balance.cash))
    rows.append(Row(balance: balance, type: end + "Equity", amount: balance.equity))
    return rows
  }

  private static func negated(_ amount: String) -> String {
    Decimal.parse(amount, scale: Decimal.moneyScale).map { money(0 &- $0) } ?? amount
  }
}
