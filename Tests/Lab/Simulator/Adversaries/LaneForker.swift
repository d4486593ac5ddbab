// Goes on with its lane in two ways, tells some the one and some the other, and has both acknowledged: a proof needs one honest
// node that holds a branch, whatever the others hold.

import Consensus
import Gossip
import Primitives
import Replica
import Sodium
import Wire

final class LaneForker: Adversary {
  private let tools: AdversaryTools
  private let other: ForgedLane
  private var vouchers: [LanePoint: [LaneProof.Voucher]] = [:]

  init(_ tools: AdversaryTools) {
    self.tools = tools
    other = ForgedLane(tools)
  }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    var said = message
    switch message {
    case .lane(.batch(let own)) where own.lane == tools.index:
      let forged = other.forge(own) { $0 + [Array("fork".utf8)] }
      if hearsOther(peer, own.sequence) { said = .lane(.batch(forged)) }
    case .lane(.solicit(let point)) where hearsOther(peer, point.sequence):
      if let tip = other.point(insteadOf: point.hash) { said = .lane(.solicit(tip)) }
    default: break
    }
    lies.append(Lie(bytes: said.wireBytes, to: peer))
  }

  /// The same for eight batches on end, so that whole branches come about.
  private func hearsOther(_ peer: ValidatorIndex, _ sequence: UInt64) -> Bool {
    var chance = SeededRandom(seed: (sequence >> 3) << 16 | UInt64(peer))
    return chance.below(2) == 0
  }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    other.hears(bytes, from: peer, into: &lies)
    guard case .lane(.ack(let ack))? = try? WireReader.decode(PeerMessage.self, from: bytes), ack.voter == peer,
      other.hasTold(ack.point.hash)
    else { return }
    if vouchers.count > 64 { vouchers.removeAll() }
    let own = tools.signer.sign(ack.point.ackBytes(chain: tools.laneChain))
    var known = vouchers[ack.point] ?? [.init(voter: tools.index, signature: own)]
    guard known.count <= tools.committee.f, !known.contains(where: { $0.voter == peer }) else { return }
    known.append(.init(voter: peer, signature: ack.signature))
    vouchers[ack.point] = known
    guard known.count > tools.committee.f else { return }
    let proof = LaneProof(point: ack.point, vouchers: known.sorted { $0.voter < $1.voter })
    for listener in 0..<ValidatorIndex(tools.committee.n) where listener != tools.index {
      lies.append(Lie(bytes: PeerMessage.lane(.proof(proof)).wireBytes, to: listener))
    }
  }
}
