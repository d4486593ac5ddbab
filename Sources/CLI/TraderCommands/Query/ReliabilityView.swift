// The reliability report as a screen of 80 columns.

import APIModel
import CommandKit
import Platform
import Primitives
import Server

struct ReliabilityView {
  /// A share of orders with its 95 % interval, each from 0 to 1.
  private typealias Estimate = (share: String?, low: String?, high: String?)
  /// Something that validators declare of themselves, with the groups of those that declare the same.
  private typealias Attribute = (name: String, plural: String, groups: [ReliabilityDocument.Group])

  let report: ReliabilityDocument
  let outages: [ChainReliabilityDocument]
  let tuning: TuningDocument?

  private static func width(_ style: Style) -> Int { style.isPiped ? style.width : TextLayout.standardWidth }

  func render(_ style: Style) -> String {
    let opening: String = Self.wrap(printable(report.summary), width: Self.width(style)).map {
      style(.bold, $0) + "\n"
    }
    .joined()
    let parts: [String] = [opening] + probes(style) + [validators(style)] + accepted(style) + [context(style)]
    return parts.filter { !$0.isEmpty }.joined(separator: "\n")
  }

  // MARK: Probes and prediction

  private func probes(_ style: Style) -> [String] {
    var rows =
      report.probes.isEmpty ? [] : Self.shareRows("observed", report.probes.map { ($0.share, $0.low, $0.high) })
    var facts: [(String, String?)] = []
    if let window = report.probeWindow {
      facts += [
        ("tradable", Self.millionths(window.tradableShare).map { ReliabilityText.percent($0) + " of the time" }),
        ("probes", Self.outcomes(window)), ("latency", window.latency.map(Self.quantiles)), ("last 24 h", timeline),
        ("", timeline == nil ? nil : ". all within 1 s  ! some missed  # over 1 % missed  _ no data"),
      ]
    } else if let downtime = report.downtime {
      let span = ReliabilityText.span(Int64(downtime.recordedSeconds))
      let available = Self.millionths(downtime.availableShare).map(ReliabilityText.percent)
      facts += [
        ("available", available.map { "\($0) of the last \(span)" }), ("downtime", Self.causes(of: downtime)),
        ("probes", "none: only validators send them"),
      ]
    } else {
      facts.append(("probes", "none: only validators send them, so downtime is not counted"))
    }
    for (name, scenario) in scenarios {
      rows.append([name == "now" ? "predicted" : "  " + name] + scenario.deadlines.map { Self.cell($0.final) })
      if !scenario.down.isEmpty {
        facts.append((name == "now" ? "down now" : name, scenario.down.joined(separator: ", ")))
      }
    }
    facts.append(("prediction", predictionError))
    return [table("% OF ORDERS WITHIN", rows, style), Self.render(facts, style)]
  }

  /// Without a scenario that only repeats an earlier one.
  private var scenarios: [(name: String, scenario: ReliabilityDocument.Prediction)] {
    let names = ["now": "now", "oneDown": "one more down"]
    var shown: [(name: String, scenario: ReliabilityDocument.Prediction)] = []
    for scenario in report.predicted where !shown.contains(where: { $0.scenario.down == scenario.down }) {
      shown.append((names[scenario.scenario] ?? "worst \(scenario.down.count) down", scenario))
    }
    return shown
  }

  private static func outcomes(_ window: ReliabilityDocument.ProbeTotals) -> String {
    func list(_ kinds: [(count: Int, words: String)]) -> String {
      kinds.filter { $0.count > 0 }.map { "\(HumanText.count($0.count)) \($0.words)" }.joined(separator: ", ")
    }
    let probes = window.outcomes
    let failures = list([
      (probes.down, "while this node was down"), (probes.missed, "while it was paused"), (probes.refused, "refused"),
      (probes.unfinished, "never final"),
    ])
    let others = list([(probes.carried, "inferred without sending"), (probes.pending, "waiting")])
    return HumanText.count(window.samples) + (others.isEmpty ? "" : " (\(others))")
      + (failures.isEmpty ? "; none failed" : "; failed: " + failures)
  }

