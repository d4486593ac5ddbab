// The documents of private books, for people.

import CommandKit
import Platform
import Primitives

enum PrivateBookQueryView {
  static func list(_ document: JSONValue, _ style: Style) -> String {
    let books: [JSONValue] = document["books"]?.array ?? []
    guard !books.isEmpty else { return "no private books\n" }
    var table: TextTable = TextTable([
      .init("book", .right), .init("state"), .init("seats", .right), .init("term", .right), .init("series", .right),
      .init("batches", .right), .init("net deposits", .money), .init("member"),
    ])
    for book in books {
      table.add([
        cell(book, "number"), state(book), cell(book, "seats"), cell(book, "term"),
        .init(String(book["series"]?.array?.count ?? 0)), cell(book, "batches"), decimal(book, "netDeposits"),
        cell(book, "member"),
      ])
    }
    return table.render(style: style)
  }

  static func book(_ document: JSONValue, _ style: Style) -> String {
    let book: JSONValue = document["privateBook"] ?? .null
    var facts: Facts = Facts(showsCents: true)
    facts.add("book", cell(book, "number"))
    facts.add("state", state(book))
    facts.add("closes", document["deadline"].flatMap(closing))
    for name in ["member", "pool", "term"] { facts.add(name, cell(book, name)) }
    facts.add("net deposits", dollars(book, "netDeposits"))
    facts.add("trading cash", dollars(book, "cash"))
    facts.add("unpaid exits", dollars(book, "unpaid"))
    facts.add("batches", "\(cell(book, "batches").text) committed")
    if let last: JSONValue = book["lastBatch"], last != .null {
      let place: String = "at height \(cell(last, "height").text)"
      facts.add(
        "last batch",
        last["refusal"]?.string.map { .init("refused \(place): \(printable($0))", .red) } ?? .init("committed \(place)")
      )
      facts.add("its digest", last["digest"]?.string.map(printable))
    }
    if let pending: JSONValue = document["pendingBatch"], pending != .null {
      let due: String = "due at \(HumanText.time(cell(pending, "dueAt").text))"
      facts.add("pending batch", pending["voided"] == true ? "voided, \(due)" : due)
    }
    facts.add("sheet", document["sheet"]?.integer.map { String($0) })
    addProof(of: document, to: &facts)
    let seats: [JSONValue] = document["seats"]?.array ?? []
    return facts.render(style: style) + "\n" + series(book["series"]?.array ?? [], style)
      + (seats.isEmpty ? "" : "\n" + self.seats(seats, style))
  }

  static func seat(_ document: JSONValue, _ style: Style) -> String {
    let commitments: JSONValue = document["commitments"] ?? .null
    var facts: Facts = Facts(showsCents: true)
    facts.add("cash", cell(commitments, "cash"))
    for side in ["long", "short"] {
      for (place, point) in (commitments[side]?.array ?? []).enumerated() {
        facts.add("\(side) \(place)", printable(point.string ?? ""))
      }
    }
    addProof(of: document, to: &facts)
    return seats([document["seat"] ?? .null], style) + "\n" + facts.render(style: style)
  }

  static func sheet(_ document: JSONValue, _ style: Style) -> String {
    let sheet: JSONValue = document["sheet"] ?? .null
    var facts: Facts = Facts(showsCents: true)
    facts.add("sheet", cell(sheet, "number"))
    facts.add("taken", HumanText.time(cell(sheet, "time").text))
    facts.add("term", cell(sheet, "term"))
    facts.add("forward", dollars(sheet, "forward"))
    facts.add("price range", dollars(sheet, "priceRange"))
    addProof(of: document, to: &facts)
    var table: TextTable = TextTable(
      [.init("per lot")] + ["lowest value", "highest value", "long charge", "short charge"].map { .init($0, .decimal) })
    for series in sheet["series"]?.array ?? [] {
      let values: [Amount] = (series["values"]?.array ?? []).compactMap {
        Decimal.parse($0.string ?? "", scale: Decimal.moneyScale)
      }
      let range: [TextTable.Cell] = [values.min(), values.max()].map {
        .init(HumanText.decimal(Decimal.format($0 ?? 0, scale: Decimal.moneyScale)))
      }
      table.add([cell(series, "instrument")] + range + [decimal(series, "longCharge"), decimal(series, "shortCharge")])
    }
    return facts.render(style: style) + "\n" + table.render(style: style)
  }

  private static func series(_ series: [JSONValue], _ style: Style) -> String {
    let isSettled: Bool = series.contains { $0["payoffPerLot"]?.string != nil }
    var table: TextTable = TextTable(
      [.init("series"), .init("clients' net", .decimal)] + (isSettled ? [.init("payoff per lot", .decimal)] : []))
    for entry in series {
      table.add(
        [cell(entry, "instrument"), decimal(entry, "quantity")] + (isSettled ? [decimal(entry, "payoffPerLot")] : []))
    }
    return table.render(style: style)
  }

  private static func seats(_ seats: [JSONValue], _ style: Style) -> String {
    var table: TextTable = TextTable([
      .init("seat", .right), .init("state"), .init("sequence", .right), .init("deposited", .money),
      .init("withdrawn", .money), .init("owed", .money), .init("client"),
    ])
    for seat in seats {
      let hasNotice: Bool = seat["noticeGiven"] == true && seat["state"] == "active"
      table.add([
        cell(seat, "number"), hasNotice ? .init("notice", .yellow) : cell(seat, "state"), cell(seat, "sequence"),
        decimal(seat, "deposited"), decimal(seat, "withdrawn"), decimal(seat, "owed"), cell(seat, "client"),
      ])
    }
    return table.render(style: style)
  }

  private static func addProof(of document: JSONValue, to facts: inout Facts) {
    guard let height: Int64 = document["proof"]?["certificate"]?["height"]?.integer else { return }
    facts.add("proof", "certificate of height \(height); --json prints it")
  }

  private static func closing(_ deadline: JSONValue) -> String? {
    guard let left: Int64 = deadline["millisecondsLeft"]?.integer?.multiplied(by: Duration64.millisecond) else {
      return nil
    }
    let remedy: String = deadline["reason"] == "notice" ? "the seat that gave notice is paid" : "a batch commits"
    return "in \(HumanText.duration(left)), unless \(remedy)"
  }

  private static func state(_ book: JSONValue) -> TextTable.Cell {
    book["closure"]?.string.map { .init("closed (\(printable($0)))", .red) } ?? .init("open", .green)
  }

  private static func cell(_ object: JSONValue, _ name: String) -> TextTable.Cell {
    .init(printable(object.text(name)))
  }

  private static func decimal(_ object: JSONValue, _ name: String) -> TextTable.Cell {
    .init(HumanText.decimal(cell(object, name).text))
  }

  private static func dollars(_ object: JSONValue, _ name: String) -> String { decimal(object, name).text + " USD" }
}
