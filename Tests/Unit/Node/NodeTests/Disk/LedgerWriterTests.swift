// Retention on a real LMDB file.

import TestSupport
import Foundation
import Ledger
import Node
import Primitives
import Sodium
import Storage
import Testing

@Suite final class LedgerWriterTests {
  private let directory: String = NSTemporaryDirectory() + "novation-writer-" + UUID().uuidString
  private var height: Height = 0
  private var clockAhead: Timestamp = 0
  private var noiseUsed: Int = 0

  /// The contents of blocks, which compression does not shrink: they repeat only after more than a run of blocks.
  private static let noise: [UInt8] = (0..<40_000).flatMap { Blake2b.hash(domain: "test", Array("\($0)".utf8)).bytes }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  private func open(limit: Int = 1 << 30) throws -> LMDBStore {
    try LMDBStore(path: directory, chain: .zero, maximumMapSize: limit)
  }

  private func hash(_ name: String) -> Digest { Blake2b.hash(domain: "test", Array(name.utf8)) }

  /// Ten blocks a second of block time, five to a commit.
  private func write(
    _ writer: LedgerWriter, commits: Int, transactions: Int, holds: LedgerWriter.Holds = LedgerWriter.Holds()
  ) throws {
    for _ in 0..<commits {
      let blocks: [StoredBlock] = (height..<height + 5).map { height in
        let bytes: [UInt8] = Array(Self.noise[noiseUsed...].prefix((transactions + Int(height % 7)) * 320))
        noiseUsed = (noiseUsed + bytes.count) % (1 << 20)
        return StoredBlock(
          height: height, hash: hash("\(height)"), timestamp: clockAhead + Timestamp(height) * Duration64.second / 10,
          stateRoot: .zero, proposal: [1], batches: [bytes], certificates: [2],
          transactions: (0..<transactions).map { hash("\(height)/\($0)") },
          receipts: [[UInt8]](repeating: [3], count: transactions))
      }
      try writer.commit(LedgerCommit(blocks: blocks), holds: holds)
      height += 5
    }
  }

  @Test func theFileStaysWithinKeepSizeWhileTheLoadChanges() throws {
    let store: LMDBStore = try open()
    let writer: LedgerWriter = LedgerWriter(store: store, policy: RetentionPolicy(bytes: 16 << 20))
    for transactions in [1, 100, 5, 150, 30] { try write(writer, commits: 80, transactions: transactions) }
    #expect(try store.usage().used <= 16 << 20)
    #expect(try store.footprint().history > 5 << 20)
  }

  @Test func ageStopsAtALeaseAndCatchesUpInSteps() throws {
    let store: LMDBStore = try open()
    let writer: LedgerWriter = LedgerWriter(store: store, policy: RetentionPolicy(age: 20 * Duration64.second))
    try write(writer, commits: 120, transactions: 20, holds: LedgerWriter.Holds(leased: 7))
    #expect(try store.firstHeight() == 7)
    try write(writer, commits: 3, transactions: 20)
    #expect((8...300).contains(try #require(try store.firstHeight())))
    try write(writer, commits: 60, transactions: 20)
    #expect((200...215).contains(height - (try #require(try store.firstHeight()))))
  }

  @Test(arguments: [false, true]) func aJumpInTimeAgesNoBlock(restarts: Bool) throws {
    let (store, policy) = (try open(), RetentionPolicy(age: 20 * Duration64.second))
    var writer = LedgerWriter(store: store, policy: policy)
    for jump in [Duration64.day, 40 * Duration64.day, 2 * Duration64.minute] {
      clockAhead += jump
      try write(writer, commits: 12, transactions: 1)
      if restarts { writer = LedgerWriter(store: store, policy: policy) }
    }
    #expect(try store.firstHeight() == 0)
    try write(writer, commits: 20, transactions: 1)
    #expect((200...215).contains(height - (try #require(try store.firstHeight()))))
  }

  @Test func `PROOF-3: a ledger without room for the way back to its certificate still commits`() throws {
    let store = try open(limit: 16 << 20)
    let writer = LedgerWriter(store: store, policy: RetentionPolicy())
    func commit(_ value: [UInt8]?, isCertified: Bool) throws {
      let block = StoredBlock(
        height: height, hash: hash("\(height)"), timestamp: 0, stateRoot: .zero, proposal: [1], batches: [],
        certificates: [2], transactions: [], receipts: [])
      let changes = (0..<150).map { RecordChange(table: TableID(1), key: [UInt8($0)], value: value) }
      let certificates = isCertified ? [StoredCertificate(height: height, bytes: [4])] : []
      try writer.commit(LedgerCommit(blocks: [block], changes: changes, certificates: certificates))
      height += 1
    }
    // The records take more than half of the map, and so would their former values.
    try commit(Array(Self.noise.prefix(64_000)), isCertified: true)
    try commit(nil, isCertified: false)
    #expect(try store.head()?.height == 1 && store.recordCount() == 0 && store.meta("undo") == [])
  }

  @Test func aSmallMapIsHonouredAndRetentionRevivesAFullOne() throws {
    let store: LMDBStore = try open(limit: 16 << 20)
    let error: StoreError? = #expect(throws: StoreError.self) {
      try self.write(LedgerWriter(store: store, policy: RetentionPolicy()), commits: 400, transactions: 40)
    }
    #expect(error?.kind == .full)
    #expect(try store.firstHeight() == 0 && store.usage().used <= 16 << 20)
    try write(LedgerWriter(store: store, policy: RetentionPolicy(bytes: 16 << 20)), commits: 50, transactions: 40)
    #expect(try store.head()?.height == height - 1)
  }
}
