// Answers of the API as people read them.

import Clearing
import CommandKit
import Platform
import Primitives

private func money(_ document: JSONValue, _ key: String) -> TextTable.Cell {
  TextTable.Cell(HumanText.decimal(document.text(key)))
}

private func plain(_ document: JSONValue, _ key: String) -> TextTable.Cell { TextTable.Cell(document.text(key)) }

private func time(_ document: JSONValue, _ key: String) -> TextTable.Cell {
  TextTable.Cell(HumanText.time(document.text(key)))
}

extension TextTable.Cell {
  /// A decimal without its trailing zeros; empty for nil.
  init(decimal: String?, _ colour: Style.Colour? = nil) { self.init(HumanText.decimal(decimal ?? ""), colour) }

  /// Green for "buy" and red for "sell".
  init(side: String) { self.init(side, side == "buy" ? .green : side == "sell" ? .red : nil) }
}

enum MarketView {
  /// Bids left, asks right, best first; by prices, or order by order.
  static func book(_ book: JSONValue, _ style: Style) -> String {
    let bids = book["bids"]?.array ?? []
    let asks = book["asks"]?.array ?? []
    let isByOrder = (bids + asks).first?["order"] != nil
    let columns: [TextTable.Column] = [
      .init("BID QUANTITY", .decimal), .init("BID", .exactMoney), .init("ASK", .exactMoney),
      .init("ASK QUANTITY", .decimal),
    ]
    var table = TextTable(
      isByOrder ? [.init("BID ORDER", .right)] + columns + [.init("ASK ORDER", .right)] : columns)
    for row in 0..<max(bids.count, asks.count) {
      let bid = row < bids.count ? bids[row] : .null
      let ask = row < asks.count ? asks[row] : .null
      let cells = [
        money(bid, "quantity"), TextTable.Cell(HumanText.decimal(bid.text("price")), .green),
        TextTable.Cell(HumanText.decimal(ask.text("price")), .red), money(ask, "quantity"),
      ]
      table.add(isByOrder ? [plain(bid, "order")] + cells + [plain(ask, "order")] : cells)
    }
    let body = bids.isEmpty && asks.isEmpty ? "no orders\n" : table.render(style: style)
    return style(.bold, printable(book.text("instrument"))) + "\n" + body
  }

  static func instruments(_ instruments: [JSONValue], _ style: Style) -> String {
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
    let figures: [String] = [
      "bestBid", "bestAsk", "markPrice", "settlementPrice", "openInterest", "lastPrice", "volume", "tick", "lot",
      "index",
    ]
    for instrument in instruments {
      table.add(
        [plain(instrument, "name"), state(of: instrument)] + figures.map { money(instrument, $0) }
          + [plain(instrument, "expiry")])
    }
    return table.render(style: style)
  }

  private static func state(of instrument: JSONValue) -> TextTable.Cell {
    TextTable.Cell(instrument.text("state"), instrument.text("state") == "open" ? .green : .yellow)
  }

  static func combos(_ document: JSONValue, _ style: Style) -> String {
    let combos = document["combos"]?.array ?? []
    guard !combos.isEmpty else { return "no combos\n" }
    var table = TextTable([
      .init("COMBO"), .init("LEGS", priority: .low), .init("MARK", .money), .init("BID", .exactMoney),
      .init("ASK", .exactMoney),
      .init("IMPLIED BID", .exactMoney), .init("IMPLIED ASK", .exactMoney),
    ])
    for combo in combos {
      let legs = (combo["legs"]?.array ?? []).map { "\($0["ratio"]?.integer ?? 0) \($0.text("instrument"))" }
      table.add([
        plain(combo, "name"), TextTable.Cell(legs.joined(separator: ", ")), money(combo, "markPrice"),
        money(combo, "bestBid"), money(combo, "bestAsk"), money(combo, "impliedBid"), money(combo, "impliedAsk"),
      ])
    }
    return table.render(style: style)
  }

  static func trades(_ document: JSONValue, _ style: Style) -> String {
    let trades = document["trades"]?.array ?? []
    guard !trades.isEmpty else { return "no trades\n" }
    let hasLegs: Bool = trades.contains { !$0.text("combo").isEmpty }
    var table = TextTable(
      [
        .init("TIME"), .init("TAKER"), .init("PRICE", .exactMoney), .init("QUANTITY", .decimal),
        .init("HEIGHT", .right),
      ] + (hasLegs ? [.init("LEG OF")] : []))
    for trade in trades {
      table.add(
        [
          time(trade, "time"), TextTable.Cell(side: trade.text("takerSide")), money(trade, "price"),
          money(trade, "quantity"),
          plain(trade, "height"),
        ] + (hasLegs ? [plain(trade, "combo")] : []))
    }
    return table.render(style: style)
  }

