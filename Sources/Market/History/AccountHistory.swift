// Order history, fills and P&L of every account, derived from final blocks (docs/spec/market/history.md). It is a node's own index:
// nothing in it is replicated, and it can be rebuilt from the ledger.

public import ClearingModel
public import Ledger
public import Primitives
import Wire

/// Applies blocks in memory, and saves them in groups. After an error, open it again.
public struct AccountHistory {
  public private(set) var coverage: HistoryCoverage
  /// Sees what has been saved.
  public let reader: HistoryReader
  private let chain: Digest
  private var finder: TransactionFinder
  private var orders: OrderTracker
  private var profits: ProfitTracker
  private var funding: FundingTracker
  private var journal: ProfitJournal
  private var changedOrders: [OrderID: (entry: OrderEntry, isSaved: Bool)] = [:]
  private var changes: [HistoryChange] = []
  private var lookups: OrderLookups = OrderLookups()
  private var market: MarketTracker

  /// Nil if the store is empty, of another chain or of another format.
  public init?(opening store: any HistoryStore, chain: Digest) throws(StoreError) {
    guard let bytes = try store.value(for: HistoryKeys.header),
      let header = try? WireReader.decode(HistoryHeader.self, from: bytes), header.chain == chain
    else { return nil }
    var open: [OrderID: OrderEntry] = [:]
    try store.scan(from: HistoryKeys.openOrders) { (key, value) throws(StoreError) in
      guard key.starts(with: HistoryKeys.openOrders) else { return false }
      open[HistoryKeys.lastNumber(of: key)] = try HistoryReader.decode(value) as OrderEntry
      return true
    }
    self.init(store, header, open: open)
    lookups = try reader.record(HistoryKeys.lookups) ?? .missing
    funding = FundingTracker(stored: try reader.record(HistoryKeys.fundingTotals) ?? FundingTotals(), saved: reader)
    journal = ProfitJournal(
      continuing: try reader.record(HistoryKeys.journalCoverage), at: coverage.height, saved: reader)
    if let saved: SavedMarketCoverage = try reader.record(HistoryKeys.market) {
      market = MarketTracker(saved.value, saved: reader)
    }
  }

  /// Saves the seed in an empty store. `held`: transactions before the seed that may still wait for a sealed batch.
  public init(seed: HistorySeed, held: [Digest: [UInt8]], in store: any HistoryStore, chain: Digest) throws(StoreError)
  {
    let coverage: HistoryCoverage = HistoryCoverage(
      start: seed.height, startTime: seed.time, isFromGenesis: seed.isGenesis, first: seed.height + 1,
      height: seed.height)
    self.init(store, HistoryHeader(chain: chain, coverage: coverage, held: held), open: seed.orders)
    changedOrders = seed.orders.mapValues { ($0, false) }
    changes = Self.changes(seed.positions, seed.accounts)
    funding.begin(with: seed)
    try save()
  }

  private init(_ store: any HistoryStore, _ header: HistoryHeader, open: [OrderID: OrderEntry]) {
    (chain, coverage, reader) = (header.chain, header.coverage, HistoryReader(store))
    finder = TransactionFinder(held: header.held)
    orders = OrderTracker(open: open)
    profits = ProfitTracker(saved: reader)
    funding = FundingTracker(stored: FundingTotals(), saved: reader)
    journal = ProfitJournal(continuing: nil, at: header.coverage.height, saved: reader)
    market = MarketTracker(MarketCoverage(), saved: reader)
  }

  /// Behind `coverage` until `backfillMarket` has been given the blocks between.
  public var marketCoverage: MarketCoverage { market.coverage }
  /// False until `backfillLookups` has been through the orders of an older file.
  public var hasLookups: Bool { lookups.isComplete }

  /// About how many records the next save would write.
  public var unsavedCount: Int {
    changes.count + changedOrders.count + profits.positions.count + profits.accounts.count + journal.unsavedCount
      + funding.unsavedCount + market.unsavedCount
  }

  /// All that an open order has filled. Nil for one from before the history's start, whose record may have lost fills.
  public func totalFill(ofOpen id: OrderID) -> Quantity? {
    guard let order = orders.open[id], coverage.isFromGenesis || order.placed > coverage.startTime else { return nil }
    return order.filled
  }

