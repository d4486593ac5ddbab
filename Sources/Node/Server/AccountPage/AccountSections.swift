// The sections of the account page that show the account. They read only its document, so they say what the API says.

import APIModel
import Platform

struct AccountSections {
  private let risk: AccountRiskDocument
  private let expiry: ExpirySections?

  init(_ risk: AccountRiskDocument) {
    self.risk = risk
    expiry = ExpirySections(of: risk)
  }

  var warnings: [String] {
    let lowest = risk.levels.last { $0.isBreached }
    let breach = lowest.map { "Equity is below the \($0.level.title.lowercased()). \($0.level.consequence)" }
    let notice = risk.margin.announcedMaintenance.flatMap { amount in
      risk.margin.noticeEnd.map {
        "From \(HumanText.time($0)), the maintenance margin is \(PageNumber.usd(amount)) at present prices."
      }
    }
    let stale = risk.underlyings.filter(\.isPriceStale).map {
      "The prices of \($0.symbol) are missing, old or in doubt, so the figures that depend on them may be wrong."
    }
    return [breach, expiry?.warning, notice].compactMap(\.self) + stale
  }

  var html: String {
    tiles + HTML.section("levels", "Margin", levels) + (expiry?.html ?? "")
      + "<div id=underlyings>\(risk.underlyings.map { UnderlyingSections($0, of: risk).html }.joined())</div>"
      + HTML.section("positions", "Positions", positions)
      + "<div class=two>\(HTML.section("orders", "Open orders", orders))\(HTML.section("stops", "Stops", stops))</div>"
  }

  private var tiles: String {
    let isCollateralised = risk.value != risk.margin.equity
    let equityNote = isCollateralised ? "value \(PageNumber.usd(risk.value))" : "cash \(PageNumber.usd(risk.cash))"
    let since = risk.profit?.since.map { "since \($0.prefix(10))" } ?? "since the account opened"
    let liquidation = PageNumber.gain(risk.profit?.liquidation ?? "0")
    let netNote = liquidation == "0.00" ? since : "\(since), with \(liquidation) from liquidations"
    let noHistory = "this node's history is off or behind"
    let tiles: [HTML.Tile] = [
      .init("Equity", PageNumber.usd(risk.margin.equity), equityNote),
      .init("Withdrawable", risk.margin.withdrawable.map(PageNumber.usd) ?? "-", "USD"),
      .init("Unrealised P&L", PageNumber.gain(risk.unrealised), "at the marks"),
      .init(
        "Realised P&L", risk.profit.map { PageNumber.gain($0.realised) } ?? "-",
        risk.profit.map { "before fees of \(PageNumber.usd($0.fees))" } ?? noHistory),
      .init("Net P&L", risk.profit.map { PageNumber.gain($0.net) } ?? "-", risk.profit == nil ? noHistory : netNote),
    ]
    return HTML.tiles(tiles)
  }

  private var levels: String {
    let rows = risk.levels.map { $0.cells + [HTML.Cell($0.level.consequence, "quiet")] }
    let addOn = PageNumber.usd(risk.margin.outageAddOn)
    let addOnNote = addOn == "0.00" ? "" : " New risk and withdrawals must also leave an outage add-on of \(addOn)."
    return HTML.table(
      AccountRiskDocument.Level.columns + [.init(title: "Below it")], rows,
      caption: "In USD. Open orders count in the initial margin." + addOnNote)
  }

  private var positions: String {
    guard !risk.positions.isEmpty else { return HTML.nothing("No positions.") }
    let rows = risk.positions.map { position -> [HTML.Cell] in
      let figures: [HTML.Cell] = [
        .init(position.instrument), .init(HumanText.decimal(position.quantity)),
        .init(PageNumber.price(position.averagePrice)), .init(position.markPrice.map(PageNumber.price) ?? "-"),
        position.unrealised.map(PageNumber.gainCell) ?? .init("-"),
      ]
      guard let greeks = position.greeks else { return figures + Array(repeating: HTML.Cell("-"), count: 4) }
      return figures
        + PageNumber.greeks(
          delta: greeks.delta, gamma: greeks.gamma, vega: greeks.vegaPerPoint, theta: greeks.thetaPerDay)
    }
    let titles = [
      "Contracts", risk.holdsPerpetual ? "Break-even" : "Average", "Mark", "Unrealised", "Delta", "Gamma", "Vega",
      "Theta",
    ]
    return HTML.table(
      [.init(title: "Instrument")] + titles.map(HTML.Column.number), rows,
      caption: "\(Self.count(rows.count, "position")). The Greeks are those of the whole position." + funding)
  }

