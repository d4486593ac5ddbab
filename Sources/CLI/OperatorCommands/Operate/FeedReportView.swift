// What `novation oracle feed --once` prints: each venue's figures beside the result.

import Feeder
import Platform
import Primitives

struct FeedReportView {
  let reports: [UnderlyingReport]

  var document: JSONValue { ["underlyings": .array(reports.map(Self.document))] }

  /// The sources, the expiries, and why each dropped source was dropped.
  var text: String {
    let details = reports.flatMap { report in
      report.sources.compactMap { source in
        source.problem.map { "\(report.symbol) from \(source.name): \($0.detail)\n" }
      }
    }
    return [sourceTable, expiryTable, details.joined()].filter { !$0.isEmpty }.joined(separator: "\n")
  }

  // MARK: JSON

  private static func document(_ report: UnderlyingReport) -> JSONValue {
    [
      "name": .string(report.symbol), "index": number(report.index, places: 2),
      "chainExpiries": .integer(Int64(report.chainExpiries)), "sources": .array(report.sources.map(document)),
      "expiries": .array(report.expiries.map(document)),
    ]
  }

  private static func document(_ source: SourceReport) -> JSONValue {
    [
      "name": .string(source.name), "price": number(source.price, places: 2),
      "deviation": number(source.deviation, places: 6), "standby": .bool(source.isOnStandby),
      "dropped": source.problem.map { ["reason": .string($0.reason), "detail": .string($0.detail)] } ?? .null,
    ]
  }

  private static func document(_ expiry: ExpiryReport) -> JSONValue {
    let venues = expiry.venues.map { venue -> JSONValue in
      [
        "name": .string(venue.name), "listed": .bool(venue.isListed),
        "forward": number(venue.figures.forward, places: 2), "volatility": number(venue.figures.volatility, places: 4),
      ]
    }
    return [
      "expiry": .string(ISO8601.format(expiry.expiry)), "forward": number(expiry.result?.forward, places: 2),
      "volatility": number(expiry.result?.volatility, places: 4), "venues": .array(venues),
    ]
  }

  private static func number(_ value: Double?, places: Int) -> JSONValue {
    value.map { .string(decimal($0, places: places)) } ?? .null
  }

  // MARK: Tables

  private var sourceTable: String {
    var table = TextTable([
      .init("UNDERLYING"), .init("SOURCE"), .init("PRICE", .exactMoney), .init("DEVIATION", .right), .init("STATE"),
    ])
    for report in reports {
      for source in report.sources {
        let use = source.expiries.map { "\($0) expiries" } ?? (source.isOnStandby ? "standby" : "ok")
        let deviation = source.deviation.map { Self.decimal(100 * $0, places: 3) + " %" } ?? "-"
        let state: TextTable.Cell = source.problem.map { .init($0.reason, .red) } ?? .init(use, .green)
        table.add([.init(report.symbol), .init(source.name), Self.price(source.price), .init(deviation), state])
      }
      table.add([
        .init(report.symbol), "index", Self.price(report.index), "", report.index == nil ? .init("none", .red) : "",
      ])
    }
    return table.render(style: Terminal.output.style)
  }

  /// Has a column for each option venue that gave a chain. Empty if none did.
  private var expiryTable: String {
    let venues = Set(reports.flatMap(\.expiries).flatMap(\.venues).map(\.name)).sorted()
    guard !venues.isEmpty else { return "" }
    var table = TextTable([.init("EXPIRY")] + (venues + ["result"]).map { .init($0.uppercased(), .right) })
    for report in reports {
      for expiry in report.expiries {
        let cells = venues.map { name -> TextTable.Cell in
          guard let venue = expiry.venues.first(where: { $0.name == name }) else { return "-" }
          return .init((venue.isListed ? "" : "~") + Self.text(venue.figures))
        }
        let result: TextTable.Cell = expiry.result.map { .init(Self.text($0)) } ?? .init("none", .red)
        table.add([.init("\(report.symbol)-\(ExpiryName.format(expiry.expiry))")] + cells + [result])
      }
    }
    return table.render(style: Terminal.output.style)
      + "Each cell has the forward and the volatility at the money. ~ marks an expiry\nthat the venue does not list.\n"
  }

  private static func text(_ figures: ExpiryReport.Figures) -> String {
    let forward = decimal(figures.forward, places: figures.forward < 1_000 ? 2 : 0)
    return "\(forward) \(decimal(100 * figures.volatility, places: 1))%"
  }

  private static func price(_ value: Double?) -> TextTable.Cell { .init(value.map { decimal($0, places: 2) } ?? "-") }

  private static func decimal(_ value: Double, places: Int) -> String {
    let scaled = (0..<places).reduce(value) { product, _ in product * 10 }
    return Int64(exactly: scaled.rounded()).map { Decimal.format($0, scale: places) } ?? "-"
  }
}
