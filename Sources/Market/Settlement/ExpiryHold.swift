// Holding back an expiry that falls into a long gap between two blocks (CLOCK-2).
//
// The engine cannot tell downtime from a clock that is wrong on all validators, and a settlement cannot be undone. The
// hold gives operators time to halt the chain. After a gap of 5 minutes, an expiry within it waits another 5 minutes.

public import Ledger
import MarketState
import Oracle
public import Primitives
public import Wire

public struct ExpiryHoldRecord: TableRecord {
  /// The longest wait, in real time. It is short because holders can neither withdraw nor be liquidated during it.
  public static let waitMax: Timestamp = 15 * Duration64.minute

  /// The real time at which the hold ends.
  public private(set) var until: Timestamp
  /// The settlement price. It is kept from the moment when it is final, because the index history moves on.
  var mean: SettlementMean?

  /// The hold is as long as the gap: if the clock jumped ahead by that much, the expiry has truly passed by then.
  fileprivate init(after gap: Timestamp, at now: Timestamp) {
    until = now.saturatingAdding(min(gap, Self.waitMax))
  }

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
    let price: Price = try reader.read()
    let observations = try reader.read(UInt32.self)
    mean = SettlementMean(price: price, observations: Int(observations))
  }
}

extension Settlement {
  /// Holds the expiries that fell between the parent block and this one, if that gap was long. A shard holds none, because
  /// it settles when its anchor does.
  mutating func holdExpiriesInGap(in market: MarketState) {
    guard market.era.rules.expiriesAwaitGrace, !Mutant.has(.expiryInGapSettlesAtOnce) else { return }
    let gap = market.now - market.block.timeBefore
    guard gap > Limits.haltAfter, !market.isShard else { return }

    if Self.prolongsHolds(gap: gap, in: market) {
      for key in tables.expiryHolds.sortedKeys() {
        tables.expiryHolds.update(key) { $0.postpone(by: gap) }
      }
    }

    let gapStart = market.marketTime(at: market.block.timeBefore)
    let gapEnd = market.marketNow
    let hold = ExpiryHoldRecord(after: gap, at: market.now)
    for key in market.marks.groups.map(\.key) where gapStart < key.expiry && key.expiry <= gapEnd {
      tables.expiryHolds.put(hold, for: key)
    }
  }

  /// Whether a long gap prolongs the holds that are already running. Only an outage does. If an idle chain's longest
  /// heartbeat did, they would never end (PERIOD-2).
  private static func prolongsHolds(gap: Timestamp, in market: MarketState) -> Bool {
    guard market.era.rules.pausesPeriods else { return EarlierRules.prolongsHolds(gap: gap) }
    return RunningTime.outage(inGap: gap, wasIdle: true) > 0
  }
}
