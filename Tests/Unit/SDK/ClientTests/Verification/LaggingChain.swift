// A ledger from the real executor, and the proofs that a node would make of it.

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
import Threshold
import Verifier
import Wire

/// A ledger whose leaders execute as far behind as a test wants. Each block has two receipts.
final class LaggingChain {
  let verifier: ProofVerifier
  let reader: ReceiptReader
  let store: InMemoryStore
  private let genesis: Genesis
  private let group: SigningKey
  private var executor: BlockExecutor
  private var headers: [Header]
  private var roots: [Digest]
  private var history: HistoryTree = HistoryTree()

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
    history.append(genesis.chain)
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
      extensionSlot: Header.extensionSlot(under: committee.protocolRules), historyRoot: history.root, leader: 0)
    let entries: [[UInt8]] = [0, 1].map { [1, $0, UInt8(height % 256), UInt8(height / 256)] }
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
    history.append(stored.hash)
    var commit = LedgerCommit(
      blocks: [stored], changes: executed.result.changes,
      events: [StoredEvents(height: height, bytes: executed.events)], meta: [LedgerMeta.history: history.wireBytes])
    commit.addHistoryMarks(following: store)
    try store.commit(commit)
    headers.append(header)
    roots.append(executed.stateRoot)
  }

  /// The second receipt of a block if only `certified` has a certificate; nil if it has no proof.
  func receipt(at height: Height, certified: Height, plainMax: Int = Ancestry.headersMax) throws -> JSONValue? {
    let place = TransactionPlace(height: height, index: 1)
    var ancestries = AncestryReader(store: store, base: 0)
    guard let route = try reader.route(to: height, certified: certified),
      let ancestry = try ancestries.ancestry(of: route.height...route.height, certified: certified, plainMax: plainMax),
      let inclusion = try reader.inclusion(of: place, by: route)
    else { return nil }
    let outcome = try WireReader.decode(TransactionOutcome.self, from: inclusion.outcome)
    let receipt = Receipt(
      transaction: outcome.hash, height: height, index: 1, stateRoot: roots[Int(height)], outcome: outcome)
    var document = ReceiptDocument(receipt, of: nil, underlyings: genesis.market.underlyings)
    var proof = certificate(at: certified)
    proof.add(inclusion, through: ancestry)
    document.proof = proof
    return .object(JSONValue.members(of: document))
  }

  /// The first of these blocks, with a history path from the last.
  func block(_ heights: ClosedRange<Height>, certified: Height) throws -> JSONValue? {
    var ancestries = AncestryReader(store: store, base: 0)
    guard let ancestry = try ancestries.ancestry(of: heights, certified: certified, plainMax: 0) else { return nil }
    let header = headers[Int(heights.lowerBound)]
    let document = BlockDocument(
      height: header.height, hash: header.hash(chain: genesis.chain).hex, parent: header.parentHash.hex,
      stateRoot: roots[Int(header.height)].hex, timestamp: ISO8601.format(header.timestamp), view: header.view,
      leader: 0, leaderBy: .rotation, transactions: [], consistency: "local",
      proof: BlockProofDocument(ancestry, certificate: certificate(at: certified)))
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
