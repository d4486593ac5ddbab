// Reads of a saved account history. Each examines a bounded number of records, however long the chain is.

public import ClearingModel
public import Ledger
public import Primitives
import Wire

/// Which of an account's orders to list, newest first.
public struct OrderQuery: Sendable {
  /// A page ends after this many orders, even if the filter has passed none of them.
  public static let examinedMax: Int = 10_000

  public var account: AccountID
  /// By the time of placement.
  public var page: HistoryPage = HistoryPage(limit: 100)
  public var id: OrderID?
  public var clientID: UInt64?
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

  /// The first block from `height` on that has an update of the account.
  public func firstUpdate(of account: AccountID, from height: Height) throws(StoreError) -> Height? {
    var found: Height?
    try store.scan(from: HistoryKeys.update(of: account, at: height)) { key, _ in
      if key.starts(with: HistoryKeys.updates(of: account)) { found = HistoryKeys.lastNumber(of: key) }
      return false
    }
    return found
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

  /// In any state.
  public func order(_ id: OrderID) throws(StoreError) -> OrderEntry? {
    guard let key = try store.value(for: HistoryKeys.orderLookup(id)) else { return nil }
    return try record(key)
  }

  /// One page; `next` is nil on the last.
  public func orders(_ query: OrderQuery) throws(StoreError) -> (orders: [OrderEntry], next: HistoryCursor?) {
    var found: [OrderEntry] = []
    var next: HistoryCursor?
    var examined: Int = 0
    func examine(_ order: OrderEntry?, at place: HistoryCursor) -> Bool {
      examined += 1
      let wanted: OrderEntry? = order.flatMap { query.filter($0) ? $0 : nil }
      if examined > OrderQuery.examinedMax || wanted != nil && found.count >= query.page.limit {
        next = place
      } else if let wanted {
        found.append(wanted)
      }
      return next == nil
    }
    let prefix: [UInt8] = HistoryKeys.orders(of: query.account)
    if let places = try lookUp(query) {
      for place in places {
        guard examine(try record(prefix + place.key), at: place) else { break }
      }
    } else {
      try store.scan(prefix, query.page) { (place, value) throws(StoreError) in
        examine(try Self.decode(value) as OrderEntry, at: place)
      }
    }
    return (found, next)
  }

  /// Nil unless the query names an ID.
  private func lookUp(_ query: OrderQuery) throws(StoreError) -> [HistoryCursor]? {
    if let id = query.id {
      guard let order = try order(id), order.clientID == query.clientID ?? order.clientID,
        order.placed >= query.page.since, order.placed <= query.page.first.time
      else { return [] }
      return [order.cursor]
    }
    guard let client = query.clientID else { return nil }
    var places: [HistoryCursor] = []
    try store.scan(HistoryKeys.orders(of: query.account, client: client), query.page) { place, _ in
      places.append(place)
      return places.count <= OrderQuery.examinedMax
    }
    return places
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
