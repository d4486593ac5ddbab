// Which column of a file holds what: the standard layout, Tardis's `options_chain`, Deribit's own names, or the
// user's own mapping.

import Platform

struct ChainLayout {
  enum Source {
    case standard, tardis, deribit
  }

  /// Tardis has no currency and no index price. Its `underlying_price` is the forward of the row's expiry.
  private static let tardis: [ChainColumn: String] = [
    .name: "symbol", .kind: "type", .strike: "strike_price", .expiry: "expiration", .volatility: "mark_iv",
    .forward: "underlying_price", .currency: ChainFormat.absent, .index: ChainFormat.absent,
  ]
  /// The members of Deribit's tickers and book summaries, which are used where a file lacks the standard name.
  private static let deribit: [ChainColumn: String] = [
    .time: "creation_timestamp", .bid: "best_bid_price", .ask: "best_ask_price", .volatility: "mark_iv",
    .forward: "underlying_price", .index: "estimated_delivery_price",
  ]
  /// An instrument's name holds all of these.
  private static let terms: [ChainColumn] = [.currency, .kind, .strike, .expiry]

  let header: CSVHeader
  let source: Source
  /// The names that the header lacks.
  private(set) var missing: [String] = []
  private var missingColumns: Set<ChainColumn> = []
  private var found: [ChainColumn: [Int]] = [:]

  /// The layout that fits `header` best.
  init(_ header: CSVHeader, mapping: [ChainColumn: String]) {
    let standard: ChainLayout = ChainLayout(header, mapping: mapping, source: .standard)
    let tardis: ChainLayout = ChainLayout(header, mapping: mapping, source: .tardis)
    let deribit = ChainLayout(header, mapping: mapping, source: .deribit)
    // In other layouts `underlying_price` may be the spot price, so a mere resemblance is not enough.
    let mayBeTardis: Bool = tardis.missing.isEmpty || header.keys.contains("localtimestamp")
    let mayBeDeribit = header.keys.contains("markiv") && header.keys.contains("instrumentname")
    let candidates = [standard] + (mayBeTardis ? [tardis] : []) + (mayBeDeribit ? [deribit] : [])
    self = candidates.min { $0.missing.count < $1.missing.count } ?? standard
  }

  private init(_ header: CSVHeader, mapping: [ChainColumn: String], source: Source) {
    self.header = header
    self.source = source
    func name(_ column: ChainColumn) -> String {
      mapping[column] ?? Self.usualName(of: column, in: source, header)
    }
    for column in ChainColumn.allCases where name(column) != ChainFormat.absent {
      let places: [Int] = header.columns(named: name(column))
      if !places.isEmpty { found[column] = places }
    }
    // Someone who maps columns need not list those that can be derived.
    var optional: Set<ChainColumn> = mapping.isEmpty && source == .standard ? [] : [.index]
    if !optional.isEmpty, found[.name] != nil { optional.formUnion(Self.terms) }
    if !optional.isEmpty, Self.terms.allSatisfy({ found[$0] != nil }) { optional.insert(.name) }
    for column in ChainColumn.allCases where found[column] == nil {
      let isAbsent: Bool = name(column) == ChainFormat.absent
      if optional.contains(column), isAbsent || mapping[column] == nil { continue }
      if isAbsent, [.bid, .ask, .mark].contains(column) { continue }
      missing.append(isAbsent ? column.rawValue : name(column))
      missingColumns.insert(column)
    }
  }

  private static func usualName(of column: ChainColumn, in source: Source, _ header: CSVHeader) -> String {
    switch source {
    case .standard: column.rawValue
    case .tardis: tardis[column] ?? column.rawValue
    case .deribit:
      [column.rawValue, deribit[column]].compactMap(\.self).first { !header.columns(named: $0).isEmpty }
        ?? column.rawValue
    }
  }

  var isTardis: Bool { source == .tardis }

  /// What to do about the missing columns.
  var remedy: String {
    var advice = ["map other names with --column NAME=HEADER"]
    if let price = [ChainColumn.bid, .ask, .mark].first(where: missingColumns.contains) {
      advice.append("if the files have no such prices, say so, as in --column \(price.rawValue)=\(ChainFormat.absent)")
    }
    let needed: [(column: ChainColumn, words: String)] = [
      (.time, "the time of each row"), (.forward, "the forward of each row's expiry"),
      (.volatility, "implied volatilities"),
    ]
    let lacking = needed.filter { missingColumns.contains($0.column) }.map(\.words)
    if !lacking.isEmpty {
      advice.append("if no column holds \(lacking.joined(separator: " or ")), add one, because no option can supply it")
    }
    return advice.joined(separator: "; ")
  }

  subscript(column: ChainColumn) -> Int? { found[column]?.first }

  /// Recordings of Deribit in the standard layout repeat the forward in `underlying`, and sometimes have it only there.
  var spareForward: Int? {
    self[.forward] == header.columns(named: ChainColumn.forward.rawValue).first
      ? header.columns(named: "underlying").first : nil
  }

  var unusedColumns: [String] { header.names(besides: found.values.flatMap { $0 } + [spareForward ?? -1]) }

  /// The file's own name for a column, safe to print.
  func name(_ column: ChainColumn) -> String {
    self[column].map { printable(String(header.names[$0].prefix(40))) } ?? column.rawValue
  }

  /// Why the columns cannot be told apart, if so.
  var conflict: String? {
    for column in ChainColumn.allCases {
      guard let places: [Int] = found[column] else { continue }
      if places.count > 1 {
        return "columns \(places[0] + 1) and \(places[1] + 1) could both be \(column.rawValue); rename one, "
          + "or give its exact name with --column"
      }
    }
    if let bid: Int = self[.bid], bid == self[.ask] { return "\(name(.bid)) is mapped to both bid_price and ask_price" }
    return nil
  }
}
