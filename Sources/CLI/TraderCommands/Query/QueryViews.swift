// Answers of the API as people read them.

import APIModel
import Clearing
import CommandKit
import Platform
import Primitives

enum MarketView {
  static func instruments(_ instruments: [InstrumentDocument], _ style: Style) -> String {
    guard !instruments.isEmpty else { return "no instruments\n" }
    // A list stays at one line for each instrument; a single instrument shows everything.
    let detail: TextTable.Priority = instruments.count > 1 ? .optional : .low
    let columns: [TextTable.Column] = [
      .init("INSTRUMENT"), .init("STATE"), .init("BID", .exactMoney), .init("ASK", .exactMoney),
      .init("MARK", .money), .init("SETTLEMENT PRICE", .exactMoney, priority: .low), .init("OPEN INTEREST", .decimal),
      .init("LAST", .exactMoney, priority: detail), .init("VOLUME", .decimal, priority: detail),
      .init("TICK", .exactMoney, priority: detail), .init("LOT", .decimal, priority: detail),
      .init("INDEX", .money, priority: detail), .init("EXPIRY", priority: detail),
    ]
    var table = TextTable(columns)
    for row in instruments {
      let figures = [
        row.bestBid, row.bestAsk, row.markPrice, row.settlementPrice, row.openInterest, row.lastPrice, row.volume,
        row.tick, row.lot, row.index,
      ]
      let state = TextTable.Cell(row.state, row.state == "open" ? .green : .yellow)
      table.add([.init(row.name), state] + figures.map { .init(decimal: $0) } + [.init(row.expiry ?? "never")])
    }
    return table.render(style: style)
      + instruments.compactMap(\.legs).map { printable("legs: " + text(of: $0)) + "\n" }.joined()
  }

  private static func text(of legs: [ComboLegDocument]) -> String {
    legs.map { "\($0.ratio) \($0.instrument)" }.joined(separator: ", ")
  }

  static func funding(_ funding: FundingRateDocument, _ style: Style) -> String {
    var facts = Facts(showsCents: true)
    facts.add("funding", FundingText.describe(funding.rate))
    facts.add("of it carry", FundingText.describe(funding.carry))
    facts.add("of it premium", FundingText.describe(funding.premium))
    facts.add("a long has paid", money: HumanText.decimal(funding.total))
    facts.add("trading ends", funding.endsAt.map(HumanText.time))
    return facts.render(style: style)
  }

  static func combos(_ document: CombosDocument, _ style: Style) -> String {
    let combos = document.combos
    guard !combos.isEmpty else { return "no combos\n" }
    var table = TextTable([
      .init("COMBO"), .init("LEGS", priority: .low), .init("MARK", .money), .init("BID", .exactMoney),
      .init("ASK", .exactMoney),
      .init("IMPLIED BID", .exactMoney), .init("IMPLIED ASK", .exactMoney),
    ])
    for combo in combos {
      let prices = [combo.markPrice, combo.bestBid, combo.bestAsk, combo.impliedBid, combo.impliedAsk]
      table.add([.init(combo.name), .init(text(of: combo.legs))] + prices.map { .init(decimal: $0) })
    }
    return table.render(style: style)
  }

  static func trades(_ trades: [TradeDocument], _ style: Style) -> String {
    guard !trades.isEmpty else { return "no trades\n" }
    let hasLegs = trades.contains { $0.combo != nil }
    var table = TextTable(
      [
        .init("TIME"), .init("TAKER"), .init("PRICE", .exactMoney), .init("QUANTITY", .decimal),
        .init("HEIGHT", .right),
      ] + (hasLegs ? [.init("LEG OF")] : []))
    for trade in trades {
      table.add(
        [
          .init(HumanText.time(trade.time)), .init(side: trade.takerSide), .init(decimal: trade.price),
          .init(decimal: trade.quantity), .init(number: trade.height),
        ] + (hasLegs ? [.init(trade.combo ?? "")] : []))
    }
    return table.render(style: style)
  }

  static func liquidations(_ document: LiquidationsDocument, _ style: Style) -> String {
    var facts = Facts(showsCents: true)
    let funds = document.funds
    func against(_ required: String) -> String { " of \(style.money(HumanText.decimal(required))) required" }
    facts.add("insurance fund", money: HumanText.decimal(funds.insurance))
    facts.add("house capital", money: HumanText.decimal(funds.houseCapital) + against(funds.houseRequired))
    facts.add("default fund", money: HumanText.decimal(funds.defaultFund) + against(funds.required))
    facts.add("claims", money: HumanText.decimal(funds.claims))
    facts.add("earned fees", money: HumanText.decimal(funds.earnedFees))
    let limits = funds.backstops.reduce(Amount(0)) { $0.saturatingAdding((try? TypedDecimal.money($1.amount)) ?? 0) }
    let providers = "\(funds.backstops.count), with limits of \(style.money(HumanText.decimal(money(limits))))"
    facts.add("backstop providers", funds.backstops.isEmpty ? "none" : providers)
    let entries = document.liquidations
    guard !entries.isEmpty else { return facts.render(style: style) + "No accounts are in liquidation.\n" }
    var table = TextTable([
      .init("ACCOUNT"), .init("STAGE"), .init("EQUITY", .money), .init("MAINTENANCE", .money),
      .init("REWARD", .money),
    ])
    for entry in entries {
      table.add([
        .init(entry.account), .init(entry.stage), .init(decimal: entry.equity), .init(decimal: entry.maintenance),
        .init(decimal: entry.reward),
      ])
    }
    return facts.render(style: style) + table.render(style: style)
  }

