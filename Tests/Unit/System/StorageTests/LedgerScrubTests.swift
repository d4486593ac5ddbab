import Ledger
import Primitives
import Storage
import Testing
import Wire

@testable import StorageFixtures

/// A ledger with a run of blocks 0 to 63 and six single blocks, in which one bit is flipped.
@Suite struct LedgerScrubTests {
  enum Flip: CaseIterable {
    case run, runKey, block, events, certificate, place, placeKey

    var isIndex: Bool { [.place, .placeKey].contains(self) }

    /// Bytes of the file, and the offset of the flipped one from their start.
    var target: (bytes: [UInt8], offset: Int) {
      switch self {
      case .run: ([0x28, 0xb5, 0x2f, 0xfd], 40)
      case .runKey: ([0, 0, 0, 63, 2, 64, 0, 0, 0, 0], 4)
      case .block: ([65, 0, 0, 0, 0, 0, 0, 0] + digest(65).bytes, 45)
      case .events: (digest(2065).bytes, 3)
      case .certificate: (digest(3065).bytes, 3)
      // LMDB puts a key's length before it.
      case .place: ([32, 0] + earlyDigest(1010).bytes, 42)
      case .placeKey: ([32, 0] + earlyDigest(1010).bytes, 30)
      }
    }
  }

  let scratch: Scratch = Scratch()
  let blocks: [StoredBlock] = (0..<70).map {
    storedBlock(Height($0), transactions: [earlyDigest(1000 + $0)], stateRoot: StateTree().root)
  }

  func events(_ height: Height) -> [UInt8] { digest(2000 + Int(height)).bytes }
  func certificate(_ height: Height) -> [UInt8] { digest(3000 + Int(height)).bytes }

  func damaged(_ flip: Flip) throws -> LMDBStore {
    let commit = LedgerCommit(
      blocks: blocks, certificates: blocks.map { StoredCertificate(height: $0.height, bytes: certificate($0.height)) },
      events: blocks.map { StoredEvents(height: $0.height, bytes: events($0.height)) })
    let whole = try LMDBStore(path: scratch.path + "/whole", chain: digest(0))
    try whole.commit(commit)
    try whole.prune(below: 2, limit: 2)
    try whole.copy(to: scratch.path + "/damaged")
    try damage(scratch.path + "/damaged/ledger.mdb", flip.target)
    return try LMDBStore(path: scratch.path + "/damaged", chain: digest(0))
  }

  func damage(_ path: String, _ target: (bytes: [UInt8], offset: Int)) throws {
    var bytes = Scratch.read(path)
    var start = 0
    while let found = Scratch.find(target.bytes, in: Array(bytes[start...])) {
      bytes[start + found + target.offset] ^= 2
      start += found + 1
    }
    try #require(start > 0)
    Scratch.write(bytes, to: path)
  }

  func scrub(_ store: LMDBStore) throws {
    var scrub = try LedgerScrub(store)
    while try scrub.step() {}
  }

  @Test(arguments: Flip.allCases) func scrub2_damageIsFoundAndRepaired(flip: Flip) throws {
    let store = try damaged(flip)
    try scrub(store)
    let (sites, repair) = (store.damage.sites, LedgerRepair(store))
    #expect(!sites.isEmpty && sites.allSatisfy { $0.key.isIndex == flip.isIndex && $0.value.contains(store.path) })
    for height in sites.keys.compactMap(\.height).sorted() {
      #expect(try !repair.isHealed(.block(height)))
      try repair.replace(blocks[Int(height)], events: events(height), certificate: certificate(height))
    }
    for site in sites.keys { #expect(try repair.isHealed(site)) }
    #expect(try store.verify().blocks == 68)
    for block in blocks[2...] {
      #expect(try store.block(at: block.height) == block && store.events(at: block.height) == events(block.height))
      #expect(try store.certificate(at: block.height)?.bytes == certificate(block.height))
      #expect(try store.place(of: block.transactions[0])?.height == block.height)
    }
  }

  @Test(arguments: Flip.allCases) func scrub1_pruningPassesDamage(flip: Flip) throws {
    let store = try damaged(flip)
    #expect(try store.firstHeight(since: blocks[67].timestamp, in: 2..<70) == 67)
    #expect(try store.prune(below: 67, limit: 100) == 65)
    if !flip.isIndex { #expect(try store.verify().transactions == 3 && store.place(of: earlyDigest(1010)) == nil) }
    try scrub(store)
    #expect(try store.verify().blocks == 3)
    for site in store.damage.sites.keys { #expect(try LedgerRepair(store).isHealed(site)) }
  }

  @Test(arguments: [Flip.run, .runKey]) func scrub1_aReaderReportsTheWholeRun(flip: Flip) throws {
    let store = try damaged(flip)
    #expect(kind { () throws(StoreError) in _ = try store.events(at: 30) } == .damaged)
    for site in store.damage.sites.keys { try LedgerRepair(store).noteNeighbours(of: site) }
    #expect(store.damage.sites.keys.compactMap(\.height).sorted() == Array(2...63))
  }

  @Test func aTransactionWithADamagedKeyDoesNotPassForUnknown() throws {
    let store = try damaged(.placeKey)
    #expect(kind { () throws(StoreError) in try store.confirmAbsence(of: earlyDigest(1010)) } == .damaged)
  }

  @Test func aDamagedKeyOfAnIndexFileDoesNotPassForAnAbsentOne() throws {
    let path = scratch.path + "/index"
    try IndexFile(path: path).write((0..<9).map { (digest($0).bytes, [1]) })
    try damage(path, (digest(4).bytes, 30))
    let file = try IndexFile(path: path)
    #expect(file.scrub(from: []) == nil && file.damage.sites.count == 1)
    #expect(kind { () throws(StoreError) in try file.verify() } == .damaged)
    #expect(kind { () throws(StoreError) in _ = try file.value(for: digest(4).bytes) } == .damaged)
    #expect(try file.value(for: digest(5).bytes) == [1])
  }
}
