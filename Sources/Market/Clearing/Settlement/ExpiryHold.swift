// CLOCK-2: an expiry that falls into a long gap between two blocks waits before it settles.
//
// The engine cannot tell downtime from a clock that is wrong on all validators. The wait gives operators time to halt the chain.

public import Ledger
public import Primitives
public import Wire

public struct ExpiryHoldRecord: TableRecord {
  /// The longest wait, in real time. Holders can neither withdraw nor be liquidated during it.
  public static let waitMax: Timestamp = 15 * Duration64.minute

  /// In real time.
  public private(set) var until: Timestamp
  /// Kept from the moment when it is final, because the index history moves on.
  var mean: ClearingHouse.Mean?

  /// A clock that is ahead by the gap has truly passed the expiry after as long again.
  fileprivate init(after gap: Timestamp, at now: Timestamp) { until = now.saturatingAdding(min(gap, Self.waitMax)) }

  fileprivate mutating func postpone(by gap: Timestamp) { until = until.saturatingAdding(gap) }

  public func encode(to writer: inout WireWriter) {
    writer.write(until)
    writer.write(mean != nil)
    guard let mean else { return }
    writer.write(mean.price)
    writer.write(UInt32(truncatingIfNeeded: mean.observations))
  }

  public init(from reader: inout WireReader) throws(WireError) {
    until = try reader.read()
    guard try reader.readBool() else { return }
    mean = ClearingHouse.Mean(price: try reader.read(), observations: Int(try reader.read(UInt32.self)))
  }
}

extension ClearingHouse {
  /// The real time before which an expiry does not settle; nil unless it fell into a long gap.
  public func settlementHold(of key: FeedKey) -> Timestamp? { tables.expiryHolds[key]?.until }

  /// At the start of a block. A shard settles when its anchor does.
  mutating func holdExpiriesInGap() {
    let gap = totals.timestamp - block.timeBefore
    guard gap > Limits.haltAfter, rules.expiriesAwaitGrace, !isShard, !Mutant.has(.expiryInGapSettlesAtOnce) else {
      return
    }
    // PERIOD-2: at the longest heartbeat, the wait would otherwise never end.
    if RunningTime.outage(inGap: gap, wasIdle: rules.pausesPeriods) > 0 {
      for key in tables.expiryHolds.sortedKeys() { tables.expiryHolds.update(key) { $0.postpone(by: gap) } }
    }
    let (before, now) = (marketTime(at: block.timeBefore), marketTime(at: totals.timestamp))
    let hold = ExpiryHoldRecord(after: gap, at: totals.timestamp)
    for key in marks.groups.map(\.key) where before < key.expiry && key.expiry <= now {
      tables.expiryHolds.put(hold, for: key)
    }
  }
}
