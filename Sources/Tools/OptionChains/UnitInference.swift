// Works out the units of a file from its numbers. An option's price, volatility and forward are tied together by
// Black-76, and a wrong unit misses that price by a factor of a hundred or more.

import Glibc
import Platform
import Primitives

struct UnitInference {
  /// A chain's median volatility, as a fraction.
  private static let plausibleVolatility: ClosedRange<Double> = 0.03...10
  /// Prices that miss Black-76 by this factor at the median are in some other unit.
  private static let misfit: Double = 5
  /// Marks that miss it by this factor are worth a note.
  private static let poorFit: Double = 1.25

  let file: ChainFile
  let format: ChainFormat
  /// A sample of one market's rows; not empty.
  let rows: [PricedRow]
  /// The market's name, if the file has others, whose units may differ.
  let market: String?

  func run(notes: inout ChainNotes) throws(CSVError) -> ChainUnits {
    try checkStrikes()
    var units: ChainUnits = ChainUnits()
    units.volatility = try volatilityUnit()
    units.typicalVolatility = medianVolatility(as: units.volatility) ?? .nan
    for column in ChainUnits.priceColumns { units.prices[column] = try priceUnit(column, units.volatility) }
    let shared: PriceUnit = ChainUnits.priceColumns.compactMap { units.prices[$0] }.first ?? unitOfNegligiblePrices
    for column in ChainUnits.priceColumns where units.prices[column] == nil { units.prices[column] = shared }
    try checkSides(units)
    describe(units, &notes)
    return units
  }

  private func refusal(_ text: String) -> CSVError { CSVError(path: file.path, line: rows[0].row.line, text) }

  private func name(_ column: ChainColumn) -> String { file.layout.name(column) }

  private func checkStrikes() throws(CSVError) {
    guard let ratio: Double = median(rows.map { $0.strike / $0.row.forward }), distance(ratio, 1) > log(50) else {
      return
    }
    throw refusal(
      "\(name(.forward)) \(rows[0].row.forward) is far from the strikes, such as \(rows[0].strike); both must be in USD"
    )
  }

  // MARK: Volatility

  private func medianVolatility(as unit: VolatilityUnit) -> Double? {
    median(rows.map { $0.volatility(as: unit) }.filter { $0 > 0 })
  }

  private func volatilityUnit() throws(CSVError) -> VolatilityUnit {
    let label: CellUnit? = file.cellUnits[.volatility]
    let stated: VolatilityUnit? = format.volatilityUnit ?? label.map { _ in .percent }
    guard let written: Double = medianVolatility(as: .fraction) else { return stated ?? .fraction }
    let plausible: [VolatilityUnit] = VolatilityUnit.allCases.filter {
      Self.plausibleVolatility.contains(medianVolatility(as: $0) ?? 0)
    }
    let start: String = "\(name(.volatility)) is \(written) at the median"
    if let stated {
      // A stated unit may be unusual, but the prices must not say the opposite.
      if let other: VolatilityUnit = plausible.first, !plausible.contains(stated), misfit(other) < log(2),
        misfit(stated) > misfit(other) + log(Self.poorFit)
      {
        throw refusal("\(start), and the prices show that its unit is \(other.rawValue), not \(stated.rawValue)")
      }
      if format.volatilityUnit != nil || plausible.contains(stated) { return stated }
    } else if plausible.count == 1 {
      return plausible[0]
    } else if plausible.count == 2 {
      guard abs(misfit(.fraction) - misfit(.percent)) > log(Self.poorFit) else {
        throw refusal("\(start), which could be a fraction or percent; give --volatility-unit")
      }
      return misfit(.fraction) < misfit(.percent) ? .fraction : .percent
    }
    throw refusal("\(start), which is no annual volatility as a fraction or in percent; give --volatility-unit")
  }

  /// How far the prices are from Black-76 with this unit of volatility and the better unit of price.
  private func misfit(_ volatility: VolatilityUnit) -> Double {
    let errors: [Double] = PriceUnit.allCases.compactMap { (unit: PriceUnit) -> Double? in
      let distances: [Double] = rows.compactMap { (priced: PricedRow) -> Double? in
        guard priced.row.volatility > 0,
          let column: ChainColumn = ChainUnits.priceColumns.first(where: { priced.row[price: $0] > 0 })
        else { return nil }
        let floor: Double = 2e-4 * priced.row.forward
        return min(5, distance(max(floor, priced.dollars(column, as: unit)), priced.model(volatility) ?? floor))
      }
      return distances.isEmpty ? nil : distances.reduce(0, +) / Double(distances.count)
    }
    return errors.min() ?? 5
  }

  // MARK: Prices

