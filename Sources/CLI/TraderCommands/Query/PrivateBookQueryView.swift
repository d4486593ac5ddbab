// The documents of private books, for people.

import APIModel
import CommandKit
import Platform
import Primitives

enum PrivateBookQueryView {
  static func list(_ document: PrivateBooksDocument, _ style: Style) -> String {
    guard !document.books.isEmpty else { return "no private books\n" }
    var table: TextTable = TextTable([
      .init("book", .right), .init("state"), .init("seats", .right), .init("term", .right), .init("series", .right),
      .init("batches", .right), .init("net deposits", .money), .init("member"),
    ])
    for book in document.books {
      table.add([
        .init(number: book.number), state(book), .init(number: book.seats), .init(number: book.term),
        .init(number: book.series.count), .init(number: book.batches), .init(decimal: book.netDeposits),
        .init(book.member),
      ])
    }
    return table.render(style: style)
  }

  static func book(_ document: PrivateBookDocument, _ style: Style) -> String {
    let book = document.privateBook
    var facts = Facts(showsCents: true)
    facts.add("book", String(book.number))
    facts.add("state", state(book))
    facts.add("closes", document.deadline.flatMap(closing))
    facts.add("member", book.member)
    facts.add("pool", book.pool)
    facts.add("term", String(book.term))
    facts.add("net deposits", dollars(book.netDeposits))
    facts.add("trading cash", dollars(book.cash))
    facts.add("unpaid exits", dollars(book.unpaid))
    facts.add("batches", "\(book.batches) committed")
    if let last = book.lastBatch {
      let place = "at height \(last.height)"
      facts.add(
        "last batch", last.refusal.map { .init("refused \(place): \($0)", .red) } ?? .init("committed \(place)"))
      facts.add("its digest", last.digest)
    }
    if let pending = document.pendingBatch {
      let due = "due at \(HumanText.time(pending.dueAt))"
      facts.add("pending batch", pending.voided ? "voided, \(due)" : due)
    }
    facts.add("sheet", document.sheet.map { String($0) })
    facts.add(document.proof)
    return facts.render(style: style) + "\n" + series(book.series, style)
      + (document.seats.isEmpty ? "" : "\n" + seats(document.seats, style))
  }

  static func seat(_ document: SeatDocument, _ style: Style) -> String {
    var facts = Facts(showsCents: true)
    facts.add("cash", document.commitments.cash)
    for (place, point) in document.commitments.long.enumerated() { facts.add("long \(place)", point) }
    for (place, point) in document.commitments.short.enumerated() { facts.add("short \(place)", point) }
    facts.add(document.proof)
    return seats([document.seat], style) + "\n" + facts.render(style: style)
  }

  static func sheet(_ document: SheetDocument, _ style: Style) -> String {
    let sheet = document.sheet
    var facts = Facts(showsCents: true)
    facts.add("sheet", String(sheet.number))
    facts.add("taken", HumanText.time(sheet.time))
    facts.add("term", String(sheet.term))
    facts.add("forward", dollars(sheet.forward))
    facts.add("price range", dollars(sheet.priceRange))
    facts.add(document.proof)
    var table: TextTable = TextTable(
      [.init("per lot")] + ["lowest value", "highest value", "long charge", "short charge"].map { .init($0, .decimal) })
    for series in sheet.series {
      let values = series.values.compactMap { Decimal.parse($0, scale: Decimal.moneyScale) }
      let range = [values.min(), values.max()].map { Decimal.format($0 ?? 0, scale: Decimal.moneyScale) }
      let figures = range + [series.longCharge, series.shortCharge]
      table.add([.init(series.instrument)] + figures.map { .init(decimal: $0) })
    }
    return facts.render(style: style) + "\n" + table.render(style: style)
  }

  private static func series(_ series: [PrivateBookSummary.Series], _ style: Style) -> String {
    let isSettled = series.contains { $0.payoffPerLot != nil }
    var table: TextTable = TextTable(
      [.init("series"), .init("clients' net", .decimal)] + (isSettled ? [.init("payoff per lot", .decimal)] : []))
    for entry in series {
      table.add(
        [.init(entry.instrument), .init(decimal: entry.quantity)]
          + (isSettled ? [.init(decimal: entry.payoffPerLot)] : []))
    }
    return table.render(style: style)
  }

  private static func seats(_ seats: [SeatSummary], _ style: Style) -> String {
    var table: TextTable = TextTable([
      .init("seat", .right), .init("state"), .init("sequence", .right), .init("deposited", .money),
      .init("withdrawn", .money), .init("owed", .money), .init("client"),
    ])
    for seat in seats {
      let hasNotice = seat.noticeGiven && seat.state == "active"
      table.add([
        .init(number: seat.number), hasNotice ? .init("notice", .yellow) : .init(seat.state),
        .init(number: seat.sequence), .init(decimal: seat.deposited), .init(decimal: seat.withdrawn),
        .init(decimal: seat.owed), .init(seat.client),
      ])
    }
    return table.render(style: style)
  }

  private static func closing(_ deadline: PrivateBookDocument.Deadline) -> String? {
    guard let left = deadline.millisecondsLeft.multiplied(by: Duration64.millisecond) else { return nil }
    let remedy = deadline.reason == "notice" ? "the seat that gave notice is paid" : "a batch commits"
    return "in \(HumanText.duration(left)), unless \(remedy)"
  }

  private static func state(_ book: PrivateBookSummary) -> TextTable.Cell {
    book.closure.map { .init("closed (\($0))", .red) } ?? .init("open", .green)
  }

  private static func dollars(_ amount: String) -> String { HumanText.decimal(amount) + " USD" }
}
