// The dashboard's row about reliability: the DSR(T) chart, the 24-hour timeline and validator concentration.

enum ReliabilitySections {
  static func html(_ report: ReliabilityDocument) -> String {
    let timeline: String =
      report.timeline.map { ReliabilityTimeline($0).html }
      ?? HTML.nothing("Only validators send probes. See a validator's dashboard.")
    return "<div class=two>" + HTML.section("reliability", "Reliability", ReliabilityCurve(report).html)
      + "<div class=stack>" + HTML.section("timeline", "Last 24 hours", timeline)
      + HTML.section("concentration", "Validator concentration", concentration(report.structure)) + "</div></div>"
  }

  private static func concentration(_ structure: ReliabilityDocument.Structure) -> String {
    let groups: [String: [ReliabilityDocument.Group]] = [
      "operator": structure.operators, "network": structure.networks, "country": structure.countries,
      "version": structure.versions,
    ]
    let rows: [[HTML.Cell]] = structure.concentration.map { (row: ReliabilityDocument.GroupCounts) -> [HTML.Cell] in
      let largest: String? = groups[row.by]?.first.map {
        "\($0.name.isEmpty ? "undeclared" : $0.name) (\($0.validators))"
      }
      return [
        HTML.Cell(row.by), HTML.Cell("\(row.toStop)", row.toStop == 1 ? "warn" : ""),
        HTML.Cell("\(row.toBreak)", row.toBreak == 1 ? "warn" : ""), HTML.Cell(HTML.point(row.effectiveGroups)),
        HTML.Cell(largest ?? ""),
      ]
    }
    return HTML.table(
      [
        .init(title: "By"), .init(title: "To halt", style: "n"), .init(title: "To fork", style: "n"),
        .init(title: "Effective groups", style: "n"), .init(title: "Largest"),
      ], rows, caption: "The fewest groups that can halt or fork the network, as the validators declare them")
  }
}
