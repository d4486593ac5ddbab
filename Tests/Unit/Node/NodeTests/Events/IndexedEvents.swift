// A ledger's events in memory, with an event index that follows them.

import Clearing
import History
import Ledger
import Primitives
import Server
import Storage
import TestSupport

struct IndexedEvents {
  static let underlyings = [UnderlyingTerms(symbol: "BTC")]
  static let traders: [AccountID] = (1...5).map { (number: UInt64) in AccountID(words: (number, 1, 2, 3)) }
  static let idle = AccountID(words: (9, 9, 9, 9))

  struct Blocks: EventLedger {
    /// The block of height 1 comes first.
    var all: [BlockEvents] = []
    /// Those before it are pruned.
    var first: Height = 1
    /// It cannot be read until it is repaired.
    var damaged: Height?

    func extent() -> (first: Height, head: Height) { (first, Height(all.count)) }

    func events(at height: Height) throws -> BlockEvents? {
      if height == damaged { throw StoreError(.damaged, "The block is damaged.") }
      return height < first ? nil : all[Int(height) - 1]
    }
  }

  var index: EventIndex
  var blocks = Blocks()
  private let directory: TemporaryDirectory

  init() throws {
    let directory = TemporaryDirectory()
    index = try EventIndex(path: directory.path + "/events.mdb", chain: .zero)
    self.directory = directory
  }

  var head: Height { blocks.extent().head }
  var path: String { directory.path + "/events.mdb" }

  func close() { index.close() }

  /// The index takes the block from memory, unless it is behind.
  mutating func add(_ kinds: [EventKind]) {
    let events = kinds.enumerated().map { Event(sequence: 100 * head + UInt64($0.offset), kind: $0.element) }
    blocks.all.append(BlockEvents(timestamp: Timestamp(head) * Duration64.second, previous: .zero, events: events))
    if index.height + 1 == head { index.add(BlockAccounts(events, height: head)) }
  }

  mutating func save() throws { try index.save(following: blocks) }

  /// What was not saved is lost.
  mutating func restart(chain: Digest = .zero) throws {
    index.close()
    index = try EventIndex(path: path, chain: chain)
  }

  /// As after an upgrade or a restore.
  mutating func restartWithoutFile() throws {
    index.close()
    IndexFile.remove(at: path)
    index = try EventIndex(path: path, chain: .zero)
  }

  mutating func catchUp(blocks count: UInt64) {
    for _ in 0..<count { _ = index.readNext(from: blocks) }
  }

  /// The page, and the blocks that it read.
  func page(_ filter: EventFilter, in heights: Range<Height>, selection: BlockSelection = .all) throws -> (
    page: EventPage, read: [Height]
  ) {
    var read: [Height] = []
    let page = try EventPage(filter, in: heights, selection: selection, underlyings: Self.underlyings) { height in
      read.append(height)
      return blocks.all[Int(height) - 1]
    }
    return (page, read)
  }
}
