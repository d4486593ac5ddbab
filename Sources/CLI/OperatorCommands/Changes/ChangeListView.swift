// The pending changes and the recent outcomes of `novation validator status`.

import Platform

enum ChangeListView {
  /// The chain keeps more, which `--json` shows.
  private static let outcomesShown: Int = 8

  /// `document` is `/v1/validators`.
  static func render(_ document: JSONValue, _ style: Style) -> String {
    pending(document["changes"]?.array ?? [], style) + outcomes(document["outcomes"]?.array ?? [], style)
  }

  private static func pending(_ changes: [JSONValue], _ style: Style) -> String {
    guard !changes.isEmpty else { return "" }
    var table = TextTable([
      .init("CHANGE", .right), .init("STATE"), .init("STAGE"), .init("APPROVALS", .right), .init("FAILURES", .right),
      .init("SUMMARY"), .init("WAITING FOR"),
    ])
    for change in changes {
      let state = change.text("state")
      let approvals = "\(change["approvals"]?.array?.count ?? 0) of \(change.text("needed"))"
      table.add([
        .init(change.text("id")), .init(state, state == "open" ? .yellow : .green), .init(change.text("stage")),
        .init(approvals), .init(change.text("failures")), .init(change.text("summary")), .init(change.text("waitsFor")),
      ])
    }
    let details = changes.filter { $0["values"]?.array?.isEmpty == false }.map {
      printable("change \($0.text("id")):") + "\n" + ChangeView.values(of: $0, style)
    }
    return "\n" + table.render(style: style) + (details.isEmpty ? "" : "\n" + details.joined())
  }

  /// CHANGE-6. The reasons are sentences, so they stand below the table.
  private static func outcomes(_ all: [JSONValue], _ style: Style) -> String {
    let outcomes = all.suffix(outcomesShown)
    guard !outcomes.isEmpty else { return "" }
    var table = TextTable([.init("CHANGE", .right), .init("OUTCOME"), .init("BLOCK", .right), .init("SUMMARY")])
    for outcome in outcomes {
      let state = outcome.text("state")
      table.add([
        .init(outcome.text("id")),
        state == "inForce" ? .init("in force", .green) : .init(state, state == "dropped" ? .red : .yellow),
        .init(outcome.text("height")), .init(outcome.text("summary")),
      ])
    }
    let reasons = outcomes.compactMap { outcome in
      outcome["explanation"]?.string.map { printable("change \(outcome.text("id")): \($0)") + "\n" }
    }
    return "\n" + table.render(style: style) + (reasons.isEmpty ? "" : "\n" + reasons.joined())
  }
}
