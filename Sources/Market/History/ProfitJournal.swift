// HISTORY-7: keeps what each P&L record was at the start of every minute in which it changed.
//
// The P&L records hold only running totals. To learn what one was at a cut-off, take its first entry in the journal from that
// minute on. If there is none, the record has not changed since. So the answer takes one seek however long ago the cut-off was, and
// an idle account stores nothing.
//
// An account can have traded any number of instruments. The journal therefore also notes the days on which a position ended.
// Whatever the account has held since a cut-off is either open now, or has such a note.

import ClearingModel
import Ledger
import Primitives
import Wire

/// The records that one block has changed, as they were before it.
struct ReplacedProfits {
  var positions: [PositionKey: PositionProfit] = [:]
  var accounts: [AccountID: AccountProfit] = [:]
}

struct ProfitJournal {
  /// The part of the chain that the journal knows.
  struct Coverage {
    /// It can give the records as they were after this block or a later one, if that block was the last of its minute.
    var start: Height
    /// The latest block.
    var height: Height
  }

  private let saved: HistoryReader
  private var coverage: Coverage
  private var isStartSaved: Bool
  private var changes: [HistoryChange] = []
  /// The keys that have been written or found since the last save.
  private var known: Set<[UInt8]> = []

  /// Continues the `stored` journal if that has every block up to `height`, and otherwise starts there. Release 0.6.0 kept
  /// no journal, so a file that it has written to has none, or one that ends early.
  init(continuing stored: Coverage?, at height: Height, saved: HistoryReader) {
    let whole = stored?.height == height ? stored : nil
    self.saved = saved
    coverage = whole ?? Coverage(start: height, height: height)
    isStartSaved = whole != nil
  }

  /// A new start counts, because readers take it from the store.
  var unsavedCount: Int { changes.count + (isStartSaved ? 0 : 1) }

  /// `positions` has the changed positions as they are after the block.
  mutating func add(_ block: HistoryBlock, replacing old: ReplacedProfits, by positions: [PositionKey: PositionProfit])
    throws(StoreError)
  {
    let time = block.marketTime
    var entryKeys: [UInt8] = []
    for (account, profit) in old.accounts {
      let key = HistoryKeys.journal(of: account, in: nil, at: time)
      if try addIfNew(profit, for: key) { entryKeys += key }
    }
    for (position, profit) in old.positions {
      let key = HistoryKeys.journal(of: position.account, in: position.instrument, at: time)
      if try addIfNew(profit, for: key) { entryKeys += key }
      if positions[position]?.quantity == 0 { noteEnd(of: position, at: time) }
    }
    if !entryKeys.isEmpty { changes.append((HistoryKeys.journalBlock(block.height), entryKeys)) }
    coverage.height = block.height
  }

  /// Forgets the saved entries of the blocks below `height`, up to the block in which it has removed `limit`.
  mutating func prune(below height: Height, limit: Int) throws(StoreError) {
    try saved.store.scanKeyLists(HistoryKeys.journalBlocks, below: height, keyBytes: HistoryKeys.journalKeyBytes) {
      block, keys in
      for key in keys + [HistoryKeys.journalBlock(block)] { changes.append((key, nil)) }
      coverage.start = max(coverage.start, block)
      return changes.count < limit
    }
  }

  /// The caller must write them before it adds another block.
  mutating func takeChanges() -> [HistoryChange] {
    defer { (changes, known, isStartSaved) = ([], [], true) }
    return changes + [(HistoryKeys.journalCoverage, coverage.wireBytes)]
  }

  /// Only the first change of a minute makes an entry. Returns whether this was it.
  private mutating func addIfNew(_ record: some WireEncodable, for key: [UInt8]) throws(StoreError) -> Bool {
    guard known.insert(key).inserted, try saved.store.value(for: key) == nil else { return false }
    changes.append((key, record.wireBytes))
    return true
  }

  private mutating func noteEnd(of position: PositionKey, at time: Timestamp) {
    let key = HistoryKeys.endedPosition(of: position.account, in: position.instrument, at: time)
    if known.insert(key).inserted { changes.append((key, [0])) }
  }
}

extension ProfitJournal.Coverage: WireCodable {
  func encode(to writer: inout WireWriter) {
    writer.write(start)
    writer.write(height)
  }

  init(from reader: inout WireReader) throws(WireError) {
    self.init(start: try reader.readOrdinal(), height: try reader.readOrdinal())
  }
}
