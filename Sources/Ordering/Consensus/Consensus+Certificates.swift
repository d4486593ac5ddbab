// CONS-1, CONS-5 to CONS-8: certificates, gathered from votes or received, and the views they open.

import Primitives

extension Consensus {
  /// Gathers whatever certificates the tally of a view now supports. Whoever completes one passes it on (CONS-8).
  mutating func formCertificates(in view: View, _ now: Moment, _ effects: inout [Effect]) {
    guard let place = views.place(of: view) else { return }
    // All are formed before any is taken: while the state is being read, a certificate could only be entered into a copy.
    for certificate in newCertificates(in: views.states[place]) { accept(certificate, completed: true, now, &effects) }
  }

  private func newCertificates(in state: ViewState) -> [Certificate] {
    var formed: [Certificate] = []
    // CONS-4: votes count for a block only while its leader-signed header is held.
    for place in state.blocks.indices where state.blocks[place].$header != nil {
      let hash = state.blocks[place].hash
      let isNotarized = state.blocks[place].$notarization != nil
      if state.blocks[place].$finality == nil, !state.blocks[place].isFinal,
        let certificate = orderCertificate(for: hash, isNotarized: isNotarized, in: state)
      {
        formed.append(certificate)
      }
      if state.blocks[place].$stateProof == nil, let certificate = stateCertificate(for: hash, in: state) {
        formed.append(certificate)
      }
    }
    // CONS-6: nullified.
    if state.$nullification == nil, rules.isQuorum(state.count { $0.hasBallot(for: nil) }) {
      formed.append(complete(.nullification, state.view, nil, state.ballots(for: nil)))
    }
    return formed
  }

  private func orderCertificate(for hash: Digest, isNotarized: Bool, in state: ViewState) -> Certificate? {
    if rules.isFastQuorum(state.count { $0.$first?.value.block == hash }) {
      // CONS-7: fast final. Its votes are a notarization as well.
      return complete(.fastFinal, state.view, hash, state.firsts(for: hash))
    } else if rules.isQuorum(state.count { $0.$finalize?.value.block == hash }) {
      // CONS-8: final.
      return complete(.final, state.view, hash, state.finalizes(for: hash))
    } else if !isNotarized, rules.isQuorum(state.count { $0.hasBallot(for: hash) }) {
      // CONS-5: notarised.
      return complete(.notarization, state.view, hash, state.ballots(for: hash))
    }
    return nil
  }

  /// CONS-8: the state is final when Q agree on the root.
  private func stateCertificate(for hash: Digest, in state: ViewState) -> Certificate? {
    let said = state.count { $0.$finalize?.value.block == hash || $0.$attest?.value.block == hash }
    guard rules.isQuorum(said) else { return nil }
    var roots: [Digest] = []
    for voter in state.voters {
      for box in [voter.$finalize, voter.$attest] {
        if let vote = box?.value, vote.block == hash, !roots.contains(vote.stateRoot) {
          roots.append(vote.stateRoot)
        }
      }
    }
    for root in roots {
      let votes = state.stateVotes(for: hash, root: root)
      if rules.isQuorum(votes.count) { return complete(.state, state.view, hash, root: root, votes) }
    }
    return nil
  }

  private func complete(
    _ kind: CertificateKind, _ view: View, _ block: Digest?, root: Digest = .zero, _ votes: [Vote]
  ) -> Certificate {
    let certificate = Certificate(
      kind, epoch: committee.epoch, view: view, block: block, stateRoot: root, votes: votes)
    invariant(
      certificate.isWellFormed(committee: committee),
      "CONS-5 to CONS-8: a certificate has a quorum of distinct voters, with votes of the kinds that it counts")
    return certificate
  }

