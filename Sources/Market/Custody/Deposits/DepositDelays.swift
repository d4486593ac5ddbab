// Which of a lone custodian's deposits must wait, and until when (CUSTODY-13). This file moves no money.
//
// Credited cash can be traded away within a second, and then no correction gets it back. So one key can credit only a daily
// allowance at once, over all deposits and accounts together. A deposit that does not fit waits, which gives a quorum time to
// stop it. Until it is credited, it is in no balance and in no total.
//
// For example, with an allowance of 1,000,000 USD the custodian books 700,000 for Alice, 400,000 for Bob and 50,000 for Carol.
// Alice and Carol are credited at once. Bob's deposit would bring the sum to 1,100,000, so all of it waits for a day.

import Governance
public import Ledger
public import MarketState
public import Primitives
public import Wire

public struct DepositDelays: StateTables {
  private struct Tables: StateTables {
    var waiting: Table<DepositKey, WaitingDeposit> = Table(id: TableID(158), since: 7)
    /// What was credited without delay.
    var instant: Table<SingletonKey, LeakyBucket> = Table(id: TableID(159), limit: 1, since: 7)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (visitor.list(&waiting), visitor.list(&instant))
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  private static let microsPerDollar: Amount = 1_000_000

  private var tables: Tables = Tables()

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// How many deposits wait.
  public var count: Int { tables.waiting.count }

  /// Nil unless the deposit with this reference waits.
  public subscript(reference: Digest) -> WaitingDeposit? { tables.waiting[DepositKey(reference)] }

  /// The waiting deposits that are due by `time`, ascending by reference. This reads the whole table, which is small.
  public func waiting(dueBy time: Timestamp = .max) -> [(reference: Digest, record: WaitingDeposit)] {
    guard count > 0 else { return [] }
    var found: [(reference: Digest, record: WaitingDeposit)] = []
    tables.waiting.forEach { key, _, record in
      if record.due <= time { found.append((key.reference, record)) }
    }
    return found.sorted { $0.reference.words < $1.reference.words }
  }

  /// The largest deposit that would be credited at once now.
  public func allowanceLeft(in market: MarketState) -> Amount {
    Self.allowance(in: market) - allowanceUsed(in: market)
  }

  /// Whether a deposit of this amount has to wait.
  func delays(_ amount: Amount, in market: MarketState) -> Bool {
    guard market.era.rules.delaysLargeDeposits, !Mutant.has(.largeDepositCreditedAtOnce) else { return false }
    return amount > allowanceLeft(in: market)
  }

  /// Counts a deposit that was credited at once. A reversal or a correction does not give the allowance back.
  mutating func countInstant(_ amount: Amount, in market: MarketState) {
    guard market.era.rules.delaysLargeDeposits else { return }
    invariant(!delays(amount, in: market), "a deposit beyond the allowance was credited at once")
    let bucket = LeakyBucket(amount: allowanceUsed(in: market) + amount, time: market.now)
    tables.instant.put(bucket, for: SingletonKey())
  }

  /// Lets a deposit wait for a whole delay from now, and returns when it is due.
  mutating func begin(_ deposit: Deposit, in market: MarketState) -> Timestamp {
    let due = market.now + Self.delay(under: market.terms)
    let record = WaitingDeposit(account: deposit.account, amount: deposit.amount, due: due)
    tables.waiting.put(record, for: DepositKey(deposit.reference))
    invariant(count <= Limits.maxWaitingDeposits, "too many deposits wait")
    return due
  }

  mutating func end(_ reference: Digest) { tables.waiting.remove(DepositKey(reference)) }

  /// No quorum can vote during an outage, so that time counts neither towards a delay nor towards the allowance (PERIOD-3).
  mutating func prolong(by outage: Timestamp) {
    tables.instant.update(SingletonKey()) { $0.pause(for: outage) }
    for (reference, _) in waiting() {
      tables.waiting.update(DepositKey(reference)) { $0.due = $0.due.saturatingAdding(outage) }
    }
  }

  /// A deposit waits as long as a large withdrawal does, or a day where withdrawals have no delay.
  private static func delay(under terms: MarketTerms) -> Timestamp {
    guard let delay = terms.custody?.delay, delay > 0 else { return Duration64.day }
    return delay
  }

  private static func allowance(in market: MarketState) -> Amount {
    market.parameter(.instantDepositDollars) * microsPerDollar
  }

  private func allowanceUsed(in market: MarketState) -> Amount {
    let capacity = Self.allowance(in: market)
    return tables.instant[SingletonKey()]?.level(at: market.now, capacity: capacity, drainTime: Duration64.day) ?? 0
  }
}

/// A deposit that is booked, but not credited yet.
public struct WaitingDeposit: TableRecord, Hashable {
  public let account: AccountID
  public let amount: Amount
  /// The real time from which it is credited.
  public fileprivate(set) var due: Timestamp

  fileprivate init(account: AccountID, amount: Amount, due: Timestamp) {
    self.account = account
    self.amount = amount
    self.due = due
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(account)
    writer.write(amount)
    writer.write(due)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    account = try reader.readBytes32()
    amount = try reader.read()
    due = try reader.read()
  }
}
