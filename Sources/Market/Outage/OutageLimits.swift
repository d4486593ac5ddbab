// The constants of DSR-5 to DSR-8 (docs/spec/market/clearing). Times are real seconds unless they are a `Timestamp`.

public import Ledger
public import Primitives

/// An oracle round: whole real seconds since genesis (rule 17).
public typealias RoundNumber = UInt64

public enum OutageLimits {
  /// DSR-5: the deadlines T, 1 to 2,048 s.
  public static let deadlines: [UInt64] = (0..<12).map { 1 << $0 }
  public static let daySeconds: UInt64 = 86_400
  /// DSR-5: the window is the current day and those before it, this many in all.
  public static let windowDays: UInt64 = 30
  /// DSR-5: a longer gap needs witnesses to end. DSR-7: a horizon up to this needs no add-on.
  public static let shortGapSeconds: UInt64 = 16
  /// DSR-5: how far behind its block the round that ends a long gap may be.
  public static let freshSeconds: UInt64 = 3
  /// DSR-6: 0.1 % of 30 days.
  public static let lateSecondsMax: UInt64 = windowDays * daySeconds / 1_000
  /// DSR-8: the largest change at one review, and the time between reviews.
  public static let stepPpm: Int64 = 1_000
  public static let notice: Timestamp = Duration64.day
  /// DSR-8: rises are skipped while the price range is more than `rangeRisePpm` above that of so many reviews ago.
  public static let rangeReviews: Int = 7
  public static let rangeRisePpm: Int64 = 10_000
}

/// The numbers of the tables, for code that reads their records from a store or a proof.
public enum OutageTable {
  @inlinable public static var gaps: TableID { TableID(59) }
  @inlinable public static var history: TableID { TableID(60) }
  @inlinable public static var addOns: TableID { TableID(61) }
}
