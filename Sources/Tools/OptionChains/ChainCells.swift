// Reads and checks the cells of one file's current row. Prices and volatilities stay in the file's own units.

import Platform
import Primitives

/// One row as written. An absent number is NaN, which keeps two million rows within 160 MB.
struct ChainRow {
  var time: Timestamp
  var line: Int
  var file: Int32
  /// An index into `ChainInstruments.all`.
  var instrument: Int32
  var bid: Double
  var ask: Double
  var mark: Double
  var volatility: Double
  var forward: Double
  var index: Double

  subscript(price column: ChainColumn) -> Double { column == .bid ? bid : column == .ask ? ask : mark }
}

/// A unit that cells carry themselves, as in `$571.30` or `45%`.
struct CellUnit {
  var text: String
  var line: Int
}

struct ChainCells {
  /// All that the meaning of an instrument's cells depends on.
  struct Dialect: Equatable {
    var header: [String]
    var mark: DecimalMark
    var order: DateOrder
  }

  /// Before 2100, so that sums and differences of times fit 63 bits.
  private static let times: Range<Timestamp> = 0..<4_102_444_800 * Duration64.second
  private static let dollarUnits: Set<String> = ["usd", "usdc", "usdt"]

  let reader: CSVReader
  let layout: ChainLayout
  private(set) var units: [ChainColumn: CellUnit] = [:]
  /// Whether a row took its forward from `ChainLayout.spareForward`.
  private(set) var usedSpareForward: Bool = false
  private let sparePlace: Int?
  private var numbers: CSVNumbers
  private var clock: CSVTimes
  /// Looked up once, because `row` runs for every line. Negative if the file lacks the column.
  private let places: (time: Int, bid: Int, ask: Int, mark: Int, volatility: Int, forward: Int, index: Int)

  init(_ reader: CSVReader, _ layout: ChainLayout, _ format: ChainFormat) {
    self.reader = reader
    self.layout = layout
    sparePlace = layout.spareForward
    let numeric: [ChainColumn] = [.mark, .bid, .ask, .volatility, .forward, .index, .strike]
    numbers = CSVNumbers(reader, columns: numeric.compactMap { layout[$0] }, mark: format.decimalMark)
    clock = CSVTimes(reader, columns: [.time, .expiry].compactMap { layout[$0] }, order: format.dateOrder)
    func place(_ column: ChainColumn) -> Int { layout[column] ?? -1 }
    places = (place(.time), place(.bid), place(.ask), place(.mark), place(.volatility), place(.forward), place(.index))
  }

  var dialect: Dialect { Dialect(header: layout.header.names, mark: numbers.mark, order: clock.order) }

  /// Nil if the file lacks the column.
  func text(_ column: ChainColumn) -> String? { layout[column].map(reader.text) }

  func error(_ column: ChainColumn, _ reason: String) -> CSVError { reader.error(column: layout[column] ?? 0, reason) }

  mutating func timestamp() throws(CSVError) -> Timestamp {
    let time: CSVTimes.Time = try self.time(.time, at: places.time)
    guard time.hasTimeOfDay else { throw error(.time, "has no time of day, on which option prices depend") }
    return time.time
  }

  mutating func time(_ column: ChainColumn, at place: Int) throws(CSVError) -> CSVTimes.Time {
    let time: CSVTimes.Time = try clock.read(place)
    guard Self.times.contains(time.time) else {
      throw error(column, time.time < 0 ? "is before 1970" : "is after 2099")
    }
    return time
  }

  /// Nil if the row has no forward and `mayLackForward`, which happens in the first moments of a new listing.
  mutating func row(file: Int32, instrument: Int32, mayLackForward: Bool) throws(CSVError) -> ChainRow? {
    let time: Timestamp = try timestamp()
    let forward: Double = try dollars(.forward, at: places.forward) ?? spareForward() ?? 0
    guard forward > 0 else {
      if mayLackForward { return nil }
      throw error(.forward, "must be above zero")
    }
    var index: Double = .nan
    if places.index >= 0 {
      index = try dollars(.index, at: places.index) ?? 0
      guard index > 0 else { throw error(.index, "must be above zero") }
      guard (0.5...2).contains(forward / index) else {
        throw error(.index, "is not within a factor of 2 of \(layout.name(.forward)) \(forward); both must be in USD")
      }
    }
    let (bid, ask): (Double, Double) = (try value(.bid, at: places.bid), try value(.ask, at: places.ask))
    // A price of zero is no quote.
    return ChainRow(
      time: time, line: reader.line, file: file, instrument: instrument, bid: bid > 0 ? bid : .nan,
      ask: ask > 0 ? ask : .nan, mark: try value(.mark, at: places.mark),
      volatility: try value(.volatility, at: places.volatility), forward: forward, index: index)
  }

  /// Nil unless the cell is a price: other files name the underlying there.
  private mutating func spareForward() -> Double? {
    guard let sparePlace, let forward = try? dollars(.forward, at: sparePlace) else { return nil }
    usedSpareForward = true
    return forward
  }

  mutating func dollars(_ column: ChainColumn, at place: Int) throws(CSVError) -> Double? {
    guard let number: CSVNumbers.Number = try number(column, at: place) else { return nil }
    guard number.unit.isEmpty || Self.dollarUnits.contains(number.unit) else { throw error(column, "is not in USD") }
    return number.value
  }

  private mutating func value(_ column: ChainColumn, at place: Int) throws(CSVError) -> Double {
    guard place >= 0, let number: CSVNumbers.Number = try number(column, at: place) else { return .nan }
    if !number.unit.isEmpty { try note(number.unit, of: column) }
    return number.value
  }

  private mutating func number(_ column: ChainColumn, at place: Int) throws(CSVError) -> CSVNumbers.Number? {
    guard let number: CSVNumbers.Number = try numbers.read(place) else { return nil }
    guard number.value >= 0, number.value < 1e9 else { throw error(column, "must be a number from 0 to below 1e9") }
    return number
  }

  private mutating func note(_ written: String, of column: ChainColumn) throws(CSVError) {
    let unit: String
    if column == .volatility {
      guard written == "%" else { throw error(column, "is neither a fraction nor a percentage") }
      unit = VolatilityUnit.percent.rawValue
    } else if Self.dollarUnits.contains(written) {
      unit = PriceUnit.usd.rawValue
    } else {
      let symbol: String? = text(.name).flatMap { OptionName($0).market?.symbol } ?? text(.currency)
      guard written == symbol?.lowercased() else { throw error(column, "is neither in USD nor in the underlying") }
      unit = PriceUnit.coin.rawValue
    }
    let first: CellUnit = units[column] ?? CellUnit(text: unit, line: reader.line)
    guard first.text == unit else { throw error(column, "has another unit than line \(first.line)") }
    units[column] = first
  }
}
