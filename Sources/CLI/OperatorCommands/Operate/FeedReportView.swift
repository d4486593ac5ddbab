// What `novation oracle feed --once` prints: each venue's figures beside the result.

import APIModel
import Feeder
import Platform
import Primitives

struct FeedReportView {
  let reports: [UnderlyingReport]

  var document: some Encodable { ["underlyings": reports.map(Self.document)] }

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

  private struct Underlying: Encodable {
    let name: String
    @Nullable var index: String?
    let chainExpiries: Int
    let sources: [Source]
    let expiries: [Expiry]
  }

  private struct Source: Encodable {
    struct Dropped: Codable {
      let reason: String
      let detail: String
    }

    let name: String
    @Nullable var price: String?
    @Nullable var deviation: String?
    let standby: Bool
    @Nullable var dropped: Dropped?
  }

  private struct Expiry: Encodable {
    struct Venue: Encodable {
      let name: String
      let listed: Bool
      let forward: String
      let volatility: String
    }

    let expiry: String
    @Nullable var forward: String?
    @Nullable var volatility: String?
    let venues: [Venue]
  }

  private static func document(_ report: UnderlyingReport) -> Underlying {
    Underlying(
      name: report.symbol, index: report.index.map { decimal($0, places: 2) }, chainExpiries: report.chainExpiries,
      sources: report.sources.map(document), expiries: report.expiries.map(document))
  }

  private static func document(_ source: SourceReport) -> Source {
    Source(
      name: source.name, price: source.price.map { decimal($0, places: 2) },
      deviation: source.deviation.map { decimal($0, places: 6) }, standby: source.isOnStandby,
      dropped: source.problem.map { Source.Dropped(reason: $0.reason, detail: $0.detail) })
  }

  private static func document(_ expiry: ExpiryReport) -> Expiry {
    let venues = expiry.venues.map {
      Expiry.Venue(
        name: $0.name, listed: $0.isListed, forward: decimal($0.figures.forward, places: 2),
        volatility: decimal($0.figures.volatility, places: 4))
    }
    return Expiry(
      expiry: ISO8601.format(expiry.expiry), forward: expiry.result.map { decimal($0.forward, places: 2) },
      volatility: expiry.result.map { decimal($0.volatility, places: 4) }, venues: venues)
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
