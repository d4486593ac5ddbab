// Pads every batch of its lane with probes, repeated probes, and entries that nearly are probes (DSR-1). The engine has to skip
// exactly the real ones, on every node alike, and give the others a receipt.

import Execution
import Gossip
import Primitives
import Replica
import Wire

final class ProbeFlooder: Adversary {
  private static let probesPerBatch: UInt64 = 16

  private let index: ValidatorIndex
  private let lane: ForgedLane

  init(_ tools: AdversaryTools) {
    index = tools.index
    lane = ForgedLane(tools)
  }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    guard case .lane(.batch(let own)) = message, own.lane == index else {
      return lies.append(Lie(bytes: message.wireBytes, to: peer))
    }
    let forged: LaneBatch = lane.forge(own) { (entries: [[UInt8]]) -> [[UInt8]] in
      let probe: [UInt8] = ProbeMarker.encode(number: own.sequence)
      let flood: [[UInt8]] = (0..<Self.probesPerBatch).map { ProbeMarker.encode(number: $0) }
      return [probe, probe + [0]] + entries + flood + [Array(probe.dropLast()), probe]
    }
    lies.append(Lie(bytes: PeerMessage.lane(.batch(forged)).wireBytes, to: peer))
  }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    lane.hears(bytes, from: peer, into: &lies)
  }
}
