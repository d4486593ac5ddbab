// Makes the gaps between index rounds as long as a leader can (DSR-5): its blocks order nothing, and come as late as the
// voters allow. After an outage it stamps its block 16 s after the parent, the most that a short gap conceals.

import Consensus
import Outage
import Primitives
import Replica
import Wire

final class GapStretcher: Adversary {
  private static let concealed: Timestamp = Timestamp(OutageLimits.shortGapSeconds) * Duration64.second

  private let tools: AdversaryTools
  /// The latest proposals, among which it finds its parent.
  private var heard: [Proposal] = []
  private var lie: Proposal?

  init(_ tools: AdversaryTools) { self.tools = tools }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    guard case .consensus(.proposal(let proposal))? = try? WireReader.decode(PeerMessage.self, from: bytes) else {
      return
    }
    if heard.count == 32 { heard.removeFirst() }
    heard.append(proposal)
  }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    switch message {
    case .consensus(.proposal(let own)) where own.header.leader == tools.index:
      if own.header.view > lie?.header.view ?? 0 { lie = emptied(own) }
      let told: Proposal = lie.flatMap { $0.header.view == own.header.view ? $0 : nil } ?? own
      lies.append(Lie(bytes: PeerMessage.consensus(.proposal(told)).wireBytes, to: peer, delay: now.delay))
    case .consensus(.vote(var vote)) where vote.view == lie?.header.view && vote.block != nil:
      vote.block = lie?.header.hash(chain: tools.committee.chain)
      lies.append(Lie(bytes: PeerMessage.consensus(.vote(tools.signed(vote))).wireBytes, to: peer, delay: now.delay))
    default: lies.append(Lie(bytes: message.wireBytes, to: peer))
    }
  }

  private func emptied(_ own: Proposal) -> Proposal {
    guard let parent = heard.last(where: { $0.header.hash(chain: tools.committee.chain) == own.header.parentHash })
    else { return own }
    var proposal: Proposal = own
    proposal.cut = parent.cut
    proposal.header.cutHash = parent.header.cutHash
    proposal.header.timestamp = min(own.header.timestamp, parent.header.timestamp + Self.concealed)
    return tools.signed(proposal, header: proposal.header)
  }
}
