// Default management: liquidation, the waterfall and the default fund. This file is all that the house can ask of it.
//
// Only the three static functions choose a set of rules, so the rules of a new version get a type and a folder of their own.

public import Ledger
@_exported public import Portfolios
public import Primitives

public enum DefaultStep {
  /// At the start of a block, on the prices of the block before.
  case liquidate
  case beforePrices
  /// After new prices, for each account that is below its maintenance margin or watched.
  case review(AccountIndex, Requirement)
  /// From version 4, after the reviews.
  case payDebts(among: [AccountIndex], StepGains)
  /// From version 4: before a block's takers, and for pools once more after their books could close.
  case takeTurns(ofPools: Bool)
  /// After the prices of a block in which a member wants to leave the default fund.
  case judgeFund
  // Actions of an account. Only these can throw.
  case bid(LiquidationBid, by: AccountIndex)
  case backstop(limit: Amount, of: AccountIndex)
  case fund(Amount, from: AccountIndex)
}

public struct DefaultManagement: StateTables {
  public internal(set) var liquidations: Table<AccountKey, LiquidationRecord> = Table(id: TableID(12))
  public internal(set) var fundShares: Table<AccountKey, FundShareRecord> = Table(id: TableID(13))
  public internal(set) var backstops: Table<AccountKey, BackstopRecord> = Table(id: TableID(14))
  public internal(set) var claims: Table<ClaimKey, ClaimRecord> = Table(id: TableID(15))
  public internal(set) var closeOuts: Table<AccountKey, CloseOutRecord> = Table(id: TableID(36), since: 3)
  public internal(set) var reliefs: Table<AccountKey, ReliefRecord> = Table(id: TableID(37), since: 3)
  public internal(set) var poolSales: Table<AccountKey, PoolSaleRecord> = Table(
    id: TableID(45), limit: AccountID.poolsMax, since: 2)
  /// As in `Portfolios`.
  private let byAddress: any Sendable = 0

  public static var empty: DefaultManagement { DefaultManagement() }

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (
      visitor.list(busy: &liquidations), visitor.list(&fundShares), visitor.list(&backstops), visitor.list(&claims),
      visitor.list(&closeOuts), visitor.list(&reliefs), visitor.list(&poolSales)
    )
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  public static func perform(_ step: DefaultStep, in house: any DefaultHost) throws(Rejection) {
    let rules = StopRules(access: HouseAccess(house))
    try rules.areInForce ? rules.perform(step) : ReleasedRules(access: rules.access).perform(step)
  }

  /// Nil unless the account is in liquidation or a pool on sale.
  public static func view(of account: AccountIndex, in house: any DefaultHost) -> LiquidationView? {
    let rules = StopRules(access: HouseAccess(house))
    return rules.areInForce ? rules.view(of: account) : ReleasedRules(access: rules.access).view(of: account)
  }

  /// Whether an account's shortfall is confirmed (LIQ-1) on prices that the house may act on (DOUBT-6).
  public static func isShortfallCertain(of account: AccountIndex, in house: any DefaultHost) -> Bool {
    let rules = StopRules(access: HouseAccess(house))
    guard rules.areInForce else { return ReleasedRules(access: rules.access).isShortfallCertain(account) }
    return rules.tables.isInLiquidation(rules[account].key)
      && (rules.isFresh(account) || !FirmAccount(account, rules).usable.isEmpty)
  }

  /// Whether `liquidate` and `beforePrices` have nothing to do.
  public var isIdle: Bool { liquidations.count + poolSales.count + claims.count + reliefs.count == 0 }
  /// Of the accounts that have a `view`.
  public var count: Int { liquidations.count + poolSales.sortedKeys().count { !liquidations.contains($0) } }
  public func watches(_ key: AccountKey) -> Bool { liquidations.contains(key) || reliefs.contains(key) }

  /// Their order differs between nodes.
  public var watched: [AccountKey] {
    var keys: [AccountKey] = []
    liquidations.forEach { key, _, _ in keys.append(key) }
    reliefs.forEach { key, _, _ in keys.append(key) }
    return keys
  }

  /// STOP-3: whether the liquidation of an account above its stop level surely goes on, so that a review would change nothing.
  public func goesOn(_ key: AccountKey, within bounds: MarginBounds, buffer: Int64) -> Bool {
    guard let record = liquidations[key], record.covered == 0 else { return false }
    return bounds.equity < MarginRates.share(bounds.maintenanceMin, record.hasBegun ? buffer : 1_000_000)
  }

  /// STOP-3 for an account that is above its stop level at usable prices, and not in liquidation. False if it needs a review.
  public mutating func warn(_ key: AccountKey, of cover: Cover, in round: Round, certainBelow: Int64) -> Bool {
    let known = liquidations[key]
    var record = known ?? LiquidationRecord(found: round)
    guard cover.isBelowMaintenance, record.covered == 0, !record.hasBegun, !reliefs.contains(key) else { return false }
    record.confirm(cover, in: round, certainBelow: certainBelow)
    if record != known { liquidations.put(record, for: key) }
    return true
  }

  /// A warning is not enough.
  public func isInLiquidation(_ key: AccountKey) -> Bool { liquidations[key].map { $0.stage != .warned } ?? false }
  /// LIQ-9: whether others have paid for the account, and not had it back.
  public func owesWaterfall(_ key: AccountKey) -> Bool { liquidations[key]?.covered ?? 0 > 0 }

  /// PERIOD-3
  public mutating func prolongReliefs(by outage: Timestamp, runningAt time: Timestamp) {
    for key in reliefs.sortedKeys() where reliefs[key]?.until ?? 0 > time {
      reliefs.update(key) { $0.pause(for: outage) }
    }
  }

  /// LINK-7: ends the warning or liquidation of an emptied parcel.
  public mutating func dismiss(_ key: AccountKey) { liquidations.remove(key) }

  /// POOL-4: begins the forced sale of a pool, or changes what it reserves for the clients.
  public mutating func sell(pool key: AccountKey, reserving reserved: Amount, in round: Round) {
    var sale = poolSales[key] ?? PoolSaleRecord(found: round)
    sale.reserved = max(0, reserved)
    if sale.reserved != poolSales[key]?.reserved { poolSales.put(sale, for: key) }
  }
}
