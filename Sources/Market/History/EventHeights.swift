// HISTORY-9: lists for each account the blocks that have its events, so that a search of the ledger can skip all others.
//
// The events themselves stay in the ledger. A save writes one record for each account that had any since the save before. Its key
// ends with the last of its heights, so one seek finds the first record that matters. An order that only rests or is cancelled
// adds nothing.
//
// Like the market's history, the lists have a height of their own. They can therefore start earlier than the accounts' history,
// and be added to a file that lacks them.

import ClearingModel
import Ledger
import Primitives
import Wire

struct EventHeights {
  /// The blocks for which the lists are whole. There are none while `first` is above `height`.
  struct Coverage {
    var first: Height = 1
    var height: Height = 0
  }

  private(set) var coverage: Coverage
  /// The number of heights that the next save would write.
  private(set) var unsavedCount: Int = 0
  private let saved: HistoryReader
  /// Each list ascends.
  private var unsaved: [AccountID: [Height]] = [:]
  private var removals: [HistoryChange] = []

  init(_ coverage: Coverage, saved: HistoryReader) {
    self.coverage = coverage
    self.saved = saved
  }

  /// Takes the events of the block after `coverage.height`.
  mutating func read(_ events: [Event]) {
    coverage.height += 1
    for event in events { event.kind.forEachAccount { note($0) } }
  }

  /// The blocks below `height` cannot be read.
  mutating func skip(to height: Height) { coverage = Coverage(first: height, height: height - 1) }

  /// The selection ends before the account's next block once it has `limit` of them.
  func blocks(of account: AccountID, in heights: Range<Height>, limit: Int) throws(StoreError) -> BlockSelection {
    let known = heights.clamped(to: coverage.first..<coverage.height + 1)
    guard !known.isEmpty else { return .all }
    let prefix = HistoryKeys.eventHeights(of: account)
    var found: [Height] = []
    try saved.store.scan(from: prefix + HistoryKeys.bytes(known.lowerBound)) { key, list in
      guard key.starts(with: prefix) else { return false }
      found += Self.decode(list).filter { known.contains($0) }
      return found.count <= limit && HistoryKeys.lastNumber(of: key) < known.upperBound
    }
    found += unsaved[account, default: []].filter { known.contains($0) }
    let end = found.count > limit ? found[limit] : known.upperBound
    return BlockSelection(found.prefix(limit), among: known.lowerBound..<end)
  }

  /// Forgets the saves that ended below `height`, up to the one in which it has removed `limit` records.
  mutating func prune(below height: Height, limit: Int) throws(StoreError) {
    try saved.store.scanKeyLists(HistoryKeys.eventSaves, below: height, keyBytes: HistoryKeys.eventHeightsKeyBytes) {
      block, keys in
      for key in keys + [HistoryKeys.eventSave(block)] { removals.append((key, nil)) }
      coverage.first = max(coverage.first, min(block, coverage.height) + 1)
      return removals.count < limit
    }
  }

  /// The caller must write them before it reads the lists again.
  mutating func takeChanges() -> [HistoryChange] {
    var changes = removals
    var keys: [UInt8] = []
    for (account, heights) in unsaved {
      guard let last = heights.last else { continue }
      let key = HistoryKeys.eventHeights(of: account) + HistoryKeys.bytes(last)
      changes.append((key, Self.encode(heights)))
      keys += key
    }
    if !keys.isEmpty { changes.append((HistoryKeys.eventSave(coverage.height), keys)) }
    changes.append((HistoryKeys.eventCoverage, coverage.wireBytes))
    (unsaved, unsavedCount, removals) = ([:], 0, [])
    return changes
  }

  private mutating func note(_ account: AccountID) {
    let height = coverage.height
    guard unsaved[account]?.last != height else { return }
    unsaved[account, default: []].append(height)
    unsavedCount += 1
  }

  private static func encode(_ heights: [Height]) -> [UInt8] { heights.map(\.bigEndian).withUnsafeBytes { Array($0) } }

  private static func decode(_ list: [UInt8]) -> [Height] {
    let size = MemoryLayout<Height>.size
    return stride(from: 0, to: list.count, by: size).map { HistoryKeys.lastNumber(of: list[$0...].prefix(size)) }
  }
}

extension EventHeights.Coverage: WireCodable {
  func encode(to writer: inout WireWriter) {
    writer.write(first)
    writer.write(height)
  }

  init(from reader: inout WireReader) throws(WireError) {
    self.init(first: try reader.readOrdinal(), height: try reader.readOrdinal())
    guard first <= height + 1 else { throw reader.invalid("first") }
  }
}
