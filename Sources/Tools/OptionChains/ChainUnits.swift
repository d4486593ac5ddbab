// The units of one market's prices and volatilities in one file, and the check of each row against them.

import Glibc
import Pricing
import Primitives

struct ChainFile {
  var path: String
  var layout: ChainLayout
  var cellUnits: [ChainColumn: CellUnit]
}

/// A row with the terms of its instrument.
struct PricedRow {
  /// Below this share of the forward, an option's price is mostly tick size and says nothing about units.
  private static let negligible: Double = 2e-4

  var row: ChainRow
  var instrument: Instrument

  var strike: Double { Double(instrument.strike) / 1e6 }
  /// No option is worth more: a call the forward, a put its strike. In USD.
  var upperBound: Double { instrument.kind == .call ? row.forward : strike }

  func dollars(_ column: ChainColumn, as unit: PriceUnit) -> Double {
    row[price: column] * (unit == .coin ? row.forward : 1)
  }

  func volatility(as unit: VolatilityUnit) -> Double { row.volatility / (unit == .percent ? 100 : 1) }

  /// The Black-76 price in USD; nil without a volatility, or if the price is negligible.
  func model(_ unit: VolatilityUnit) -> Double? {
    guard row.volatility > 0, instrument.expiry > row.time else { return nil }
    let total: Int64 = Black76.totalVolatility(
      volatility: Int64(min(volatility(as: unit), 50) * 1e9), nanoseconds: instrument.expiry - row.time)
    let price: Price = Black76.price(
      instrument.kind, forward: Price(row.forward * 1e6), strike: instrument.strike, totalVolatility: total)
    return Double(price) / 1e6 > Self.negligible * row.forward ? Double(price) / 1e6 : nil
  }
}

struct ChainUnits {
  static let priceColumns: [ChainColumn] = [.mark, .bid, .ask]

  var volatility: VolatilityUnit = .fraction
  /// The median volatility, as a fraction.
  var typicalVolatility: Double = .nan
  var prices: [ChainColumn: PriceUnit] = [:]

  func price(_ column: ChainColumn) -> PriceUnit { prices[column] ?? .coin }

  /// Refuses a row that is in other units than the rest of its file, or that no market could show.
  func check(_ priced: PricedRow, in file: ChainFile) throws(CSVError) {
    func refusal(_ column: ChainColumn, _ value: Double, _ reason: String) -> CSVError {
      CSVError(path: file.path, line: priced.row.line, "\(file.layout.name(column)) \(value) \(reason)")
    }
    if hasOtherVolatilityUnit(priced) {
      let reason: String =
        volatility == .fraction
        ? "is in percent, but the other rows have fractions" : "is a fraction, but the other rows are in percent"
      throw refusal(.volatility, priced.row.volatility, reason + "; use one unit")
    }
    let model: Double? = priced.model(volatility)
    for column in Self.priceColumns {
      let unit: PriceUnit = price(column)
      let value: Double = priced.dollars(column, as: unit)
      // Anyone may ask too much or bid too little.
      let isImpossible: Bool = value > priced.upperBound * (column == .ask ? 10 : 1.05)
      if let model,
        isImpossible || (column == .mark && distance(value, model) > log(20))
          || (column == .ask && value < model / 20),
        distance(priced.dollars(column, as: unit.other), model) < log(2)
      {
        throw refusal(
          column, priced.row[price: column],
          "is in \(unit.other.name), but the other rows are in \(unit.name); use one unit")
      }
      if isImpossible, column != .ask {
        throw refusal(
          column, priced.row[price: column],
          "read in \(unit.name) is more than the option can be worth, \(priced.upperBound) USD")
      }
    }
  }

  private func hasOtherVolatilityUnit(_ priced: PricedRow) -> Bool {
    let other: VolatilityUnit = volatility == .fraction ? .percent : .fraction
    guard priced.row.volatility > 0, distance(priced.volatility(as: volatility), typicalVolatility) > log(15),
      distance(priced.volatility(as: other), typicalVolatility) < log(4)
    else { return false }
    // Venues print odd volatilities for options deep in the money. The mark shows whether this is one.
    guard priced.row.mark > 0, let model: Double = priced.model(volatility) else { return true }
    let mark: Double = priced.dollars(.mark, as: price(.mark))
    return abs(model - mark) > 2 * abs((priced.model(other) ?? 0) - mark) + 1e-3 * priced.row.forward
  }
}

/// The logarithm of the factor between two positive numbers.
func distance(_ a: Double, _ b: Double) -> Double { abs(log(a / b)) }

/// The upper of the two middle values; nil if there are none.
func median(_ values: [Double]) -> Double? { values.sorted(by: >).quantile(perMille: 500) }

extension PriceUnit {
  var other: PriceUnit { self == .coin ? .usd : .coin }
  var name: String { self == .coin ? "coin" : "USD" }
}
