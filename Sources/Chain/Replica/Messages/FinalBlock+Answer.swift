// Answers to a request for final blocks: how many fit, and which message carries them.

import Consensus
public import Execution
import Gossip
public import Ledger
public import Primitives
import Threshold
import Wire

extension FinalBlock {
  /// What goes into one answer. The same from memory and from any ledger: whoever takes an answer may keep one proof for
  /// all of it, which its own answers then have to reach.
  struct Room {
    /// Bytes with which an answer is full.
    private static let enough = 4 << 20
    /// An answer has more only where it is a single block.
    private static let most = 6 << 20

    private var blocks = 0
    private var bytes = 0

    var isFull: Bool { blocks >= PeerMessage.blocksMax || bytes >= Self.enough }

    /// Whether there is room for the next block, whose proposal and batches have so many bytes.
    mutating func take(_ count: Int) -> Bool {
      guard !isFull, blocks == 0 || bytes + count <= Self.most else { return false }
      blocks += 1
      bytes += count
      return true
    }
  }

  /// Consecutive blocks of `store` from `height` on, as many as one answer holds; empty when there is none. The oldest one is
  /// not given: a ledger that began with a state has no batches of it (CKPT-5).
  public static func answer(from height: Height, store: any LedgerStore, blocksMax: Int = .max) -> [FinalBlock] {
    var blocks: [FinalBlock] = []
    var proven: Int = 0
    var room = Room()
    var next = height
    guard let first = try? store.firstHeight(), height > first else { return [] }
    while !room.isFull, blocks.count < blocksMax, let stored = try? store.block(at: next),
      room.take(stored.batches.reduce(stored.proposal.count) { $0 + $1.count }), var block = FinalBlock(stored)
    {
      if let certificate = try? store.certificate(at: next) {
        block.groupCertificate = try? WireReader.decode(GroupCertificate.self, from: certificate.bytes)
      }
      blocks.append(block)
      if block.certificate.block == stored.hash || block.stateCertificate != nil { proven = blocks.count }
      next += 1
    }
    // The asker cannot use what follows the last block with votes of its own.
    if proven > 0 { return Array(blocks.prefix(proven)) }
    // BOUND-3
    if let last = blocks.indices.last {
      // A node that is given no blocks turns to state sync (CKPT-3).
      if DescendantProof.isBeyondReach(of: blocks[last], in: store) { return [] }
      blocks[last].descendantProof = DescendantProof(above: next - 1, in: store)
    }
    return blocks
  }
}

extension PeerMessage {
  /// The message for what `FinalBlock.answer` gave.
  static func answer(_ blocks: [FinalBlock]) -> PeerMessage {
    guard let proof = blocks.last?.descendantProof else { return .blocks(blocks) }
    var blocks: [FinalBlock] = blocks
    // A final block does not need the certificates that its leader attached, and the headers need their room.
    for place in blocks.indices {
      blocks[place].proposal.parentCertificate = nil
      blocks[place].proposal.nullifications = []
    }
    return .ancestorBlocks(blocks, proof)
  }
}

extension [FinalBlock] {
  /// Roughly what reading these from the ledger cost, which is charged to whoever asked.
  var bytesRead: Int {
    reduce(last?.descendantProof?.bytesRead ?? 0) { sum, block in
      block.batches.reduce(sum + 4096) { $1.transactions.reduce($0 + 256) { $0 + $1.count } }
    }
  }

  /// The blocks of `PeerMessage.ancestorBlocks` as `FinalBlock.answer` gave them.
  func ending(with proof: DescendantProof) -> [FinalBlock] {
    var blocks: [FinalBlock] = self
    if let last = blocks.indices.last { blocks[last].descendantProof = proof }
    return blocks
  }
}
