// What arrives: cheap checks first, then signatures, and only then is anything stored. Nothing a peer sends traps.

import Primitives

extension Consensus {
  mutating func receive(
    _ message: ConsensusMessage, from peer: ValidatorIndex, _ now: Moment, _ effects: inout [Effect]
  ) {
    guard Int(peer) < committee.n, peer != index else { return }
    switch message {
    case .proposal(let proposal): receive(proposal, from: peer, now, &effects)
    case .vote(let vote): receive(vote, from: peer, now, &effects)
    case .certificate(let certificate): offer(certificate, from: peer, now, &effects)
    case .evidence(let evidence): receive(evidence, from: peer, now, &effects)
    case .status(let status): receive(status, from: peer, now, &effects)
    case .getProposal(let hash): answer(hash, to: peer, now, &effects)
    case .getCertificates(let from, let through): answer(from: from, through: through, to: peer, now, &effects)
    case .recoveryQuery(let nonce): answerRecovery(nonce, to: peer, now, &effects)
    case .recoveryAnswer(let nonce, let view, let entry):
      takeRecovery(nonce, view: view, entry: entry, from: peer, now, &effects)
    case .candidate(let candidate): receive(candidate, from: peer, now, &effects)
    case .election(let message): receive(message, from: peer, &effects)
    }
  }

  mutating func offer(
    _ certificate: Certificate, from peer: ValidatorIndex, _ now: Moment, _ effects: inout [Effect]
  ) {
    guard isNews(certificate) else { return }
    guard verify(certificate) else { return effects.append(.report(peer, .badRelay("certificate"))) }
    accept(certificate, completed: false, now, &effects)
  }

  mutating func offerCertificates(
    of proposal: Proposal, from peer: ValidatorIndex, _ now: Moment, _ effects: inout [Effect]
  ) {
    if let certificate = proposal.parentCertificate { offer(certificate, from: peer, now, &effects) }
    for certificate in proposal.nullifications { offer(certificate, from: peer, now, &effects) }
  }

  func forgery(_ what: String, inNameOf signer: ValidatorIndex, from peer: ValidatorIndex) -> Fault {
    signer == peer ? .badSignature(what) : .badRelay(what)
  }

  // MARK: Proposals

  private mutating func receive(
    _ proposal: Proposal, from peer: ValidatorIndex, _ now: Moment, _ effects: inout [Effect]
  ) {
    let header = proposal.header
    guard header.epoch == committee.epoch, header.view > head.view, committee.mayPropose(header) else { return }
    let hash = header.hash(chain: committee.chain)
    let fetch = fetches.first { $0.hash == hash }
    // ASYNC-4: without its Calls, a candidate serves only as a certified block or as a parent.
    if header.isCandidate(under: committee.protocolRules), fetch?.content != true {
      return fetches.removeAll { $0.hash == hash }
    }
    // Also of what was asked for: anybody can vote for a header of his own in a view that never comes.
    guard header.view <= view + ConsensusLimits.viewWindow, fetch != nil || peer == header.leader else { return }
    let known = held(hash)
    guard known?.$proposal == nil else { return }
    let headers = views.place(of: header.view).map { views.states[$0].headers } ?? 0
    guard fetch != nil || known?.$header != nil || headers < ConsensusLimits.headersPerView else { return }
    let isVerified = known?.$header != nil || Mutant.has(.headerUnverified)
    guard isVerified || proposal.signedHeader.verify(hash: hash, committee: committee, scheme: scheme) else {
      return effects.append(.report(peer, forgery("proposal", inNameOf: header.leader, from: peer)))
    }
    guard proposal.cutMatchesHeader else { return effects.append(.report(peer, .malformed("cut"))) }
    offerCertificates(of: proposal, from: peer, now, &effects)
    guard header.view > head.view else { return }
    noteActivity(header.leader, header.view)
    if headers < ConsensusLimits.proposalsPerView || fetch?.content == true || known?.$notarization != nil {
      var proposal = proposal
      // The one beside a header that is known was not looked at, and others will ask for the proposal.
      if let signed = known?.header { proposal.signature = signed.signature }
      // What these proved is in the views, and in the journal, already.
      (proposal.parentCertificate, proposal.nullifications) = (nil, [])
      store(proposal, hash, now)
    } else {
      store(proposal.signedHeader, hash, now)
    }
    fetches.removeAll { $0.hash == hash }
    noteEvidence(in: header.view, &effects)
  }

  /// Keeps a proposal whose leader's signature and cut were checked.
  mutating func store(_ proposal: Proposal, _ hash: Digest, _ now: Moment) {
    store(proposal.signedHeader, hash, now)
    views.update(proposal.header.view, block: hash) { $0.proposal = proposal }
  }

  private mutating func store(_ header: SignedHeader, _ hash: Digest, _ now: Moment?) {
    let view = header.header.view
    let isCandidate: Bool = header.header.isCandidate(under: committee.protocolRules)
    viewOf[hash] = view
    views.update(view, block: hash) { block in
      block.isCandidate = isCandidate
      if block.$header == nil { block.header = header }
      if block.received == nil { block.received = now }
    }
    markDirty(from: view)
  }

  // MARK: Evidence

  /// CONS-4: two headers in one view prove that its leader is Byzantine; everybody must know both.
  private mutating func noteEvidence(in view: View, _ effects: inout [Effect]) {
    guard let place = views.place(of: view), views.states[place].$evidence == nil, views.states[place].blocks.count > 1
    else { return }
    let blocks = views.states[place].blocks
    let headers = blocks.filter(\.isOrdinary).compactMap(\.header).filter { $0.signature != .zero }.prefix(2)
    guard headers.count == 2, let a = headers.first, let b = headers.last else { return }
    publish(.headers(a, b), &effects)
  }

