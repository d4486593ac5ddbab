// Validators that try to end an election before its time (ASYNC-2, ASYNC-5, ASYNC-6).

import Consensus
import Primitives
import Replica
import Wire

/// Answers each Call with Have, Ready and Missing, before any candidate exists. It misses another leader for each peer, and then
/// all of them.
final class ElectionLiar: Adversary {
  private let tools: AdversaryTools

  init(_ tools: AdversaryTools) { self.tools = tools }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    guard let view: View = ElectionMessage.viewCalled(in: bytes) else { return }
    let n: Int = tools.committee.n
    lies += [Lie(.have, in: view, to: peer), Lie(.ready, in: view, to: peer)]
    for step in 0..<n {
      lies.append(Lie(.missing(leader: ValidatorIndex((Int(peer) + step + Int(view % 2)) % n)), in: view, to: peer))
    }
  }
}

/// Answers each Call with a first and a fallback nullify, and casts no other vote in that view.
final class EarlyNullifier: Adversary {
  private let tools: AdversaryTools
  private var nullified: View = 0

  init(_ tools: AdversaryTools) { self.tools = tools }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    guard let view: View = ElectionMessage.viewCalled(in: bytes) else { return }
    nullified = max(nullified, view)
    for kind: VoteKind in [.first, .fallback] {
      let vote: Vote = Vote(kind: kind, epoch: tools.committee.epoch, view: view, block: nil, voter: tools.index)
      lies.append(Lie(.vote(tools.signed(vote)), to: peer))
    }
  }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    if case .consensus(.vote(let vote)) = message, vote.view == nullified { return }
    lies.append(Lie(bytes: message.wireBytes, to: peer))
  }
}

extension ElectionMessage {
  /// The view of the Call that `bytes` encode; nil for anything else.
  static func viewCalled(in bytes: [UInt8]) -> View? {
    guard case .consensus(.election(let message))? = try? WireReader.decode(PeerMessage.self, from: bytes),
      case .call = message.content
    else { return nil }
    return message.view
  }
}
