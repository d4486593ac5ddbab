// `novation query candles`, `ticker` and `settlement`: past prices, from the node's history index.

public import ArgumentParser
import Client
import CommandKit
import History
import Platform
import Primitives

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
    query.print(try await query.readHistory(path)) { document, style in
      let (candles, keys) = (document["candles"]?.array ?? [], ["open", "high", "low", "close", "volume"])
      var table = TextTable([.init("TIME")] + keys.map { .init($0.uppercased(), $0 == "volume" ? .decimal : .money) })
      for candle in candles {
        table.add([.init(HumanText.time(candle.text("time")))] + keys.map { .init(candle.amount($0)) })
      }
      return (candles.isEmpty ? "no candles\n" : table.render(style: style))
        + PageOptions.footer(document, of: "candles", style)
    }
  }
}

struct TickerQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "ticker", abstract: "Show the last price, and the range and volume of the last 24 hours.")

  @Argument(help: "\(subjectHelp) for its index price.") var name: String
  @OptionGroup var query: QueryOptions

  func run() async throws {
    query.print(try await query.readHistory(RequestPath("ticker", name))) { ticker, style in
      var facts = Facts(showsCents: true)
      facts.add("name", printable(ticker.text("name")))
      for (label, key) in [
        ("last", "last"), ("24h change", "change"), ("24h open", "open"), ("24h high", "high"), ("24h low", "low"),
        ("24h volume", "volume"), ("24h turnover", "turnover"), ("24h trades", "trades"), ("best bid", "bestBid"),
        ("best ask", "bestAsk"), ("mark", "markPrice"),
      ] where !ticker.text(key).isEmpty {
        if ["volume", "trades"].contains(key) {
          facts.add(label, ticker.amount(key))
        } else {
          facts.add(label, money: ticker.amount(key))
        }
      }
      let (known, from) = (
        ISO8601.parse(ticker["coverage"]?.text("fromTime") ?? ""), ISO8601.parse(ticker.text("from"))
      )
      return facts.render(style: style)
        + (known ?? 0 > from ?? 0 ? PageOptions.incompleteness(of: ticker, lacking: "prices", style) : "")
    }
  }
}

struct SettlementQuery: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "settlement", abstract: "Show past settlement prices, latest expiry first.")

  @Argument(help: "\(subjectHelp) for all its expiries.") var name: String
  @OptionGroup var page: PageOptions
  @OptionGroup var query: QueryOptions

  func run() async throws {
    query.print(try await query.readHistory(page.narrow(RequestPath("settlements", name)))) { document, style in
      let settlements = document["settlements"]?.array ?? []
      var table = TextTable([
        .init("EXPIRY"), .init("PRICE", .exactMoney), .init("POSITIONS", .right), .init("HEIGHT", .right),
      ])
      for row in settlements {
        table.add([
          .init(HumanText.time(row.text("expiry"))), .init(row.amount("price")), .init(row.text("positions")),
          .init(row.text("height")),
        ])
      }
      return (settlements.isEmpty ? "no settlements\n" : table.render(style: style))
        + PageOptions.footer(document, of: "settlements", style)
    }
  }
}
