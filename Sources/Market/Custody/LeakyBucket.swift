// How much of an allowance is in use, where the allowance comes back steadily as time passes.
//
// A total that starts again at midnight would let twice the allowance through within a minute. A leaky bucket lets one allowance
// through at once, and one more in each period. Withdrawals and deposits without a delay each have one (OUTFLOW-1, CUSTODY-13).

public import Ledger
public import Primitives
public import Wire

public struct LeakyBucket: TableRecord, Hashable {
  /// The level at `time`, which is real time.
  public private(set) var amount: Amount
  public private(set) var time: Timestamp

  init(amount: Amount, time: Timestamp) {
    self.amount = amount
    self.time = time
  }

  /// The level at a later time, rounded up. A full bucket is empty after `drainTime`, which must be positive.
  func level(at now: Timestamp, capacity: Amount, drainTime: Timestamp) -> Amount {
    let drained = Int128(capacity) * Int128(now - time) / Int128(drainTime)
    return Int64(max(0, Int128(min(amount, capacity)) - drained))
  }

  /// The bucket does not drain during an outage (PERIOD-3).
  mutating func pause(for span: Timestamp) { time = time.saturatingAdding(span) }

  public func encode(to writer: inout WireWriter) {
    writer.write(amount)
    writer.write(time)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    amount = try reader.read()
    time = try reader.read()
  }
}