  static func liquidations(_ document: JSONValue, _ style: Style) -> String {
    var facts = Facts(showsCents: true)
    let funds = document["funds"] ?? .null
    facts.add("insurance fund", money: HumanText.decimal(funds.text("insurance")))
    func against(_ required: String) -> String {
      " of \(style.money(HumanText.decimal(funds.text(required)))) required"
    }
    facts.add("house capital", money: HumanText.decimal(funds.text("houseCapital")) + against("houseRequired"))
    facts.add("default fund", money: HumanText.decimal(funds.text("defaultFund")) + against("required"))
    facts.add("claims", money: HumanText.decimal(funds.text("claims")))
    facts.add("earned fees", money: funds["earnedFees"]?.string.map { HumanText.decimal($0) })
    let entries = document["liquidations"]?.array ?? []
    guard !entries.isEmpty else { return facts.render(style: style) + "No accounts are in liquidation.\n" }
    var table = TextTable([
      .init("ACCOUNT"), .init("STAGE"), .init("EQUITY", .money), .init("MAINTENANCE", .money),
      .init("REWARD", .money),
    ])
    for entry in entries {
      table.add([
        plain(entry, "account"), plain(entry, "stage"), money(entry, "equity"), money(entry, "maintenance"),
        money(entry, "reward"),
      ])
    }
    return facts.render(style: style) + table.render(style: style)
  }

  static func oracle(_ oracle: JSONValue, _ style: Style) -> String {
    var text = ""
    for underlying in oracle["underlyings"]?.array ?? [] {
      let index = style.money(HumanText.decimal(underlying.text("index")))
      text += style(.bold, printable(underlying.text("name"))) + "  \(printable(index.isEmpty ? "no price" : index))"
      let time = printable(HumanText.time(underlying.text("time")))
      let confidence = printable(style.money(HumanText.decimal(underlying.text("confidence"))))
      let (now, next) = (underlying.text("priceRange"), underlying.text("nextPriceRange"))
      let range = printable(now + (next == now ? "" : ", next \(next)"))
      text += style(.dim, "  round \(underlying.text("round"))  \(time)") + "\n"
      text += style(.dim, "confidence \(confidence)  range \(range)") + "\n"
      text += expiries(underlying["expiries"]?.array ?? [], style) + "\n"
    }
    return text.isEmpty ? "No prices yet.\n" : text
  }

  private static func expiries(_ expiries: [JSONValue], _ style: Style) -> String {
    guard !expiries.isEmpty else { return "" }
    var table = TextTable([
      .init("EXPIRY"), .init("FORWARD", .money), .init("ATM VOLATILITY", .decimal), .init("CONFIDENCE", .money),
      .init("SURFACE"),
    ])
    for expiry in expiries {
      let volatilities = expiry["volatilities"]?.array ?? []
      let middle = volatilities.isEmpty ? "" : volatilities[volatilities.count / 2].scalarText ?? ""
      table.add([
        plain(expiry, "expiry"), money(expiry, "forward"), TextTable.Cell(HumanText.decimal(middle)),
        money(expiry, "confidence"), TextTable.Cell(printable(surface(of: expiry))),
      ])
    }
    let notes = expiries.compactMap(carryNote).reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
    let trailing = expiries.compactMap { trailingNote($0, style) }
    return table.render(style: style) + (notes + trailing).map { style(.yellow, $0) + "\n" }.joined()
  }

  /// What the validators report for an expiry whose marks use another forward (BASIS-1). Nil for any other.
  private static func trailingNote(_ expiry: JSONValue, _ style: Style) -> String? {
    guard let reported = expiry["reportedForward"]?.string else { return nil }
    let time = HumanText.time(expiry.text("expiry"))
    return printable("the forward of \(time) trails the reported \(style.money(HumanText.decimal(reported)))")
  }

  private static func surface(of expiry: JSONValue) -> String {
    if carryNote(expiry) != nil { return expiry.text("origin") }
    let fault = expiry["surface"]?.text("fault") ?? ""
    return fault.isEmpty ? "interpolated" : fault == "none" ? "fitted" : "degraded: \(fault)"
  }

  /// When an expiry's carried or overdue surface was last observed. Nil for any other.
  static func carryNote(_ expiry: JSONValue) -> String? {
    guard let origin = SurfaceOrigin(rawValue: expiry.text("origin")), origin.isCarried else { return nil }
    return "\(origin.rawValue) surface, last observed \(printable(HumanText.time(expiry.text("observedAt"))))"
  }
}

enum ChainView {
  static func block(_ block: JSONValue, _ style: Style) -> String {
    var facts = Facts()
    for (name, key) in [
      ("height", "height"), ("hash", "hash"), ("parent", "parent"), ("state root", "stateRoot"), ("time", "timestamp"),
      ("view", "view"), ("leader", "leader"), ("leader by", "leaderBy"),
    ] { facts.add(name, block[key]?.scalarText) }
    let transactions = block["transactions"]?.array ?? []
    facts.add("transactions", "\(transactions.count)")
    return facts.render(style: style) + transactions.map { "  \(printable($0.scalarText ?? ""))\n" }.joined()
  }

  static func certificate(_ certificate: JSONValue, _ style: Style) -> String {
    var facts = Facts()
    for (name, key) in [
      ("height", "height"), ("state root", "stateRoot"), ("header hash", "headerHash"), ("chain", "chainId"),
      ("group key", "groupKey"), ("signature", "signature"), ("message", "message"),
    ] { facts.add(name, certificate[key]?.scalarText) }
    let votes = certificate["votes"]?.array ?? []
    guard !votes.isEmpty else { return facts.render(style: style) }
    var table = TextTable([.init("VALIDATOR", .right), .init("KEY"), .init("SIGNATURE")])
    for vote in votes {
      table.add([
        plain(vote, "validator"), plain(vote, "publicKey"), TextTable.Cell(HumanText.short(vote.text("signature"))),
      ])
    }
    return facts.render(style: style) + "\n" + table.render(style: style)
  }
}
