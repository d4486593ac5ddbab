// Withdrawals and rules of listing as documents.

public import ClearingModel
public import Primitives

/// An open withdrawal, with what the custodian needs in order to pay it.
public struct WithdrawalDocument: Codable, Sendable {
  /// Its number.
  public var withdrawal: UInt64
  public var account: HashText
  public var amount: DecimalText
  /// UTF-8 text, or 128 bytes that begin with ff and are encrypted to the custodian (CUSTODY-12).
  public var destination: HexText
  /// Index into the sources of the genesis.
  public var source: Int
  /// Null where the genesis names no sources.
  @Nullable public var sourceName: String?
  public var requested: TimeText
  /// It may be paid from this time until `payableUntil`, which is null if there is no end.
  public var payableFrom: TimeText
  @Nullable public var payableUntil: TimeText?
  /// Whether it is authorised, after which it cannot be cancelled.
  public var authorised: Bool
  /// Only when a single withdrawal is read, like `stateRoot`, `consistency` and `proof`.
  public var height: UInt64?
  public var stateRoot: HashText?
  public var consistency: ConsistencyText?
  public var proof: ProofDocument?

  /// `time`: of the block after which it stands so.
  public init(_ number: UInt64, _ record: WithdrawalRecord, at time: Timestamp, sources: [String] = []) {
    withdrawal = number
    account = record.account.hex
    amount = money(record.amount)
    destination = Hex.encode(record.destination)
    source = Int(record.source)
    sourceName = sources.indices.contains(source) ? sources[source] : nil
    requested = ISO8601.format(record.requested)
    payableFrom = ISO8601.format(record.payableFrom)
    payableUntil = record.payableUntil == .max ? nil : ISO8601.format(record.payableUntil)
    authorised = record.isAuthorised(at: time)
  }

  public init(
    _ number: UInt64, _ record: WithdrawalRecord, at time: Timestamp, sources: [String], _ point: ReadPoint
  ) {
    self.init(number, record, at: time, sources: sources)
    height = point.height
    stateRoot = point.stateRoot
    consistency = point.consistency
  }
}

public struct WithdrawalsDocument: Codable, Sendable {
  /// Ascending by number, at most a thousand.
  public var withdrawals: [WithdrawalDocument]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(withdrawals: [WithdrawalDocument], height: UInt64, stateRoot: String, consistency: String) {
    self.withdrawals = withdrawals
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

extension WithdrawalsDocument {
  /// Most withdrawals of one answer.
  package static let pageSize: Int = 1_000

  /// The number from which the next page starts. Only a full page can have one after it.
  package var nextNumber: UInt64? {
    guard withdrawals.count >= Self.pageSize, let last = withdrawals.last?.withdrawal, last < .max else { return nil }
    return last + 1
  }
}

/// The engine lists by it what is missing (rules LIST-1 to LIST-4).
public struct ListingRuleDocument: Codable, Sendable {
  public var underlying: String
  public var days: Int
  public var weeks: Int
  public var months: Int
  public var quarters: Int
  public var hour: Int
  /// Number of strikes on each side of the index.
  public var strikes: Int
  /// Maximum strike interval, in parts per million of the index.
  public var stepPpm: Int64
  public var tick: DecimalText
  public var lot: DecimalText
  public var futureTick: DecimalText
  /// Zero: no futures.
  public var futureLot: DecimalText
  public var limit: Int

  public init(_ rule: ListingRule, underlyings: [UnderlyingTerms]) {
    underlying = underlyings.indices.contains(Int(rule.underlying)) ? underlyings[Int(rule.underlying)].symbol : ""
    days = Int(rule.days)
    weeks = Int(rule.weeks)
    months = Int(rule.months)
    quarters = Int(rule.quarters)
    hour = Int(rule.hour)
    strikes = Int(rule.strikes)
    stepPpm = rule.step
    tick = money(rule.tick)
    lot = lots(rule.lot)
    futureTick = money(rule.futureTick)
    futureLot = lots(rule.futureLot)
    limit = Int(rule.limit)
  }
}

public struct ListingRulesDocument: Codable, Sendable {
  public var rules: [ListingRuleDocument]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(rules: [ListingRuleDocument], height: UInt64, stateRoot: String, consistency: String) {
    self.rules = rules
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

extension GenesisFile.Custody {
  init(_ terms: CustodyTerms) {
    sources = terms.sources
    least = money(terms.least)
    accountDaily = money(terms.accountDaily)
    networkDaily = money(terms.networkDaily)
    largeFrom = money(terms.largeFrom)
    delaySeconds = terms.delay / Duration64.second
    lifetimeSeconds = terms.lifetime / Duration64.second
  }
}
