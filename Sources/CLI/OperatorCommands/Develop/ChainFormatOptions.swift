// The options of `novation replay` and `novation risk backtest` that describe their files.

import ArgumentParser
import CommandKit
import OptionChains
import Platform
import Primitives

struct ChainFormatOptions: ParsableArguments {
  enum Prices: String, WordArgument { case coin, usd }
  enum Volatilities: String, WordArgument { case fraction, percent }
  enum Mark: String, WordArgument { case point, comma }
  enum Order: String, WordArgument { case dmy, mdy }
  enum Rows: String, WordArgument { case snapshots, updates }

  @Option(
    help: ArgumentHelp(
      "The files' name for a column, such as mark_price=theo, or none if they lack it. Repeatable.",
      valueName: "name=header"))
  var column: [String] = []
  @Option(help: ArgumentHelp("Unit of bids, asks and marks. (default: inferred)", valueName: "unit"))
  var priceUnit: Prices?
  @Option(help: ArgumentHelp("Unit of implied volatility. (default: inferred)", valueName: "unit"))
  var volatilityUnit: Volatilities?
  @Option(help: ArgumentHelp("Decimal mark. (default: inferred)", valueName: "mark")) var decimal: Mark?
  @Option(help: ArgumentHelp("Order in dates such as 03/04/2026. (default: inferred)", valueName: "order"))
  var dateOrder: Order?
  @Option(help: ArgumentHelp("Whole chains, or updates of single options. (default: inferred)", valueName: "kind"))
  var rows: Rows?
  @Option(
    help: ArgumentHelp(
      "Market time between sampled snapshots, such as 15m. (default: chosen to fit the run)", valueName: "time"))
  var interval: String?
  @Option(
    help: ArgumentHelp(
      "Read only this underlying, such as BTC or BTC_USDC. Repeatable. (default: all that can be cleared)",
      valueName: "symbol"))
  var underlying: [String] = []

  func validate() throws { _ = try resolve() }

  func resolve() throws -> ChainFormat {
    var format: ChainFormat = ChainFormat()
    for pair in column {
      let (name, header): (ChainColumn, String) = try Self.mapping(pair)
      guard format.columns.updateValue(header, forKey: name) == nil else {
        throw ValidationError("--column maps \(name.rawValue) twice.")
      }
    }
    format.priceUnit = priceUnit.map { $0 == .coin ? .coin : .usd }
    format.volatilityUnit = volatilityUnit.map { $0 == .fraction ? .fraction : .percent }
    format.decimalMark = decimal.map { $0 == .point ? .point : .comma } ?? .unknown
    format.dateOrder = dateOrder.map { $0 == .dmy ? .dayFirst : .monthFirst } ?? .unknown
    format.rows = rows.map { $0 == .snapshots ? .snapshots : .updates }
    format.underlyings = underlying.flatMap { $0.split { $0 == "," || $0 == " " } }.map { $0.uppercased() }
    if let interval {
      guard let span: Int64 = TimeSpan.parse(interval), (Duration64.second...365 * Duration64.day).contains(span) else {
        throw ValidationError("--interval is \"\(printable(interval))\", but must be a duration from 1s to 365d.")
      }
      format.interval = span
    }
    return format
  }

  private static func mapping(_ pair: String) throws -> (ChainColumn, String) {
    let parts: [Substring] = pair.split(separator: "=", maxSplits: 1)
    guard parts.count == 2 else {
      throw ValidationError("--column is \"\(printable(pair))\", but must be NAME=HEADER, such as mark_price=theo.")
    }
    do throws(TypedValueError) {
      let name: String = try TypedName.choose(parts[0], from: ChainColumn.allCases.map(\.rawValue), noun: "a column")
      return (ChainColumn(rawValue: name) ?? .time, String(parts[1]))
    } catch {
      throw ValidationError("--column: \(error).")
    }
  }
}
