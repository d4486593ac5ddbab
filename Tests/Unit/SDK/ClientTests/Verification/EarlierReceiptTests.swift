// PROOF-1, PROOF-2: receipts of blocks without a certificate, from the executor through the ledger to the verifier.

import APIModel
import Clearing
import Execution
import Gossip
import Ledger
import Platform
import Primitives
import ProofFixtures
import Testing
import Verifier
import Wire

@Suite struct EarlierReceiptTests {
  /// Leaders that keep up, pass over roots, go back, and lag as far as CONS-15 allows.
  private static let named: [Height] = [0, 1, 1, 1, 4, 3, 3, 6] + Array(repeating: 6, count: 14) + [7, 23, 24]

  @Test func `PROOF-1: any later certificate proves every field of a receipt`() throws {
    let chain = try LaggingChain(named: Self.named)
    let top = Height(Self.named.count)
    for height in 1...top {
      for certified in Set([height, min(top, height + 1), min(top, height + 3), top]) {
        let document = try #require(try chain.receipt(at: height, certified: certified), "\(height), \(certified)")
        let report = try chain.verifier.verify(document.bytes)
        #expect(report.kind == .receipt && report.height == certified && report.unproven.isEmpty, "\(report.unproven)")
        // Released verifiers see what they saw before: the same proof, or a certificate alone.
        #expect((document["proof"]?["receipt"] == .null) == (certified > height))
        #expect((document["proof"]?["earlierReceipt"] != nil) == (certified > height))
      }
    }
    #expect(try !chain.hasRecentRoots)
  }

  @Test func `PROOF-1: version 2 proves the receipts of the blocks whose root a header names`() throws {
    let chain = try LaggingChain(version: 2, named: Array(Self.named.prefix(9)))
    var proven: [Height] = []
    for height in Height(1)...8 {
      guard let document = try chain.receipt(at: height, certified: 9) else { continue }
      #expect(try chain.verifier.verify(document.bytes).unproven.isEmpty)
      proven.append(height)
    }
    #expect(proven == [1, 3, 4, 6])
    #expect(try !chain.hasRecentRoots)
  }

  @Test func `PROOF-1: no link to the later certificate can be changed`() throws {
    let chain = try LaggingChain(named: Array(Self.named.prefix(8)))
    let document = try #require(try chain.receipt(at: 2, certified: 8))
    let other = try #require(try chain.receipt(at: 3, certified: 8)?["proof"]?["earlierReceipt"])
    let headers = try #require(document["proof"]?["earlierReceipt"]?["headers"]?.array)
    let verifier = chain.verifier
    func refuses(_ member: String, _ value: JSONValue?, _ reason: String) -> Bool {
      verifier.refuses(document.replacing("proof", "earlierReceipt", member, with: value ?? .null), reason)
    }
    #expect(refuses("headers", .array(Array(headers.dropLast())), "is not the parent"))
    #expect(refuses("headers", .array(Array(headers.dropFirst())), "roots is not under"))
    #expect(refuses("headers", nil, "not a list of headers"))
    #expect(refuses("outcome", other["outcome"], "not the receipt at index"))
    #expect(refuses("record", other["record"], "record is not under"))
    let forged = Hex.encode([1, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0] + Digest.zero.bytes)
    for (member, value) in [("value", .string(forged)), ("height", 8), ("height", -1)] as [(String, JSONValue)] {
      let changed = document.replacing("proof", "earlierReceipt", "roots", member, with: value)
      #expect(verifier.refuses(changed, "roots is not under"))
    }
    for (field, value) in [("height", 3), ("stateRoot", .string(Digest.zero.hex))] as [(String, JSONValue)] {
      #expect(verifier.refuses(document.replacing(field, with: value), "\(field) is printed as"))
    }
  }

  @Test func `PROOF-1: pruning earlier blocks takes no proof away`() throws {
    let chain = try LaggingChain(named: Array(Self.named.prefix(8)))
    try chain.store.prune(below: 5, limit: .max)
    let document = try #require(try chain.receipt(at: 5, certified: 8))
    #expect(try chain.verifier.verify(document.bytes).unproven.isEmpty)
  }

  @Test(arguments: [0, 1])
  func `PROOF-2: the search for a held transaction ends`(beyond: Int) throws {
    let held: [UInt8] = [1, 2, 3]
    let batch = LaneBatch(lane: 0, sequence: 1, previousHash: .zero, transactions: [held]).wireBytes
    let blocks = (0...Height(ReceiptReader.searchBlocksMax + beyond)).map { height in
      StoredBlock(
        height: height, hash: Digest(words: (height, 0, 0, 0)), timestamp: 0, stateRoot: .zero, proposal: [],
        batches: height == 0 ? [batch] : [], certificates: [], transactions: [], receipts: [])
    }
    let store = InMemoryStore()
    try store.commit(LedgerCommit(blocks: blocks))
    let reader = ReceiptReader(store: store, underlyings: [])
    let found = try reader.bytes(of: TransactionCheck.hash(of: held), in: blocks[blocks.count - 1])
    #expect(found == (beyond == 0 ? held : nil))
  }
}
