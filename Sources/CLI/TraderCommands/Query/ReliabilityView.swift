// The reliability report as a screen of 80 columns.

import CommandKit
import Platform
import Primitives
import Server

struct ReliabilityView {
  let report: JSONValue
  let outages: [(underlying: String, record: JSONValue)]
  let tuning: JSONValue?

  private static func width(_ style: Style) -> Int { style.isPiped ? style.width : TextLayout.standardWidth }

  func render(_ style: Style) -> String {
    let opening: String = Self.wrap(printable(report.text("summary")), width: Self.width(style)).map {
      style(.bold, $0) + "\n"
    }
    .joined()
    let parts: [String] = [opening] + probes(style) + validators(style) + accepted(style) + [context(style)]
    return parts.filter { !$0.isEmpty }.joined(separator: "\n")
  }

  // MARK: Probes and prediction

  private func probes(_ style: Style) -> [String] {
    let deadlines: [JSONValue] = report.list("probes")
    var rows: [[String]] = deadlines.isEmpty ? [] : Self.shareRows("observed", deadlines)
    var facts: [(String, String?)] = []
    if let window: JSONValue = report["probeWindow"], window.object != nil {
      facts += [
        ("tradable", window.millionths("tradableShare").map { ReliabilityText.percent($0) + " of the time" }),
        ("probes", Self.outcomes(window)), ("latency", Self.quantiles(window["latency"])),
        ("last 24 h", timeline),
        ("", timeline == nil ? nil : ". all within 1 s  ! some missed  # over 1 % missed  _ no data"),
      ]
    } else if let downtime = report["downtime"], downtime.object != nil {
      facts += [
        (
          "available",
          downtime.millionths("availableShare").map {
            "\(ReliabilityText.percent($0)) of the last \(ReliabilityText.span(downtime.count("recordedSeconds")))"
          }
        ),
        ("downtime", Self.causes(of: downtime)), ("probes", "none: only validators send them"),
      ]
    } else {
      facts.append(("probes", "none: only validators send them, so downtime is not counted"))
    }
    for (name, scenario) in scenarios {
      rows.append(
        [name == "now" ? "predicted" : "  " + name] + scenario.list("deadlines").map { Self.cell($0["final"]) })
      let down: [String] = scenario.list("down").compactMap(\.string)
      if !down.isEmpty { facts.append((name == "now" ? "down now" : name, down.joined(separator: ", "))) }
    }
    facts.append(("prediction", predictionError))
    return [table("% OF ORDERS WITHIN", rows, style), Self.render(facts, style)]
  }

  /// Without a scenario that only repeats an earlier one.
  private var scenarios: [(name: String, scenario: JSONValue)] {
    var shown: [(name: String, scenario: JSONValue)] = []
    for scenario in report.list("predicted") where !shown.contains(where: { $0.scenario["down"] == scenario["down"] }) {
      let names: [String: String] = ["now": "now", "oneDown": "one more down"]
      shown.append((names[scenario.text("scenario")] ?? "worst \(scenario.list("down").count) down", scenario))
    }
    return shown
  }

  private static func outcomes(_ window: JSONValue) -> String {
    func counts(_ kinds: [(key: String, words: String)]) -> [String] {
      kinds.compactMap { (key: String, words: String) -> String? in
        let count: Int64 = window["outcomes"]?.count(key) ?? 0
        return count > 0 ? "\(HumanText.count(count)) \(words)" : nil
      }
    }
    let failures: [String] = counts([
      ("down", "while this node was down"), ("missed", "while it was paused"), ("refused", "refused"),
      ("unfinished", "never final"),
    ])
    let others: [String] = counts([("carried", "inferred without sending"), ("pending", "waiting")])
    return HumanText.count(window.count("samples")) + (others.isEmpty ? "" : " (\(others.joined(separator: ", ")))")
      + (failures.isEmpty ? "; none failed" : "; failed: " + failures.joined(separator: ", "))
  }

  private static func causes(of downtime: JSONValue) -> String {
    let causes = [
      ("stoppedSeconds", "stopped"), ("pausedSeconds", "paused"),
      ("cutOffSeconds", "catching up, or without peers or final blocks"),
    ].filter { downtime.count($0.0) > 0 }.map { "\(ReliabilityText.duration(downtime.count($0.0))) \($0.1)" }
    return causes.isEmpty ? "none" : causes.joined(separator: "; ")
  }