  /// Sentences for the caption of the positions. Empty without a perpetual.
  private var funding: String {
    guard risk.holdsPerpetual else { return "" }
    let rates = risk.positions.compactMap { position in
      position.fundingRate.map { " The funding of \(position.instrument) is \(FundingText.describe($0))." }
    }
    return " A perpetual's break-even price and P&L include its funding so far." + rates.joined()
  }

  private var orders: String {
    guard !risk.orders.isEmpty else { return HTML.nothing("No open orders.") }
    let rows = risk.orders.map { order -> [HTML.Cell] in
      [
        .init(order.instrument), Self.side(order.side), .init(HumanText.decimal(order.remaining)),
        .init(PageNumber.price(order.price)), .init(order.id, "quiet"),
      ]
    }
    return HTML.table(
      [.init(title: "Instrument"), .init(title: "Side"), .number("Remaining"), .number("Price"), .number("ID")], rows,
      caption: Self.caption(shown: rows.count, of: risk.orderCount, "order"))
  }

  private var stops: String {
    guard !risk.triggers.isEmpty else { return HTML.nothing("No stops or take-profits.") }
    let isAnyWaiting = risk.triggers.contains { Double($0.quantity) == 0 }
    let rows = risk.triggers.map { trigger -> [HTML.Cell] in
      let condition = "\(trigger.source) \(trigger.when == "atOrAbove" ? "≥" : "≤") \(PageNumber.price(trigger.level))"
      return [
        .init(trigger.instrument), Self.side(trigger.side), .init(HumanText.decimal(trigger.quantity)),
        .init(trigger.market == true ? "market" : PageNumber.price(trigger.price)),
        trigger.firedAt == nil ? .init(condition) : .init("fired, and trying", "warn"),
      ]
    }
    return HTML.table(
      [.init(title: "Instrument"), .init(title: "Side"), .number("Contracts"), .number("Price"), .number("Trigger")],
      rows,
      caption: Self.caption(shown: rows.count, of: risk.triggerCount, "stop")
        + (isAnyWaiting ? " An exit has 0 contracts until its entry fills." : ""))
  }

  private static func side(_ side: String) -> HTML.Cell { HTML.Cell(side, side == "buy" ? "good" : "bad") }

  private static func caption(shown: Int, of total: Int, _ noun: String) -> String {
    (shown < total ? "The oldest \(shown) of " : "") + count(total, noun) + "."
  }

  private static func count(_ number: Int, _ noun: String) -> String {
    "\(HumanText.count(Int64(number))) \(noun)\(number == 1 ? "" : "s")"
  }
}

extension AccountRiskDocument.Level {
  /// The headings of `cells`.
  static var columns: [HTML.Column] { [.init(title: "Level"), .number("Required"), .number("Equity above it")] }

  var isBreached: Bool { buffer.hasPrefix("-") }

  var cells: [HTML.Cell] {
    [.init(level.title), .init(PageNumber.usd(amount)), .init(PageNumber.usd(buffer), isBreached ? "bad" : "")]
  }
}

extension AccountRiskDocument.LevelName {
  var title: String {
    switch self {
    case .initial: "Initial margin"
    case .maintenance: "Maintenance margin"
    case .stop: "Stop level"
    }
  }

  /// What happens while equity is below the level.
  fileprivate var consequence: String {
    switch self {
    case .initial: "The account can neither add risk nor withdraw."
    case .maintenance: "The account gets a margin call, and liquidation follows."
    case .stop: "The house closes positions at once."
    }
  }
}
