// The public numbers of a sheet (ZK-5), and the margin inequality of ZK-6 that they define.

public import Primitives
public import Wire

/// What one lot of a series counts for in each scenario, in 1e-6 USD.
public struct SeriesCoefficients: Hashable, Sendable {
  /// The raw instrument identifier.
  public let instrument: UInt64
  /// a[k]: the mark plus the weighted change in scenario k.
  public let values: [Amount]
  /// g: subtracted for each long lot.
  public let longCharge: Amount
  /// h: subtracted for each short lot.
  public let shortCharge: Amount

  /// Nil unless there is a value for each scenario, no charge is negative, and all are within `BookProofLimits`.
  public init?(instrument: UInt64, values: [Amount], longCharge: Amount, shortCharge: Amount) {
    guard values.count == BookProofLimits.scenarios, longCharge >= 0, shortCharge >= 0,
      (values + [longCharge, shortCharge]).allSatisfy(BookProofLimits.isCoefficient)
    else { return nil }
    self.instrument = instrument
    self.values = values
    self.longCharge = longCharge
    self.shortCharge = shortCharge
  }
}

/// The coefficients of all series of a term, in the term's order.
public struct SheetCoefficients: Hashable, Sendable {
  public let series: [SeriesCoefficients]

  /// Nil for more series than a term may have.
  public init?(_ series: [SeriesCoefficients]) {
    guard series.count <= BookProofLimits.series else { return nil }
    self.series = series
  }

  public var instruments: [UInt64] { series.map(\.instrument) }

  /// What is left in each scenario: the left side of ZK-6's second inequality, where `funds` is deposits less withdrawals.
  /// Nil if the position has other series than the sheet, or if cash or funds are beyond `BookProofLimits.cash`.
  public func margins(of position: SeatPosition, funds: Int128) -> [Int128]? {
    guard position.has(series: series.count),
      max(position.cash.magnitude, funds.magnitude) < BookProofLimits.cash.magnitude
    else { return nil }
    // Even with lots of 63 bits, 48 products of 97 bits cannot overflow.
    let values: [Int128] = position.values
    return (0..<BookProofLimits.scenarios).map { scenario in
      zip(row(scenario), values).reduce(funds) { $0 + $1.0 * $1.1 }
    }
  }

  /// The first scenario that leaves least. The position is covered if that margin is not negative.
  public func worstMargin(of position: SeatPosition, funds: Int128) -> (scenario: Int, margin: Int128)? {
    margins(of: position, funds: funds)?.enumerated().min { $0.element < $1.element }.map { ($0.offset, $0.element) }
  }

  /// The factors of `SeatPosition.values` in a scenario.
  func row(_ scenario: Int) -> [Int128] {
    let long: [Int128] = series.map { Int128($0.values[scenario] - $0.longCharge) }
    let short: [Int128] = series.map { Int128(-$0.values[scenario] - $0.shortCharge) }
    return [1] + long + short
  }
}

extension SeriesCoefficients: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(instrument)
    for value in values { writer.write(value) }
    writer.write(longCharge)
    writer.write(shortCharge)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let decoded: Self? = Self(
      instrument: try reader.read(), values: try reader.readIntegers(count: BookProofLimits.scenarios),
      longCharge: try reader.read(), shortCharge: try reader.read())
    guard let decoded else { throw reader.invalid("sheet coefficient") }
    self = decoded
  }
}

extension SheetCoefficients: WireCodable {
  public func encode(to writer: inout WireWriter) { writer.write(series) }

  public init(from reader: inout WireReader) throws(WireError) {
    series = try reader.readArray(limit: BookProofLimits.series)
  }
}