  /// One character for every two intervals, oldest first.
  private var timeline: String? {
    let intervals: [JSONValue] = report["timeline"]?.list("intervals") ?? []
    guard !intervals.isEmpty else { return nil }
    let marks: [String] = stride(from: 0, to: intervals.count, by: 2).map { (start: Int) -> String in
      let pair: ArraySlice<JSONValue> = intervals[start...].prefix(2)
      let samples: Double = pair.reduce(0) { $0 + ($1.number("samples") ?? 0) }
      let late: Double = samples - pair.reduce(0) { $0 + ($1.number("within") ?? 0) }
      return samples == 0 ? "_" : late == 0 ? "." : late * 100 > samples ? "#" : "!"
    }
    return marks.joined() + " now"
  }

  private var predictionError: String? {
    guard let error: JSONValue = report["predictionError"], !report.list("predicted").isEmpty else { return nil }
    guard let median: Int64 = error.millionths("p50"), let p90: Int64 = error.millionths("p90") else {
      return error.object == nil ? "not yet compared with a minute of probes" : "not comparable: too many probes failed"
    }
    return
      "off by \(median / 10_000) % (median) and \(p90 / 10_000) % (p90), averaged over \(error.text("minutes")) min"
  }

  // MARK: Validators

  private func validators(_ style: Style) -> [String] {
    guard let structure: JSONValue = report["structure"] else { return [] }
    let (reached, quorum): (Int64, Int64) = (structure.count("reached"), structure.count("quorum"))
    let spare: String = reached < quorum ? "too few" : "\(structure.text("spare")) to spare"
    var facts: [(String, String?)] = [
      ("validators", "\(reached) of \(structure.text("validators")) reachable, \(quorum) needed, \(spare)"),
      ("can halt it", fewest("toStop", structure)), ("can fork it", fewest("toBreak", structure)),
    ]
    for (by, key) in Self.attributes {
      let groups: [JSONValue] = structure.list(key)
      guard groups.contains(where: { !$0.text("name").isEmpty }) else { continue }
      let names: [String] = groups.map {
        "\($0.text("name").isEmpty ? "undeclared" : $0.text("name")) (\($0.text("validators")))"
      }
      let effective: Double? = structure.list("concentration").first { $0.text("by") == by }?.number("effectiveGroups")
      let suffix: String = effective.map { "; \(($0 * 10).rounded() / 10) effective groups" } ?? ""
      facts.append((key, names.joined(separator: ", ") + suffix))
    }
    let undeclared: [String] = undeclared(structure)
    if !undeclared.isEmpty {
      facts.append(("not declared", undeclared.joined(separator: ", ") + ": may all be the same"))
    }
    return [Self.render(facts, style)]
  }

  /// What validators declare, with the key of its groups.
  private static let attributes: [(by: String, key: String)] = [
    ("operator", "operators"), ("network", "networks"), ("country", "countries"), ("version", "versions"),
  ]

  /// The attributes that no validator declares.
  private func undeclared(_ structure: JSONValue) -> [String] {
    Self.attributes.filter { structure.list($0.key).map { $0.text("name") } == [""] }.map(\.by)
  }

  /// "2 validators, 1 operator, 2 hosts or 1 country".
  private func fewest(_ key: String, _ structure: JSONValue) -> String {
    var counts: [(String, Int64?)] = [("validator", structure[key]?["validators"]?.integer)]
    counts += structure.list("concentration").map { ($0.text("by"), $0[key]?.integer) }
    if structure["concentration"] == nil {
      counts += [("operator", structure[key]?["operators"]?.integer), ("host", structure[key]?["hosts"]?.integer)]
    }
    counts.removeAll { undeclared(structure).contains($0.0) }
    let parts: [String] = counts.compactMap { (name: String, count: Int64?) -> String? in
      count.map { "\($0) " + ($0 == 1 ? name : Self.attributes.first { $0.by == name }?.key ?? name + "s") }
    }
    return [parts.dropLast().joined(separator: ", "), parts.last ?? ""].filter { !$0.isEmpty }.joined(separator: " or ")
  }

  // MARK: Accepted transactions

