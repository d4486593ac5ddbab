// Where the account history is saved, and the layout of its keys (docs/spec/market/history.md).

import ClearingModel
public import Ledger
public import Primitives
import Wire

/// An ordered map of bytes. Reads may come from any thread.
public protocol HistoryStore: Sendable {
  func value(for key: [UInt8]) throws(StoreError) -> [UInt8]?
  /// The entries from `start` on, ascending, until `body` returns false. `body` must not use the store.
  func scan(from start: [UInt8], _ body: (_ key: [UInt8], _ value: [UInt8]) throws(StoreError) -> Bool)
    throws(StoreError)
  /// Atomic and durable. A nil value removes its key. No key occurs twice.
  func write(_ changes: [(key: [UInt8], value: [UInt8]?)]) throws(StoreError)
}

typealias HistoryChange = (key: [UInt8], value: [UInt8]?)

extension HistoryStore {
  /// The entries under `prefix` from the page's start to the end of its range, newest first, until `body` returns false.
  func scan(
    _ prefix: [UInt8], _ page: HistoryPage, _ body: (HistoryCursor, _ value: [UInt8]) throws(StoreError) -> Bool
  ) throws(StoreError) {
    try scan(from: prefix + page.first.key) { (key, value) throws(StoreError) in
      guard key.starts(with: prefix) else { return false }
      let place = HistoryCursor(key: key)
      return place.time >= page.since ? try body(place, value) : false
    }
  }

  /// One page of the records under `prefix`, newest first, and the start of the next.
  func records<Record: WireDecodable>(_ prefix: [UInt8], _ page: HistoryPage) throws(StoreError) -> (
    found: [Record], next: HistoryCursor?
  ) {
    var found: [Record] = []
    var next: HistoryCursor?
    try scan(prefix, page) { (place, value) throws(StoreError) in
      if found.count < page.limit { found.append(try HistoryReader.decode(value)) } else { next = place }
      return next == nil
    }
    return (found, next)
  }

  /// For pruning: the keys that each block below `height` has listed under `prefix`, oldest first, until `body` returns false.
  func scanKeyLists(
    _ prefix: [UInt8], below height: Height, keyBytes: Int, _ body: (_ block: Height, _ keys: [[UInt8]]) -> Bool
  ) throws(StoreError) {
    try scan(from: prefix) { key, list in
      let block = HistoryKeys.lastNumber(of: key)
      guard key.starts(with: prefix), block < height else { return false }
      return body(block, stride(from: 0, to: list.count, by: keyBytes).map { Array(list[$0...].prefix(keyBytes)) })
    }
  }
}

/// The part of the chain that a history knows.
public struct HistoryCoverage: Hashable, Sendable {
  /// The state that it began with, and that state's time. P&L counts from there.
  public var start: Height
  public var startTime: Timestamp
  /// Whether that state was the genesis of a new market.
  public var isFromGenesis: Bool
  /// Updates, and orders that closed, are kept from this block on.
  public var first: Height
  /// The latest block.
  public var height: Height
}

/// The record that makes a store a history of one chain.
struct HistoryHeader {
  /// Raise it when a record or its meaning changes: a store of another format is rebuilt.
  static let format: UInt32 = 1

  var chain: Digest
  var coverage: HistoryCoverage
  /// Transactions that wait for a sealed batch.
  var held: [Digest: [UInt8]]
}

extension HistoryHeader: WireCodable {
  func encode(to writer: inout WireWriter) {
    writer.write(Self.format)
    writer.write(chain)
    writer.write(coverage.start)
    writer.write(coverage.startTime)
    writer.write(coverage.isFromGenesis)
    writer.write(coverage.first)
    writer.write(coverage.height)
    writer.write(UInt32(clamping: held.count))
    for (hash, bytes) in held {
      writer.write(hash)
      writer.write(bytes: bytes)
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    guard try reader.read(UInt32.self) == Self.format else { throw reader.invalid("format") }
    chain = try reader.readBytes32()
    coverage = HistoryCoverage(
      start: try reader.readOrdinal(), startTime: try reader.read(), isFromGenesis: try reader.readBool(),
      first: try reader.readOrdinal(), height: try reader.readOrdinal())
    held = [:]
    for _ in 0..<(try reader.readCount(limit: .max)) {
      let hash: Digest = try reader.readBytes32()
      held[hash] = try reader.readBytes(limit: .max)
    }
  }
}

enum HistoryKeys {
  /// The market's history and the accounts' can begin at different blocks, so each sums the hours of funding by itself.
  enum FundingSeries: UInt8 {
    case market = 16
    case accounts = 17
  }

