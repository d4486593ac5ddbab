// `novation reliability`: how much of what a node accepts is final, and proven, in time.

import ArgumentParser
import Client
import Platform
import Primitives

struct ReliabilityCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reliability", abstract: "Show the share of transactions that are final and proven within a deadline.",
    discussion: """
      Covers the last 8,192 transactions that the node accepted, including its own price observations. For each \
      deadline it shows the share that was final and executed, and the share whose block was certified, with 95 % \
      confidence intervals. Transactions younger than a deadline are not counted for it. It also forecasts the \
      effect of validator outages from measured latencies, and shows how many hosts and operators the network \
      depends on. For a planned network, use `novation simulate --topology`.
      """)
  @Option(help: "An additional deadline in milliseconds, from 1 to 60000.") var target: Int?
  @OptionGroup var socket: SocketOption
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func validate() throws {
    if let target, !(1...60_000).contains(target) {
      throw ValidationError("--target is \(target), but must be from 1 to 60000.")
    }
  }

  func run() async throws {
    let path = RequestPath("reliability").with("target", target.map { String($0) })
    let report = try await socket.api.read(path, timeout: timeout.timeout.duration)
    Terminal.output.write(
      json.json ? JSONText.render(report) + "\n" : ReliabilityView.render(report, Terminal.output.style))
  }
}

enum ReliabilityView {
  static func render(_ report: JSONValue, _ style: Style) -> String {
    var table = TextTable([
      .init("WITHIN", .right), .init("SAMPLES", .right), .init("FINAL", .decimal), .init("LOW", .decimal),
      .init("HIGH", .decimal), .init("PROVEN", .decimal), .init("LOW", .decimal), .init("HIGH", .decimal),
    ])
    for deadline in report["deadlines"]?.array ?? [] {
      table.add(
        [TextTable.Cell("\(deadline.text("milliseconds")) ms"), TextTable.Cell(deadline.text("samples"))]
          + ["final", "proven"].flatMap { kind in
            ["share", "low", "high"].map { TextTable.Cell(percent(deadline[kind]?.text($0) ?? "")) }
          })
    }
    return table.render(style: style) + "\n" + predicted(report["predicted"]?.array ?? [], style)
      + facts(report).render(style: style)
  }

  /// What the measured times would be with others up.
  private static func predicted(_ scenarios: [JSONValue], _ style: Style) -> String {
    guard let first = scenarios.first else { return "" }
    let deadlines = (first["deadlines"]?.array ?? []).map { "\($0.text("milliseconds")) ms" }
    var table = TextTable(
      [.init("SCENARIO"), .init("DOWN"), .init("LATENCY ms", .decimal)] + deadlines.map { .init($0, .decimal) })
    for scenario in scenarios {
      let down = (scenario["down"]?.array ?? []).compactMap(\.string)
      let name =
        switch scenario.text("scenario") {
        case "now": "current"
        case "oneDown": "one more down"
        default: "worst \(down.count) down"
        }
      let paths = scenario["pathsMilliseconds"]?.scalarText
      let shares = (scenario["deadlines"]?.array ?? []).map { percent($0.text("final")) }
      table.add(([name, down.joined(separator: " "), paths ?? "none"] + shares).map { TextTable.Cell($0) })
    }
    return table.render(style: style) + "\n"
  }

  private static func facts(_ report: JSONValue) -> Facts {
    var facts = Facts()
    facts.add("final", quantiles(report["final"]))
    facts.add("proven", quantiles(report["proven"]))
    if let window = report["window"] {
      facts.add(
        "window",
        """
        \(window.text("samples")) transactions (\(window.text("clients")) from clients, \(window.text("own")) \
        own) in \(window.text("seconds")) s, \(window.text("unfinished")) unfinished, \(window.text("refused")) \
        rejected
        """)
    }
    if let blocks = report["blocks"] {
      facts.add(
        "blocks",
        """
        \(blocks.text("final")), mean interval \(blocks.text("meanIntervalMilliseconds")) ms, p99 \
        \(blocks.text("p99IntervalMilliseconds")) ms; \(blocks.text("viewsSkipped")) of \
        \(blocks.text("viewsEntered")) views skipped
        """)
    }
    if let structure = report["structure"] {
      facts.add("validators", reached(structure))
      facts.add("can halt it", fewest(structure["toStop"]))
      facts.add("can fork it", fewest(structure["toBreak"]))
      for name in ["operators", "networks", "countries", "versions"] {
        facts.add(name, groups(structure[name]?.array ?? []))
      }
    }
    return facts
  }

  private static func reached(_ structure: JSONValue) -> TextTable.Cell {
    let spare = structure["spare"]?.integer ?? 0
    return TextTable.Cell(
      """
      \(structure.text("reached")) of \(structure.text("validators")) reachable, \(structure.text("quorum")) \
      needed, \(structure.text("fastQuorum")) for the fast path, \(spare) to spare
      """, spare > 0 ? nil : .yellow)
  }

  private static func fewest(_ value: JSONValue?) -> String? {
    value.map { value in
      func count(_ name: String) -> String {
        let count = value.text(name + "s")
        return "\(count) \(name)\(count == "1" ? "" : "s")"
      }
      let operators = value["operators"]?.integer == nil ? "" : " of \(count("operator"))"
      return "\(count("validator")) on \(count("host"))" + operators
    }
  }

  /// "Example 2, Other 1, not told 1"; nothing where nobody tells.
  private static func groups(_ groups: [JSONValue]) -> String? {
    guard groups.contains(where: { !$0.text("name").isEmpty }) else { return nil }
    return groups.map { group in
      let name = group.text("name")
      return "\(name.isEmpty ? "unknown" : name) \(group.text("validators"))"
    }.joined(separator: ", ")
  }

  private static func quantiles(_ value: JSONValue?) -> String? {
    guard let value, value["p50Milliseconds"]?.scalarText != nil else { return "no samples yet" }
    return [("50", "p50"), ("90", "p90"), ("99", "p99"), ("99.9", "p999")]
      .map { "\($0.0) % in \(value.text("\($0.1)Milliseconds")) ms" }.joined(separator: ", ")
  }

  /// "0.998750" as "99.875 %", without a binary fraction in between.
  private static func percent(_ share: String) -> String {
    guard let millionths = Decimal.parse(share, scale: 6) else { return "" }
    return Decimal.format(millionths, scale: 4) + " %"
  }
}
