// OUTFLOW-1: withdrawals that do not wait share one allowance for the whole network.
//
// The engine cannot tell who is behind a key, and value moves between keys by any trade. A limit per owner therefore binds nobody
// who opens more accounts. The shared allowance itself refuses no withdrawal: one that does not fit waits like a large one.

import Governance
public import Ledger
public import Primitives
public import Wire

/// A leaky bucket of what was authorised without delay. A full bucket drains in the delay of CUSTODY-6.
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
    let drained: Int128 = Int128(capacity) * Int128(now - time) / Int128(delay)
    return Int64(max(0, Int128(min(amount, capacity)) - drained))
  }

  /// PERIOD-3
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

extension ClearingHouse {
  /// The least withdrawal doubles with each tenth of the places that is taken. Requests that wait can be cancelled and renewed
  /// for ever, so at a fixed minimum a modest sum would keep every place occupied.
  func leastWithdrawal(under custody: CustodyTerms) -> Int128 {
    guard rules.delaysWithdrawalsAcrossAccounts else { return Int128(custody.least) }
    return Int128(custody.least) << (10 * tables.withdrawals.count / Limits.maxPendingWithdrawals)
  }

  /// Takes `amount` from the allowance if it fits. Otherwise nothing changes, and the withdrawal has to wait.
  mutating func takeInstantOutflow(_ amount: Amount, under custody: CustodyTerms) -> Bool {
    let wanted: Int128 = Int128(custody.largeFrom) * Int128(parameter(.instantOutflowPercent)) / 100
    let capacity: Amount = Int64(min(wanted, Int128(Limits.maxTransfer)))
    let now: Timestamp = totals.timestamp
    let level: Amount =
      tables.instantOutflow[SingletonKey()]?.level(at: now, capacity: capacity, delay: custody.delay) ?? 0
    guard level + amount < capacity || Mutant.has(.outflowCountedPerAccount) else { return false }
    tables.instantOutflow.put(InstantOutflowRecord(amount: level + amount, time: now), for: SingletonKey())
    return true
  }
}
