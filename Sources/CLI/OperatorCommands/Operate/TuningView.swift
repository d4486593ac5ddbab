// The document of `GET /v1/tuning`, for people.

import Platform
import Primitives
import Server

struct TuningView {
  let report: TuningDocument

  func render(_ style: Style) -> String {
    var facts = Facts()
    facts.add("mode", report.mode)
    let interval = report.profile.pauseMicroseconds
    facts.add("block interval", interval == 0 ? "none" : Self.milliseconds(interval))
    guard report.validator else { return facts.render(style: style) + "\nAn observer measures and tunes nothing.\n" }
    let quorum = report.features?.roundTrip ?? 0
    if report.leaders.count > 1 {
      facts.add("round trip to a quorum", quorum == 0 ? "not measured yet" : Self.milliseconds(quorum))
    }
    facts.add("volatility", report.features.map { "\($0.volatility) % of what margins assume" })
    if let guardText { facts.add("guard", TextTable.Cell(guardText, .yellow)) }
    return facts.render(style: style) + "\n" + leaders(style)
  }

  private var guardText: String? {
    guard let state = report.guard else { return nil }
    let cause =
      state.reason == "nullifiedViews"
      ? "several views in a row were nullified" : "a passed-over leader still got blocks"
    return "\(cause), so nobody is named for \(state.remainingSeconds) s more"
  }

  private func leaders(_ style: Style) -> String {
    var table = TextTable([.init("LEADER"), .init("ROUND TRIP", .right), .init("NAMED BY", .right), .init("TURNS")])
    for leader in report.leaders {
      let roundTrip = leader.roundTripMicroseconds.map { $0 == 0 ? "self" : Self.milliseconds($0) }
      let turns =
        leader.passedOver
        ? TextTable.Cell("passed over", .yellow)
        : TextTable.Cell(leader.slow ? "waited for, though slow" : "waited for")
      table.add([.init(leader.name), .init(roundTrip ?? ""), "\(leader.namedBy)", turns])
    }
    let reason = "\nA leader is passed over while a quorum finds its round trip several times that of a quorum.\n"
    return table.render(style: style) + (report.leaders.contains(where: \.passedOver) ? reason : "")
  }

  private static func milliseconds(_ microseconds: Int64) -> String {
    (microseconds % 1_000 == 0 ? "\(microseconds / 1_000)" : Decimal.format(microseconds, scale: 3)) + " ms"
  }
}
