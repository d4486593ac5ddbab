// As the scheduled leader of a view with an election, it also signs its candidate as an ordinary header. Some peers get that header
// and its first vote, and the others only the candidate (ASYNC-2, ASYNC-6).

import Consensus
import Primitives
import Replica
import Wire

final class PartialLeader: Adversary {
  private let tools: AdversaryTools

  init(_ tools: AdversaryTools) { self.tools = tools }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    lies.append(Lie(bytes: message.wireBytes, to: peer))
    guard case .consensus(.candidate(let own)) = message, own.proposal.header.leader == tools.index else { return }
    var header: Header = own.proposal.header
    let committee: Committee = tools.committee
    var chance: SeededRandom = SeededRandom(seed: header.view << 16 | UInt64(peer))
    guard committee.leader(of: header.view) == tools.index, chance.below(2) == 0 else { return }
    header.extensionSlot = Header.extensionSlot(under: committee.protocolRules)
    let vote: Vote = Vote(
      kind: .first, epoch: committee.epoch, view: header.view, block: header.hash(chain: committee.chain),
      voter: tools.index)
    // The header may arrive at any step of the election.
    let delay: Instant = chance.between(0, 300) * Duration64.millisecond
    for said: ConsensusMessage in [.proposal(tools.signed(own.proposal, header: header)), .vote(tools.signed(vote))] {
      lies.append(Lie(bytes: PeerMessage.consensus(said).wireBytes, to: peer, delay: delay))
    }
  }
}
