// `novation query reliability`: the chain's own record. `novation reliability` shows what one node has measured.

import APIModel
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
  @OptionGroup var query: RecordQueryOptions

  func validate() throws {
    if underlying.isEmpty { throw ValidationError("The underlying is empty: give a symbol such as BTC.") }
  }

  func run() async throws {
    try await query.show(ChainReliabilityDocument.self, at: RequestPath("reliability", underlying), Self.render)
  }

  private static func render(_ record: ChainReliabilityDocument, _ style: Style) -> String {
    switch record.status {
    case .notActive: "No reliability record or outage add-on: they require protocol version 2.\n"
    case .noData:
      "\(printable(record.underlying)) has no reliability record yet. It starts with the next index price.\n"
    case .recording: summary(record).render(style: style) + "\n" + deadlines(record).render(style: style)
    }
  }

  private static func summary(_ record: ChainReliabilityDocument) -> Facts {
    let addOn = TextTable.Cell("\(OutageAddOnView.percent(record.addOnPpm)) of net delta, on new risk", .yellow)
    let nextAddOn = OutageAddOnView.percent(record.nextAddOnPpm)
    var facts = Facts()
    facts.add("underlying", record.underlying)
    facts.add("observed", HumanText.duration(seconds: record.observedSeconds))
    facts.add("last price", HumanText.duration(seconds: record.openGapSeconds ?? 0) + " ago")
    facts.add("horizon", record.horizonSeconds.map { "\($0) s" })
    facts.add("outage add-on", record.addOnPpm > 0 ? addOn : "none")
    facts.add("next add-on", record.nextAt.map { "\(nextAddOn) from \(HumanText.time($0))" })
    facts.add("target add-on", record.targetPpm.map(OutageAddOnView.percent))
    return facts
  }

  /// Ends with the first deadline that was never missed, because all longer ones would repeat it.
  private static func deadlines(_ record: ChainReliabilityDocument) -> TextTable {
    var table: TextTable = TextTable([
      .init("NEXT PRICE WITHIN", .right), .init("SHARE OF TIME", .right), .init("MISSED FOR", .right),
    ])
    for deadline in record.deadlines {
      let share = deadline.reliabilityPpm.map { Decimal.format($0, scale: 4) + " %" } ?? "-"
      table.add([
        .init("\(deadline.seconds) s"), .init(share), .init(HumanText.duration(seconds: deadline.lateSeconds)),
      ])
      if deadline.lateSeconds == 0 { break }
    }
    return table
  }
}
