// Follows a state's records, and keeps what a `CutOffState` is made of.

import Clearing
public import Ledger
import Primitives
import Wire

public struct CutOffTracker: Sendable {
  /// Those that it reads, ascending.
  public static let tables: [TableID] =
    Valuer.tables
    .union([ClearingTable.accounts, ClearingTable.instruments, ClearingTable.solvency, PayoutDebts.tableID]).sorted()

  private static let history: TableID = Oracle().tables.history.id
  /// Where an `AccountRecord` has `isCollateralised`. Every trade changes accounts, so they are not decoded.
  private static let modeOffset: Int = 13

  /// By table number; nil for a table that is not read.
  private var records: [[[UInt8]: [UInt8]]?] = Array(repeating: nil, count: 256)
  private var collateralised: [UInt8] = []

  public init() {
    for table in Self.tables { records[Int(table.rawValue)] = [:] }
    let noDebt = [UInt8](repeating: 0, count: MemoryLayout<Amount>.size)
    records[Int(PayoutDebts.tableID.rawValue)] = [CutOffState.debtsMarker.wireBytes: noDebt]
  }

  public mutating func follow(_ changes: [RecordChange]) {
    for change in changes where records[Int(change.table.rawValue)] != nil {
      change.withBytes { key, value in follow(change.table, key: key, value: value) }
    }
  }

  public mutating func follow(_ table: TableID, key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer?) {
    guard table == ClearingTable.accounts else {
      records[Int(table.rawValue)]?[Array(key)] = value.map { Array($0) }
      return
    }
    guard let value, value.count > Self.modeOffset else { return }
    let (byte, bit) = Int(UInt32(littleEndian: value.loadUnaligned(as: UInt32.self))).quotientAndRemainder(
      dividingBy: 8)
    if value[Self.modeOffset] != 0 {
      collateralised += repeatElement(0, count: max(0, byte + 1 - collateralised.count))
      collateralised[byte] |= 1 << bit
    } else if byte < collateralised.count {
      collateralised[byte] &= ~(1 << bit)
    }
  }

  /// Nil unless it has followed a whole state.
  public var state: CutOffState? {
    guard let solvency: SolvencyRecord = record(ClearingTable.solvency, SingletonKey().wireBytes) else { return nil }
    var (openInterest, expiries): (Quantity, Set<FeedKey>) = (0, [])
    var settled: [FeedKey: InstrumentID] = [:]
    for (key, value) in self[ClearingTable.instruments] {
      guard let id = try? WireReader.decode(InstrumentID.self, from: key), !id.isCombo,
        let listed = try? WireReader.decode(InstrumentRecord.self, from: value)
      else { continue }
      let expiry = FeedKey(id.underlying, id.expiry)
      openInterest &+= listed.openInterest
      if listed.state == .settled { settled[expiry] = min(id, settled[expiry] ?? id) } else { expiries.insert(expiry) }
    }
    let needsHistory = expiries.contains(where: isAveraging)
    var kept: [RecordChange] = []
    for table in Self.tables where table != ClearingTable.solvency && (table != Self.history || needsHistory) {
      let keys = table == ClearingTable.instruments ? settled.values.map { $0.wireBytes } : Array(self[table].keys)
      for key in keys.sorted(by: bytesPrecede) {
        kept.append(RecordChange(table: table, key: key, value: self[table][key]))
      }
    }
    return CutOffState(solvency: solvency, openInterest: openInterest, collateralised: collateralised, records: kept)
  }

  /// MARK-1: only then do marks read past rounds.
  private func isAveraging(_ key: FeedKey) -> Bool {
    guard let index: FeedRecord = record(ClearingTable.feeds, FeedKey(key.underlying).wireBytes) else { return false }
    return (0...Limits.settlementWindow).contains(key.expiry &- index.marketTime)
  }

  private subscript(table: TableID) -> [[UInt8]: [UInt8]] { records[Int(table.rawValue)] ?? [:] }

  private func record<Record: WireDecodable>(_ table: TableID, _ key: [UInt8]) -> Record? {
    self[table][key].flatMap { try? WireReader.decode(Record.self, from: $0) }
  }
}
