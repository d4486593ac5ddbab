// Where the account history is saved, and the layout of its keys (docs/spec/history.md).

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
  static let header: [UInt8] = [0]
  static let openOrders: [UInt8] = [1]
  static let blocks: [UInt8] = [2]

  static func openOrder(_ id: OrderID) -> [UInt8] { openOrders + bytes(id) }
  /// The accounts that have an update in a block.
  static func block(_ height: Height) -> [UInt8] { blocks + bytes(height) }
  static func update(of account: AccountID, at height: Height) -> [UInt8] { [3] + account.bytes + bytes(height) }
  static func orders(of account: AccountID) -> [UInt8] { [4] + account.bytes }
  static func positions(of account: AccountID) -> [UInt8] { [5] + account.bytes }
  static func profit(of account: AccountID) -> [UInt8] { [6] + account.bytes }

  /// Newest first.
  static func order(of account: AccountID, placed: Timestamp, id: OrderID) -> [UInt8] {
    orders(of: account) + bytes(~UInt64(clamping: placed)) + bytes(~id)
  }

  static func order(_ entry: OrderEntry) -> [UInt8] { order(of: entry.account, placed: entry.placed, id: entry.id) }

  static func position(of account: AccountID, in instrument: InstrumentID) -> [UInt8] {
    positions(of: account) + bytes(instrument.raw)
  }

  /// The height or instrument at the end of a key.
  static func lastNumber(of key: [UInt8]) -> UInt64 { key.suffix(8).reduce(0) { $0 << 8 | UInt64($1) } }

  private static func bytes(_ value: UInt64) -> [UInt8] { withUnsafeBytes(of: value.bigEndian) { Array($0) } }
}
