// `novation query reliability`: the chain's own record. `novation reliability` shows what one node has measured.

import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

struct ReliabilityQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "reliability", abstract: "Show an underlying's on-chain reliability and outage add-on.",
    discussion: """
      For each deadline, this is the share of the last 30 days in which the next index price was at most that far \
      away. The horizon is the shortest deadline that was missed for at most 0.1 % of 30 days. Above 16 seconds it \
      calls for an add-on to the margin for new risk, which moves by at most 0.1 percentage points a day. \
      `novation reliability` shows what one node has measured.
      """)

  @Argument(help: "Underlying, such as BTC.") var underlying: String
  @OptionGroup var query: QueryOptions

  func validate() throws {
    if underlying.isEmpty { throw ValidationError("The underlying is empty: give a symbol such as BTC.") }
  }

  func run() async throws { query.print(try await query.read(RequestPath("reliability", underlying)), Self.render) }

  private static func render(_ document: JSONValue, _ style: Style) -> String {
    let symbol: String = printable(document.text("underlying"))
    switch document.text("status") {
    case "notActive": return "No reliability record or outage add-on: they require protocol version 2.\n"
    case "noData": return "\(symbol) has no reliability record yet. It starts with the next index price.\n"
    default: return summary(document).render(style: style) + "\n" + deadlines(document).render(style: style)
    }
  }

  private static func summary(_ document: JSONValue) -> Facts {
    func rate(_ key: String) -> String { document[key]?.integer.map(OutageAddOnView.percent) ?? "" }
    var facts: Facts = Facts()
    facts.add("underlying", document.text("underlying"))
    facts.add("observed", duration(document["observedSeconds"]))
    facts.add("last price", duration(document["openGapSeconds"]) + " ago")
    facts.add("horizon", document.text("horizonSeconds") + " s")
    let isCharged: Bool = (document["addOnPpm"]?.integer ?? 0) > 0
    facts.add(
      "outage add-on", isCharged ? TextTable.Cell("\(rate("addOnPpm")) of net delta, on new risk", .yellow) : "none")
    facts.add("next add-on", "\(rate("nextAddOnPpm")) from \(HumanText.time(document.text("nextAt")))")
    facts.add("target add-on", document["targetPpm"]?.integer.map(OutageAddOnView.percent))
    return facts
  }

  /// Ends with the first deadline that was never missed, because all longer ones would repeat it.
  private static func deadlines(_ document: JSONValue) -> TextTable {
    var table: TextTable = TextTable([
      .init("NEXT PRICE WITHIN", .right), .init("SHARE OF TIME", .right), .init("MISSED FOR", .right),
    ])
    for deadline in document["deadlines"]?.array ?? [] {
      let share: String = deadline["reliabilityPpm"]?.integer.map { Decimal.format($0, scale: 4) + " %" } ?? "-"
      table.add([deadline.text("seconds") + " s", share, duration(deadline["lateSeconds"])].map { .init($0) })
      if deadline["lateSeconds"]?.integer == 0 { break }
    }
    return table
  }

  private static func duration(_ seconds: JSONValue?) -> String {
    HumanText.duration((seconds?.integer ?? 0).multiplied(by: Duration64.second) ?? .max)
  }
}
