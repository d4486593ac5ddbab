// All replicated state of the clearing house.

public import Governance
public import Ledger
public import Outage
import Primitives
public import SealQueue

/// The tables. The engine reads and writes state nowhere else. A new table does not compile until it is in `list`, from which
/// sealing, rollback, release, savepoints and visiting derive.
public struct ClearingTables: StateTables {
  public var totals = Table<SingletonKey, TotalsRecord>(id: ClearingTable.totals)
  /// Accounts, positions, sub-accounts, open steps and gap debts.
  public var portfolios: Portfolios = Portfolios()
  public var instruments = Table<InstrumentID, InstrumentRecord>(id: ClearingTable.instruments)
  public var orders = Table<OrderKey, OrderRecord>(id: ClearingTable.orders)
  public var commands = Table<CommandKey, CommandRecord>(id: TableID(6))
  public var deposits = Table<DepositKey, DepositRecord>(id: TableID(7))
  public var withdrawals = Table<WithdrawalKey, WithdrawalRecord>(id: ClearingTable.withdrawals)
  public var feeds = Table<FeedKey, FeedRecord>(id: ClearingTable.feeds)
  public var observations = Table<ObservationKey, ObservationRecord>(id: TableID(10))
  public var history = Table<HistoryKey, HistoryRecord>(id: TableID(11))
  /// Tables 12 to 15, 36, 37 and 45.
  public var defaults: DefaultManagement = .empty
  public var graces = Table<FeedKey, GraceRecord>(id: TableID(16))
  public var protections = Table<ProtectionKey, ProtectionRecord>(id: TableID(17))
  public var leases = Table<AccountKey, LeaseRecord>(id: TableID(18))
  public var auctions = Table<InstrumentID, AuctionRecord>(id: TableID(19))
  public var combos = Table<InstrumentID, ComboRecord>(id: TableID(20))
  public var delegations = Table<AccountKey, DelegationsRecord>(id: TableID(21))
  /// Tables 22 to 29, 48, 55 and 56.
  public var governance: ValidatorGovernance = ValidatorGovernance()
  public var triggers = Table<OrderKey, TriggerRecord>(id: ClearingTable.triggers)
  public var links = Table<OrderKey, LinkRecord>(id: ClearingTable.links)
  public var icebergs = Table<OrderKey, IcebergRecord>(id: ClearingTable.icebergs)
  public var amendments: Table<SingletonKey, MarketAmendments> = Table(id: ClearingTable.amendments, limit: 1, since: 3)
  public var acceptances = Table<AccountKey, AcceptancesRecord>(id: TableID(35))
  public var expiryHolds: Table<FeedKey, ExpiryHoldRecord> = Table(id: TableID(38), since: 3)
  public var anchorHistories: Table<FeedKey, IndexHistory> = Table(id: TableID(39), since: 3)
  public var turnovers = Table<AccountKey, TurnoverRecord>(id: TableID(40))
  public var solvency = Table<SingletonKey, SolvencyRecord>(id: ClearingTable.solvency)
  public var volatilities = Table<AccountKey, VolatilityRecord>(id: TableID(42))
  public var surfaces = Table<FeedKey, SurfaceRecord>(id: TableID(43))
  public var smiles = Table<FeedKey, SmileRecord>(id: TableID(44), since: 2)
  public var marginNotice: Table<SingletonKey, MarginNoticeRecord> = Table(id: TableID(46), limit: 1, since: 3)
  public var attestations = Table<AttestationKey, AttestationsRecord>(id: TableID(50))
  public var sources = Table<SourceKey, SourceRecord>(id: TableID(51))
  public var outflows = Table<AccountKey, OutflowRecord>(id: TableID(52))
  public var listingRules = Table<FeedKey, ListingRuleRecord>(id: TableID(53))
  public var ranges = Table<FeedKey, RangeRecord>(id: TableID(54))
  public var cooldowns = Table<InstrumentID, CooldownRecord>(id: TableID(57), since: 2)
  public var instantOutflow = Table<SingletonKey, InstantOutflowRecord>(id: TableID(58), limit: 1, since: 2)
  /// Tables 59 to 61.
  public var outages: OutageMonitor = OutageMonitor()
  /// Tables 62 and 63.
  public var seals: EnvelopeQueue = EnvelopeQueue()
  public var keyExpiries: Table<AccountKey, KeyExpiriesRecord> = Table(id: TableID(74), since: 3)
  public var controls: Table<SingletonKey, RiskControls> = Table(id: ClearingTable.controls, limit: 1, since: 4)
  public var stopNotice: Table<SingletonKey, MarginNoticeRecord> = Table(id: TableID(92), limit: 1, since: 4)
  /// Tables 115 and 116.
  public var reversals: DepositReversals = DepositReversals()
  /// Table 117.
  public var signers: OrderSigners = OrderSigners()
  /// Table 118.
  public var payoutDebts: PayoutDebts = PayoutDebts()

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (
      visitor.list(busy: &totals), visitor.list(&portfolios), visitor.list(busy: &instruments),
      visitor.list(busy: &orders), visitor.list(busy: &commands), visitor.list(&deposits), visitor.list(&withdrawals),
      visitor.list(&feeds), visitor.list(&observations), visitor.list(&history), visitor.list(&defaults),
      visitor.list(&graces), visitor.list(&protections), visitor.list(&leases), visitor.list(&auctions),
      visitor.list(&combos), visitor.list(&delegations), visitor.list(&governance), visitor.list(&triggers),
      visitor.list(&links), visitor.list(&icebergs), visitor.list(&amendments), visitor.list(&acceptances),
      visitor.list(&expiryHolds), visitor.list(&anchorHistories), visitor.list(busy: &turnovers),
      visitor.list(busy: &solvency), visitor.list(&volatilities), visitor.list(&surfaces), visitor.list(&smiles),
      visitor.list(&marginNotice), visitor.list(&attestations), visitor.list(&sources), visitor.list(&outflows),
      visitor.list(&listingRules), visitor.list(&ranges), visitor.list(&cooldowns), visitor.list(&instantOutflow),
      visitor.list(&outages), visitor.list(&seals), visitor.list(&keyExpiries), visitor.list(&controls),
      visitor.list(&stopNotice),
      visitor.list(&reversals), visitor.list(&signers), visitor.list(&payoutDebts)
    )
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }
}

extension ClearingTables {
  /// Empty tables. Declared in an extension, and with an unused parameter, so that Swift still synthesizes its initializers.
  public init(_: Void = ()) { self.init() }

  public var accounts: Table<AccountKey, AccountRecord> { _read { yield portfolios.tables.accounts } }
  public var positions: Table<PositionKey, PositionRecord> { _read { yield portfolios.tables.positions } }
  public var subAccounts: Table<AccountKey, SubAccountRecord> { _read { yield portfolios.tables.subAccounts } }
  public var liquidations: Table<AccountKey, LiquidationRecord> { _read { yield defaults.liquidations } }
  public var fundShares: Table<AccountKey, FundShareRecord> { _read { yield defaults.fundShares } }
  public var backstops: Table<AccountKey, BackstopRecord> { _read { yield defaults.backstops } }
  public var claims: Table<ClaimKey, ClaimRecord> { _read { yield defaults.claims } }
  public var closeOuts: Table<AccountKey, CloseOutRecord> { _read { yield defaults.closeOuts } }
  public var reliefs: Table<AccountKey, ReliefRecord> { _read { yield defaults.reliefs } }
  public var poolSales: Table<AccountKey, PoolSaleRecord> { _read { yield defaults.poolSales } }
}