  static func oracle(_ oracle: OracleDocument, _ style: Style) -> String {
    var text = ""
    for underlying in oracle.underlyings {
      let index = printable(style.money(HumanText.decimal(underlying.index)))
      let time = printable(HumanText.time(underlying.time))
      let confidence = printable(style.money(HumanText.decimal(underlying.confidence)))
      let next = underlying.nextPriceRange == underlying.priceRange ? "" : ", next \(underlying.nextPriceRange)"
      text += style(.bold, printable(underlying.name)) + "  \(index)"
      text += style(.dim, "  round \(underlying.round)  \(time)") + "\n"
      text += style(.dim, "confidence \(confidence)  range \(printable(underlying.priceRange + next))") + "\n"
      text += expiries(underlying.expiries, style) + "\n"
    }
    return text.isEmpty ? "No prices yet.\n" : text
  }

  private static func expiries(_ expiries: [OracleDocument.Expiry], _ style: Style) -> String {
    guard !expiries.isEmpty else { return "" }
    var table = TextTable([
      .init("EXPIRY"), .init("FORWARD", .money), .init("ATM VOLATILITY", .decimal), .init("CONFIDENCE", .money),
      .init("SURFACE"),
    ])
    for expiry in expiries {
      let middle = expiry.volatilities.dropFirst(expiry.volatilities.count / 2).first
      table.add([
        .init(expiry.expiry), .init(decimal: expiry.forward), .init(decimal: middle),
        .init(decimal: expiry.confidence), .init(surface(of: expiry)),
      ])
    }
    let notes = expiries.compactMap { carryNote(origin: $0.origin, observedAt: $0.observedAt) }
      .reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
    let trailing = expiries.compactMap { trailingNote($0, style) }
    return table.render(style: style) + (notes + trailing).map { style(.yellow, $0) + "\n" }.joined()
  }

  /// What the validators report for an expiry whose marks use another forward (BASIS-1). Nil for any other.
  private static func trailingNote(_ expiry: OracleDocument.Expiry, _ style: Style) -> String? {
    guard let reported = expiry.reportedForward else { return nil }
    let time = HumanText.time(expiry.expiry)
    return printable("the forward of \(time) trails the reported \(style.money(HumanText.decimal(reported)))")
  }

  private static func surface(of expiry: OracleDocument.Expiry) -> String {
    if SurfaceOrigin(rawValue: expiry.origin)?.isCarried == true { return expiry.origin }
    guard let fault = expiry.surface?.fault else { return "interpolated" }
    return fault == "none" ? "fitted" : "degraded: \(fault)"
  }

  /// When an expiry's carried or overdue surface was last observed. Nil for any other.
  static func carryNote(origin: String, observedAt: String) -> String? {
    guard SurfaceOrigin(rawValue: origin)?.isCarried == true else { return nil }
    return "\(origin) surface, last observed \(printable(HumanText.time(observedAt)))"
  }
}

enum ChainView {
  static func block(_ block: BlockDocument, _ style: Style) -> String {
    var facts = Facts()
    facts.add("height", String(block.height))
    facts.add("hash", block.hash)
    facts.add("parent", block.parent)
    facts.add("state root", block.stateRoot)
    facts.add("time", block.timestamp)
    facts.add("view", String(block.view))
    facts.add("leader", String(block.leader))
    facts.add("leader by", block.leaderBy.rawValue)
    facts.add("transactions", String(block.transactions.count))
    return facts.render(style: style) + block.transactions.map { "  \(printable($0))\n" }.joined()
  }

  static func certificate(_ certificate: CertificateDocument, _ style: Style) -> String {
    var facts = Facts()
    facts.add("height", String(certificate.height))
    facts.add("state root", certificate.stateRoot)
    facts.add("header hash", certificate.headerHash)
    facts.add("chain", certificate.chainId)
    facts.add("group key", certificate.groupKey)
    facts.add("signature", certificate.signature)
    facts.add("message", certificate.message)
    guard !certificate.votes.isEmpty else { return facts.render(style: style) }
    var table = TextTable([.init("VALIDATOR", .right), .init("KEY"), .init("SIGNATURE")])
    for vote in certificate.votes {
      table.add([.init(number: vote.validator), .init(vote.publicKey), .init(HumanText.short(vote.signature))])
    }
    return facts.render(style: style) + "\n" + table.render(style: style)
  }
}

extension Facts {
  /// Says that the answer has a proof, if it has.
  mutating func add(_ proof: ProofDocument?) {
    add("proof", proof.map { "certificate of height \($0.certificate.height); --json prints it" })
  }
}
