// A change as its proposer and approvers see it: old and new values, its notice, and the accounts that would fall short.

package import Platform
import Primitives

package enum ChangeView {
  /// `change` is a `ChangeForecastDocument`.
  package static func render(_ change: JSONValue, _ style: Style) -> String {
    var text = style(.bold, printable("Change: \(change.text("summary"))")) + "\n" + values(of: change, style)
    if let seconds = change["noticeSeconds"]?.integer {
      let span = TimeSpan.format(seconds.multiplied(by: Duration64.second) ?? 0)
      text += seconds > 0 ? "It applies \(span) after its approval.\n" : "It applies once it is approved.\n"
    }
    return text + (change["impact"].map { impact($0, style) } ?? "")
  }

  static func values(of change: JSONValue, _ style: Style) -> String {
    let values = change["values"]?.array ?? []
    guard !values.isEmpty else { return "" }
    var facts = Facts()
    for value in values {
      let (old, new) = (value["old"]?.string, value.text("new"))
      let shown = [old, new].compactMap { $0 }.map { $0.isEmpty ? "(empty)" : $0 }.joined(separator: " -> ")
      facts.add("  " + printable(value.text("name")), shown)
    }
    return facts.render(style: style)
  }

  /// One line for each `MarketChangeDocument` whose notice is running.
  package static func notices(_ notices: JSONValue?) -> [String] {
    (notices?.array ?? []).map { "from \(HumanText.time($0.text("from"))): \($0.text("summary"))" }
  }

  private static func impact(_ impact: JSONValue, _ style: Style) -> String {
    let books = (impact["privateBooks"]?.array ?? []).compactMap(\.integer).map { String($0) }
    let closing =
      books.isEmpty ? "" : "The members of private books \(books.joined(separator: ", ")) would have to add cover.\n"
    let accounts = impact["accounts"]?.array ?? []
    guard !accounts.isEmpty else { return "At present prices no account would fall short of margin.\n" + closing }
    let columns = [
      ("EQUITY", "equity"), ("INITIAL", "initial"), ("NEW INITIAL", "newInitial"), ("MAINTENANCE", "maintenance"),
      ("NEW MAINTENANCE", "newMaintenance"),
    ]
    var table = TextTable([.init("ACCOUNT")] + columns.map { .init($0.0, .money) })
    for account in accounts {
      table.add([.init(account.text("account"))] + columns.map { .init(HumanText.decimal(account.text($0.1))) })
    }
    let counts = """
      At present prices, accounts below their initial margin: \(impact.text("belowInitial")); below their maintenance \
      margin, and so liquidated: \(impact.text("belowMaintenance")).
      """
    return printable(counts) + "\n" + table.render(style: style) + closing
  }
}
