// The numbers of the tables whose records are read outside the engine, from proofs and from a stored ledger.

public import Ledger

public enum ClearingTable {
  /// One `TotalsRecord`.
  public static var totals: TableID { TableID(1) }
  /// `AccountRecord` by `AccountKey`.
  public static var accounts: TableID { TableID(2) }
  /// `PositionRecord` by `PositionKey`.
  public static var positions: TableID { TableID(3) }
  /// `InstrumentRecord` by `InstrumentID`.
  public static var instruments: TableID { TableID(4) }
  /// `OrderRecord` by `OrderKey`.
  public static var orders: TableID { TableID(5) }
  /// `WithdrawalRecord` by `WithdrawalKey`.
  public static var withdrawals: TableID { TableID(8) }
  /// `FeedRecord` by `FeedKey`.
  public static var feeds: TableID { TableID(9) }
  /// `TriggerRecord` by `OrderKey`.
  public static var triggers: TableID { TableID(30) }
  /// `LinkRecord` by `OrderKey`.
  public static var links: TableID { TableID(31) }
  /// `IcebergRecord` by `OrderKey`.
  public static var icebergs: TableID { TableID(32) }
  /// At most one `MarketAmendments`.
  public static var amendments: TableID { TableID(33) }
  /// One `SolvencyRecord`.
  public static var solvency: TableID { TableID(41) }
  /// At most one `RiskControls`.
  public static var controls: TableID { TableID(95) }
  /// `FundingRecord` by `InstrumentID`.
  public static var funding: TableID { TableID(167) }
}
