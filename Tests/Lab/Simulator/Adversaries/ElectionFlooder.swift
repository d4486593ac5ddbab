// Follows each of its candidates with election messages that all differ: for the present view, the next ones and distant ones.

import Consensus
import Primitives
import Replica
import Wire

final class ElectionFlooder: Adversary {
  private var tools: AdversaryTools
  private var latest: Candidate?
  private var count: UInt64 = 0

  init(_ tools: AdversaryTools) { self.tools = tools }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    lies.append(Lie(bytes: message.wireBytes, to: peer))
    guard case .consensus(.candidate(let own)) = message, own.proposal.header.leader == tools.index else { return }
    latest = own
    lies += flood(rounds: 2, to: peer)
  }

  /// Six messages a round. Empty before its first candidate.
  func flood(rounds: Int, to peer: ValidatorIndex) -> [Lie] {
    guard let latest else { return [] }
    return (0..<rounds).flatMap { _ in round(after: latest, to: peer) }
  }

  private func round(after own: Candidate, to peer: ValidatorIndex) -> [Lie] {
    count += 1
    var (candidate, header): (Candidate, Header) = (own, own.proposal.header)
    header.view += [0, tools.random.below(20), count][Int(tools.random.below(3))]
    header.timestamp += Timestamp(count)
    candidate.proposal = tools.signed(own.proposal, header: header)
    let call: Call = Call(
      by: tools.index, clock: header.timestamp, in: header.view, committee: tools.committee.setHash,
      signer: tools.signer)
    let share: [UInt8] = [UInt8](repeating: UInt8(truncatingIfNeeded: count), count: ElectionMessage.shareBytes)
    let contents: [ElectionMessage.Content] = [
      .call(call), .have, .ready, .share(key: PublicKey(words: (count, 0, 0, 0)), share),
      .missing(leader: ValidatorIndex(truncatingIfNeeded: count)),
    ]
    return contents.map { Lie($0, in: header.view, to: peer) } + [Lie(.candidate(candidate), to: peer)]
  }
}
