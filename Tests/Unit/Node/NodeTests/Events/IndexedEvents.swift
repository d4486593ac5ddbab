// A ledger's events in memory, with an account history in a file that follows them.

import Clearing
import History
import Ledger
import Node
import Primitives
import Server
import Storage
import TestSupport
import Testing

struct IndexedEvents {
  static let underlyings = [UnderlyingTerms(symbol: "BTC")]
  static let traders: [AccountID] = (1...5).map { (number: UInt64) in AccountID(words: (number, 1, 2, 3)) }
  static let idle = AccountID(words: (9, 9, 9, 9))

  var history: AccountHistory
  private let directory: TemporaryDirectory
  private let file: IndexFile
  /// The block of height 1 comes first.
  private var blocks: [BlockEvents] = []

  init() throws {
    let genesis = MarketGenesis(
      network: "test", time: 0, underlyings: Self.underlyings, custodian: .zero, listingAuthority: .zero,
      validators: [])
    let directory = TemporaryDirectory()
    let file = try IndexFile(path: directory.path + "/accounts.mdb")
    history = try AccountHistory(seed: HistorySeed(genesis: genesis), held: [:], in: file, chain: .zero)
    self.directory = directory
    self.file = file
  }

  var head: Height { Height(blocks.count) }

  func close() { file.close() }

  mutating func add(_ kinds: [EventKind]) throws {
    let events = kinds.enumerated().map { Event(sequence: 100 * head + UInt64($0.offset), kind: $0.element) }
    blocks.append(BlockEvents(timestamp: Timestamp(head) * Duration64.second, previous: .zero, events: events))
    try catchUp()
  }

  /// What was not saved is lost, as in a crash, and is read from the ledger again.
  mutating func restart() throws {
    let opened = try AccountHistory(opening: file, chain: .zero)
    history = try #require(opened)
    try catchUp()
  }

  /// Leaves the file as release 0.6.0 wrote it, which kept no lists of heights.
  mutating func restartWithoutLists() throws {
    try history.save()
    var removals: [(key: [UInt8], value: [UInt8]?)] = []
    try file.scan(from: [27]) { key, _ in
      if key[0] <= 29 { removals.append((key, nil)) }
      return true
    }
    try file.write(removals)
    try restart()
  }

  /// The ledger has kept the blocks from `first` on.
  mutating func backfill(blocks count: UInt64, from first: Height) {
    for _ in 0..<count where history.eventsHeight < head {
      if history.eventsHeight + 1 < first {
        history.skipEvents(to: first)
      } else {
        history.backfillEvents(blocks[Int(history.eventsHeight)])
      }
    }
  }

  /// The page, and the blocks that it read.
  func page(_ filter: EventFilter, in heights: Range<Height>, selection: BlockSelection = .all) throws -> (
    page: EventPage, read: [Height]
  ) {
    var read: [Height] = []
    let page = try EventPage(filter, in: heights, selection: selection, underlyings: Self.underlyings) { height in
      read.append(height)
      return blocks[Int(height) - 1]
    }
    return (page, read)
  }

  private mutating func catchUp() throws {
    while history.coverage.height < head {
      let height = history.coverage.height + 1
      let block = blocks[Int(height) - 1]
      _ = try history.apply(
        HistoryBlock(height: height, time: block.timestamp, transactions: [:], outcomes: [], events: block.events))
    }
  }
}