  private func accepted(_ style: Style) -> [String] {
    guard let window: JSONValue = report["window"], window.count("samples") > 0 else { return [] }
    let deadlines: [JSONValue] = report.list("deadlines")
    let final: [[String]] = Self.shareRows("final", deadlines.compactMap { $0["final"] })
    let proven: [String] = ["proven"] + deadlines.map { Self.cell($0["proven"]?["share"]) }
    // With probes, theirs is the interval to rely on.
    let rows: [[String]] = final.prefix(report.list("probes").isEmpty ? 3 : 1) + [proven]
    let seconds: Int64 = Int64(exactly: (window.number("seconds") ?? 0).rounded(.up)) ?? 0
    let counts: String = """
      \(HumanText.count(window.count("clients"))) from clients and \(HumanText.count(window.count("own"))) of its \
      own in \(ReliabilityText.duration(seconds)); \(window.text("unfinished")) unfinished, \
      \(window.text("refused")) refused
      """
    // These quantiles leave out what is unfinished.
    let latencies: [(String, String?)] = ["final", "proven"].map {
      ($0, report[$0]?.number("p50Milliseconds") == nil ? nil : Self.quantiles(report[$0]))
    }
    let facts: [(String, String?)] = [("accepted", counts)] + latencies
    return [table("% ACCEPTED WITHIN", rows, style), Self.render(facts, style)]
  }

  // MARK: Blocks, margin and tuning

  private func context(_ style: Style) -> String {
    let addOns: [String] = outages.map { (underlying: String, record: JSONValue) -> String in
      func percent(_ key: String) -> String { OutageAddOnView.percent(record.count(key)) }
      let changes: Bool = record["nextAddOnPpm"]?.integer.map { $0 != record.count("addOnPpm") } ?? false
      return "\(underlying) \(percent("addOnPpm"))" + (changes ? " (next \(percent("nextAddOnPpm")))" : "")
    }
    let blocks: String? = report["blocks"].flatMap { (blocks: JSONValue) -> String? in
      guard blocks.count("final") > 0 else { return nil }
      return
        "\(HumanText.count(blocks.count("final"))) since start; \(HumanText.count(blocks.count("viewsSkipped"))) of "
        + "\(HumanText.count(blocks.count("viewsEntered"))) leaders' turns skipped"
    }
    return Self.render(
      [
        ("outage add-on", addOns.isEmpty ? nil : addOns.joined(separator: ", ")),
        ("blocks", blocks), ("tuning", tuning?["mode"]?.string),
      ], style)
  }

  // MARK: Layout

  /// A column for each deadline.
  private func table(_ title: String, _ rows: [[String]], _ style: Style) -> String {
    guard !rows.isEmpty else { return "" }
    let columns: [TextTable.Column] = report.list("deadlines").map {
      TextTable.Column(ReliabilityText.deadline($0.count("milliseconds")), .right)
    }
    var table: TextTable = TextTable([TextTable.Column(Self.padded(title, to: 18))] + columns)
    for row in rows { table.add(row.prefix(columns.count + 1).map { TextTable.Cell($0) }) }
    return table.render(style: style)
  }

  private static func shareRows(_ name: String, _ shares: [JSONValue]) -> [[String]] {
    [
      [name] + shares.map { cell($0["share"]) }, ["  95 % lower bound"] + shares.map { cell($0["low"]) },
      ["  95 % upper bound"] + shares.map { cell($0["high"], roundingUp: true) },
    ]
  }

  private static func cell(_ share: JSONValue?, roundingUp: Bool = false) -> String {
    Decimal.parse(share?.string ?? "", scale: 6).map { ReliabilityText.cell($0, roundingUp: roundingUp) } ?? "-"
  }

  /// Nil before the first probe.
  private static func quantiles(_ value: JSONValue?) -> String? {
    let quantiles: [(name: String, milliseconds: Double?)] = [
      ("median", "p50"), ("p90", "p90"), ("p99", "p99"), ("p99.9", "p999"),
    ]
    .map { ($0, value?.number($1 + "Milliseconds")) }
    guard value?.object != nil else { return nil }
    return quantiles.map { (name: String, milliseconds: Double?) -> String in
      name + " " + (milliseconds.flatMap { Int64(exactly: ($0 * 1e6).rounded()) }.map(HumanText.duration) ?? "never")
    }.joined(separator: ", ")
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

extension JSONValue {
  fileprivate func list(_ key: String) -> [JSONValue] { self[key]?.array ?? [] }
  fileprivate func count(_ key: String) -> Int64 { self[key]?.integer ?? 0 }
  fileprivate func number(_ key: String) -> Double? { Double(text(key)) }
  fileprivate func millionths(_ key: String) -> Int64? { Decimal.parse(text(key), scale: 6) }
}
