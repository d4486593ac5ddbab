// Lies to linearizable reads, and sooner than anybody honest can answer: that it has never voted, so that the read is served
// from an old state; or that it has voted in a view that will not come, so that the read waits for ever.

import Consensus
import Primitives
import Replica
import Wire

final class ReadLiar: Adversary {
  private var tools: AdversaryTools
  /// Of its last true answer, which it keeps to itself.
  private var entry: Certificate?

  init(_ tools: AdversaryTools) { self.tools = tools }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    if case .readAnswer(_, _, let entry) = message { return self.entry = entry }
    lies.append(Lie(bytes: message.wireBytes, to: peer))
  }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    guard case .readProbe(let nonce)? = try? WireReader.decode(PeerMessage.self, from: bytes) else { return }
    let view: View = tools.random.below(2) == 0 ? 0 : 1 << 40
    var proof = entry
    if view > 0, tools.random.below(2) == 0 { proof?.view = view - 1 }
    // Twice, as if two had said it.
    let lie = Lie(bytes: PeerMessage.readAnswer(nonce: nonce, view: view, entry: proof).wireBytes, to: peer)
    lies += [lie, lie]
  }
}
