// What the listing authority fixes when it creates a book.

import ClearingModel
public import Primitives
public import Wire

public struct BookTerms: Hashable, Sendable, WireCodable {
  public static let sheetAges: ClosedRange<Timestamp> = Duration64.second...Duration64.hour
  public static let silences: ClosedRange<Timestamp> = (5 * Duration64.second)...(24 * Duration64.hour)
  public static let notices: ClosedRange<Timestamp> = (5 * Duration64.second)...(7 * 24 * Duration64.hour)
  public static let claimPeriods: ClosedRange<Timestamp> = Duration64.second...(30 * 24 * Duration64.hour)
  public static let spacings: ClosedRange<Timestamp> = (Duration64.second / 10)...Duration64.minute

  /// ZK-9: the oldest sheet against which a batch is queued.
  public var sheetAge: Timestamp
  /// ZK-13: the longest time without a commit.
  public var silence: Timestamp
  /// ZK-11: the time in which the member must open and pay a seat that has given notice.
  public var notice: Timestamp
  /// ZK-14: how long a closed book waits for all seats to be opened.
  public var claimPeriod: Timestamp
  /// ZK-8: the time that nodes get to verify a batch of this book.
  public var spacing: Timestamp
  /// ZK-9: what the member's share must have to spare after a commit.
  public var reserve: Amount

  public init(
    sheetAge: Timestamp = 5 * Duration64.minute, silence: Timestamp = 30 * Duration64.minute,
    notice: Timestamp = Duration64.hour, claimPeriod: Timestamp = 7 * 24 * Duration64.hour,
    spacing: Timestamp = 4 * Duration64.second, reserve: Amount = 100_000_000_000
  ) {
    self.sheetAge = sheetAge
    self.silence = silence
    self.notice = notice
    self.claimPeriod = claimPeriod
    self.spacing = spacing
    self.reserve = reserve
  }

  public var isAcceptable: Bool {
    Self.sheetAges.contains(sheetAge) && Self.silences.contains(silence) && Self.notices.contains(notice)
      && Self.claimPeriods.contains(claimPeriod) && Self.spacings.contains(spacing)
      && (0...Limits.maxTransfer).contains(reserve)
  }

  public func encode(to writer: inout WireWriter) {
    for field in [sheetAge, silence, notice, claimPeriod, spacing, reserve] { writer.write(field) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      sheetAge: try reader.read(), silence: try reader.read(), notice: try reader.read(),
      claimPeriod: try reader.read(), spacing: try reader.read(), reserve: try reader.read())
  }
}