  private static func causes(of downtime: ReliabilityDocument.Downtime) -> String {
    let all: [(seconds: Int, cause: String)] = [
      (downtime.stoppedSeconds, "stopped"), (downtime.pausedSeconds, "paused"),
      (downtime.cutOffSeconds, "catching up, or without peers or final blocks"),
    ]
    let causes = all.filter { $0.seconds > 0 }.map { "\(ReliabilityText.duration(Int64($0.seconds))) \($0.cause)" }
    return causes.isEmpty ? "none" : causes.joined(separator: "; ")
  }

  /// One character for every two intervals, oldest first.
  private var timeline: String? {
    guard let intervals = report.timeline?.intervals, !intervals.isEmpty else { return nil }
    let marks = stride(from: 0, to: intervals.count, by: 2).map { (start: Int) -> String in
      let pair = intervals[start...].prefix(2)
      let samples = pair.reduce(0) { $0 + Double($1.samples) }
      let late = samples - pair.reduce(0) { $0 + Double($1.within) }
      return samples == 0 ? "_" : late == 0 ? "." : late * 100 > samples ? "#" : "!"
    }
    return marks.joined() + " now"
  }

  private var predictionError: String? {
    guard !report.predicted.isEmpty else { return nil }
    guard let error = report.predictionError else { return "not yet compared with a minute of probes" }
    guard let median = Self.millionths(error.p50), let p90 = Self.millionths(error.p90) else {
      return "not comparable: too many probes failed"
    }
    return "off by \(median / 10_000) % (median) and \(p90 / 10_000) % (p90), averaged over \(error.minutes) min"
  }

  // MARK: Validators

  private func validators(_ style: Style) -> String {
    let structure = report.structure
    let spare = structure.reached < structure.quorum ? "too few" : "\(structure.spare) to spare"
    var facts: [(String, String?)] = [
      ("validators", "\(structure.reached) of \(structure.validators) reachable, \(structure.quorum) needed, \(spare)"),
      ("can halt it", fewest(validators: structure.toStop.validators, orGroups: \.toStop)),
      ("can fork it", fewest(validators: structure.toBreak.validators, orGroups: \.toBreak)),
    ]
    for attribute in attributes where attribute.groups.contains(where: { !$0.name.isEmpty }) {
      let names = attribute.groups.map { "\($0.name.isEmpty ? "undeclared" : $0.name) (\($0.validators))" }
      let effective = structure.concentration.first { $0.by == attribute.name }?.effectiveGroups
      let suffix = effective.map { "; \(($0 * 10).rounded() / 10) effective groups" } ?? ""
      facts.append((attribute.plural, names.joined(separator: ", ") + suffix))
    }
    if !undeclared.isEmpty {
      facts.append(("not declared", undeclared.joined(separator: ", ") + ": may all be the same"))
    }
    return Self.render(facts, style)
  }

  private var attributes: [Attribute] {
    [
      ("operator", "operators", report.structure.operators), ("network", "networks", report.structure.networks),
      ("country", "countries", report.structure.countries), ("version", "versions", report.structure.versions),
    ]
  }

  /// The attributes that no validator declares.
  private var undeclared: [String] { attributes.filter { $0.groups.map(\.name) == [""] }.map(\.name) }

  /// "2 validators, 1 operator, 2 hosts or 1 country".
  private func fewest(validators: Int, orGroups groups: (ReliabilityDocument.GroupCounts) -> Int) -> String {
    let declared = report.structure.concentration.filter { !undeclared.contains($0.by) }
    let counts = [("validator", validators)] + declared.map { ($0.by, groups($0)) }
    let parts = counts.map { (name: String, count: Int) -> String in
      "\(count) " + (count == 1 ? name : attributes.first { $0.name == name }?.plural ?? name + "s")
    }
    return [parts.dropLast().joined(separator: ", "), parts.last ?? ""].filter { !$0.isEmpty }.joined(separator: " or ")
  }

  // MARK: Accepted transactions

  private func accepted(_ style: Style) -> [String] {
    let window = report.window
    guard window.samples > 0 else { return [] }
    let final = Self.shareRows("final", report.deadlines.map { ($0.final.share, $0.final.low, $0.final.high) })
    let proven = ["proven"] + report.deadlines.map { Self.cell($0.proven.share) }
    // With probes, theirs is the interval to rely on.
    let rows: [[String]] = final.prefix(report.probes.isEmpty ? 3 : 1) + [proven]
    let seconds = Int64(exactly: window.seconds.rounded(.up)) ?? 0
    let counts = """
      \(HumanText.count(window.clients)) from clients and \(HumanText.count(window.own)) of its own in \
      \(ReliabilityText.duration(seconds)); \(window.unfinished) unfinished, \(window.refused) refused
      """
    // These quantiles leave out what is unfinished.
    let latencies = [("final", report.final), ("proven", report.proven)].map { name, quantiles in
      (name, quantiles.p50Milliseconds == nil ? nil : Self.quantiles(quantiles))
    }
    return [table("% ACCEPTED WITHIN", rows, style), Self.render([("accepted", counts)] + latencies, style)]
  }