  /// Each price over its Black-76 value.
  private func ratios(_ column: ChainColumn, _ unit: PriceUnit, _ volatility: VolatilityUnit) -> [Double] {
    rows.compactMap { (priced: PricedRow) -> Double? in
      priced.row[price: column] > 0 ? priced.model(volatility).map { priced.dollars(column, as: unit) / $0 } : nil
    }
  }

  /// Nil if nothing tells.
  private func priceUnit(_ column: ChainColumn, _ volatility: VolatilityUnit) throws(CSVError) -> PriceUnit? {
    let label: CellUnit? = file.cellUnits[column]
    let stated: PriceUnit? = label.flatMap { PriceUnit(rawValue: $0.text) } ?? format.priceUnit
    let inCoin: [Double] = ratios(column, .coin, volatility)
    guard let coin: Double = median(inCoin), let usd: Double = median(ratios(column, .usd, volatility)) else {
      return stated
    }
    let (best, near, far): (PriceUnit, Double, Double) =
      distance(coin, 1) <= distance(usd, 1)
      ? (.coin, distance(coin, 1), distance(usd, 1)) : (.usd, distance(usd, 1), distance(coin, 1))
    if let stated {
      guard stated != best, near < log(2), far > log(Self.misfit) else { return stated }
      let claim: String = label.map { "line \($0.line) labels it" } ?? "--price-unit says"
      throw refusal("\(name(column)) matches Black-76 in \(best.name), but \(claim) \(stated.name)")
    }
    // A few quotes can be anywhere, and then follow the marks.
    let isWeak: Bool = column != .mark && inCoin.count < 10 && rows.contains { $0.row.mark > 0 }
    guard near < log(Self.misfit) else {
      if isWeak { return nil }
      throw refusal(
        "\(name(column)) is neither in coin nor in USD: it is \(Self.factor(coin)) times the Black-76 price as coin, "
          + "and \(Self.factor(usd)) times as USD; convert it, or give --price-unit")
    }
    guard far > 2 * near + 0.05 else {
      if column != .mark, rows.contains(where: { $0.row.mark > 0 }) { return nil }
      throw refusal("\(name(column)) could be in coin or in USD; give --price-unit")
    }
    return best
  }

  /// Where every option is nearly worthless, a price in coin is tiny.
  private var unitOfNegligiblePrices: PriceUnit {
    let lowest: [Double] = rows.compactMap { (priced: PricedRow) -> Double? in
      priced.row.volatility > 0 ? ChainUnits.priceColumns.map { priced.row[price: $0] }.filter { $0 > 0 }.min() : nil
    }
    guard let typical: Double = median(lowest) else { return rows.contains { $0.row.mark > 5 } ? .usd : .coin }
    return typical > 0.005 ? .usd : .coin
  }

  private static func factor(_ value: Double) -> String {
    guard value.isFinite, (1e-9..<1e12).contains(value) else { return value < 1 ? "almost 0" : "over 1e12" }
    let scale: Int = max(0, 2 - Int(floor(log10(value))))
    return HumanText.decimal(Decimal.format(Int64((value * pow(10, Double(scale))).rounded()), scale: scale))
  }

  private func checkSides(_ units: ChainUnits) throws(CSVError) {
    let quoted: [PricedRow] = rows.filter { $0.row.bid > 0 && $0.row.ask > 0 }
    let crossed: [PricedRow] = quoted.filter {
      $0.dollars(.bid, as: units.price(.bid)) > $0.dollars(.ask, as: units.price(.ask))
    }
    guard crossed.count >= 2, 2 * crossed.count > quoted.count else { return }
    let (bid, ask): (String, String) = (name(.bid), name(.ask))
    throw CSVError(
      path: file.path, line: crossed[0].row.line,
      "\(bid) is above \(ask) in most rows; if the columns are swapped, give "
        + "--column 'bid_price=\(ask)' --column 'ask_price=\(bid)'")
  }

  /// Coin and fractions are the standard layout's units, and go without saying.
  private func describe(_ units: ChainUnits, _ notes: inout ChainNotes) {
    let inDollars: [ChainColumn] = [.bid, .ask, .mark].filter { file.layout[$0] != nil && units.price($0) == .usd }
    if format.priceUnit == nil, !inDollars.isEmpty {
      let columns: String = inDollars.map(name).joined(separator: ", ") + (market.map { " of \($0)" } ?? "")
      notes.add("read \(columns) in USD, not in coin", path: file.path)
    }
    if format.volatilityUnit == nil, units.volatility == .percent {
      notes.add("read \(name(.volatility)) in percent", path: file.path)
    }
    let misses: [Double] = ratios(.mark, units.price(.mark), units.volatility).map { distance($0, 1) }
    if let miss: Double = median(misses), miss > log(Self.poorFit) {
      notes.add(
        "\(name(.mark)) differs from Black-76 at \(name(.volatility)) by more than 25 % in most rows; "
          + "check the times, option types and \(name(.forward))", path: file.path)
    }
  }
}
