// OBS-9: what a validator says itself, without what it passes on of others.

import Consensus
import Gossip
import Primitives

extension PeerMessage {
  /// Nil where nothing is left.
  func own(of peer: ValidatorIndex) -> PeerMessage? {
    switch self {
    case .consensus(let message): message.own(of: peer).map { .consensus($0) }
    case .lane(let message): message.own(of: peer).map { .lane($0) }
    case .readAnswer(let nonce, let view, _): .readAnswer(nonce: nonce, view: view, entry: nil)
    case .blocks(let blocks): blocks.isEmpty ? self : nil
    case .certificate, .ancestorBlocks, .successions: nil
    case .splitCheckpoint, .allowance, .wantCertificates, .successorRepair: self
    case .repair, .links, .slowLeaders: self
    case .bound(let epoch, let message): message.own(of: peer).map { .bound(epoch, $0) }
    case .readProbe, .tip, .getBlocks, .nonces, .share, .transaction, .overlay, .getState, .state, .echo, .echoed: self
    }
  }
}

extension ConsensusMessage {
  fileprivate func own(of peer: ValidatorIndex) -> ConsensusMessage? {
    switch self {
    case .proposal(var proposal):
      guard proposal.header.leader == peer else { return nil }
      (proposal.parentCertificate, proposal.nullifications) = (nil, [])
      return .proposal(proposal)
    case .vote(let vote): return vote.voter == peer ? self : nil
    case .certificate, .evidence: return nil
    case .status(var status):
      (status.entry, status.highestFinal, status.latestVote) = (nil, nil, nil)
      return .status(status)
    case .recoveryAnswer(let nonce, let view, _): return .recoveryAnswer(nonce: nonce, view: view, entry: nil)
    case .candidate(var candidate):
      guard candidate.proposal.header.leader == peer else { return nil }
      (candidate.proposal.parentCertificate, candidate.proposal.nullifications) = (nil, [])
      return .candidate(candidate)
    case .getProposal, .getCertificates, .recoveryQuery, .election: return self
    }
  }
}

extension LaneMessage {
  fileprivate func own(of peer: ValidatorIndex) -> LaneMessage? {
    switch self {
    case .batch(let batch): batch.lane == peer ? self : nil
    case .batches(let batches): .batches(batches.filter { $0.lane == peer })
    case .proof, .evidence: nil
    case .tip(let ordered, _): .tip(ordered: ordered, newest: nil)
    case .solicit, .ack, .getBatches, .getTip: self
    }
  }
}
