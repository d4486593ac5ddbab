// `novation query parameters`.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Server

struct ParametersQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "parameters", abstract: "List the network's and the market's parameters with their values and ranges.",
    discussion: "A quorum of validators changes one with `novation validator propose parameter`.")

  @OptionGroup var query: QueryOptions

  func run() async throws {
    try await query.show(ParametersDocument.self, at: RequestPath("parameters")) {
      Self.render($0, $1) + Self.market($0.market, $1)
    }
  }

  private static func market(_ market: MarketTermsDocument, _ style: Style) -> String {
    var table = TextTable([.init("MARKET PARAMETER"), .init("VALUE", .right), .init("RANGE")])
    for parameter in market.parameters {
      table.add([.init(parameter.name), .init(parameter.value), .init(parameter.range)])
    }
    var facts = Facts()
    facts.add("underlyings", market.underlyings.joined(separator: ", "))
    facts.add("custodian", market.custodian)
    facts.add("listing authority", market.listingAuthority)
    facts.add("risk manager", market.riskManager)
    for change in market.notices { facts.add("notice", TextTable.Cell(change.notice, .yellow)) }
    return "\n" + table.render(style: style) + "\n" + facts.render(style: style)
  }

  private static func render(_ document: ParametersDocument, _ style: Style) -> String {
    guard !document.parameters.isEmpty else {
      return
        "no parameters: they require protocol version 2, and the network runs version \(document.protocolVersion)\n"
    }
    var table = TextTable([.init("NAME"), .init("VALUE", .right), .init("RANGE"), .init("SINCE BLOCK", .right)])
    var legend = "\n"
    for parameter in document.parameters {
      let range = "\(parameter.minimum) to \(parameter.maximum)"
      table.add([.init(parameter.name), .init(number: parameter.value), .init(range), .init(number: parameter.since)])
      legend += printable("\(parameter.name): \(parameter.summary)") + "\n"
    }
    return table.render(style: style) + legend
  }
}
