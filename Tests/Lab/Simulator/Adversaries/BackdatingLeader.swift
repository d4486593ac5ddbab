// Stamps each of its blocks one nanosecond after the parent, and votes for it (TIME-1).

import Consensus
import Primitives
import Replica
import Wire

final class BackdatingLeader: Adversary {
  private let tools: AdversaryTools
  /// The latest headers that it heard, among which it finds its parent.
  private var heard: [Header] = []
  private var lie: Proposal?

  init(_ tools: AdversaryTools) { self.tools = tools }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    guard case .consensus(.proposal(let proposal))? = try? WireReader.decode(PeerMessage.self, from: bytes) else {
      return
    }
    if heard.count == 8 { heard.removeFirst() }
    heard.append(proposal.header)
  }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    var message: PeerMessage = message
    switch message {
    case .consensus(.proposal(let own)) where own.header.leader == tools.index:
      if own.header.view > lie?.header.view ?? 0 { backdate(own) }
      if let lie, lie.header.view == own.header.view { message = .consensus(.proposal(lie)) }
    case .consensus(.vote(var vote)) where vote.view == lie?.header.view && vote.block != nil:
      vote.block = lie?.header.hash(chain: tools.committee.chain)
      message = .consensus(.vote(tools.signed(vote)))
    default: break
    }
    lies.append(Lie(bytes: message.wireBytes, to: peer))
  }

  private func backdate(_ own: Proposal) {
    var header: Header = own.header
    let parent: Header? = heard.last { $0.hash(chain: tools.committee.chain) == header.parentHash }
    if let parent { header.timestamp = parent.timestamp + 1 }
    lie = tools.signed(own, header: header)
  }
}