  /// Applies the block after `coverage.height`, and returns what it did to each account.
  public mutating func apply(_ block: HistoryBlock) throws(StoreError) -> [AccountID: AccountUpdate] {
    invariant(block.height == coverage.height + 1, "blocks must be applied in order")
    var updates: [AccountID: AccountUpdate] = [:]
    orders.read(block, transactions: finder.transactions(of: block))
    for (account, fill) in try profits.read(block, orders: orders, funding: &funding) {
      updates[account, default: AccountUpdate()].fills.append(fill)
    }
    try journal.add(block, replacing: profits.replaced, by: profits.positions)
    for update in orders.finish(block) {
      let id: OrderID = update.order.id
      updates[update.order.account, default: AccountUpdate()].orders.append(update)
      changedOrders[id] = (update.order, changedOrders[id]?.isSaved ?? !update.changes.contains(.placed))
    }
    for (account, update) in updates {
      changes.append((HistoryKeys.update(of: account, at: block.height), update.wireBytes))
    }
    if !updates.isEmpty { changes.append((HistoryKeys.block(block.height), updates.keys.sorted().flatMap(\.bytes))) }
    if market.coverage.height == coverage.height { market.read(block.events, time: block.time) }
    coverage.height = block.height
    return updates
  }

  /// Applies the block after `marketCoverage.height`, which the accounts' history has passed.
  public mutating func backfillMarket(_ block: BlockEvents) {
    invariant(market.coverage.height < coverage.height, "the market's history must not get ahead")
    market.read(block.events, time: block.timestamp)
  }

  /// Skips that block, which is gone, and any others below `height`.
  public mutating func skipMarket(to height: Height) {
    market.skip(to: min(max(height, market.coverage.height + 2), coverage.height + 1))
  }

  /// Makes and saves the lookups of up to `limit` more orders.
  public mutating func backfillLookups(limit: Int) throws(StoreError) {
    if unsavedCount > 0 { try save() }
    changes = try lookups.backfill(from: reader, limit: limit)
    try save()
  }

  /// Sees what has been saved.
  public var marketReader: MarketReader { MarketReader(coverage: market.coverage, store: reader.store) }
  public var hasUnsavedMarket: Bool { market.hasUnsaved }

  public mutating func save() throws(StoreError) {
    changes += Self.changes(profits.positions, profits.accounts)
    for (entry, isSaved) in changedOrders.values {
      let bytes: [UInt8] = entry.wireBytes
      changes.append((HistoryKeys.order(entry), bytes))
      if !isSaved { changes += OrderLookups.records(of: entry) }
      if isSaved || !entry.state.isClosed {
        changes.append((HistoryKeys.openOrder(entry.id), entry.state.isClosed ? nil : bytes))
      }
    }
    let header: HistoryHeader = HistoryHeader(chain: chain, coverage: coverage, held: finder.held)
    changes.append((HistoryKeys.header, header.wireBytes))
    changes.append((HistoryKeys.lookups, lookups.wireBytes))
    changes += try funding.takeChanges()
    changes += journal.takeChanges()
    changes += try market.takeChanges()
    try reader.store.write(changes)
    (changes, changedOrders, profits) = ([], [:], ProfitTracker(saved: reader))
  }

  /// Saves, and forgets the updates below `height` with the orders that they closed, the trades and the journal. It stops after
  /// the block in which it has removed `limit` records of a kind. P&L, funding, open orders, candles and settlement prices stay.
  public mutating func prune(below height: Height, limit: Int) throws(StoreError) {
    if unsavedCount > 0 { try save() }
    let end: Height = min(height, coverage.height + 1)
    while coverage.first < end, changes.count < limit {
      guard let (block, accounts) = try firstBlock(from: coverage.first), block < end else {
        coverage.first = end
        break
      }
      for account in accounts {
        for update in try reader.update(of: account, at: block)?.orders ?? [] where update.order.state.isClosed {
          changes.append((HistoryKeys.order(update.order), nil))
          for lookup in OrderLookups.records(of: update.order) { changes.append((lookup.key, nil)) }
        }
        changes.append((HistoryKeys.update(of: account, at: block), nil))
      }
      changes.append((HistoryKeys.block(block), nil))
      coverage.first = block + 1
    }
    try journal.prune(below: height, limit: limit)
    try funding.prune(below: height, limit: limit)
    try market.prune(below: height, limit: limit)
    try save()
  }

  /// The next block with updates, and their accounts.
  private func firstBlock(from height: Height) throws(StoreError) -> (Height, [AccountID])? {
    var found: (Height, [AccountID])?
    try reader.store.scan(from: HistoryKeys.block(height)) { key, value in
      guard key.starts(with: HistoryKeys.blocks) else { return false }
      var list: WireReader = WireReader(value)
      var accounts: [AccountID] = []
      while let account: AccountID = try? list.readBytes32() { accounts.append(account) }
      found = (HistoryKeys.lastNumber(of: key), accounts)
      return false
    }
    return found
  }

  private static func changes(_ positions: [PositionKey: PositionProfit], _ accounts: [AccountID: AccountProfit])
    -> [HistoryChange]
  {
    positions.map { (HistoryKeys.position(of: $0.account, in: $0.instrument), $1.wireBytes) }
      + accounts.map { (HistoryKeys.profit(of: $0), $1.wireBytes) }
  }
}
