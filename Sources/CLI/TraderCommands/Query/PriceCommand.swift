// `novation price`: theoretical price and Greeks, by the arithmetic the chain uses.

import ArgumentParser
import CommandKit
import Platform
import Pricing
import Primitives

struct PriceCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "price", abstract: "Calculate an option's theoretical price and Greeks.",
    discussion: """
      Uses the undiscounted Black-76 model for one long contract. vega is per 1.00 of volatility and theta is per \
      365-day year; vegaPerPoint (0.01) and thetaPerDay (the price change over one day) are also given.
      """)

  enum Kind: String, WordArgument { case call, put }

  @Option(help: "call or put.") var kind: Kind
  @Option(help: "Forward price in USD.") var forward: MoneyArgument
  @Option(help: "Strike price in USD.") var strike: MoneyArgument
  @Option(help: "Days to expiry, such as 30.5, or a duration such as 12h.") var days: Days
  @Option(help: "Annual implied volatility, such as 65% or 0.65; at most 2000%.") var volatility: Volatility
  @OptionGroup var json: JSONFlag

  /// In 1e-9.
  struct Days: TypedArgument {
    let value: Int64

    init(typed text: String) throws(TypedValueError) {
      value = try TypedDecimal.days(text)
      guard (0...36_500 * 1_000_000_000).contains(value) else { throw TypedValueError(text, "is not from 0 to 36500") }
    }
  }

  /// In 1e-9.
  struct Volatility: TypedArgument {
    let value: Int64
    /// Set if the number looks like a percentage without its sign.
    let warning: String?

    init(typed text: String) throws(TypedValueError) {
      value = try TypedDecimal.fraction(text, scale: 9)
      let isDoubtful = (try? TypedDecimal.volatility(text, scale: 9)) == nil
      warning = isDoubtful ? BareFraction.warning("--volatility", text, millionths: value / 1_000) : nil
      guard (0...20 * 1_000_000_000).contains(value) else {
        throw TypedValueError(text, "is not from 0% to 2000%; write 65% as 65% or 0.65")
      }
    }
  }

  func validate() throws {
    if forward.value <= 0 { throw ValidationError("--forward is \(forward), but must be above zero.") }
    if strike.value <= 0 { throw ValidationError("--strike is \(strike), but must be above zero.") }
  }

  func run() throws {
    if let warning = volatility.warning { Terminal.warn(warning) }
    let value = TheoreticalPrice.evaluate(
      kind == .call ? .call : .put, forward: forward.value, strike: strike.value, nanoseconds: days.value * 86_400,
      volatility: volatility.value)
    let results: [(String, String)] = [
      ("price", Decimal.format(value.price, scale: TheoreticalPrice.priceScale)),
      ("delta", Decimal.format(value.delta, scale: TheoreticalPrice.deltaScale)),
      ("gamma", Decimal.format(value.gamma, scale: TheoreticalPrice.gammaScale)),
      ("vega", Decimal.format(value.vega, scale: TheoreticalPrice.vegaScale)),
      ("theta", Decimal.format(value.thetaPerYear, scale: TheoreticalPrice.thetaPerYearScale)),
      ("vegaPerPoint", Decimal.format(value.vegaPerPoint, scale: TheoreticalPrice.vegaScale)),
      ("thetaPerDay", Decimal.format(value.thetaPerDay, scale: TheoreticalPrice.thetaPerDayScale)),
    ]
    if json.json {
      let members = results.map { ($0.0, JSONValue.string($0.1)) }
      Terminal.output.line(JSONText.render(JSONValue.object(Dictionary(uniqueKeysWithValues: members))))
    } else {
      let style = Terminal.output.style
      var table = TextTable([.init(""), .init("ONE LONG CONTRACT", .decimal)])
      for (name, text) in results {
        let isExact = style.isPiped || name == "price"
        table.add([
          TextTable.Cell(name), TextTable.Cell(isExact ? text : Rounding(for: [Double(text)]).format(Double(text))),
        ])
      }
      Terminal.output.write(table.render(style: style))
    }
  }
}
