// SCRUB-3, with the ledger of a released node and a validator that lies.

import Consensus
import Execution
import Ledger
import Node
import Primitives
import StateSync
import Storage
import Testing
import Wire

@Suite struct BlockPollTests {
  @Test func scrub3_aLiarCanNeitherAlterNorOmitAnything() throws {
    let network = try FrozenFiles("market", of: 1)
    let committee = try network.genesis().committee
    let (honest, key) = try network.withLedger(of: "node0") { store in
      let height = try #require(try store.certificate(covering: 1)).height
      return (try #require(try BlockCopy(at: height, in: store)), try LedgerCertificate.groupKey(at: height, in: store))
    }
    let lies: [(inout BlockCopy) -> Void] = [
      { $0.block.receiptsProof = [] }, { $0.block.receipts.append([1]) }, { $0.block.batches.append([1]) },
      { $0.block.proposal[300] ^= 1 }, { $0.block.stateRoot = .zero }, { $0.events = [] },
      { $0.block.certificates = [] }, { $0.block.certificates[130] ^= 1 }, { $0.certificate = [] },
      { $0.certificate[100] ^= 1 },
    ]
    for lie in lies {
      var forged = honest
      lie(&forged)
      var poll = BlockPoll(height: honest.block.height, validators: [1, 2, 3], faults: 1)
      for sender in [1, 1, 9] as [ValidatorIndex] {
        _ = poll.take(forged.wireBytes, for: poll.firstQuery, from: sender)
      }
      #expect(!poll.isOver)
      for sender in [2, 3] as [ValidatorIndex] where !poll.isOver {
        _ = poll.take(honest.wireBytes, for: poll.firstQuery, from: sender)
      }
      #expect(BlockCopy.merging(poll.agreed ?? [], committee: committee, groupKey: key) == honest)
    }
  }

  @Test func aLargeBlockTravelsInPieces() throws {
    let block = StoredBlock(
      height: 0, hash: .zero, timestamp: 0, stateRoot: .zero, proposal: [],
      batches: [[UInt8](repeating: 1, count: 3 << 19)], certificates: [], transactions: [], receipts: [])
    let store = InMemoryStore()
    try store.commit(LedgerCommit(blocks: [block]))
    for height in [0, 1] as [Height] {
      var poll = BlockPoll(height: height, validators: [0], faults: 0)
      var next: StateQuery? = poll.firstQuery
      while let query = next { next = poll.take(BlockPoll.answer(query, from: store), for: query, from: 0) }
      #expect(poll.isOver && poll.agreed?.first?.block.expectedBytes == (height == 0 ? block.expectedBytes : nil))
    }
  }
}
