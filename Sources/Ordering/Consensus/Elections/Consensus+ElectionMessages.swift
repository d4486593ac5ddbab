// Election messages and candidates on their way in and out (ASYNC-3, ASYNC-4, ASYNC-8). Nothing is kept before it is checked.

import Primitives

extension Consensus {
  mutating func receive(_ message: ElectionMessage, from peer: ValidatorIndex, _ effects: inout [Effect]) {
    guard let index else { return }
    guard committee.protocolRules.electsLeaders else { return reject(.unexpected("election"), from: peer, &effects) }
    guard message.view >= view, message.view <= view + ConsensusLimits.viewWindow else { return }
    switch message.content {
    case .call(let call):
      guard call.caller == peer else { return reject(.malformed("call"), from: peer, &effects) }
      guard elections[message.view]?.election.call(of: peer) == nil else { return }
      guard verify(call, in: message.view) else { return reject(.badSignature("call"), from: peer, &effects) }
    case .share(_, let share) where share.count != ElectionMessage.shareBytes:
      return reject(.malformed("coin share"), from: peer, &effects)
    case .missing(let leader) where Int(leader) >= committee.n:
      return reject(.malformed("missing"), from: peer, &effects)
    case .have, .ready, .share, .missing: break
    }
    elections.update(message.view, as: index) { $0.election.take(message.content, from: peer) }
  }

  /// Only candidates of the current view are kept. One of a later view brings the certificate that opens it.
  mutating func receive(_ candidate: Candidate, from peer: ValidatorIndex, _ now: Moment, _ effects: inout [Effect]) {
    let proposal: Proposal = candidate.proposal
    let header: Header = proposal.header
    guard index != nil, header.epoch == committee.epoch, header.view >= view else { return }
    guard candidate.isWellFormed(in: committee) else { return reject(.malformed("candidate"), from: peer, &effects) }
    offerCertificates(of: proposal, from: peer, now, &effects)
    guard header.view == view else { return }
    let hash: Digest = header.hash(chain: committee.chain)
    let known: [Digest] = elections[view]?.candidates(of: header.leader).map(\.hash) ?? []
    guard !known.contains(hash), known.count < Election.candidatesPerProposer else { return }
    guard proposal.signedHeader.verify(hash: hash, committee: committee, scheme: scheme),
      candidate.calls.allSatisfy({ elections[view]?.election.call(of: $0.caller) == $0 || verify($0, in: view) })
    else { return reject(forgery("candidate", inNameOf: header.leader, from: peer), from: peer, &effects) }
    guard proposal.cutMatchesHeader else { return reject(.malformed("cut"), from: peer, &effects) }
    keep(candidate, hash, now)
  }

  /// Keeps a candidate that was checked. Only its proposer's first one becomes a block, which the host is asked to validate.
  mutating func keep(_ candidate: Candidate, _ hash: Digest, _ now: Moment) {
    guard let index else { return }
    let header: Header = candidate.proposal.header
    elections.update(header.view, as: index) { $0.keep(candidate, hash: hash) }
    guard let first = elections[header.view]?.candidates(of: header.leader).first, first.hash == hash else { return }
    store(first.candidate.proposal, hash, now)
  }

  /// ASYNC-8: this node's candidate of the current view.
  var ownCandidate: Candidate? { index.flatMap { elections[view]?.candidates(of: $0).first?.candidate } }

  mutating func perform(_ outputs: [Election.Output], _ effects: inout [Effect]) {
    for output in outputs {
      switch output {
      case .broadcast(let content): effects.append(.broadcast(.election(ElectionMessage(view: view, content))))
      case .send(let peer, let content):
        effects.append(.send(to: peer, .election(ElectionMessage(view: view, content))))
      case .relayCandidates(let proposer):
        for (_, candidate) in elections[view]?.candidates(of: proposer) ?? [] {
          let proposal: Proposal = withCertificates(candidate.proposal)
          effects.append(.broadcast(.candidate(Candidate(proposal: proposal, calls: candidate.calls))))
        }
      case .forgedShare(let peer): reject(.badSignature("coin share"), from: peer, &effects)
      }
    }
  }

  private func verify(_ call: Call, in view: View) -> Bool {
    call.verify(in: view, committee: committee.setHash, keys: committee.keys, scheme: scheme)
  }

  private mutating func reject(_ fault: Fault, from peer: ValidatorIndex, _ effects: inout [Effect]) {
    statistics.invalidElectionMessages += 1
    effects.append(.report(peer, fault))
  }
}
