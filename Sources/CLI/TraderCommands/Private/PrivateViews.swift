// An offer and a seat, as people read them.

import APIModel
import BookWallet
import Books
import Clearing
import Client
import CommandKit
import Platform
import Primitives
import ZeroKnowledge

struct OfferView {
  var offer: Offer
  let terms: NetworkTerms
  /// The node's, by the instrument's name.
  let marks: [String: Price]

  /// The offer without its seed and signatures.
  var summary: JSONValue {
    let hidden: Set<String> = ["version", "blindingSeed", "memberSignature", "clientSignature"]
    return .object(JSONValue.members(of: offer.document(terms: terms)).filter { !hidden.contains($0.key) })
  }

  func screen(_ style: Style) -> String {
    var facts: Facts = Facts()
    facts.add("seat", .init("\(offer.seat) in book \(offer.book)"))
    facts.add("state", .init("\(offer.sequence), after \(offer.previous)"))
    let premium: Int128 = PrivateTrade(legs: offer.trade.legs.filter { $0.instrument.kind?.isOption == true }).cost
    if premium != 0 {
      facts.add(
        "premium", .init("the client \(premium > 0 ? "pays" : "receives") \(WideAmount.text(premium.magnitude))"))
    }
    if offer.trade.withdrawal != 0 { facts.add("withdrawal", WideAmount.text(offer.trade.withdrawal)) }
    if offer.trade == PrivateTrade() { facts.add("trade", .init("none; only the deadline changes")) }
    facts.add("valid until", HumanText.time(ISO8601.format(offer.deadline)))
    return facts.render(style: style) + (offer.trade.legs.isEmpty ? "" : "\n" + legs.render(style: style))
  }

  private var legs: TextTable {
    var table: TextTable = TextTable([
      .init("client"), .init("quantity", .decimal), .init("series"), .init("price", .exactMoney), .init("mark", .money),
      .init("then holds", .decimal),
    ])
    for leg in offer.trade.legs {
      let name: String = terms.name(of: leg.instrument)
      let held: Quantity = zip(offer.series, offer.position.net).first { $0.0 == leg.instrument }?.1 ?? 0
      table.add([
        leg.quantity > 0 ? .init("buys", .green) : .init("sells", .red),
        contracts(Quantity(clamping: leg.quantity.magnitude)),
        .init(name), money(leg.price), marks[name].map(money) ?? "", contracts(held),
      ])
    }
    return table
  }
}

/// A position as `--json` prints it.
struct PrivatePositionDocument: Encodable {
  let instrument: String
  let quantity: String

  init(_ instrument: String, lots: Quantity) {
    self.instrument = instrument
    quantity = Decimal.format(lots, scale: Decimal.quantityScale)
  }
}

struct SeatView {
  struct Document: Encodable {
    struct Uncommitted: Encodable {
      let sequence: UInt64
      let deadline: String
    }

    let book: BookID
    let seat: SeatNumber
    let height: Height
    let proven: Bool
    let closed: Bool
    let noticeGiven: Bool
    let term: UInt64
    let sequence: UInt64
    let deposited: String
    let withdrawn: String
    let cash: String
    @Nullable var equity: String?
    let positions: [PrivatePositionDocument]
    let uncommitted: [Uncommitted]
  }

  let report: SeatReport
  let state: BookState
  let terms: NetworkTerms
  let marks: [String: Price]

  private var positions: [(name: String, lots: Quantity)] {
    zip(state.book.series, report.position.net).filter { $1 != 0 }.map { (terms.name(of: $0), $1) }
  }

  /// At the payoffs, or else at the node's marks; nil if one is missing.
  private var equity: Int128? {
    let perLot: [Amount] = zip(state.book.series, report.position.net).compactMap { instrument, lots in
      lots == 0 ? 0 : marks[terms.name(of: instrument)].map { $0 / 1_000 }
    }
    return report.position.value(at: state.book.payoffs ?? perLot).map { $0 + report.seat.netDeposits }
  }

  var document: Document {
    Document(
      book: state.book.number, seat: report.seat.number, height: state.height, proven: state.isProven,
      closed: state.book.closure != nil, noticeGiven: report.seat.notice != nil, term: state.book.term,
      sequence: report.seat.sequence, deposited: WideAmount.plain(report.seat.deposited),
      withdrawn: WideAmount.plain(report.seat.withdrawn), cash: WideAmount.plain(report.position.cash),
      equity: equity.map { WideAmount.plain($0) }, positions: positions.map { .init($0.name, lots: $0.lots) },
      uncommitted: report.uncommitted.map { .init(sequence: $0.sequence, deadline: ISO8601.format($0.deadline)) })
  }

  func screen(_ style: Style) -> String {
    var facts: Facts = Facts()
    facts.add("seat", .init("\(report.seat.number) in book \(state.book.number), term \(state.book.term)"))
    facts.add("record", .init("state \(report.seat.sequence), matches your openings", .green))
    facts.add(
      "proof",
      state.isProven
        ? .init("valid at height \(state.height)", .green) : .init("not checked; give --group-key or --trust", .yellow))
    facts.add("deposited", WideAmount.text(report.seat.deposited))
    facts.add("withdrawn", WideAmount.text(report.seat.withdrawn))
    facts.add("trading cash", WideAmount.text(report.position.cash))
    facts.add("equity", equity.map { WideAmount.text($0) + (report.position.isFlat ? "" : valuation) })
    facts.add("not committed", uncommitted)
    if report.seat.notice != nil { facts.add("notice", .init("given", .yellow)) }
    if state.book.closure != nil {
      facts.add("book", .init("closed; claim your equity with `novation private claim \(state.book.number)`", .red))
    }
    var table: TextTable = TextTable([.init("series"), .init("position", .decimal), .init("mark", .money)])
    for (name, lots) in positions {
      table.add([.init(name), contracts(lots), marks[name].map(money) ?? ""])
    }
    return facts.render(style: style) + (positions.isEmpty ? "" : "\n" + table.render(style: style))
  }

  private var valuation: String { state.book.payoffs == nil ? " at the node's marks" : " at the payoffs" }

  private var uncommitted: String? {
    report.uncommitted.last.map { last in
      let count: Int = report.uncommitted.count
      let states: String = count == 1 ? "state \(last.sequence)" : "\(count) states, up to \(last.sequence)"
      let time: String = HumanText.time(ISO8601.format(last.deadline))
      return "\(states), \(last.deadline < state.time ? "expired at" : "valid until") \(time)"
    }
  }
}

private func money(_ amount: Amount) -> TextTable.Cell { .init(HumanText.decimal(WideAmount.plain(amount))) }

private func contracts(_ lots: Quantity) -> TextTable.Cell {
  .init(HumanText.decimal(Decimal.format(lots, scale: Decimal.quantityScale)))
}
