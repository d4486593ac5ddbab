// The one allowance that all withdrawals without a delay share, across the whole network (OUTFLOW-1).
//
// The engine cannot tell who is behind a key, and value moves between keys by any trade. A limit per owner therefore binds nobody
// who opens more accounts. The shared allowance itself refuses no withdrawal: one that does not fit waits like a large one.

import Governance
public import Ledger
import MarketState
public import Primitives
public import Wire

/// A leaky bucket of what was authorised without delay. A full bucket drains in the delay of a large withdrawal (CUSTODY-6).
public struct InstantOutflowRecord: TableRecord, Hashable {
  /// The level at `time`, which is real time.
  public private(set) var amount: Amount
  public private(set) var time: Timestamp

  init(amount: Amount, time: Timestamp) {
    self.amount = amount
    self.time = time
  }

  /// The level at a later time, rounded up. `delay` must be positive.
  func level(at now: Timestamp, capacity: Amount, delay: Timestamp) -> Amount {
    let drained = Int128(capacity) * Int128(now - time) / Int128(delay)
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

extension Custody {
  private static let wholePercent: Int128 = 100

  /// Takes `amount` from the allowance if it fits. Otherwise nothing changes, and the withdrawal has to wait.
  mutating func takeInstantOutflow(_ amount: Amount, under terms: CustodyTerms, in market: MarketState) -> Bool {
    invariant(terms.delay > 0, "a market without a delay has no allowance")
    let percent = Int128(market.parameter(.instantOutflowPercent))
    let allowance = Int128(terms.largeFrom) * percent / Self.wholePercent
    let capacity = Amount(min(allowance, Int128(Limits.maxTransfer)))
    let now = market.now
    let level = tables.instantOutflow[SingletonKey()]?.level(at: now, capacity: capacity, delay: terms.delay) ?? 0
    guard level + amount < capacity || Mutant.has(.outflowCountedPerAccount) else { return false }
    tables.instantOutflow.put(InstantOutflowRecord(amount: level + amount, time: now), for: SingletonKey())
    return true
  }
}