  static let header: [UInt8] = [0]
  static let openOrders: [UInt8] = [1]
  static let blocks: [UInt8] = [2]
  static let allOrders: [UInt8] = [4]
  // A file of release 0.2.0 lacks the keys from 7 on.
  static let lookups: [UInt8] = [7]
  static let market: [UInt8] = [10]
  static let tradeBlocks: [UInt8] = [11]
  static let tradeKeyBytes: Int = 25
  // A file of release 0.6.0 lacks the keys from 16 on.
  static let fundingTotals: [UInt8] = [18]
  static let journalCoverage: [UInt8] = [20]
  static let journalBlocks: [UInt8] = [21]
  static let journalKeyBytes: Int = 49
  static let noteBlocks: [UInt8] = [26]
  static let noteKeyBytes: Int = 50

  static func openOrder(_ id: OrderID) -> [UInt8] { openOrders + bytes(id) }
  /// The accounts that have an update in a block.
  static func block(_ height: Height) -> [UInt8] { blocks + bytes(height) }
  static func updates(of account: AccountID) -> [UInt8] { [3] + account.bytes }
  static func update(of account: AccountID, at height: Height) -> [UInt8] { updates(of: account) + bytes(height) }
  static func orders(of account: AccountID) -> [UInt8] { allOrders + account.bytes }
  static func positions(of account: AccountID) -> [UInt8] { [5] + account.bytes }
  static func profit(of account: AccountID) -> [UInt8] { [6] + account.bytes }

  static func order(_ entry: OrderEntry) -> [UInt8] { orders(of: entry.account) + entry.cursor.key }
  static func orderLookup(_ id: OrderID) -> [UInt8] { [8] + bytes(id) }
  /// The keys of a block's trades, for pruning.
  static func tradeBlock(_ height: Height) -> [UInt8] { tradeBlocks + bytes(height) }
  /// The keys of a block's notes of funding, for pruning.
  static func noteBlock(_ height: Height) -> [UInt8] { noteBlocks + bytes(height) }

  // These prefixes, like `orders(of:)`, are followed by a `HistoryCursor`.
  static func orders(of account: AccountID, client: UInt64) -> [UInt8] { [9] + account.bytes + bytes(client) }
  static func trades(of instrument: InstrumentID) -> [UInt8] { [12] + bytes(instrument.raw) }
  static func settlements(of underlying: UnderlyingID) -> [UInt8] { [13, underlying] }
  static func fundingHours(of id: InstrumentID, in series: FundingSeries) -> [UInt8] {
    [series.rawValue, id.underlying]
  }
  static func heldHours(of account: AccountID, in id: InstrumentID) -> [UInt8] {
    [19] + account.bytes + [id.underlying]
  }
  static func endings(ofPerpetualOn underlying: UnderlyingID) -> [UInt8] { [24, underlying] }
  static func fundingNotes(of account: AccountID, in id: InstrumentID) -> [UInt8] {
    [25] + account.bytes + [id.underlying]
  }

  static func candles(of series: PriceSeries, _ interval: CandleInterval) -> [UInt8] {
    switch series {
    case .trades(let instrument): [14, UInt8(clamping: interval.minutes)] + bytes(instrument.raw)
    case .index(let underlying): [15, UInt8(clamping: interval.minutes), underlying]
    }
  }

  static func position(of account: AccountID, in instrument: InstrumentID) -> [UInt8] {
    positions(of: account) + bytes(instrument.raw)
  }

  /// The keys of a block's entries in the journal, for pruning.
  static func journalBlock(_ height: Height) -> [UInt8] { journalBlocks + bytes(height) }

  /// The entries of a position, or without an instrument those of the account's own record. No instrument has the ID zero.
  static func journal(of account: AccountID, in instrument: InstrumentID?) -> [UInt8] {
    [22] + account.bytes + bytes(instrument?.raw ?? 0)
  }

  /// The entry for the minute of a market time.
  static func journal(of account: AccountID, in instrument: InstrumentID?, at time: Timestamp) -> [UInt8] {
    journal(of: account, in: instrument) + bytes(UInt64(clamping: time / Duration64.minute))
  }

  static func endedPositions(of account: AccountID) -> [UInt8] { [23] + account.bytes }

  /// The note that a position ended on the day of a market time.
  static func endedPosition(of account: AccountID, in instrument: InstrumentID, at time: Timestamp) -> [UInt8] {
    endedPositions(of: account) + bytes(UInt64(clamping: time / Duration64.day)) + bytes(instrument.raw)
  }

  /// The height or instrument at the end of a key.
  static func lastNumber(of key: some Collection<UInt8>) -> UInt64 { key.suffix(8).reduce(0) { $0 << 8 | UInt64($1) } }

  static func bytes(_ value: UInt64) -> [UInt8] { withUnsafeBytes(of: value.bigEndian) { Array($0) } }
}
