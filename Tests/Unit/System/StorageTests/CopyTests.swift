import Ledger
import Primitives
import Storage
import Testing
import Wire

@testable import StorageFixtures

/// Copies of a ledger, whole and in part, and files of its history.
@Suite struct CopyTests {
  let scratch = Scratch()

  func open(_ name: String, mapSize: Int = 1 << 20) throws(StoreError) -> LMDBStore {
    try LMDBStore(path: "\(scratch.path)/\(name)", chain: digest(0), mapSize: mapSize)
  }

  /// Blocks with transactions that repeat, long ones, events, certificates and records.
  func fill(_ store: LMDBStore, _ heights: Range<Height>, seed: UInt64 = 1) throws {
    var random = SeededRandom(seed: seed)
    var tree = StateTree()
    for height in heights {
      let change = RecordChange(table: TableID(1), key: [UInt8(height & 63)], value: height.bigEndianBytes)
      tree.update([change])
      var block = storedBlock(
        height, transactions: (0..<random.below(4)).map { _ in digest(1000 + Int(random.below(60))) },
        stateRoot: tree.root)
      block.batches = [noise(Int(random.below(9000)), seed: height)]
      var commit = LedgerCommit(blocks: [block], changes: [change], meta: ["height": [UInt8(height & 255)]])
      commit.events = [StoredEvents(height: height, bytes: [1, UInt8(height & 255)])]
      if random.below(3) > 0 { commit.certificates = [StoredCertificate(height: height, bytes: [2])] }
      try store.commit(commit)
    }
  }

