// Fills its own lane with the largest batches, and names all of them in the blocks that it proposes: more than the smallest
// message limit lets a returning node fetch (BOUND-1). Its replica's own batches never leave the machine.

import Consensus
import Gossip
import Primitives
import Replica
import Sodium
import Wire

final class BlockStuffer: Adversary {
  /// Of 192 KiB each: 8.25 MiB.
  private static let batchCount: Int = 44

  private let tools: AdversaryTools
  private var flood: [LaneBatch] = []
  private var flooded: Set<ValidatorIndex> = []

  init(_ tools: AdversaryTools) { self.tools = tools }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    switch message {
    case .lane(.batch), .lane(.batches), .lane(.solicit): break
    case .consensus(.proposal(let own)) where own.header.leader == tools.index:
      if flood.isEmpty { flood = makeFlood() }
      if flooded.insert(peer).inserted {
        lies += flood.map { Lie(bytes: PeerMessage.lane(.batch($0)).wireBytes, to: peer) }
      }
      lies.append(Lie(bytes: PeerMessage.consensus(.proposal(stuffed(own))).wireBytes, to: peer))
    default: lies.append(Lie(bytes: message.wireBytes, to: peer))
    }
  }

  /// Voters ask for the batches that they missed.
  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    guard case .lane(.getBatches(let requests))? = try? WireReader.decode(PeerMessage.self, from: bytes) else { return }
    for request in requests where request.lane == tools.index {
      guard let batch = flood.first(where: { $0.hash(chain: tools.laneChain) == request.hash }) else { continue }
      lies.append(Lie(bytes: PeerMessage.lane(.batches([batch])).wireBytes, to: peer))
    }
  }

  private func makeFlood() -> [LaneBatch] {
    let transactions: [[UInt8]] = [LaneLimits.sealBytes, LaneLimits.transactionBytes].map {
      [UInt8](repeating: 7, count: $0)
    }
    var batch: LaneBatch = LaneBatch(lane: tools.index, sequence: 0, previousHash: .zero, transactions: transactions)
    var batches: [LaneBatch] = []
    for _ in 0..<Self.batchCount {
      batch.sequence += 1
      let hash: Digest = batch.hash(chain: tools.laneChain)
      batch.signature = tools.signer.sign(hash.bytes)
      batches.append(batch)
      batch.previousHash = hash
    }
    return batches
  }

  private func stuffed(_ proposal: Proposal) -> Proposal {
    guard let last = flood.last, let own = try? WireReader.decode(LaneCut.self, from: proposal.cut) else {
      return proposal
    }
    let end: LanePoint = LanePoint(
      lane: tools.index, sequence: last.sequence, hash: last.hash(chain: tools.laneChain))
    let tips: [LaneTip] = own.tips.filter { $0.lane != tools.index } + [LaneTip(point: end)]
    guard let cut = LaneCut(tips: tips.sorted { $0.lane < $1.lane }) else { return proposal }
    var stuffed: Proposal = proposal
    stuffed.cut = cut.wireBytes
    stuffed.header.cutHash = Proposal.hash(ofCut: stuffed.cut)
    return tools.signed(stuffed, header: stuffed.header)
  }
}
