import Ledger
import Primitives
import Storage
import Testing
import Wire

@testable import StorageFixtures

/// Copies of a ledger, whole and in part, and files of its history.
@Suite struct CopyTests {
  let scratch = Scratch()

  /// Its view of the ledger would keep every page that is freed after that from being used again.
  @Test(.enabled(if: CrashProbe.isBuilt)) func aReaderThatWasKilledDoesNotMakeTheLedgerGrow() throws {
    let store = try LMDBStore(path: scratch.path + "/ledger", chain: .zero, mapSize: 64 << 20)
    func commit(_ count: Int) throws {
      for number in 0..<count {
        let change = RecordChange(
          table: TableID(1), key: [UInt8(number & 63)], value: [UInt8](repeating: UInt8(number & 255), count: 3000))
        try store.commit(LedgerCommit(changes: [change]))
      }
    }
    try commit(300)
    #expect(try CrashProbe.killReader(of: scratch.path + "/ledger"))
    try commit(300)
    let used = try store.usage().used
    try commit(1500)
    #expect(try store.usage().used < used + (1 << 20))
  }

  /// D9: as many as 1024 lanes may bring; a block that could not be read again would end the node at its next start.
  @Test func aBlockMayHaveMoreThanAMillionTransactions() throws {
    let transactions = [Digest](repeating: digest(1), count: (1 << 20) + 1)
    let block = storedBlock(1, transactions: transactions)
    #expect(try WireReader.decode(StoredBlock.self, from: block.wireBytes).transactions.count == transactions.count)
  }
}
