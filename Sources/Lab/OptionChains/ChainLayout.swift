// Which column of a file holds what: the standard layout, Tardis's `options_chain`, or the user's own mapping.

import Platform

struct ChainLayout {
  /// Tardis has no currency and no index price. Its `underlying_price` is the forward of the row's expiry.
  private static let tardis: [ChainColumn: String] = [
    .name: "symbol", .kind: "type", .strike: "strike_price", .expiry: "expiration", .volatility: "mark_iv",
    .forward: "underlying_price", .currency: ChainFormat.absent, .index: ChainFormat.absent,
  ]
  /// An instrument's name holds all of these.
  private static let terms: [ChainColumn] = [.currency, .kind, .strike, .expiry]

  let header: CSVHeader
  let isTardis: Bool
  /// The names that the header lacks.
  private(set) var missing: [String] = []
  private var found: [ChainColumn: [Int]] = [:]

  /// The layout that fits `header` best.
  init(_ header: CSVHeader, mapping: [ChainColumn: String]) {
    let standard: ChainLayout = ChainLayout(header, mapping: mapping, isTardis: false)
    let tardis: ChainLayout = ChainLayout(header, mapping: mapping, isTardis: true)
    // In other layouts `underlying_price` may be the spot price, so a mere resemblance is not enough.
    let mayBeTardis: Bool = tardis.missing.isEmpty || header.keys.contains("localtimestamp")
    self = mayBeTardis && tardis.missing.count < standard.missing.count ? tardis : standard
  }

  private init(_ header: CSVHeader, mapping: [ChainColumn: String], isTardis: Bool) {
    self.header = header
    self.isTardis = isTardis
    func name(_ column: ChainColumn) -> String {
      mapping[column] ?? (isTardis ? Self.tardis[column] : nil) ?? column.rawValue
    }
    for column in ChainColumn.allCases where name(column) != ChainFormat.absent {
      let places: [Int] = header.columns(named: name(column))
      if !places.isEmpty { found[column] = places }
    }
    // Someone who maps columns need not list those that can be derived.
    var optional: Set<ChainColumn> = mapping.isEmpty && !isTardis ? [] : [.index]
    if !optional.isEmpty, found[.name] != nil { optional.formUnion(Self.terms) }
    if !optional.isEmpty, Self.terms.allSatisfy({ found[$0] != nil }) { optional.insert(.name) }
    for column in ChainColumn.allCases where found[column] == nil {
      let isAbsent: Bool = name(column) == ChainFormat.absent
      if optional.contains(column), isAbsent || mapping[column] == nil { continue }
      if isAbsent, [.bid, .ask, .mark].contains(column) { continue }
      missing.append(isAbsent ? column.rawValue : name(column))
    }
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
