// `novation query candles`, `ticker` and `settlement`: past prices, from the node's history index.

import APIModel
public import ArgumentParser
import Client
import CommandKit
import History
import Platform
import Primitives
import Server

extension CandleInterval: ExpressibleByArgument {}

private let subjectHelp: String = "Instrument, such as BTC-27MAR26-100000-C, or an underlying"

struct CandlesQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "candles", abstract: "Show open, high, low, close and volume for each interval, oldest first.",
    discussion: "Times are UTC. An interval without a trade or price has no row.")

  @Argument(help: "\(subjectHelp) for its index price.") var name: String
  @Option(help: "Length of a candle.") var interval: CandleInterval = .minute
  @OptionGroup var page: PageOptions
  @OptionGroup var query: QueryOptions

  func run() async throws {
    let path = page.narrow(RequestPath("candles", name).with("interval", interval.rawValue))
    query.print(try await query.readHistory(CandlesDocument.self, at: path), Self.render)
  }

  private static func render(_ page: CandlesDocument, _ style: Style) -> String {
    var table = TextTable([
      .init("TIME"), .init("OPEN", .money), .init("HIGH", .money), .init("LOW", .money), .init("CLOSE", .money),
      .init("VOLUME", .decimal),
    ])
    for candle in page.candles {
      let figures = [candle.open, candle.high, candle.low, candle.close, candle.volume]
      table.add([.init(HumanText.time(candle.time))] + figures.map { .init(decimal: $0) })
    }
    return (page.candles.isEmpty ? "no candles\n" : table.render(style: style))
      + PageOptions.footer(next: page.next, page.coverage, of: "candles", style)
  }
}

struct TickerQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "ticker", abstract: "Show the last price, and the range and volume of the last 24 hours.")

  @Argument(help: "\(subjectHelp) for its index price.") var name: String
  @OptionGroup var query: QueryOptions

  func run() async throws {
    query.print(try await query.readHistory(TickerDocument.self, at: RequestPath("ticker", name)), Self.render)
  }

  private static func render(_ ticker: TickerDocument, _ style: Style) -> String {
    var facts = Facts(showsCents: true)
    func add(_ name: String, money: String?) { facts.add(name, money: money.map(HumanText.decimal)) }
    facts.add("name", ticker.name)
    add("last", money: ticker.last)
    add("24h change", money: ticker.change)
    add("24h open", money: ticker.open)
    add("24h high", money: ticker.high)
    add("24h low", money: ticker.low)
    facts.add("24h volume", HumanText.decimal(ticker.volume))
    add("24h turnover", money: ticker.turnover)
    facts.add("24h trades", String(ticker.trades))
    add("best bid", money: ticker.bestBid)
    facts.add("bid quantity", ticker.bestBidQuantity.map(HumanText.decimal))
    facts.add("bid volatility", percent(ticker.bidVolatility))
    add("best ask", money: ticker.bestAsk)
    facts.add("ask quantity", ticker.bestAskQuantity.map(HumanText.decimal))
    facts.add("ask volatility", percent(ticker.askVolatility))
    add("mark", money: ticker.markPrice)
    facts.add("funding", ticker.fundingRate.map(FundingText.describe))
    let startsLate = ISO8601.parse(ticker.coverage.fromTime) ?? 0 > ISO8601.parse(ticker.from) ?? 0
    return facts.render(style: style) + (startsLate ? ticker.coverage.warning(lacking: "prices", style) : "")
  }

  /// Such as "55.12 %", rounded to two decimals.
  private static func percent(_ fraction: String?) -> String? {
    guard let billionths = Decimal.parse(fraction ?? "", scale: 9) else { return nil }
    return Decimal.format(billionths.saturatingAdding(50_000) / 100_000, scale: 2) + " %"
  }
}

struct SettlementQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "settlement", abstract: "Show past settlement prices, latest expiry first.")

  @Argument(help: "\(subjectHelp) for all its expiries.") var name: String
  @OptionGroup var page: PageOptions
  @OptionGroup var query: QueryOptions

  func run() async throws {
    let path = page.narrow(RequestPath("settlements", name))
    query.print(try await query.readHistory(SettlementsDocument.self, at: path), Self.render)
  }

  private static func render(_ page: SettlementsDocument, _ style: Style) -> String {
    var table = TextTable([
      .init("EXPIRY"), .init("PRICE", .exactMoney), .init("POSITIONS", .right), .init("HEIGHT", .right),
    ])
    for row in page.settlements {
      table.add([
        .init(HumanText.time(row.expiry)), .init(decimal: row.price), .init(number: row.positions),
        .init(number: row.height),
      ])
    }
    return (page.settlements.isEmpty ? "no settlements\n" : table.render(style: style))
      + PageOptions.footer(next: page.next, page.coverage, of: "settlements", style)
  }
}
