// Replaces its candidate in every election (ASYNC-4), votes for the replacement, and claims that it is Ready.

import Consensus
import Gossip
import Primitives
import Replica
import Wire

final class CandidateForger: Adversary {
  enum Forgery {
    /// Two candidates, each for some of the peers.
    case equivocation
    /// Dated just after its parent, with the true Calls, whose readings are later.
    case backdated
    /// Dated just after its parent, with Calls that pretend to allow that.
    case falseCalls
    /// Dated an hour ahead, or a moment.
    case postdated
    /// Names a batch that nobody has.
    case unavailable
  }

  private var tools: AdversaryTools
  private let forgery: Forgery
  /// Timestamps of recent headers, among which it finds its parent.
  private var timestamps: [Digest: Timestamp] = [:]
  private var formerCalls: [Call] = []
  private var original: (view: View, hash: Digest)?
  private var variants: [Candidate] = []

  init(_ tools: AdversaryTools, _ forgery: Forgery) { (self.tools, self.forgery) = (tools, forgery) }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    switch try? WireReader.decode(PeerMessage.self, from: bytes) {
    case .consensus(.proposal(let proposal))?: remember(proposal.header)
    case .consensus(.candidate(let candidate))?: remember(candidate.proposal.header)
    default: break
    }
  }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    switch message {
    case .consensus(.candidate(let own)) where own.proposal.header.leader == tools.index:
      let view: View = own.proposal.header.view
      if view > original?.view ?? 0 { forge(own) }
      guard view == original?.view else { return }
      lies.append(Lie(.candidate(variant(for: peer)), to: peer))
      lies.append(Lie(.ready, in: view, to: peer))
    case .consensus(.proposal(let own)) where own.header.leader == tools.index:
      remember(own.header)
      if !own.header.isCandidate { lies.append(Lie(.proposal(own), to: peer)) }
    case .consensus(.vote(var vote)) where vote.block != nil && vote.block == original?.hash:
      vote.block = variant(for: peer).proposal.header.hash(chain: tools.committee.chain)
      lies.append(Lie(.vote(tools.signed(vote)), to: peer))
    default: lies.append(Lie(bytes: message.wireBytes, to: peer))
    }
  }

  private func remember(_ header: Header) {
    if timestamps.count > 1024 { timestamps.removeAll() }
    timestamps[header.hash(chain: tools.committee.chain)] = header.timestamp
  }

  /// The split changes with the view: one peer against the others, or half against half.
  private func variant(for peer: ValidatorIndex) -> Candidate {
    let parts: Int = (original?.view ?? 0).isMultiple(of: 2) ? 2 : tools.committee.n
    return variants[Int(peer) % parts == 0 ? 0 : variants.count - 1]
  }

  private func forge(_ own: Candidate) {
    var (forged, header): (Candidate, Header) = (own, own.proposal.header)
    original = (header.view, header.hash(chain: tools.committee.chain))
    let earliest: Timestamp = (timestamps[header.parentHash] ?? header.timestamp - Duration64.second) + 1
    switch forgery {
    case .equivocation: header.timestamp += 1
    case .backdated: header.timestamp = earliest
    case .falseCalls: (header.timestamp, forged.calls) = (earliest, falseCalls(own, dated: earliest))
    case .postdated: header.timestamp += tools.random.below(2) == 0 ? Duration64.hour : 300 * Duration64.millisecond
    case .unavailable:
      forged.proposal.cut = unavailableCut(after: own.proposal.cut)
      header.cutHash = Proposal.hash(ofCut: forged.proposal.cut)
    }
    forged.proposal = tools.signed(forged.proposal, header: header)
    variants = forgery == .equivocation ? [own, forged] : [forged]
    formerCalls = own.calls
    for variant in variants { remember(variant.proposal.header) }
  }

  private func falseCalls(_ own: Candidate, dated time: Timestamp) -> [Call] {
    let signed: Call = Call(
      by: tools.index, clock: time, in: own.proposal.header.view, committee: tools.committee.setHash,
      signer: tools.signer)
    switch tools.random.below(4) {
    case 0: return [signed]
    case 1: return own.calls.map { _ in signed }
    case 2: return formerCalls
    default:
      return own.calls.map { call in
        var altered: Call = call
        altered.clock = time
        return altered
      }
    }
  }

  private func unavailableCut(after bytes: [UInt8]) -> [UInt8] {
    let cut: LaneCut = (try? WireReader.decode(LaneCut.self, from: bytes)) ?? LaneCut()
    let point: LanePoint = LanePoint(
      lane: tools.index, sequence: cut.sequence(of: tools.index) + 1,
      hash: Digest(words: (tools.random.next(), 0, 0, 0))
    )
    let tips: [LaneTip] = cut.tips.filter { $0.lane != tools.index } + [LaneTip(point: point)]
    return LaneCut(tips: tips.sorted { $0.lane < $1.lane })?.wireBytes ?? bytes
  }
}

extension Lie {
  init(_ message: ConsensusMessage, to peer: ValidatorIndex) {
    self.init(bytes: PeerMessage.consensus(message).wireBytes, to: peer)
  }

  init(_ content: ElectionMessage.Content, in view: View, to peer: ValidatorIndex) {
    self.init(.election(ElectionMessage(view: view, content)), to: peer)
  }
}
