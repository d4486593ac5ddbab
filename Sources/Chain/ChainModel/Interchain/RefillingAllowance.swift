// LINK-9 and SHARD-3: a token bucket of money that refills evenly over a day.

public import Primitives
public import Wire

/// Holds at most `perDay`, so at most twice that is taken in any 24 hours. Use one clock for all calls.
public struct RefillingAllowance: Hashable, Sendable, WireCodable {
  public private(set) var perDay: Amount
  private var saved: Amount
  /// What has accrued beyond `saved`, in micro-dollars divided by the nanoseconds of a day. Frequent use loses nothing.
  private var fraction: Int64 = 0
  private var countedAt: Timestamp

  /// A full allowance. A negative size counts as zero.
  public init(perDay: Amount, at now: Timestamp) {
    self.perDay = max(0, perDay)
    saved = self.perDay
    countedAt = now
  }

  public func available(at now: Timestamp) -> Amount {
    var copy: RefillingAllowance = self
    copy.refill(at: now)
    return copy.saved
  }

  /// False, and nothing is taken, if the amount is negative or more than is available.
  public mutating func take(_ amount: Amount, at now: Timestamp) -> Bool {
    refill(at: now)
    guard amount >= 0, amount <= saved else { return false }
    saved -= amount
    return true
  }

  /// Gives back what was taken, up to the size.
  public mutating func restore(_ amount: Amount) { saved = min(perDay, saved.saturatingAdding(max(0, amount))) }

  /// An increase is available at once.
  public mutating func resize(to size: Amount, at now: Timestamp) {
    refill(at: now)
    let increase: Amount = max(0, size) - perDay
    perDay += increase
    restore(increase)
  }

  private mutating func refill(at now: Timestamp) {
    guard now > countedAt else { return }
    let day: Int128 = Int128(Duration64.day)
    let accrued: Int128 = Int128(perDay) * min(day, Int128(now) - Int128(countedAt)) + Int128(fraction)
    saved = Amount(min(Int128(perDay), Int128(saved) + accrued / day))
    fraction = saved == perDay ? 0 : Int64(accrued % day)
    countedAt = now
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(perDay)
    writer.write(saved)
    writer.write(fraction)
    writer.write(countedAt)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    perDay = try reader.read()
    saved = try reader.read()
    fraction = try reader.read()
    countedAt = try reader.read()
    guard saved >= 0, saved <= perDay, (0..<Duration64.day).contains(fraction) else {
      throw reader.invalid("allowance")
    }
  }
}
