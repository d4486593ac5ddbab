// `novation query parameters`.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform

struct ParametersQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "parameters", abstract: "List the network's and the market's parameters with their values and ranges.",
    discussion: "A quorum of validators changes one with `novation validator propose parameter`.")

  @OptionGroup var query: QueryOptions

  func run() async throws {
    query.print(try await query.read(RequestPath("parameters"))) { Self.render($0, $1) + Self.market($0["market"], $1) }
  }

  private static func market(_ market: JSONValue?, _ style: Style) -> String {
    guard let market else { return "" }
    var table = TextTable([.init("MARKET PARAMETER"), .init("VALUE", .right), .init("RANGE")])
    for parameter in market["parameters"]?.array ?? [] {
      table.add(["name", "value", "range"].map { .init(parameter.text($0)) })
    }
    var facts = Facts()
    facts.add("underlyings", (market["underlyings"]?.array ?? []).compactMap(\.string).joined(separator: ", "))
    facts.add("custodian", market.text("custodian"))
    facts.add("listing authority", market.text("listingAuthority"))
    facts.add("risk manager", market["riskManager"]?.string)
    for notice in ((try? market["notices"]?.decoded(as: [MarketChangeDocument].self)) ?? []).map(\.notice) {
      facts.add("notice", TextTable.Cell(notice, .yellow))
    }
    return "\n" + table.render(style: style) + "\n" + facts.render(style: style)
  }

  private static func render(_ document: JSONValue, _ style: Style) -> String {
    let parameters = document["parameters"]?.array ?? []
    guard !parameters.isEmpty else {
      return """
        no parameters: they require protocol version 2, and the network runs version \
        \(printable(document.text("protocolVersion")))

        """
    }
    var table = TextTable([.init("NAME"), .init("VALUE", .right), .init("RANGE"), .init("SINCE BLOCK", .right)])
    var legend = "\n"
    for parameter in parameters {
      let range = "\(parameter.text("minimum")) to \(parameter.text("maximum"))"
      table.add([parameter.text("name"), parameter.text("value"), range, parameter.text("since")].map { .init($0) })
      legend += printable("\(parameter.text("name")): \(parameter.text("summary"))") + "\n"
    }
    return table.render(style: style) + legend
  }
}
