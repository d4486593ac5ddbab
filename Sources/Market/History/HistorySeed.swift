// The state that an account history begins with: a genesis, or the records of a ledger whose earlier blocks are gone.

public import ClearingModel
public import Ledger
public import Primitives
import Wire

public struct HistorySeed {
  public private(set) var height: Height = 0
  private(set) var time: Timestamp = 0
  private(set) var isGenesis: Bool = false
  private(set) var orders: [OrderID: OrderEntry] = [:]
  private(set) var positions: [PositionKey: PositionProfit] = [:]
  private(set) var accounts: [AccountID: AccountProfit] = [:]
  private(set) var fundingTotals: FundingTotals = FundingTotals()

  /// A new market, whose first block is 1.
  public init(genesis: MarketGenesis) {
    (time, isGenesis) = (genesis.time, true)
    for funded in genesis.accounts { accounts[funded.account, default: AccountProfit()].opening &+= funded.amount }
  }

  /// The newest state of a ledger.
  public init(state ledger: any LedgerStore) throws(StoreError) {
    var failure: StoreError?
    // Tables come in the order of their numbers, so orders precede the links and icebergs that refer to them.
    try ledger.scan { table, key, value in
      do throws(StoreError) {
        try read(table, key: key, value: value)
      } catch {
        failure = error
      }
      return failure == nil
    }
    if let failure { throw failure }
    // A state does not tell earlier funding from the price, so a perpetual begins at its break-even price.
    for key in positions.keys.filter(\.instrument.isPerpetual) {
      let total = fundingTotals[key.instrument]
      positions[key]?.beginFunding(at: total)
    }
  }

  private mutating func read(
    _ table: TableID, key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer
  ) throws(StoreError) {
    func decode<Record: WireDecodable>(_ type: Record.Type, _ bytes: UnsafeRawBufferPointer) throws(StoreError)
      -> Record
    {
      try HistoryReader.decode(Array(bytes))
    }
    switch table {
    case ClearingTable.totals:
      let totals: TotalsRecord = try decode(TotalsRecord.self, value)
      (height, time) = (totals.height, totals.timestamp)
    case ClearingTable.accounts:
      let cash: Amount = try decode(AccountRecord.self, value).cash
      accounts[try decode(AccountKey.self, key).id] = AccountProfit(opening: cash)
    case ClearingTable.positions: add(try decode(PositionKey.self, key), try decode(PositionRecord.self, value))
    case ClearingTable.funding:
      fundingTotals[try decode(InstrumentID.self, key)] = try decode(FundingRecord.self, value).total
    case ClearingTable.orders: add(try decode(OrderKey.self, key).id, try decode(OrderRecord.self, value))
    case ClearingTable.triggers: add(try decode(OrderKey.self, key).id, try decode(TriggerRecord.self, value))
    case ClearingTable.links:
      let (id, link): (OrderID, LinkRecord) = (try decode(OrderKey.self, key).id, try decode(LinkRecord.self, value))
      orders[id]?.linked = link.triggers
      orders[id]?.linkKind = link.kind
    case ClearingTable.icebergs:
      let id: OrderID = try decode(OrderKey.self, key).id
      orders[id]?.isIceberg = true
    default: break
    }
  }

  private mutating func add(_ key: PositionKey, _ record: PositionRecord) {
    positions[key] = PositionProfit(quantity: record.quantity, cost: record.entry)
    if key.instrument.kind != .future { accounts[key.account]?.opening &+= record.entry }
  }

  private mutating func add(_ id: OrderID, _ record: OrderRecord) {
    var entry: OrderEntry = OrderEntry(
      id, of: record.account, in: record.instrument, record.quote ? .quote : .order, placed: record.placed)
    (entry.side, entry.price, entry.timeInForce) = (record.side, record.price, record.timeInForce)
    (entry.filled, entry.remaining) = (record.quantity &- record.remaining, record.remaining)
    (entry.clientID, entry.hasEarlierFills) = (record.clientID, entry.filled > 0)
    (entry.height, entry.time) = (height, time)
    orders[id] = entry
  }

  private mutating func add(_ id: OrderID, _ record: TriggerRecord) {
    let order: PlaceOrder = record.order
    var entry: OrderEntry = OrderEntry(id, of: record.account, in: order.instrument, .trigger, placed: record.placed)
    (entry.side, entry.price, entry.timeInForce) = (order.side, order.price, order.timeInForce)
    (entry.state, entry.remaining, entry.isIceberg) = (.waiting, order.quantity, order.display > 0)
    (entry.clientID, entry.height, entry.time) = (order.clientID, height, time)
    if record.fired != nil { entry.state = .open }
    orders[id] = entry
  }
}
