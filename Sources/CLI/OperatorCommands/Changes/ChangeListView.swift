// The pending changes and the recent outcomes of `novation validator status`.

import APIModel
import Platform

enum ChangeListView {
  /// The chain keeps more, which `--json` shows.
  private static let outcomesShown: Int = 8

  static func render(_ document: ValidatorsDocument, _ style: Style) -> String {
    pending(document.changes, style) + outcomes(document.outcomes ?? [], style)
  }

  private static func pending(_ changes: [ValidatorsDocument.Change], _ style: Style) -> String {
    guard !changes.isEmpty else { return "" }
    var table = TextTable([
      .init("CHANGE", .right), .init("STATE"), .init("STAGE"), .init("APPROVALS", .right), .init("FAILURES", .right),
      .init("SUMMARY"), .init("WAITING FOR"),
    ])
    for change in changes {
      table.add([
        "\(change.id)", .init(change.state, change.state == "open" ? .yellow : .green), .init(change.stage),
        "\(change.approvals.count) of \(change.needed)", "\(change.failures)", .init(change.summary),
        .init(change.waitsFor),
      ])
    }
    let details = changes.filter { !$0.values.isEmpty }.map {
      "change \($0.id):\n" + ChangeView.values($0.values, style)
    }
    return "\n" + table.render(style: style) + (details.isEmpty ? "" : "\n" + details.joined())
  }

  /// CHANGE-6. The reasons are sentences, so they stand below the table.
  private static func outcomes(_ all: [ChangeOutcomeDocument], _ style: Style) -> String {
    let outcomes = all.suffix(outcomesShown)
    guard !outcomes.isEmpty else { return "" }
    var table = TextTable([.init("CHANGE", .right), .init("OUTCOME"), .init("BLOCK", .right), .init("SUMMARY")])
    for outcome in outcomes {
      let state = outcome.state
      table.add([
        "\(outcome.id)",
        state == "inForce" ? .init("in force", .green) : .init(state, state == "dropped" ? .red : .yellow),
        "\(outcome.height)", .init(outcome.summary),
      ])
    }
    let reasons = outcomes.compactMap { outcome in
      outcome.explanation.map { printable("change \(outcome.id): \($0)") + "\n" }
    }
    return "\n" + table.render(style: style) + (reasons.isEmpty ? "" : "\n" + reasons.joined())
  }
}
