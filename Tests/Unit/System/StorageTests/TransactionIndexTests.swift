import Ledger
import Primitives
import Storage
import Testing

@testable import StorageFixtures

/// STORE-4: index entries that wait in memory give the same answers as those of the in-memory store.
@Suite struct TransactionIndexTests {
  let scratch: Scratch = Scratch()
  let model: InMemoryStore = InMemoryStore()

  func open(_ name: String = "ledger", maximumMapSize: Int = 1 << 30) throws -> LMDBStore {
    try LMDBStore(path: "\(scratch.path)/\(name)", chain: digest(0), mapSize: 1 << 20, maximumMapSize: maximumMapSize)
  }

  /// Three blocks of ten transactions, a tenth of them repetitions. `padding` bytes in each block speed the sweep up.
  func commit(
    from height: Height, padding: Int = 0, hashes: inout [Digest], _ random: inout SeededRandom
  ) -> LedgerCommit {
    let blocks: [StoredBlock] = (height..<height + 3).map { height in
      for _ in 0..<10 {
        let isRepeated: Bool = !hashes.isEmpty && random.below(10) == 0
        hashes.append(
          isRepeated ? hashes[Int(random.below(UInt64(hashes.count)))] : Digest(words: (random.next(), 1, 2, 3)))
      }
      var block: StoredBlock = storedBlock(height, transactions: Array(hashes.suffix(10)), stateRoot: StateTree().root)
      block.batches = [Array(repeating: 7, count: padding)]
      return block
    }
    return LedgerCommit(blocks: blocks)
  }

  func expectAgreement(_ store: LMDBStore, on hashes: some Sequence<Digest>) throws {
    #expect(try hashes.allSatisfy { try store.place(of: $0) == model.place(of: $0) })
  }

  @Test func store4_placesSurviveRestartsAndCopies() throws {
    var random: SeededRandom = SeededRandom(seed: 1)
    var hashes: [Digest] = []
    // More than a whole sweep, with a restart early in the first.
    for rounds: Range<Height> in [0..<4, 4..<30] {
      let store: LMDBStore = try open()
      defer { store.close() }
      try expectAgreement(store, on: hashes)
      for round in rounds {
        let commit: LedgerCommit = commit(from: 3 * round, padding: 900_000, hashes: &hashes, &random)
        try store.commit(commit)
        try model.commit(commit)
      }
      try expectAgreement(store, on: hashes)
    }
    let store: LMDBStore = try open()
    try expectAgreement(store, on: hashes)
    #expect(try store.verify().transactions == Set(hashes).count)
    try store.copy(to: scratch.path + "/part", blocksFrom: 80)
    let part: LMDBStore = try open("part")
    #expect(try part.verify().blocks == 10)
    try expectAgreement(part, on: try hashes.filter { try model.place(of: $0)?.height ?? 0 >= 80 })
  }

  @Test func store4_pruningAndReadersSeeEntriesThatWait() throws {
    var random: SeededRandom = SeededRandom(seed: 2)
    var hashes: [Digest] = []
    let store: LMDBStore = try open()
    for round: Height in 0..<8 {
      let commit: LedgerCommit = commit(from: 3 * round, padding: 300_000, hashes: &hashes, &random)
      try store.commit(commit)
      try model.commit(commit)
      if round == 0 {
        try store.copy(to: scratch.path + "/whole")
        try expectAgreement(try LMDBStore(atRest: scratch.path + "/whole", chain: digest(0)), on: hashes)
      }
      #expect(try store.prune(below: 2 * round, limit: 100) == model.prune(below: 2 * round, limit: 100))
      try expectAgreement(store, on: hashes)
    }
    #expect(try store.verify().blocks == 10)
  }

  @Test func store4_aFailedCommitLeavesNoEntries() throws {
    var random: SeededRandom = SeededRandom(seed: 3)
    var (kept, lost): ([Digest], [Digest]) = ([], [])
    let store: LMDBStore = try open(maximumMapSize: 1 << 20)
    var tooLarge: LedgerCommit = commit(from: 0, hashes: &lost, &random)
    tooLarge.blocks[0].batches = [noise(1 << 20, seed: 3)]
    #expect(throws: StoreError.self) { try store.commit(tooLarge) }
    let small: LedgerCommit = commit(from: 0, hashes: &kept, &random)
    try store.commit(small)
    try model.commit(small)
    try expectAgreement(store, on: kept + lost)
  }
}
