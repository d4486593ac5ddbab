// A change as its proposer and approvers see it: old and new values, its notice, and the accounts that would fall short.

import APIModel
import Platform
import Primitives
import Server

enum ChangeView {
  static func render(_ change: ChangeForecastDocument, _ style: Style) -> String {
    var text = style(.bold, printable("Change: \(change.summary)")) + "\n" + values(change.values, style)
    if let seconds = change.noticeSeconds {
      let span = TimeSpan.format(seconds.multiplied(by: Duration64.second) ?? 0)
      text += seconds > 0 ? "It applies \(span) after its approval.\n" : "It applies once it is approved.\n"
    }
    return text + (change.impact.map { impact($0, style) } ?? "")
  }

  static func values(_ values: [ChangedValue], _ style: Style) -> String {
    guard !values.isEmpty else { return "" }
    var facts = Facts()
    for value in values {
      let shown = [value.old, value.new].compactMap { $0 }.map { $0.isEmpty ? "(empty)" : $0 }.joined(separator: " -> ")
      facts.add("  " + printable(value.name), shown)
    }
    return facts.render(style: style)
  }

  private static func impact(_ impact: ChangeForecastDocument.Impact, _ style: Style) -> String {
    let books = impact.privateBooks.map { String($0) }
    let closing =
      books.isEmpty ? "" : "The members of private books \(books.joined(separator: ", ")) would have to add cover.\n"
    guard !impact.accounts.isEmpty else {
      return "At present prices no account would fall short of margin.\n" + closing
    }
    let headings = ["EQUITY", "INITIAL", "NEW INITIAL", "MAINTENANCE", "NEW MAINTENANCE"]
    var table = TextTable([.init("ACCOUNT")] + headings.map { .init($0, .money) })
    for short in impact.accounts {
      let amounts = [short.equity, short.initial, short.newInitial, short.maintenance, short.newMaintenance]
      table.add([.init(short.account)] + amounts.map { .init(HumanText.decimal($0)) })
    }
    let counts = """
      At present prices, accounts below their initial margin: \(impact.belowInitial); below their maintenance \
      margin, and so liquidated: \(impact.belowMaintenance).
      """
    return counts + "\n" + table.render(style: style) + closing
  }
}
