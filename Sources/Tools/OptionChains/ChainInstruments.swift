// Identifies the instrument of a row from its name and terms, which must agree. Each spelling is checked only once.

import Glibc
import Platform
import Pricing
import Primitives

/// The options of one underlying in one settlement currency. A venue may list both `BTC` and `BTC_USDC`.
struct Market: Hashable {
  static let quotes: Set<String> = ["USD", "USDC", "USDT"]

  var symbol: String
  var quote: String?

  var name: String { symbol + (quote.map { "_" + $0 } ?? "") }
}

struct Instrument: Hashable {
  /// An index into `ChainInstruments.markets`.
  var market: Int
  var kind: OptionKind
  var strike: Price
  var expiry: Timestamp
}

struct ChainInstruments {
  /// The cells that identify an instrument, hashed in one piece.
  private struct Spelling: Hashable {
    var bytes: [UInt8] = []

    func hash(into hasher: inout Hasher) { bytes.withUnsafeBytes { hasher.combine(bytes: $0) } }

    static func == (a: Spelling, b: Spelling) -> Bool {
      a.bytes.count == b.bytes.count && memcmp(a.bytes, b.bytes, a.bytes.count) == 0
    }
  }

  private static let spellingsMax: Int = 200_000
  private static let longestSpelling: Int = 256
  /// Deribit, OKX, Binance and Bybit all settle at this hour, UTC.
  private static let expiryHour: Int64 = 8 * Duration64.hour

  private(set) var markets: [Market] = []
  private(set) var all: [Instrument] = []
  /// The markets that were not asked for.
  private(set) var leftOut: Set<String> = []
  /// Whether the current file has expiries without a time of day.
  private(set) var assumedExpiryHour: Bool = false

  private let wanted: [String]
  private let limit: Int
  private var numbers: [Instrument: Int32] = [:]
  private var spellings: [Spelling: (number: Int32?, assumesHour: Bool)] = [:]
  /// Of the files from which `spellings` come.
  private var dialect: ChainCells.Dialect?
  private var scratch: Spelling = Spelling()
  private var columns: [Int] = []

  init(wanted: [String], limit: Int) {
    self.wanted = wanted.map { $0.uppercased() }
    self.limit = limit
  }

  mutating func startFile(_ cells: ChainCells) {
    columns = [.name, .kind, .strike, .expiry, .currency].compactMap { cells.layout[$0] }
    if cells.dialect != dialect { spellings = [:] }
    assumedExpiryHour = false
  }

  func name(_ number: Int32) -> String {
    let instrument: Instrument = all[Int(number)]
    let strike: String = HumanText.decimal(Decimal.format(instrument.strike, scale: Decimal.moneyScale))
    return "\(markets[instrument.market].name)-\(ExpiryName.format(instrument.expiry))-\(strike)-"
      + (instrument.kind == .call ? "C" : "P")
  }

  /// An index into `all`, or nil if the row's underlying is not wanted.
  mutating func identify(_ cells: inout ChainCells) throws(CSVError) -> Int32? {
    scratch.bytes.removeAll(keepingCapacity: true)
    for column in columns {
      scratch.bytes.append(contentsOf: cells.reader.bytes(column))
      scratch.bytes.append(0x0a)
    }
    if let known = spellings[scratch] {
      assumedExpiryHour = assumedExpiryHour || known.assumesHour
      return known.number
    }
    let assumedBefore = exchange(&assumedExpiryHour, with: false)
    let number: Int32? = try resolve(&cells)
    dialect = cells.dialect
    if spellings.count >= Self.spellingsMax { spellings = [:] }
    if scratch.bytes.count <= Self.longestSpelling { spellings[scratch] = (number, assumedExpiryHour) }
    assumedExpiryHour = assumedExpiryHour || assumedBefore
    return number
  }

