// What travels or is stored as plain bytes inside something else, and is decoded later: the decoder of the whole never
// reaches these.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Replica
import Sodium
import StateSync
import Threshold
import Wire

extension FuzzTarget {
  static let parts: [FuzzTarget] = [
    decoder("checkpoint", { checkpoints }) { checkpoint in
      _ = checkpoint.fault(committee: committee, groupKey: SigningSample.made.keys.groupKey, scheme: .standIn)
      _ = checkpoint.manifest.holds(chunk, as: 0)
    },
    FuzzTarget("state-chunk", seeds: { [chunk] }) { bytes in
      let isHeld = StateManifest(of: Market.state.tree)?.holds(bytes, as: 0)
      precondition(isHeld == (bytes == chunk), "state-chunk: a manifest holds its chunk and no other")
    },
    decoder("state-manifest", { splitManifests }) { manifest in
      for number in manifest.chunks.suffix(2) { _ = manifest.holds([], as: number) }
      precondition(
        manifest.chunks.contains(manifest.chunk(of: manifest.root)), "state-manifest: a path without a chunk")
    },
    decoder("descendant-proof", { descendantProofs }) { proof in
      _ = proof.certificate(above: proof.headers.first?.parentHash ?? .zero, chain: Market.chain)
    },
    FuzzTarget("arriving", seeds: { (try? load(after: [])).map { [$0] } ?? [] }) { _ = try? load(after: $0) },
    decoder("evidence", { evidence }) { evidence in _ = evidence.verify(committee: committee, scheme: .standIn) },
    decoder(
      "lane-evidence",
      {
        let headers = Traffic.recorded.finalBlocks.flatMap(\.batches).map(\.header)
        return zip(headers, headers.dropFirst()).map { LaneEvidence(first: $0, second: $1) }
      }
    ) { evidence in _ = evidence.isProof(chain: Market.chain, keys: Market.validators, scheme: .standIn) },
    decoder("sum-path", { sumPaths }) { path in
      for node in path.siblings.prefix(2) { _ = path.verify(node, root: node) }
    },
    decoder("block-events", { [blockEvents] }),
    decoder("ledger-head", { Traffic.recorded.storedBlocks.prefix(1).map { LedgerHead(of: $0) } }),
    decoder("transaction-place", { [TransactionPlace(height: 7, index: 2)] }),
    decoder("own-ballot", { [OwnBallot(voter: 1, view: 9), OwnBallot(voter: 1, view: 9, epoch: 2)] }),
  ]

  private static var splitManifests: [StateManifest] {
    let archive = InMemoryArchive()
    archive.append(chunk, to: 0)
    let split = try? StateManifest(of: Market.state.tree)?.splitting([0], in: archive, bytesMax: chunk.count / 4)
    return split.map { [$0] } ?? []
  }

  private static var descendantProofs: [DescendantProof] {
    let blocks = Traffic.recorded.finalBlocks.prefix(3)
    return blocks.suffix(1).map { DescendantProof(headers: blocks.map(\.proposal.header), certificate: $0.certificate) }
  }

  /// Kinds that four validators in good health do not send.
  static var rareMessages: [PeerMessage] {
    let contacts = [4, 16].compactMap { NodeAddress(repeatElement(9, count: $0), port: 7470) }
      .map { Contact(key: .zero, address: $0) }
    return [
      .overlay(.neighbor(port: 7470, isUrgent: true)), .overlay(.shuffle(contacts)), .getState(.newest),
      .state(.newest, [1, 2]), .getBlocks(from: 1), .blocks(Array(Traffic.recorded.finalBlocks.prefix(1))),
      .readAnswer(nonce: 1, view: 2, entry: Traffic.recorded.certificates.first), .splitCheckpoint([1, 2]),
      .links(linkReport), .allowance(GatewayAllowance(transactionsPerSecond: 5_000)), .wantCertificates,
      .successorRepair(.status(ShareStatus(held: [.zero], isVoting: false))), .slowLeaders([0, 3]),
    ] + descendantProofs.map { PeerMessage.ancestorBlocks([], $0) }
      + Traffic.recorded.consensusMessages.prefix(1).map { .bound(1, .consensus($0)) }
  }

  static var linkReport: LinkReport {
    LinkReport(
      samples: [2_000, 1_000].map { .init(age: $0, roundTrips: [900, LinkReport.unknown, 1, LinkReport.unanswered]) })
  }

  static var blockEvents: BlockEvents {
    BlockEvents(timestamp: Market.start, previous: .zero, events: Array(Market.events.prefix(8)))
  }

  private static let checkpoints: [Checkpoint] = {
    zip(Traffic.recorded.finalBlocks.dropFirst(), Traffic.recorded.histories.prefix(4)).compactMap { block, history in
      guard let manifest = StateManifest(of: Market.state.tree, recordsPerChunk: 2) else { return nil }
      var writer = WireWriter()
      writer.write(block.proposal)
      writer.write(block.stateCertificate ?? block.certificate)
      writer.write(Optional(SigningSample.made.certificate))
      writer.write(history)
      writer.write(manifest)
      return try? WireReader.decode(Checkpoint.self, from: writer.bytes)
    }
  }()

  /// Goes on filling a ledger that has this note of how far it came, and gives the next note.
  private static func load(after note: [UInt8]) throws -> [UInt8]? {
    guard var checkpoint = checkpoints.first, let manifest = StateManifest(of: Market.state.tree) else { return nil }
    checkpoint.manifest = manifest
    let (archive, store) = (InMemoryArchive(), InMemoryStore())
    archive.append(chunk, to: 0)
    try store.commit(LedgerCommit(meta: [LedgerMeta.arriving: note]))
    var loading = try StateLoading(of: checkpoint, in: archive, for: store, chain: Market.chain, bytesMax: 256)
    return try loading.next()?.meta[LedgerMeta.arriving]
  }

  /// All records of the market's state.
  private static let chunk: [UInt8] = {
    let newest = Dictionary(Market.state.changes.map { ([$0.table.rawValue] + $0.key, $0) }) { $1 }
    var writer = WireWriter()
    for record in newest.values.sorted(by: { RecordCoding.precedes($0, $1.table, $1.key) }) where record.value != nil {
      RecordCoding.write(record, to: &writer)
    }
    return writer.bytes
  }()

  /// Each message with one that contradicts it.
  private static var evidence: [Evidence] {
    Traffic.recorded.consensusMessages.prefix(20).compactMap { message in
      switch message {
      case .vote(let vote):
        var other = vote
        other.block = Digest(words: (1, 2, 3, 4))
        return .votes(vote, other.signed(by: .standIn(Market.validators[Int(vote.voter)]), committee: committee))
      case .proposal(let proposal):
        var other = proposal
        other.header.timestamp += 1
        return .headers(proposal.signedHeader, other.signedHeader)
      default: return nil
      }
    }
  }

  private static var sumPaths: [SumPath] {
    var house = Market.house
    return Market.traders.compactMap { house.solvencyPath(of: AccountID($0)) }
  }
}