  /// True if this certificate would tell us anything: asked before its signatures are looked at.
  func isNews(_ certificate: Certificate) -> Bool {
    guard certificate.view > head.view else { return false }
    guard let state = views.place(of: certificate.view) else { return true }
    guard let hash = certificate.block else { return views.states[state].$nullification == nil }
    let blocks = views.states[state].blocks
    // With at most f faults a handful of blocks of a view can be certified; with more, they must not fill the memory.
    guard let place = views.states[state].place(of: hash) else {
      return blocks.count { $0.$notarization != nil } < ConsensusLimits.headersPerView + 8 * committee.n
    }
    switch certificate.kind {
    case .notarization: return blocks[place].$notarization == nil
    case .nullification: return false
    case .fastFinal, .final: return blocks[place].$finality == nil && !blocks[place].isFinal
    case .state: return blocks[place].$stateProof == nil
    }
  }

  /// Signatures of votes that are already in the tally are not verified again.
  func verify(_ certificate: Certificate) -> Bool {
    guard certificate.isWellFormed(committee: committee) else { return false }
    if Mutant.has(.certificateUnverified) { return true }
    let state = views[certificate.view]
    return certificate.entries.allSatisfy { entry in
      let vote = certificate.vote(entry)
      return state?.voters[Int(entry.voter)].contains(vote) == true || vote.verify(committee: committee, scheme: scheme)
    }
  }

  /// Takes a certificate that is proven.
  mutating func accept(
    _ certificate: Certificate, completed: Bool, _ now: Moment, _ effects: inout [Effect]
  ) {
    guard isNews(certificate) else { return }
    effects.append(.persist(.certificate(certificate)))
    let opens = certificate.view >= view
    // CONS-5, CONS-6: passed on once. See READINGS in Consensus.swift for the relay of what opens a view.
    passOn(certificate, isOwed: completed || opens, now, &effects)
    install(certificate)
    if certificate.kind == .nullification { statistics.viewsNullified += 1 }
    if certificate.kind == .fastFinal { statistics.fastFinals += 1 }
    if certificate.kind == .final { statistics.slowFinals += 1 }
    // CONS-1: a certificate of a view >= v - 1 opens view v, however far it is.
    if opens { enter(certificate.view + 1, by: certificate, now, &effects) }
    markDirty(from: certificate.view)
  }

  /// Notes a proven certificate in its view.
  mutating func install(_ certificate: Certificate) {
    if let hash = certificate.block {
      viewOf[hash] = certificate.view
      views.update(certificate.view, block: hash) { block in
        if block.$notarization == nil { block.notarization = certificate }
        if certificate.provesFinality && block.$finality == nil { block.finality = certificate }
        if certificate.kind == .state { block.stateProof = certificate }
      }
      if !holdsProposal(hash) { want(hash, certificate.view) }
    } else {
      views.update(certificate.view) { $0.nullification = certificate }
    }
    guard certificate.provesFinality else { return }
    if certificate.view > ($highestFinal?.value.view ?? 0)
      || certificate.kind == .state && certificate.view == $highestFinal?.value.view
    {
      highestFinal = certificate
    }
    if certificate.view > lastFinal.view, certificate.view > ($finalTarget?.value.view ?? 0) {
      finalTarget = certificate
    }
    if certificate.kind == .state, certificate.view > ($stateTarget?.value.view ?? 0) { stateTarget = certificate }
  }

  /// CONS-1: into a later view.
  mutating func enter(_ next: View, by certificate: Certificate?, _ now: Moment, _ effects: inout [Effect]) {
    guard next > view else { return }
    closeElection(before: next)
    view = next
    entry = certificate ?? entry
    enteredAt = now.monotonic
    workSince = hasWork ? now.monotonic : nil
    wantProposalSent = nil
    clockWait = nil
    graceSince = nil
    branchAwaited = nil
    resend = Resend()
    progressAt = now.monotonic
    statistics.viewsEntered += 1
    _ = views.update(next) { $0.view }
    effects.append(.enteredView(next, by: certificate))
    markDirty(next)
    markDirty(next - 1)
  }
}
