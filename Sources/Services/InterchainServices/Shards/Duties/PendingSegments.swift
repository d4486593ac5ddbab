// Segments that no quorum has signed yet, for a signer whose node lacks their blocks (docs/spec/networks/shards.md).

import APIModel
import Client
import Consensus
import Execution
import Platform
import Primitives
import Segments
import Shards
import Sodium
import Wire

/// No source is trusted. The headers must lead to a block of the signer's own node before anything is executed, and the replay
/// must then give the same checkpoints.
struct PendingSegments: Sendable {
  /// They are all in memory until the last one is confirmed.
  private static let bytesMax: Int = 512 << 20
  private static let countMax: Int = 4096

  private let tip: ShardCheckpoint
  private let genesis: Genesis
  private let history: ShardHistory
  private let node: NodeAPI

  init(after tip: ShardCheckpoint, genesis: Genesis, history: ShardHistory, node: NodeAPI) {
    (self.tip, self.genesis, self.history, self.node) = (tip, genesis, history, node)
  }

  /// The segments after the tip, up to the first whose last block the node has.
  func fetch() async throws -> [ArchiveFile] {
    try await history.sources.first("the unsigned segment \(tip.number + 1), whose blocks the node lacks") { source in
      let files = try await download(from: source)
      var replay = SegmentReplay(
        genesis: genesis, records: try history.archive.state(at: tip.id).records, after: tip,
        period: history.terms.periods.segment, scheme: .ed25519)
      for file in files where replay.judge(file.payload, against: file.header.checkpoint) != .valid {
        throw ArchiveFault("its \(file.header.item) is not valid")
      }
      return files
    }
  }

  private func download(from source: HTTPClient) async throws -> [ArchiveFile] {
    var (files, last, bytes) = ([ArchiveFile](), tip, 0)
    while files.count < Self.countMax, bytes < Self.bytesMax {
      let (number, predecessor) = (last.number + 1, last.hash)
      let file = try await history.sources.download(RequestPath("segments", String(number)), from: source) {
        $0.item == .segment(number) && $0.checkpoint.predecessor == predecessor
      }
      try requireLinked(file, after: last)
      (last, bytes) = (file.header.checkpoint, bytes + file.bytes.count)
      files.append(file)
      if try await isConfirmed(last) { return files }
    }
    throw ArchiveFault("too many of its segments end before the node's first block")
  }

  private func requireLinked(_ file: ArchiveFile, after previous: ShardCheckpoint) throws {
    // The genesis block's name is the chain ID.
    var (hash, height) = (previous.number == 0 ? tip.chain : previous.header, previous.height)
    for block in try WireReader.decode(Segment.self, from: file.payload).blocks {
      guard block.header.parentHash == hash else { throw ArchiveFault("its blocks are not a chain") }
      (hash, height) = (block.header.hash(chain: tip.chain), height + 1)
    }
    guard (hash, height) == (file.header.checkpoint.header, file.header.checkpoint.height) else {
      throw ArchiveFault("its blocks do not lead to its checkpoint")
    }
  }

  /// False if the node lacks the checkpoint's last block too.
  private func isConfirmed(_ checkpoint: ShardCheckpoint) async throws -> Bool {
    switch try await OwnBlock(at: checkpoint.height, of: node) {
    case .lacked: return false
    case .notReached: throw ArchiveFault("the node has not reached block \(checkpoint.height) yet")
    case .held(let own):
      guard own.proposal.header.hash(chain: tip.chain) == checkpoint.header, own.stateRoot == checkpoint.stateRoot
      else {
        throw ArchiveFault("its blocks are not the node's")
      }
      return true
    }
  }
}
