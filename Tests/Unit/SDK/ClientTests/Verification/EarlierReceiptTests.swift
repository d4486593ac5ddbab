// PROOF-1, PROOF-2: receipts of blocks without a certificate, from the executor through the ledger to the verifier.

import APIModel
import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Platform
import Primitives
import ProofFixtures
import Sodium
import Testing
import Threshold
import Verifier
import Wire

/// A ledger whose leaders execute as far behind as a test wants. Each block has two receipts.
private final class LaggingChain {
  let verifier: ProofVerifier
  let reader: ReceiptReader
  let store: InMemoryStore
  private let genesis: Genesis
  private let group: SigningKey
  private var executor: BlockExecutor
  private var headers: [Header]
  private var roots: [Digest]

  /// `named`: for each block from 1 on, the height whose root its header names.
  init(version: ProtocolVersion = newestProtocolVersion, named: [Height]) throws {
    let fixture = try ProofFixture()
    var genesis = fixture.genesis
    genesis.version = version
    let store = InMemoryStore()
    let state = try LedgerState(of: store, genesis: genesis, scheme: .ed25519)
    (self.genesis, self.store, group) = (genesis, store, fixture.group)
    verifier = try ProofVerifier(chain: genesis.chain, groupKey: fixture.group.publicKey)
    reader = ReceiptReader(store: store, underlyings: genesis.market.underlyings)
    executor = BlockExecutor(clearing: state.clearing, system: state.system, tree: state.tree)
    (headers, roots) = ([Proposal.genesis(chain: genesis.chain).header], [state.tree.root])
    for height in named { try append(naming: height) }
  }

  var hasRecentRoots: Bool {
    get throws { try store.record(table: RecentRootsRecord.table, key: SystemKey().wireBytes) != nil }
  }

  func append(naming named: Height) throws {
    let (height, chain, committee) = (Height(headers.count), genesis.chain, Committee(of: executor.clearing))
    let header = Header(
      epoch: 0, view: height, height: height, parentHash: headers[headers.count - 1].hash(chain: chain),
      parentView: height - 1, cutHash: .zero, executedHeight: named, executedRoot: roots[Int(named)],
      timestamp: genesis.market.time + Timestamp(height), validatorSetHash: committee.setHash,
      extensionSlot: Header.extensionSlot(under: committee.protocolRules), historyRoot: .zero, leader: 0)
    let entries: [[UInt8]] = [[1, 0, UInt8(height)], [1, 1, UInt8(height)]]
    let batch = LaneBatch(lane: 0, sequence: height, previousHash: .zero, transactions: entries)
    var block = OrderedBlock(header: header, cut: LaneCut(), parentView: height - 1, parentCut: LaneCut())
    let checked = TransactionCheck.run(all: entries, chain: chain, scheme: .ed25519, rules: committee.protocolRules)
    block.append(HeldBatch(batch, chain: chain), checked: checked, validators: committee.n)
    // A block that is rolled back must leave no root behind.
    _ = executor.apply(block, orderedBy: committee)
    executor.rollBack()
    let executed = executor.apply(block, orderedBy: committee)
    executor.release()
    let stored = StoredBlock(
      height: height, hash: header.hash(chain: chain), timestamp: header.timestamp, stateRoot: executed.stateRoot,
      proposal: Proposal(header: header, signature: .zero, cut: []).wireBytes, batches: [batch.wireBytes],
      certificates: [], transactions: executed.result.outcomes.map(\.hash), receipts: executed.receipts,
      receiptsProof: executed.receiptsProof)
    try store.commit(
      LedgerCommit(
        blocks: [stored], changes: executed.result.changes,
        events: [StoredEvents(height: height, bytes: executed.events)]))
    headers.append(header)
    roots.append(executed.stateRoot)
  }

  /// The second receipt of a block if only `certified` has a certificate; nil if it has no proof.
  func receipt(at height: Height, certified: Height) throws -> JSONValue? {
    let place = TransactionPlace(height: height, index: 1)
    guard let route = try reader.route(to: height, certified: certified),
      let inclusion = try reader.inclusion(of: place, by: route, certified: certified)
    else { return nil }
    let outcome = try WireReader.decode(TransactionOutcome.self, from: inclusion.outcome)
    let receipt = Receipt(
      transaction: outcome.hash, height: height, index: 1, stateRoot: roots[Int(height)], outcome: outcome)
    var document = ReceiptDocument(receipt, of: nil, underlyings: genesis.market.underlyings)
    var proof = certificate(at: certified)
    proof.add(inclusion)
    document.proof = proof
    return .object(JSONValue.members(of: document))
  }

  private func certificate(at height: Height) -> CertificateDocument {
    let header = headers[Int(height)]
    let statement = CertificateStatement(
      chain: genesis.chain, epoch: 0, view: header.view, height: height, headerHash: header.hash(chain: genesis.chain),
      stateRoot: roots[Int(height)])
    return CertificateDocument(
      GroupCertificate(statement, signature: group.sign(statement.message)), header: header, chain: genesis.chain,
      groupKey: group.publicKey)
  }
}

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
