// The account history's file: opening or rebuilding it, and when to save and prune. Confined to the queue of `HistoryService`.

import Clearing
import Execution
import History
import Ledger
import Logging
import Node
import Platform
import Primitives
import Storage

final class HistoryIndex {
  /// What is lost in a crash is read from the ledger again.
  private static let savePause: Int64 = Duration64.second
  private static let unsavedRecordsMax: Int = 50_000
  /// Blocks without updates are saved in groups, fewer than the shortest history that a ledger keeps.
  private static let unsavedBlocksMax: Height = 50
  /// The steps of a backfill are short, so that the accounts' history keeps up with the chain.
  private static let backfillBlocks: Int = 16
  private static let backfillOrders: Int = 5_000

  private let file: IndexFile
  private let source: HistorySource
  private let home: String
  private let duties: DutyBoard
  private var history: AccountHistory
  private var unsaved: [Height: [AccountID: AccountUpdate]] = [:]
  private var loggedDamage: Int = 0
  private var savedHeight: Height
  /// At most `savedHeight`. A crash would lose the blocks after this one, so the ledger keeps them.
  private var savedMarketHeight: Height { didSet { duties.holdForAccountHistory(from: savedMarketHeight + 1) } }
  /// The last save that was not for a reader. Only those prune, so frequent reads must not put them off.
  private var regularSave: (marketHeight: Height, time: Instant) = (0, Clock.monotonic)

  /// Opens the file. Without a usable one, HISTORY-3 chooses the state to begin with.
  init(
    _ place: AccountHistoryFile, source: HistorySource, hasGap: Bool, home: String, duties: DutyBoard, log: Logger
  ) throws {
    (self.source, self.home, self.duties) = (source, home, duties)
    duties.holdForAccountHistory(from: 0)
    try Self.requireRoom(home)
    let chain: Digest = source.genesis.chain
    let existing: IndexFile = try IndexFile(path: place.path)
    if let found = try AccountHistory(opening: existing, chain: chain) {
      (file, history) = (existing, found)
    } else {
      var isEmpty = true
      try existing.scan(from: []) { _, _ in
        isEmpty = false
        return false
      }
      guard isEmpty else {
        existing.close()
        throw StoreError(.otherFormat, "\(place.path) belongs to another chain or release.")
      }
      file = existing
      let (seed, held): (HistorySeed, [Digest: [UInt8]]) =
        source.isComplete && !hasGap ? (HistorySeed(genesis: source.genesis.market), [:]) : try source.newestState()
      history = try AccountHistory(seed: seed, held: held, in: file, chain: chain)
      log.info("building the account history", metadata: ["from": "\(seed.height)"])
    }
    (savedHeight, savedMarketHeight) = (history.coverage.height, history.marketCoverage.height)
    duties.holdForAccountHistory(from: savedMarketHeight + 1)
    source.scrubber.watch(accounts: file)
  }

  func close() {
    source.scrubber.watch(accounts: nil)
    file.close()
  }

  /// Reports the damage that the scrub or a reader has met. Throws it if the ledger can rebuild the whole file; otherwise the
  /// undamaged part is worth more than a new start.
  func checkDamage(log: Logger) throws(StoreError) {
    let sites = file.damage.sites
    guard let (site, message) = sites.first else { return }
    if sites.count > loggedDamage { log.error("found damage", metadata: ["damage": "\(message)"]) }
    loggedDamage = sites.count
    if source.isComplete, source.store.damage.sites.isEmpty {
      throw StoreError(file.damage.isUnreadable(site) ? .unreadable : .damaged, message)
    }
  }

  var coverage: HistoryCoverage { history.coverage }
  var marketHeight: Height { history.marketCoverage.height }
  var hasLookups: Bool { history.hasLookups }

  func totalFill(ofOpen id: OrderID) -> Quantity? { history.totalFill(ofOpen: id) }

  func apply(_ block: HistoryBlock) throws {
    let updates: [AccountID: AccountUpdate] = try history.apply(block)
    if !updates.isEmpty { unsaved[block.height] = updates }
    try saveIfDue()
  }

  /// HISTORY-6: one step of the market's history towards the accounts'. False if it needs a block that the ledger has yet to commit.
  func backfillMarket() throws -> Bool {
    guard marketHeight < coverage.height else { return true }
    let (first, head) = try source.extent()
    guard marketHeight < head else { return false }
    for _ in 0..<Self.backfillBlocks where marketHeight < min(head, coverage.height) {
      if let block = try source.events(at: marketHeight + 1) {
        history.backfillMarket(block)
      } else {
        history.skipMarket(to: first)
      }
    }
    try saveIfDue()
    return true
  }

  func backfillLookups() throws {
    try Self.requireRoom(home)
    try history.backfillLookups(limit: Self.backfillOrders)
  }

  private func saveIfDue() throws {
    let hasEnough: Bool = history.unsavedCount > 0 || marketHeight - regularSave.marketHeight >= Self.unsavedBlocksMax
    guard
      history.unsavedCount >= Self.unsavedRecordsMax
        || hasEnough && Clock.monotonic - regularSave.time >= Self.savePause
    else { return }
    let added: Int = history.unsavedCount
    try save()
    regularSave = (marketHeight, Clock.monotonic)
    if let first = try? source.store.firstHeight(), first > coverage.first {
      try history.prune(below: first, limit: max(Self.unsavedRecordsMax, 2 * added))
    }
  }

  func save() throws {
    try Self.requireRoom(home)
    try history.save()
    (unsaved, savedHeight, savedMarketHeight) = ([:], coverage.height, marketHeight)
  }

  /// A reader that sees every applied block.
  func reader() throws -> HistoryReader {
    if history.unsavedCount > 0 { try save() }
    return history.reader
  }

  func marketReader() throws -> MarketReader {
    if history.hasUnsavedMarket { try save() }
    return history.marketReader
  }

  func update(of account: AccountID, at height: Height) throws(StoreError) -> AccountUpdate? {
    height > savedHeight ? unsaved[height]?[account] : try history.reader.update(of: account, at: height)
  }

  /// No block from `height` to just before the result has an update of the account.
  func nextUpdate(of account: AccountID, from height: Height) throws(StoreError) -> Height {
    guard height >= coverage.first, height <= savedHeight else { return height }
    return try history.reader.firstUpdate(of: account, from: height) ?? savedHeight + 1
  }

  /// An index stops well before the ledger would.
  static func requireRoom(_ home: String) throws(StoreError) {
    guard let disk = DiskBudget(home: home), disk.room < disk.reserve else { return }
    throw StoreError(.full, "the disk is nearly full")
  }
}
