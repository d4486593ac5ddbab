// The bounds that keep a private book's records small and its work in a block short.

import ClearingModel
public import Primitives
import ZeroKnowledge

public enum BookLimits {
  /// Books are numbered from zero, and a number is never used again.
  public static let numbers: Int = AccountID.poolsMax
  /// Books that are not closed.
  public static let openBooks: Int = 32
  /// Stored seats of one book, including those that are opened and not yet paid.
  public static let seats: Int = BookProofLimits.seats
  public static let series: Int = BookProofLimits.series
  /// One part of a batch fits in a transaction.
  public static let partBytes: Int = 120 << 10
  /// Enough for a full book in which every seat has changed.
  public static let parts: Int = 10
  /// Openings that one book checks in a block, beside its clients' first claims of their own seats.
  public static let openingsPerBlock: Int = 8
  /// A batch waits at least this long for each active seat, whatever the book's spacing: four seconds for a full book.
  public static let waitPerSeat: Timestamp = Duration64.second / 80
  /// 0.10 USD, for each sheet, part of a batch and opening.
  public static let fee: Amount = 100_000
}
