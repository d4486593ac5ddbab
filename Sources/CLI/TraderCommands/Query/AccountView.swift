// An account and its parts, as `novation query account` prints them once.

import APIModel
import Clearing
import CommandKit
import Platform
import Primitives

enum AccountView {
  private typealias Cell = TextTable.Cell

  static func render(_ account: AccountDocument, address: String, _ style: Style) -> String {
    var text = facts(account, address: address, style).render(style: style)
    if !account.positions.isEmpty { text += "\n" + positions(account.positions, style) }
    text += LimitsView.gaps(account.margin, onlyPressing: true, style)
    if !account.orders.isEmpty { text += "\n" + orders(account.orders, style) }
    if !account.triggers.isEmpty { text += "\n" + triggers(account.triggers, style) }
    if !account.delegations.isEmpty { text += "\n" + delegations(account.delegations, style) }
    if !account.acceptances.isEmpty { text += "\n" + acceptances(account.acceptances, style) }
    if !account.protections.isEmpty { text += "\n" + protections(account.protections, style) }
    return text
  }

  private static func facts(_ account: AccountDocument, address: String, _ style: Style) -> Facts {
    var facts = Facts(showsCents: true)
    facts.add("account", Cell(account.account))
    facts.add("address", Cell(address))
    if let owner = account.owner { facts.add("sub-account", Cell("\(text(account.subAccount)) of \(owner)")) }
    if !account.subAccounts.isEmpty {
      facts.add("sub-accounts", Cell(account.subAccounts.map { String($0.number) }.joined(separator: " ")))
    }
    for (currency, amount) in account.balances.sorted(by: { $0.key < $1.key }) {
      facts.add("balance", Cell("\(HumanText.decimal(amount)) \(currency)"))
    }
    add(account.margin, to: &facts, style)
    let fees = account.fees
    facts.add("fees", Cell("tier \(fees.tier): taker \(fees.takerPpm), maker \(fees.makerPpm) ppm of the index"))
    // Nothing is counted where the market has no tiers.
    let turnover = HumanText.decimal(fees.turnover)
    if turnover != "0" { facts.add("fee-tier turnover", money: turnover) }
    let leases = account.leases ?? []
    for lease in leases.isEmpty ? [account.lease].compactMap(\.self) : leases {
      let key = lease.key.map { ", for \($0 == account.owner ?? account.account ? "the owner's key" : "key \($0)")" }
      facts.add("dead man's switch", Cell("\(lease.span), until \(HumanText.time(lease.until))\(key ?? "")"))
    }
    if let solvency = account.proof?.solvency {
      facts.add("total liabilities", money: HumanText.decimal(solvency.owed))
      facts.add("total assets", money: HumanText.decimal(solvency.held))
    }
    return facts
  }

  private static func add(_ margin: MarginDocument, to facts: inout Facts, _ style: Style) {
    facts.add("margin mode", Cell(margin.mode))
    facts.add("equity", money: HumanText.decimal(margin.equity))
    facts.add("initial", money: HumanText.decimal(margin.initial))
    facts.add("maintenance", money: HumanText.decimal(margin.maintenance))
    facts.add("stop level", money: MarginReport.stopLevel(margin))
    facts.add("excess", money: HumanText.decimal(margin.excess), colour: margin.excess.hasPrefix("-") ? .red : nil)
    OutageAddOnView.add(margin, to: &facts)
    LimitsView.add(margin, to: &facts)
    facts.add("margin notice", MarginReport.notice(margin, style))
  }

  /// What quotes have traded of each limit, and whether they are refused.
  private static func protections(_ protections: [ProtectionDocument], _ style: Style) -> String {
    var table = TextTable([
      .init("MM PROTECTION"), .init("WINDOW"), .init("TRADED"), .init("NET DELTA"), .init("NET VEGA"), .init("FILLS"),
      .init("STATE", priority: .high),
    ])
    func usage(_ used: String, of limit: String?) -> Cell {
      Cell(used + (limit.map { " of \(HumanText.decimal($0))" } ?? ""))
    }
    for protection in protections {
      let used = protection.used
      let end = protection.frozenUntil.map { "until \(HumanText.time($0))" } ?? "until reset"
      table.add([
        Cell(protection.underlying), Cell(protection.window),
        usage(HumanText.decimal(used.quantity), of: protection.quantity),
        usage(HumanText.decimal(used.delta), of: protection.delta),
        usage(style.money(HumanText.decimal(used.vega)), of: protection.vega),
        usage(String(used.trades), of: protection.trades.map { String($0) }),
        protection.isFrozen ? Cell("frozen " + end, .red) : Cell("active", .green),
      ])
    }
    return table.render(style: style)
  }

  private static func acceptances(_ acceptances: [AcceptanceDocument], _ style: Style) -> String {
    var table = TextTable([.init("EXPECTED TRANSFER"), .init("FROM"), .init("CASH", .exactMoney), .init("UNTIL")])
    for acceptance in acceptances {
      let positions = acceptance.positions.map { "\($0.quantity) \($0.instrument)" }
      table.add([
        Cell(positions.joined(separator: ", ")), Cell(acceptance.from), Cell(decimal: acceptance.cash),
        Cell(HumanText.time(acceptance.until)),
      ])
    }
    return table.render(style: style)
  }

  private static func delegations(_ delegations: [DelegationDocument], _ style: Style) -> String {
    var table = TextTable([
      .init("DELEGATED TO"), .init("SCOPE"), .init("UNTIL HEIGHT", .right), .init("UNDERLYINGS"),
      .init("MAX NOTIONAL", .money), .init("EXPIRES"),
    ])
    for delegation in delegations {
      let traded = delegation.underlyings.joined(separator: ", ")
      table.add([
        Cell(delegation.key), Cell(delegation.scope.joined(separator: ", ")),
        Cell(delegation.until == Delegation.anyHeight ? "any" : String(delegation.until)),
        Cell(traded.isEmpty ? "all" : traded), Cell(decimal: delegation.orderNotional),
        Cell(HumanText.time(delegation.expiresAt ?? "")),
      ])
    }
    return table.render(style: style)
  }

  static func positions(_ positions: [PositionDocument], _ style: Style) -> String {
    guard !positions.isEmpty else { return "no positions\n" }
    // A perpetual's average price includes its funding.
    let average = positions.contains { InstrumentName.isPerpetual($0.instrument) } ? "BREAK-EVEN" : "AVERAGE PRICE"
    var table = TextTable([
      .init("POSITION"), .init("QUANTITY", .decimal), .init(average, .money), .init("MARK", .money),
      .init("UNREALISED P&L", .money),
    ])
    for position in positions {
      table.add([
        Cell(position.instrument), Cell(decimal: position.quantity), Cell(decimal: position.averagePrice),
        Cell(decimal: position.markPrice), gain(position),
      ])
    }
    return table.render(style: style)
  }

  /// What closing the position at the mark would bring beyond what it was opened for, fees aside.
  private static func gain(_ position: PositionDocument) -> Cell {
    guard let average = Decimal.parse(position.averagePrice, scale: Decimal.moneyScale),
      let mark = Decimal.parse(position.markPrice, scale: Decimal.moneyScale),
      let lots = Decimal.parse(position.quantity, scale: Decimal.quantityScale)
    else { return "" }
    let gain = Int64(clamping: (Int128(mark) - Int128(average)) * Int128(lots) / 1000)
    return Cell(decimal: Decimal.format(gain, scale: Decimal.moneyScale), gain < 0 ? .red : gain > 0 ? .green : nil)
  }

  static func orders(_ orders: [OrderDocument], _ style: Style) -> String {
    guard !orders.isEmpty else { return "no open orders\n" }
    // Few orders have these, so their columns appear only when they are needed.
    let hasIcebergs = orders.contains { $0.shown != nil }
    let hasVolatilities = orders.contains { $0.volatility != nil }
    var columns: [TextTable.Column] = [
      .init("ORDER"), .init("INSTRUMENT"), .init("SIDE"), .init("PRICE", .exactMoney), .init("REMAINING", .decimal),
      .init("FILLED", .decimal), .init("UNTIL"), .init("ONLY", priority: .low), .init("CLIENT ID", priority: .low),
      .init("LABEL", priority: .low),
    ]
    if hasIcebergs { columns.append(.init("DISPLAYED", .decimal, priority: .low)) }
    if hasVolatilities { columns.append(.init("VOLATILITY", .decimal, priority: .low)) }
    var table = TextTable(columns)
    for order in orders {
      var cells = [
        Cell(order.id), Cell(order.instrument), Cell(side: order.side), Cell(decimal: order.price),
        Cell(decimal: order.remaining), Cell(decimal: order.totalFilled ?? order.filled), Cell(end(of: order)),
        Cell(restrictions(of: order)), Cell(order.clientId ?? ""), Cell(text(order.label)),
      ]
      if hasIcebergs { cells.append(Cell(decimal: order.shown)) }
      if hasVolatilities { cells.append(Cell(decimal: order.volatility)) }
      table.add(cells)
    }
    return table.render(style: style)
  }

  /// A time, a height, or else the time in force.
  static func end(of order: OrderDocument) -> String {
    order.goodTill.map(HumanText.time) ?? order.untilHeight.map { "height \($0)" } ?? order.timeInForce
  }

  private static func restrictions(of order: OrderDocument) -> String {
    ((order.reduceOnly ? ["reduce"] : []) + (order.postOnly ? ["post"] : [])).joined(separator: ", ")
  }

  static func triggers(_ triggers: [TriggerDocument], _ style: Style) -> String {
    var table = TextTable([
      .init("TRIGGER"), .init("INSTRUMENT"), .init("WHEN"), .init("LEVEL", .exactMoney), .init("SIDE"),
      .init("PRICE", .exactMoney), .init("QUANTITY", .decimal), .init("LINKED TO"),
    ])
    for trigger in triggers {
      let links = [trigger.parent, trigger.partner].compactMap(\.self).joined(separator: ", ")
      table.add([
        Cell(trigger.id), Cell(trigger.instrument), Cell(condition(of: trigger) ?? "trying"),
        Cell(decimal: trigger.level), Cell(side: trigger.side), price(of: trigger), Cell(decimal: trigger.quantity),
        Cell(links),
      ])
    }
    return table.render(style: style)
  }

  /// Such as "mark >=". Nil for a stop that has fired, and is still trying to fill.
  static func condition(of trigger: TriggerDocument) -> String? {
    trigger.firedAt == nil ? "\(trigger.source) \(trigger.when == "atOrAbove" ? ">=" : "<=")" : nil
  }

  static func price(of trigger: TriggerDocument) -> TextTable.Cell {
    trigger.market == true ? Cell("market") : Cell(decimal: trigger.price)
  }

  private static func text(_ number: (some BinaryInteger)?) -> String { number.map { String($0) } ?? "" }
}
