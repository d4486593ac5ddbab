// The stores themselves on a disk that cannot read a page, for the moments that a node passes too quickly.

import Foundation
import Ledger
import Primitives
import Sodium
import Storage
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: FaultyDisk.isAvailable, FaultyDisk.requirement)) struct BadSectorStoreTests {
    private let folder: TemporaryFolder
    private let disk: FaultyDisk

    init() throws {
      folder = try #require(TemporaryFolder())
      disk = try FaultyDisk(over: folder.directory)
    }

    private func tearDown() {
      disk.unmount()
      folder.remove()
    }

    private static func hash(_ text: String) -> Digest { Blake2b.hash(Array(text.utf8)) }

    /// Large enough for pages of its own, even when it is compressed.
    private static func block(_ height: Height) -> StoredBlock {
      let transactions = (0..<400).map { hash("transaction \($0) of \(height)") }
      return StoredBlock(
        height: height, hash: hash("block \(height)"), timestamp: 0, stateRoot: StateTree().root, proposal: [],
        batches: [], certificates: [],
        transactions: transactions, receipts: transactions.map { _ in [] })
    }

    private func open() throws -> LMDBStore { try LMDBStore(path: folder.path("state"), chain: .zero) }

    /// Writes a ledger whose index entries still wait, and opens it with this page of the first large value unreadable.
    private func openSpoiled(blocks: Range<Height>, page: Int) throws -> LMDBStore {
      var commit = LedgerCommit()
      commit.blocks = blocks.map(Self.block)
      commit.events = blocks.map { StoredEvents(height: $0, bytes: [1]) }
      try open().commit(commit)
      let pages = try LedgerPages(folder.path("state/ledger.mdb")).all(.largeValue, of: "blocks")
      try disk.failReads(of: "state/ledger.mdb", at: pages[page])
      return try open()
    }

    private func heal(_ store: LMDBStore, at height: Height) throws {
      try disk.heal()
      try #require(Moment.wait { (try? store.block(at: height)) != nil })
    }

    @Test func scrub6_theBlocksOfARunDoNotEachWaitForTheSector() throws {
      defer { tearDown() }
      let store = try openSpoiled(blocks: 0..<64, page: 0)
      let failedBefore = disk.failedReads
      for height in Height(0)..<16 { #expect(throws: StoreError.self) { try store.block(at: height) } }
      #expect(disk.failedReads - failedBefore < 16)
    }

    @Test(arguments: [0, 1])
    func scrub6_aTransactionOfAnUnreadableBlockIsNeverSaidToBeAbsent(page: Int) throws {
      defer { tearDown() }
      let store = try openSpoiled(blocks: 0..<1, page: page)
      let unplaced = try Self.block(0).transactions.first { try store.place(of: $0) == nil }
      let hash = try #require(unplaced)
      #expect(throws: StoreError.self) { try store.confirmAbsence(of: hash) }
      #expect(try !LedgerRepair(store).isHealed(.block(0)))
      try heal(store, at: 0)
      #expect(throws: StoreError.self) { try store.confirmAbsence(of: hash) }
      #expect(try LedgerRepair(store).isHealed(.block(0)) && store.place(of: hash)?.height == 0)
    }

    @Test func scrub6_aCopyNamesAPageInTheMiddleOfAValue() throws {
      defer { tearDown() }
      let store = try openSpoiled(blocks: 0..<1, page: 1)
      #expect(#expect(throws: StoreError.self) { try store.copy(to: folder.path("copy")) }?.isUnreadable == true)
    }

    @Test func scrub7_aRunThatReadsAgainHalfwayThroughItsRepairIsWhole() throws {
      defer { tearDown() }
      let store = try openSpoiled(blocks: 0..<64, page: 0)
      for height in Height(0)..<3 { try LedgerRepair(store).replace(Self.block(height), events: [1], certificate: nil) }
      try heal(store, at: 3)
      for site in store.damage.sites.keys { #expect(try LedgerRepair(store).isHealed(site)) }
      #expect(try store.verify().blocks == 64)
    }

    @Test func scrub6_anArchiveIsNotCutAtAnUnreadablePiece() throws {
      defer { tearDown() }
      let path = folder.path("fetched")
      let piece = [UInt8](repeating: 7, count: 3 * LedgerPages.pageBytes)
      let archive = try ArchiveFile.create(path)
      for number in UInt32(0)..<2 { try archive.append(piece, to: number) }
      try disk.failReads(of: "fetched", at: 5 * LedgerPages.pageBytes..<6 * LedgerPages.pageBytes)
      let error = #expect(throws: StoreError.self) { try ArchiveFile.open(path) }
      #expect(error?.message == "\(path) cannot be read from its disk at byte \(5 * LedgerPages.pageBytes).")
      #expect(throws: StoreError.self) { try archive.read(1) }
      #expect(!archive.damage.sites.isEmpty)
      try disk.heal()
      #expect(try ArchiveFile.open(path)?.read(1) == piece)
    }
  }
}
