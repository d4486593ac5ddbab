// Reads of a saved account history. Each examines a bounded number of records, however long the chain is.

public import ClearingModel
public import Ledger
public import Primitives
import Wire

/// Which of an account's orders to list, newest first.
public struct OrderQuery: Sendable {
  /// The first order of a page.
  public struct Cursor: Hashable, Sendable {
    public var placed: Timestamp
    public var id: OrderID

    public init(placed: Timestamp, id: OrderID) { (self.placed, self.id) = (placed, id) }
  }

  public static let limitMax: Int = 1_000
  /// A page ends after this many orders, even if the filter has passed none of them.
  public static let examinedMax: Int = 10_000

  public var account: AccountID
  public var limit: Int = 100
  /// The times of placement; both ends count.
  public var since: Timestamp = .min
  public var until: Timestamp = .max
  public var cursor: Cursor?
  public var filter: @Sendable (OrderEntry) -> Bool = { _ in true }

  public init(account: AccountID) { self.account = account }
}

public struct HistoryReader: Sendable {
  let store: any HistoryStore

  public init(_ store: any HistoryStore) { self.store = store }

  /// Nil if the block did nothing to the account.
  public func update(of account: AccountID, at height: Height) throws(StoreError) -> AccountUpdate? {
    try record(HistoryKeys.update(of: account, at: height))
  }

  public func profit(of account: AccountID) throws(StoreError) -> AccountProfit {
    try record(HistoryKeys.profit(of: account)) ?? AccountProfit()
  }

  public func position(of account: AccountID, in instrument: InstrumentID) throws(StoreError) -> PositionProfit {
    try record(HistoryKeys.position(of: account, in: instrument)) ?? PositionProfit()
  }

  /// Up to `limit` closed positions ascending from `start`, and the start of the next page.
  public func closedPositions(
    of account: AccountID, from start: InstrumentID, limit: Int
  ) throws(StoreError) -> (positions: [(instrument: InstrumentID, profit: PositionProfit)], next: InstrumentID?) {
    let prefix: [UInt8] = HistoryKeys.positions(of: account)
    var found: [(instrument: InstrumentID, profit: PositionProfit)] = []
    var next: InstrumentID?
    try store.scan(from: HistoryKeys.position(of: account, in: start)) { (key, value) throws(StoreError) in
      guard key.starts(with: prefix) else { return false }
      let profit: PositionProfit = try Self.decode(value)
      guard profit.quantity == 0 else { return true }
      let instrument: InstrumentID = InstrumentID(raw: HistoryKeys.lastNumber(of: key))
      if found.count < limit { found.append((instrument, profit)) } else { next = instrument }
      return next == nil
    }
    return (found, next)
  }

  /// One page; `next` is nil on the last.
  public func orders(_ query: OrderQuery) throws(StoreError) -> (orders: [OrderEntry], next: OrderQuery.Cursor?) {
    let prefix: [UInt8] = HistoryKeys.orders(of: query.account)
    var start: OrderQuery.Cursor = OrderQuery.Cursor(placed: query.until, id: .max)
    if let cursor = query.cursor, cursor.placed <= query.until { start = cursor }
    var found: [OrderEntry] = []
    var next: OrderQuery.Cursor?
    var examined: Int = 0
    let first: [UInt8] = HistoryKeys.order(of: query.account, placed: start.placed, id: start.id)
    try store.scan(from: first) { (key, value) throws(StoreError) in
      guard key.starts(with: prefix) else { return false }
      let order: OrderEntry = try Self.decode(value)
      guard order.placed >= query.since else { return false }
      examined += 1
      let isWanted: Bool = query.filter(order)
      if examined > OrderQuery.examinedMax || isWanted && found.count >= query.limit {
        next = OrderQuery.Cursor(placed: order.placed, id: order.id)
      } else if isWanted {
        found.append(order)
      }
      return next == nil
    }
    return (found, next)
  }

  func record<Record: WireDecodable>(_ key: [UInt8]) throws(StoreError) -> Record? {
    guard let bytes = try store.value(for: key) else { return nil }
    return try Self.decode(bytes) as Record
  }

  static func decode<Record: WireDecodable>(_ bytes: [UInt8]) throws(StoreError) -> Record {
    do throws(WireError) {
      return try WireReader.decode(Record.self, from: bytes)
    } catch {
      throw StoreError(.inconsistent, "A record of the account history cannot be decoded (\(error)).")
    }
  }
}
