// The two lists of the live account screen: positions, and stops with open orders.

import APIModel
import Platform

enum RiskLists {
  private typealias Cell = TextTable.Cell

  /// At most `limit` positions, the largest first. Size is measured at the index, so the rows seldom change places.
  static func positions(_ risk: AccountRiskDocument, limit: Int, _ style: Style) -> CompactTable {
    let sizes = risk.positions.map { (position: AccountRiskDocument.Position) -> Double in
      let index = risk.underlyings.first { position.instrument.hasPrefix($0.symbol + "-") }?.index
      let size = (Double(position.quantity) ?? 0) * (Double(index ?? "") ?? 1)
      return size.isFinite ? size.magnitude : 0
    }
    let shown = sizes.indices.sorted { sizes[$0] > sizes[$1] }.prefix(limit).map { risk.positions[$0] }
    let greeks = shown.map { (position: AccountRiskDocument.Position) -> [Double?] in
      let all = position.greeks
      return [all?.delta, all?.gamma, all?.vegaPerPoint, all?.thetaPerDay].map { Double($0 ?? "") }
    }
    let rows = zip(shown, GreeksView.rounded(greeks)).map { position, greeks -> [Cell] in
      let own = [
        Cell(position.instrument), Cell(decimal: position.quantity), Cell(decimal: position.averagePrice),
        Cell(decimal: position.markPrice ?? "no price"), RiskSummary.gain(position.unrealised),
      ]
      return own + greeks
    }
    let average = risk.holdsPerpetual ? "BREAK-EVEN" : "AVERAGE"
    let columns: [TextTable.Column] = [
      .init("WHOLE POSITION"), .init("QUANTITY", .decimal), .init(average, .money), .init("MARK", .money),
      .init("P&L", .money), .init("DELTA", .decimal), .init("GAMMA", .decimal), .init("VEGA", .decimal),
      .init("THETA", .decimal),
    ]
    return CompactTable(columns, rows, dispensable: [average, "GAMMA", "MARK", "THETA", "VEGA"], style)
  }

  /// At most `limit` rows. Stops come first, because a market maker's quotes would hide them.
  static func orders(_ risk: AccountRiskDocument, limit: Int, _ style: Style) -> CompactTable {
    let stops = risk.triggers.prefix(limit).map { (stop: TriggerDocument) -> [Cell] in
      let level = style.money(HumanText.decimal(stop.level), isExact: true)
      let when = AccountView.condition(of: stop).map { Cell("if \($0) \(level)") } ?? Cell("fired, trying", .yellow)
      return [
        Cell("stop", .cyan), Cell(stop.instrument), Cell(side: stop.side), Cell(decimal: stop.quantity),
        AccountView.price(of: stop), when, Cell(stop.id),
      ]
    }
    let orders = risk.orders.prefix(limit - stops.count).map { (order: OrderDocument) -> [Cell] in
      [
        Cell("order"), Cell(order.instrument), Cell(side: order.side), Cell(decimal: order.remaining),
        Cell(decimal: order.price), Cell(AccountView.end(of: order)), Cell(order.id),
      ]
    }
    let columns: [TextTable.Column] = [
      .init("OPEN"), .init("INSTRUMENT"), .init("SIDE"), .init("SIZE", .decimal), .init("PRICE", .exactMoney),
      .init("WHEN"), .init("ID", .right),
    ]
    return CompactTable(columns, stops + orders, dispensable: ["ID"], style)
  }
}