  @Test(arguments: [0, 1, 57, 119, 500] as [Height]) func aCopyInPartIsWhatPruningLeaves(first: Height) throws {
    let store = try open("ledger")
    try fill(store, 0..<120)
    try store.prune(below: 10, limit: 10)
    let whole = scratch.path + "/whole"
    try store.copy(to: whole)
    try open("whole").prune(below: first, limit: 1000)
    // Like the copy, it now reads the index entries that wait from the blocks that are left (STORE-4).
    let pruned = try open("whole")
    let size = try store.copySize(blocksFrom: first)
    try store.copy(to: scratch.path + "/part", blocksFrom: first)
    let part = try open("part")
    try StoreTests.expectEqual(part, pruned, heights: 122)
    #expect(try part.verify() == pruned.verify())
    #expect(try part.meta("height") == [119])
    for height in 0..<120 as Range<Height> { #expect(try part.events(at: height) == pruned.events(at: height)) }
    #expect(kind { () throws(StoreError) in try store.copy(to: whole, blocksFrom: first) } == .invalidCommit)
    // A copy has a dozen pages besides what is counted.
    let written = try part.usage().used
    #expect(size < written * 5 / 4 && written < size * 5 / 4 + (16 << 12), "\(size) for \(written)")
  }

  @Test func aCopyTakesThePlaceOfItsLedger() throws {
    do {
      let store = try open("ledger")
      try fill(store, 0..<300)
      try store.copy(to: scratch.path + "/short", blocksFrom: 290)
      let before = try store.usage().used
      try store.replace(byCopyIn: scratch.path + "/short")
      #expect(kind { () throws(StoreError) in _ = try store.head() } == .closed)
      #expect(Scratch.read(store.path).count < before / 4)
    }
    let store = try open("ledger")
    #expect(try store.verify().blocks == 10)
    try fill(store, 300..<310)
    #expect(try store.head()?.height == 309)
  }

  /// LMDB allows one use of a file in a process, so the reader is the last to close here.
  @Test func aReaderFollowsALedgerThatGrows() throws {
    let store = try open("ledger", mapSize: 1 << 18)
    try fill(store, 0..<10)
    let reader = try LMDBStore(reading: scratch.path + "/ledger", chain: digest(0))
    #expect(try reader.head()?.height == 9)
    try fill(store, 10..<400)
    #expect(try store.usage().map > 1 << 18)
    #expect(try reader.head()?.height == 399)
    try reader.copy(to: scratch.path + "/copy")
    #expect(kind { () throws(StoreError) in try reader.commit(LedgerCommit(meta: ["a": [1]])) } != nil, "it only reads")
    store.close()
    reader.close()
    #expect(try open("copy").head()?.height == 399)
  }

  @Test func aHistoryFileGivesTheBlocksBack() throws {
    let store = try open("ledger")
    try fill(store, 0..<200)
    let path = scratch.path + "/history"
    let old = try HistoryFile.write(0...149, of: store, to: path)
    #expect(old.first == 0 && old.last == 149 && Scratch.mode(path) == 0o600)
    let new = try HistoryFile.write(150...179, of: store, to: path + "2")
    try store.copy(to: scratch.path + "/newest", blocksFrom: 180)
    try open("newest").copy(to: scratch.path + "/copy", blocksFrom: 0, after: [(path, old), (path + "2", new)])
    let copy = try open("copy")
    #expect(try copy.verify() == store.verify() && copy.meta("height") == [199])
    for height in 0..<200 as Range<Height> {
      #expect(try copy.block(at: height) == store.block(at: height))
      #expect(try copy.certificate(at: height) == store.certificate(at: height))
      #expect(try copy.events(at: height) == store.events(at: height))
    }
    for number in 1000..<1060 { #expect(try copy.place(of: digest(number)) == store.place(of: digest(number))) }
    #expect(
      kind { () throws(StoreError) in _ = try HistoryFile.write(199...200, of: store, to: path + "3") } == .missing)
  }

  /// Seven of these blocks make a run of the ledger. A frame that is compressed anew would take up to 27.
  @Test(
    arguments: [(0...20, 7), (3...20, 4), (6...14, 1), (7...12, 6), (14...29, 7)] as [(ClosedRange<Height>, UInt8)])
  func aHistoryFileTakesWholeRunsAsTheyAre(heights: ClosedRange<Height>, inFirstFrame: UInt8) throws {
    let store = try open("ledger")
    for height in 0..<31 as Range<Height> {
      var block = storedBlock(height, transactions: [digest(1000 + Int(height))], stateRoot: StateTree().root)
      block.batches = [noise(40_000, seed: height)]
      var commit = LedgerCommit(blocks: [block])
      commit.events = [StoredEvents(height: height, bytes: [1, UInt8(height)])]
      commit.certificates = [StoredCertificate(height: height, bytes: [2, UInt8(height)])]
      try store.commit(commit)
    }
    let path = scratch.path + "/history"
    let part = try HistoryFile.write(heights, of: store, to: path)
    // The count follows the frame's length and its marker.
    #expect(Scratch.read(path)[12] == inFirstFrame)
    try store.copy(to: scratch.path + "/newest", blocksFrom: heights.upperBound + 1)
    try open("newest").copy(to: scratch.path + "/copy", blocksFrom: 0, after: [(path, part)])
    let copy = try open("copy")
    for height in heights {
      #expect(try copy.block(at: height) == store.block(at: height))
      #expect(try copy.events(at: height) == store.events(at: height))
      #expect(try copy.certificate(at: height) == store.certificate(at: height))
    }
  }

  /// The first seven blocks make a run, which is copied without being decoded.
  @Test(arguments: [0, 3] as [Height]) func onlyTheFirstBlockOfAHistoryFileMayLackEvents(bare: Height) throws {
    let store = try open("ledger")
    for height in 0..<8 as Range<Height> {
      var block = storedBlock(height, transactions: [], stateRoot: StateTree().root)
      block.batches = [noise(40_000, seed: height)]
      var commit = LedgerCommit(blocks: [block])
      if height != bare { commit.events = [StoredEvents(height: height, bytes: [1])] }
      try store.commit(commit)
    }
    let path = scratch.path + "/history"
    let failure = kind { () throws(StoreError) in _ = try HistoryFile.write(0...6, of: store, to: path) }
    #expect(failure == (bare == 0 ? nil : .damaged))
  }

  @Test func store6_noCopyIsLargerThanItsSource() throws {
    let store = try open("ledger")
    for start in stride(from: 0, to: 300 as Height, by: 10) {
      var commit = LedgerCommit(
        blocks: (start..<start + 10).map { height in
          var block = storedBlock(
            height, transactions: (0..<3).map { digest(1000 + 3 * Int(height) + $0) }, stateRoot: StateTree().root)
          block.timestamp = Timestamp(height) * Duration64.second
          block.batches = [[UInt8](repeating: 5, count: 3000)]
          return block
        })
      commit.events = commit.blocks.map { StoredEvents(height: $0.height, bytes: [1]) }
      try store.commit(commit)
    }
    let path = scratch.path + "/history"
    let part = try HistoryFile.write(0...249, of: store, to: path)
    #expect(try part.bytes < store.footprint().history)
    try store.copy(to: scratch.path + "/newest", blocksFrom: 250)
    try store.copy(to: scratch.path + "/compact", blocksFrom: 0)
    try open("newest").copy(to: scratch.path + "/joined", blocksFrom: 0, after: [(path, part)])
    let (compact, joined) = (try open("compact"), try open("joined"))
    #expect(try compact.usage().used <= store.usage().used)
    #expect(try joined.usage().used <= compact.usage().used)
    #expect(try joined.verify() == store.verify())
    #expect(try joined.place(of: digest(1031)) == TransactionPlace(height: 10, index: 1))
  }

  /// Hashes with one first byte overflow their bucket into the scratch file.
  @Test func aCopySortsAnIndexThatItDoesNotHoldInMemory() throws {
    let store = try open("ledger")
    let hashes = (0..<1000).map { Digest(words: (0, digest($0).words.0, 0, 0)) }
    let blocks = [0, 1].map { storedBlock($0, transactions: hashes, stateRoot: StateTree().root) }
    try store.commit(LedgerCommit(blocks: blocks))
    try store.copy(to: scratch.path + "/copy", blocksFrom: 0)
    let copy = try open("copy")
    #expect(try hashes.allSatisfy { try copy.place(of: $0) == store.place(of: $0) })
    #expect(try copy.verify() == store.verify())
  }

  @Test func aDamagedHistoryFileIsFound() throws {
    let store = try open("ledger")
    try fill(store, 0..<50)
    let path = scratch.path + "/history"
    let part = try HistoryFile.write(0...49, of: store, to: path)
    let bytes = Scratch.read(path)
    var random = SeededRandom(seed: 3)
    for number in 0..<200 {
      var rotten = bytes
      if number % 10 == 0 {
        rotten.removeLast(1 + Int(random.below(UInt64(bytes.count))))
      } else {
        rotten[Int(random.below(UInt64(bytes.count)))] ^= 1 << UInt8(random.below(8))
      }
      Scratch.write(rotten, to: path)
      #expect(kind { () throws(StoreError) in try HistoryFile.verify(part, at: path) } == .damaged)
      // Read without being verified, it may give something else, and never traps.
      _ = kind { () throws(StoreError) in try HistoryFile.decode(part, at: path) }
    }
    #expect(kind { () throws(StoreError) in try HistoryFile.verify(part, at: path + "2") } == .missing)
  }
}