  private mutating func resolve(_ cells: inout ChainCells) throws(CSVError) -> Int32? {
    let name: OptionName? = cells.text(.name).map(OptionName.init)
    let market: Market = try self.market(of: name, cells)
    guard wanted.isEmpty || wanted.contains(market.symbol) || wanted.contains(market.name) else {
      if leftOut.count < 100 { leftOut.insert(market.name) }
      return nil
    }
    let named: OptionName.Terms? = name?.terms
    guard name == nil || named != nil else { throw Self.badName(cells) }
    let terms: OptionName.Terms = try self.terms(&cells, named: named)
    if !markets.contains(market) {
      guard markets.count < 256 else { throw cells.reader.error("more than 256 underlyings; choose with --underlying") }
      markets.append(market)
    }
    let instrument: Instrument = Instrument(
      market: markets.firstIndex(of: market) ?? 0, kind: terms.kind, strike: terms.strike, expiry: terms.expiry)
    if let number: Int32 = numbers[instrument] { return number }
    guard all.count < limit else {
      throw cells.reader.error("more than the limit of \(HumanText.count(Int64(limit))) instruments")
    }
    numbers[instrument] = Int32(all.count)
    all.append(instrument)
    return Int32(all.count - 1)
  }

  private static func badName(_ cells: ChainCells) -> CSVError {
    cells.error(.name, "is not an option name such as BTC-27MAR26-100000-C")
  }

  private func market(of name: OptionName?, _ cells: ChainCells) throws(CSVError) -> Market {
    let currency: String? = cells.text(.currency)?.uppercased()
    guard currency.map(OptionName.isSymbol) ?? true else { throw cells.error(.currency, "is not a symbol such as BTC") }
    guard let name else { return Market(symbol: currency ?? "") }
    guard let market: Market = name.market else { throw Self.badName(cells) }
    // Some exports give the currency of the prices here.
    if let currency, currency != market.symbol, !Market.quotes.contains(currency) {
      throw Self.contradiction(.currency, cells)
    }
    return market
  }

  /// The layout has a name, or all three columns.
  private mutating func terms(_ cells: inout ChainCells, named: OptionName.Terms?) throws(CSVError) -> OptionName.Terms
  {
    var terms: OptionName.Terms = named ?? OptionName.Terms(kind: .call, strike: 0, expiry: 0)
    if let text: String = cells.text(.kind) {
      let kinds: [String: OptionKind] = ["c": .call, "call": .call, "p": .put, "put": .put]
      guard let kind: OptionKind = kinds[text.lowercased()] else { throw cells.error(.kind, "is neither call nor put") }
      guard named == nil || kind == terms.kind else { throw Self.contradiction(.kind, cells) }
      terms.kind = kind
    }
    if let column: Int = cells.layout[.strike] {
      let strike: Price = Price((try cells.dollars(.strike, at: column).map { $0 * 1e6 } ?? 0).rounded())
      guard strike > 0 else { throw cells.error(.strike, "is not a positive number") }
      guard named == nil || strike == terms.strike else { throw Self.contradiction(.strike, cells) }
      terms.strike = strike
    }
    if let column: Int = cells.layout[.expiry] {
      terms.expiry = try expiry(try cells.time(.expiry, at: column).time, named: named?.expiry, cells)
    }
    return terms
  }

  /// Midnight is what a date alone becomes in most tools, so it means the same.
  private mutating func expiry(_ written: Timestamp, named: Timestamp?, _ cells: ChainCells) throws(CSVError)
    -> Timestamp
  {
    guard written != named else { return written }
    let isDate: Bool = written % Duration64.day == 0
    let expiry: Timestamp = isDate ? named ?? written + Self.expiryHour : written
    guard named == nil || (isDate && expiry / Duration64.day == written / Duration64.day) else {
      throw Self.contradiction(.expiry, cells, named.map { ", which expires at \(ISO8601.format($0))" } ?? "")
    }
    guard expiry % Duration64.hour == 0 else { throw cells.error(.expiry, "is not a whole hour") }
    assumedExpiryHour = isDate
    return expiry
  }

  private static func contradiction(_ column: ChainColumn, _ cells: ChainCells, _ detail: String = "") -> CSVError {
    cells.error(column, "contradicts \(cells.layout.name(.name)) \(printable(cells.text(.name) ?? ""))\(detail)")
  }
}
