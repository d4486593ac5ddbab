// What a user can state about option-chain files. Whatever is left open is inferred from the data.

public import Platform

/// The columns of the standard layout.
public enum ChainColumn: String, CaseIterable, Sendable {
  case time = "timestamp"
  case name = "instrument_name"
  case kind = "option_type"
  case strike
  case expiry = "expiry_datetime"
  case bid = "bid_price"
  case ask = "ask_price"
  case mark = "mark_price"
  case forward = "futures_price"
  case volatility = "implied_volatility"
  case currency
  case index = "index_price"
}

public enum PriceUnit: String, CaseIterable, Sendable {
  /// Units of the underlying, converted at the row's forward.
  case coin
  case usd
}

public enum VolatilityUnit: String, CaseIterable, Sendable {
  case fraction
  case percent
}

public enum RowMeaning: String, CaseIterable, Sendable {
  /// The rows that share a timestamp are one whole chain.
  case snapshots
  /// A row replaces the previous row of its instrument.
  case updates
}

public struct ChainFormat: Sendable {
  /// In `columns`, says that the files do not have the column.
  public static let absent: String = "none"

  /// The files' own names for columns.
  public var columns: [ChainColumn: String] = [:]
  public var priceUnit: PriceUnit?
  public var volatilityUnit: VolatilityUnit?
  public var decimalMark: DecimalMark = .unknown
  public var dateOrder: DateOrder = .unknown
  public var rows: RowMeaning?
  /// Market time between snapshots, positive. If nil, it follows from `sampledSnapshots`.
  public var interval: Int64?
  /// The most snapshots to take from updates, or from more snapshots than the limit.
  public var sampledSnapshots: Int = 46
  /// Reads a history of any length without thinning it, in batches of `ChainLimits.rows`. Snapshots are then in order of
  /// time only within a batch, may come in parts, and may have no expiry. Updates are sampled at least hourly.
  public var isHistory: Bool = false
  /// Symbols such as `BTC`, or markets such as `BTC_USDC`, whose rows are read. If empty, all are.
  public var underlyings: [String] = []

  public init() {}
}

/// What the reader holds in memory, however large the files are.
public struct ChainLimits: Sendable {
  /// A replay publishes one snapshot a second at most, and lasts half an hour at most.
  public var snapshots: Int = 1_800
  /// In all snapshots together.
  public var rows: Int = 2_000_000
  public var instruments: Int = 200_000

  public init() {}
}