  // MARK: Blocks, margin and tuning

  private func context(_ style: Style) -> String {
    let addOns = outages.map { (record: ChainReliabilityDocument) -> String in
      let next = record.nextAddOnPpm == record.addOnPpm ? "" : " (next \(OutageAddOnView.percent(record.nextAddOnPpm)))"
      return "\(record.underlying) \(OutageAddOnView.percent(record.addOnPpm))" + next
    }
    let blocks = """
      \(HumanText.count(report.blocks.final)) since start; \(HumanText.count(report.blocks.viewsSkipped)) of \
      \(HumanText.count(report.blocks.viewsEntered)) leaders' turns skipped
      """
    return Self.render(
      [
        ("outage add-on", addOns.isEmpty ? nil : addOns.joined(separator: ", ")),
        ("blocks", report.blocks.final > 0 ? blocks : nil), ("tuning", tuning?.mode),
      ], style)
  }

  // MARK: Layout

  /// A column for each deadline.
  private func table(_ title: String, _ rows: [[String]], _ style: Style) -> String {
    guard !rows.isEmpty else { return "" }
    let columns = report.deadlines.map { TextTable.Column(ReliabilityText.deadline($0.milliseconds), .right) }
    var table: TextTable = TextTable([TextTable.Column(Self.padded(title, to: 18))] + columns)
    for row in rows { table.add(row.prefix(columns.count + 1).map { TextTable.Cell($0) }) }
    return table.render(style: style)
  }

  private static func shareRows(_ name: String, _ estimates: [Estimate]) -> [[String]] {
    [
      [name] + estimates.map { cell($0.share) }, ["  95 % lower bound"] + estimates.map { cell($0.low) },
      ["  95 % upper bound"] + estimates.map { cell($0.high, roundingUp: true) },
    ]
  }

  private static func cell(_ share: String?, roundingUp: Bool = false) -> String {
    millionths(share).map { ReliabilityText.cell($0, roundingUp: roundingUp) } ?? "-"
  }

  private static func millionths(_ share: String?) -> Int64? { share.flatMap { Decimal.parse($0, scale: 6) } }

  private static func quantiles(_ latency: ReliabilityDocument.Quantiles) -> String {
    let quantiles = [
      ("median", latency.p50Milliseconds), ("p90", latency.p90Milliseconds), ("p99", latency.p99Milliseconds),
      ("p99.9", latency.p999Milliseconds),
    ]
    return quantiles.map { "\($0) \($1.flatMap(HumanText.duration(milliseconds:)) ?? "never")" }.joined(separator: ", ")
  }

  /// Names in one column and wrapped values in the next. A nil value has no line.
  private static func render(_ lines: [(String, String?)], _ style: Style) -> String {
    let nameWidth: Int = 13
    var facts: Facts = Facts()
    for case (let name, let value?) in lines {
      for (index, line) in wrap(value, width: width(style) - nameWidth - 2).enumerated() {
        facts.add(padded(index == 0 ? name : "", to: nameWidth), TextTable.Cell(line))
      }
    }
    return facts.render(style: style)
  }

  private static func padded(_ text: String, to width: Int) -> String {
    text + String(repeating: " ", count: max(0, width - text.count))
  }

  /// Breaks at spaces, but not between a number and what it counts, and inside a word only if it is too long.
  private static func wrap(_ text: String, width: Int) -> [String] {
    var lines: [String] = []
    var rest: Substring = text[...]
    while rest.count > width {
      let space: Substring.Index? = rest.prefix(width + 1).indices.dropFirst().last {
        rest[$0] == " " && !rest[rest.index(before: $0)].isNumber
      }
      let end: Substring.Index = space ?? rest.index(rest.startIndex, offsetBy: width)
      lines.append(String(rest[..<end]))
      rest = rest[end...].drop { $0 == " " }
    }
    return lines + [String(rest)]
  }
}