  private mutating func publish(_ evidence: Evidence, _ effects: inout [Effect]) {
    views.update(evidence.view) { state in
      switch evidence {
      case .headers: state.evidence = evidence
      case .votes(let vote, _):
        if evidence.isOfFirstVotes {
          state.voters[Int(vote.voter)].equivocated = true
        } else {
          state.voters[Int(vote.voter)].contradicted = true
        }
      }
    }
    effects.append(.broadcast(.evidence(evidence)))
    effects.append(.evidence(evidence))
    effects.append(.report(evidence.culprit, .equivocation))
    markDirty(evidence.view)
  }

  private mutating func receive(
    _ evidence: Evidence, from peer: ValidatorIndex, _ now: Moment, _ effects: inout [Effect]
  ) {
    guard evidence.view > head.view, evidence.view <= view + ConsensusLimits.viewWindow,
      Int(evidence.culprit) < committee.n
    else { return }
    let state = views[evidence.view]
    switch evidence {
    case .headers(let a, let b):
      guard state?.$evidence == nil else { return }
      guard evidence.verify(committee: committee, scheme: scheme) else {
        return effects.append(.report(peer, .badRelay("evidence")))
      }
      store(a, a.header.hash(chain: committee.chain), nil)
      store(b, b.header.hash(chain: committee.chain), nil)
    case .votes(let vote, _):
      let voter = state?.voters[Int(vote.voter)]
      guard (evidence.isOfFirstVotes ? voter?.equivocated : voter?.contradicted) != true else { return }
      guard evidence.verify(committee: committee, scheme: scheme) else {
        return effects.append(.report(peer, .badRelay("evidence")))
      }
    }
    publish(evidence, &effects)
  }

  // MARK: Votes

  private mutating func receive(
    _ vote: Vote, from peer: ValidatorIndex, _ now: Moment, _ effects: inout [Effect]
  ) {
    guard vote.epoch == committee.epoch, Int(vote.voter) < committee.n, vote.voter != index, vote.isWellFormed,
      vote.view <= view + ConsensusLimits.viewWindow
    else { return }
    // The channel proves who sent it: a slow voter is not a silent one (CONS-1).
    if peer == vote.voter {
      noteActivity(peer, vote.view)
      if vote.kind.carriesRoot { relay.noteState(of: vote.view, at: peer) }
    }
    guard vote.view > head.view else {
      // The state is settled without it, but its share may be the one that the signature on it lacks.
      if vote.kind.carriesRoot, peer == vote.voter, !vote.frostShare.isEmpty {
        effects.append(.stateVote(vote, isCounted: false))
      }
      return
    }
    // Not the state itself: while a copy of it is alive, the vote could only be entered into another copy.
    let place = views.place(of: vote.view)
    let record = place.map { views.states[$0].voters[Int(vote.voter)] } ?? VoterRecord()
    let isFinal = place.map { views.states[$0].isFinal } ?? false
    guard !record.holds(vote), isUseful(vote, record, isFinal: isFinal) else { return }
    guard Mutant.has(.voteUnverified) || vote.verify(committee: committee, scheme: scheme) else {
      // Or the others would wait for it as a leader, as long as it forges (CONS-1).
      if peer == vote.voter { peers[Int(peer)].activeView = 0 }
      return effects.append(.report(peer, forgery("vote", inNameOf: vote.voter, from: peer)))
    }
    if vote.kind == .first, let first = record.first {
      return publish(.votes(first, vote), &effects)
    }
    if !record.contradicted, let rival = record.rival(of: vote, under: committee.protocolRules) {
      publish(.votes(rival, vote), &effects)
    }
    if vote.kind == .finalize, record.$finalize != nil { return }
    self.record(vote)
    if vote.kind.carriesRoot, peer == vote.voter { effects.append(.stateVote(vote, isCounted: true)) }
    if isJournaled(vote.kind) { peers[Int(vote.voter)].note(vote) }
    if Mutant.has(.lateVotersCounted), vote.kind == .first, let block = vote.block, let received = held(block)?.received
    {
      delay.add(now.monotonic - received.monotonic, leader: committee.leader(of: vote.view))
    }
    // CONS-4: the voter must have the header.
    if let block = vote.block, !holdsHeader(block) {
      want(block, vote.view, content: false, from: peer)
    }
  }

  /// Whether a vote could change anything, before its signature is looked at.
  private func isUseful(_ vote: Vote, _ record: VoterRecord, isFinal: Bool) -> Bool {
    switch vote.kind {
    case .first: !record.equivocated && (record.$first != nil || !isFinal)
    // The candidates that are held bound the votes for them.
    case .fallback:
      !isFinal
        && (isCandidate(vote.block)
          || record.fallbacks.count { !isCandidate($0.block) } < ConsensusLimits.fallbacksPerVoter)
    case .finalize: record.$finalize == nil || !record.contradicted
    case .attest: record.$attest == nil
    }
  }

  mutating func take(_ verdict: DataVerdict, on hash: Digest) {
    guard let view = viewOf[hash] else { return }
    views.update(view, block: hash) { $0.verdict = verdict }
    markDirty(view)
  }

  private mutating func noteActivity(_ peer: ValidatorIndex, _ view: View) {
    let place = Int(peer)
    peers[place].activeView = max(peers[place].activeView, min(view, self.view + 1))
  }
}
