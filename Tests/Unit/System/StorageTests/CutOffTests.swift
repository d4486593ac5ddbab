// Cut-off states in a real LMDB file.

import Foundation
import Ledger
import Primitives
import Storage
import Testing

@Suite struct CutOffTests {
  @Test(arguments: [0, 50] as [Height])
  func `REPORT-2: a cut-off stays as long as its block, unless it is an old minute that can be replayed`(first: Height)
    throws
  {
    let directory = NSTemporaryDirectory() + "novation-cut-offs-" + UUID().uuidString
    defer { try? FileManager.default.removeItem(atPath: directory) }
    let store = try LMDBStore(path: directory, chain: .zero)
    var random = SeededRandom(seed: 1)
    let bytes = (0..<10_000).map { _ in UInt8(truncatingIfNeeded: random.next()) }
    for (height, day) in zip(first..., [0, 1, 5, 9] as [Timestamp]) {
      let block = StoredBlock(
        height: height, hash: Digest(words: (height, 0, 0, 0)), timestamp: day, stateRoot: .zero, proposal: [],
        batches: [], certificates: [], transactions: [], receipts: [])
      let cutOff = StoredCutOff(height: height, marketTime: day * Duration64.day, endsHalfHour: day == 0, bytes: bytes)
      try store.commit(LedgerCommit(blocks: [block]), cutOffs: [cutOff])
    }
    func kept() throws -> [Bool] { try (first..<first + 4).map { try store.cutOff(at: $0) == bytes } }
    #expect(try kept() == [true, first > 0, true, true])
    try store.prune(below: first + 3, limit: 10)
    #expect(try kept() == [false, false, false, true])
  }
}
