// Carries out what consensus and lanes ask for.

import Consensus
import Gossip
import Primitives

extension Replica {
  /// Performs or passes on the effects of the cores, in order.
  mutating func drain(at now: Moment, into effects: inout [Effect]) {
    while ordering.hasEffects {
      // What these add waits for the next pass.
      drainLanes(at: now, into: &effects)
      let ofConsensus = ordering.consensusEffects.count
      for place in 0..<ofConsensus { perform(ordering.consensusEffects[place], at: now, into: &effects) }
      ordering.removeConsensusEffects(first: ofConsensus)
    }
  }

  private mutating func drainLanes(at now: Moment, into effects: inout [Effect]) {
    let ofLanes = ordering.laneEffects.count
    for place in 0..<ofLanes { perform(ordering.laneEffects[place], at: now, into: &effects) }
    ordering.removeLaneEffects(first: ofLanes)
  }

  private mutating func perform(_ effect: Consensus.Effect, at now: Moment, into effects: inout [Effect]) {
    switch effect {
    case .persist(let entry): persist(.consensus(entry), into: &effects)
    // What an observer's machine would say is for nobody (OBS-1).
    case .send where role.isObserver: break
    case .broadcast where role.isObserver: break
    case .send(let peer, let message): effects.append(.send(to: peer, bound(.consensus(message))))
    case .broadcast(let message):
      // D2: the open batch shares the vote's sync, and reaches the next leader just before the vote that lets it propose.
      // An election has no first votes, so its fallback vote stands in.
      let isBallot: Bool =
        if case .vote(let vote) = message { vote.kind == .first || vote.kind == .fallback && lanes.isInFallback } else {
          false
        }
      if isBallot, lanes.sealsWithVote(at: now.monotonic) {
        ordering.stepLanes(.seal, at: now)
        drainLanes(at: now, into: &effects)
      }
      effects.append(.broadcast(bound(.consensus(message))))
      if isBallot { announceNoncesWithVote(into: &effects) }
    case .wantProposal(let view, _, let parentHash): requestProposal(in: view, over: parentHash)
    case .validate(let block, let proposal): validate(block, proposal, at: now)
    case .notarized(let block, let proposal):
      notarized(block, proposal)
      noteForSigning(notarized: block, at: now.monotonic)
      retryVerdicts(at: now)
    case .final(let block, let certificate):
      // ANSWER-4: a vote journals its block. The others must outlast a restart too, since their receipts are about to leave.
      if role.isValidator, !consensus.hasBallot(for: block), let proposal = consensus.proposal(block) {
        persist(.consensus(.proposal(proposal)), into: &effects)
      }
      orderFinal(block, certificate, restsOn: journal.records(behind: certificate))
      retryVerdicts(at: now)
    case .stateFinal(let height, let block, _, let certificate):
      blocks.attach(stateCertificate: certificate, to: block)
      effects.append(.proven(height, certificate))
    case .enteredView(let view, let certificate):
      ordering.enter(view, with: certificate, leader: committee.leader(of: view), at: now)
      passOverSlowLeader(of: view, at: now)
      judgeCandidates(after: .anything, at: now)
    case .stateVote(let vote, let isCounted): take(stateVote: vote, isCounted: isCounted, into: &effects)
    case .needProposal: break
    case .timer(let at): ordering.wakeConsensus(at: at)
    case .report(let peer, let fault):
      if case .badSignature = fault { peers.chargeFalseSignature(to: peer, at: now, into: &effects) }
      if case .badRelay = fault { peers.chargeFalseRelay(to: peer, at: now.monotonic) }
      if case .conflictingFinality = fault { noteConflictingFinality(seenBy: peer) }
      effects.append(.report(peer, "\(fault)"))
    case .diverged(let height, let ours, let theirs):
      effects.append(
        .halt("state divergence at height \(height): this node has \(ours.hex), but a quorum has \(theirs.hex)"))
    case .evidence(let evidence):
      notice(evidence)
      effects.append(.report(evidence.culprit, "equivocation"))
    }
  }

  private mutating func perform(_ effect: Lanes.Effect, at now: Moment, into effects: inout [Effect]) {
    switch effect {
    case .persist(let entry): persist(.lane(entry), into: &effects)
    case .send where role.isObserver: break
    case .broadcast where role.isObserver: break
    case .send(let peer, let message): effects.append(.send(to: peer, bound(.lane(message))))
    case .broadcast(let message): effects.append(.broadcast(bound(.lane(message))))
    case .timer(let at): ordering.wakeLanes(at: at)
    case .held(let batch, let hash):
      verify(batch, hash: hash, into: &effects)
      retryVerdicts(after: .held(batch: hash), at: now)
    case .refused(let transaction, _): refuse(transaction, into: &effects)
    case .report(let peer, let fault):
      if fault == .fork { noticeFork(of: peer) }
      if fault == .badSignature { peers.chargeFalseSignature(to: peer, at: now, into: &effects) }
      if fault == .badRelay { peers.chargeFalseRelay(to: peer, at: now.monotonic) }
      effects.append(.report(peer, "\(fault)"))
    case .standingLost: break
    }
  }

  /// An observer promises nothing, so it has nothing to remember.
  private mutating func persist(_ record: JournalRecord, into effects: inout [Effect]) {
    guard role.isValidator else { return }
    journal.append(record, into: &effects)
  }
}
