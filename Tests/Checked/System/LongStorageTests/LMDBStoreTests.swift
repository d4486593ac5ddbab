import CLMDB
import Ledger
import Primitives
import Storage
import Testing

@testable import StorageFixtures

@Suite struct LMDBStoreTests {
  let scratch = Scratch()
  var directory: String { scratch.path + "/ledger" }
  var file: String { directory + "/ledger.mdb" }

  func open(
    chain: Int = 0, _ opening: LMDBStore.Opening = .either, mapSize: Int = 1 << 20, maximum: Int = 1 << 30
  ) throws(StoreError) -> LMDBStore {
    try LMDBStore(path: directory, chain: digest(chain), opening: opening, mapSize: mapSize, maximumMapSize: maximum)
  }

  /// LMDB follows what its pages say: a wrong offset or number would end the process, as it did before `PageCheck`.
  @Test func aWrongStructureIsRefusedNotFollowed() throws {
    let content: LedgerVerification
    do {
      let store = try open()
      // Tables of more than one level, values with pages of their own, and free pages.
      for height in 0..<150 as Range<Height> {
        var block = storedBlock(height, transactions: (0..<4).map { earlyDigest(Int(height) * 4 + $0) })
        block.batches = [noise(height.isMultiple(of: 10) ? 9000 : 50, seed: height)]
        try store.commit(LedgerCommit(blocks: [block]))
      }
      try store.prune(below: 40, limit: 100)
      content = try store.verify()
      store.close()
    }
    let bytes = Scratch.read(file)
    var random = SeededRandom(seed: 5)
    var refused = 0
    let rots = 4000
    for number in 0..<rots {
      var rotten = bytes
      let page = Int(random.below(UInt64(bytes.count / 4096))) * 4096
      // A field of the page's head, an offset, or a field of the head of an entry.
      var place = page + 2 * Int(random.below(24))
      if number % 3 == 0 {
        let pointer = page + 16 + 2 * Int(random.below(8))
        let entry = page + (Int(bytes[pointer]) | Int(bytes[pointer + 1]) << 8)
        place = min(entry + 2 * Int(random.below(8)), bytes.count - 2)
      }
      switch random.below(3) {
      case 0: rotten[place] ^= 1 << UInt8(random.below(8))
      case 1: (rotten[place], rotten[place + 1]) = (0xff, 0xff)
      default: (rotten[place], rotten[place + 1]) = (UInt8(random.below(256)), UInt8(random.below(256)))
      }
      Scratch.write(rotten, to: file)
      do throws(StoreError) {
        let store = try open(.existing)
        defer { store.close() }
        let found = try store.verify()
        // The newer of the first two pages decides; rot there may lead back to the commit before.
        #expect(found == content || place < 2 * 4096, "byte \(place)")
      } catch {
        #expect(error.kind == .damaged || error.kind == .inputOutput, "byte \(place): \(error)")
        refused += 1
      }
    }
    #expect(refused > rots / 4 && refused < rots)
  }
}
