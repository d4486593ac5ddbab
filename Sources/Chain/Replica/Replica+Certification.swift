// Threshold signatures on final states: plans, shares and certificates.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
public import Primitives
public import Threshold
import Wire

extension Replica {
  /// The present group key, once key generation has made one. Only a succession changes it (REKEY-2, REKEY-5).
  public var groupKey: PublicKey? { system.finalKeys.active?.groupKey }
  /// The epoch of the shares that sign.
  public var keyEpoch: Epoch? { system.finalKeys.active?.epoch }
  /// Public shares and threshold of the shares that sign.
  public var groupKeys: GroupKeys? { system.finalKeys.active }
  /// Whose shares sign, and how the making of the next ones stands.
  public var keySchedule: KeySchedule { system.finalKeys }

  /// Whether this node holds a share that signs.
  public var holdsShare: Bool { keyEpoch.map { certifier.signer(of: $0) != nil } ?? false }

  /// A new step: TSS-4 asks for new nonces where the machine may have been restored from a snapshot of its memory.
  mutating func watchClock(_ now: Moment, into effects: inout [Effect]) {
    if certifier.hasClockJumped(at: now) { discardNonces(into: &effects) }
  }

  private mutating func discardNonces(into effects: inout [Effect]) {
    guard system.keys.settings.isOn, certifier.discardNonces() else { return }
    effects.append(.needSeed)
  }

  mutating func greet(_ peer: ValidatorIndex, into effects: inout [Effect]) {
    peers.noteConnected(peer)
    repair.repeatStatus()
    for batch in certifier.announcements(after: consensus.view) {
      effects.append(.send(to: peer, bound(.nonces(batch))))
    }
  }

  mutating func dismiss(_ peer: ValidatorIndex, into effects: inout [Effect]) {
    guard peers.endSession(with: peer) else { return }
    certifier.forgetNonces(of: peer)
    repair.resetSession(with: peer)
    // TSS-4: a machine that comes back from a snapshot finds all its sessions dead.
    if committee.n > 1, !peers.isAnyConnected { discardNonces(into: &effects) }
  }

  // MARK: Plans and shares

  /// TSS-2: the plan for a block that this node proposes; empty if the block is not to be signed.
  mutating func signingPlan(for view: View, ordering cut: LaneCut, over parent: Block, at now: Instant) -> [UInt8] {
    guard needsSigningRound(ordering: cut, over: parent, at: now), let active = system.finalKeys.active else {
      return []
    }
    return certifier.plan(for: view, keys: active)?.wireBytes ?? []
  }

  /// TSS-1, TSS-3: this node's share for the block it has executed, if its plan names the node. Empty otherwise.
  mutating func share(for block: Block, root: Digest) -> [UInt8] {
    let header = block.header
    guard !block.proposal.frostPlan.isEmpty, header.view.saturatingAdding(Certifier.patience) > consensus.view,
      block.proposal.planMatchesHeader,
      let plan = try? WireReader.decode(SigningPlan.self, from: block.proposal.frostPlan),
      let keys = certifier.keys(of: plan.keyEpoch),
      // REKEY-2: a block is certified only under the key that the state after it names.
      keys.groupKey == system.keys.active?.groupKey
    else { return [] }
    let statement = CertificateStatement(
      chain: chain, epoch: header.epoch, view: header.view, height: header.height, headerHash: block.hash,
      stateRoot: root)
    return certifier.beginRound(statement, in: header.view, plan: plan, keys: keys, maySign: !consensus.isAmnesiac)
  }

  /// Q others settled the state before this node had executed the block, so it casts no vote (CONS-10): its share goes
  /// alone.
  mutating func sendLateShare(of block: Block, into effects: inout [Effect]) {
    guard let (root, bytes) = block.share, !bytes.isEmpty, let index, consensus.isStateSettled(in: block.header.view),
      !consensus.hasVotedOnState(in: block.header.view)
    else { return }
    let late = LateShare(view: block.header.view, block: block.hash, stateRoot: root, share: bytes)
    effects.append(.broadcast(bound(.share(late))))
    take(late, from: index, into: &effects)
  }

  mutating func take(_ late: LateShare, from peer: ValidatorIndex, into effects: inout [Effect]) {
    // Nothing but the share proves itself, so it counts only for what was executed here.
    guard certifier.hasRound(for: late.block) else {
      return certifier.hold(share: late.share, of: peer, root: late.stateRoot, block: late.block, view: late.view)
    }
    take(
      share: late.share, of: peer, root: late.stateRoot, block: late.block, view: late.view, into: &effects)
  }

  /// A Finalize or Attest: its place among the others of its block says how fast its voter is, its share counts.
  mutating func take(stateVote vote: Vote, isCounted: Bool, into effects: inout [Effect]) {
    guard system.keys.settings.isOn, let block = vote.block, vote.view.saturatingAdding(Certifier.patience) > finalView
    else { return }
    guard isCounted || certifier.hasRound(for: block) else {
      return certifier.hold(share: vote.frostShare, of: vote.voter, root: vote.stateRoot, block: block, view: vote.view)
    }
    certifier.noteVote(of: vote.voter, on: block, in: vote.view)
    guard !vote.frostShare.isEmpty else { return }
    take(share: vote.frostShare, of: vote.voter, root: vote.stateRoot, block: block, view: vote.view, into: &effects)
  }

  private mutating func take(
    share: [UInt8], of voter: ValidatorIndex, root: Digest, block: Digest, view: View, into effects: inout [Effect]
  ) {
    guard certifier.take(share: share, of: voter, root: root, block: block, view: view) else {
      return effects.append(.report(voter, "a malformed signature share"))
    }
    certify(block, into: &effects)
  }

  /// TSS-6: the certificate of a block whose shares are all there, or who spoiled it.
  mutating func certify(_ block: Digest, into effects: inout [Effect]) {
    guard let outcome = certifier.aggregate(block),
      let certificate = certifier.finishRound(outcome, activeEpoch: keyEpoch, into: &effects)
    else { return }
    keep(certificate, into: &effects)
  }

  /// The newest certificate to everybody now and then: whoever was left out by a signer still has proofs.
  mutating func tellCertificate(into effects: inout [Effect]) {
    if let newest = certifier.takeUntold() { effects.append(.broadcast(.certificate(newest))) }
  }

  /// What peers' certificates are judged by.
  var knownKeys: CertificateScreen.Knowledge {
    CertificateScreen.Knowledge(schedule: system.finalKeys, finalHeight: finalHeight, committee: committee.epoch)
  }

  /// A certificate that a validator sent alone. False if it is forged.
  mutating func take(
    _ certificate: GroupCertificate, from peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) -> Bool {
    guard !certifier.pending.holds(certificate) else { return true }
    let known = knownKeys
    let verdict = certifier.verdict(on: certificate, from: peer, by: known, at: now)
    if verdict == .valid { keep(certificate, into: &effects) }
    return verdict != .forged
  }

  /// A certificate that a peer sent in the final block at `height`. False if it is forged.
  mutating func take(_ certificate: GroupCertificate, inBlockAt height: Height, into effects: inout [Effect]) -> Bool {
    // Its height selects the key, so a false one would bring a replaced key back.
    guard certificate.height == height else { return false }
    // It may have come alone before its block.
    guard !certifier.pending.holds(certificate) else { return true }
    switch knownKeys.verdict(on: certificate) {
    case .valid: keep(certificate, into: &effects)
    case .unknownKey: if height > finalHeight { certifier.hold(certificate) }
    case .forged: return false
    }
    return true
  }

  mutating func keep(
    _ certificate: GroupCertificate, from peer: ValidatorIndex? = nil, into effects: inout [Effect]
  ) {
    guard certifier.keep(certificate) else { return }
    // STORE-5: a signing round cannot be repeated, so its certificate has to outlast a crash before the next commit.
    if role.isValidator { journal.append(.groupCertificate(certificate), into: &effects) }
    blocks.attach(certificate)
    // Of a committee without this node: the shares that it had in a former one are of no more use, to anybody.
    if role.isObserver, confirmation.isConfirmed, committee.epoch > 0, certificate.epoch == committee.epoch,
      let active = system.finalKeys.active,
      certifier.keeper.certified(epoch: active.epoch)
    {
      effects.append(.keepSecrets(certifier.keeper.contents))
    }
    effects.append(.certified(certificate))
    observerService.tellFollowers(certificate, except: peer, into: &effects)
  }

  // MARK: Duties

  /// What follows from the last final block: whose shares stayed away, and which nonces are missing.
  mutating func attendToKeys(at now: Moment, into effects: inout [Effect]) {
    guard executor.system.keys.settings.isOn, confirmation.isConfirmed else { return }
    let (height, view) = (finalHeight, consensus.view)
    // Asked after every step, and mostly nothing has moved.
    if certifier.hasAttended(to: height, view: view) { return }
    if certifier.attendedHeight != height {
      adoptKeys()
      followSharings(at: now.monotonic, into: &effects)
      certifier.expireRounds(finalView: finalView)
      // Every view has its nonces, but only a block with a plan has a round that replaces them.
      if !finalBlock.header.hasPlan { certifier.stockNonces(of: keyEpoch) }
    }
    certifier.noteAttended(to: height, view: view)
    prepareNonces(ahead: Certifier.noncesAhead, into: &effects)
  }

  /// This node has just cast a first vote, or one for a candidate. Nonces that are nearly due share its write to each peer.
  mutating func announceNoncesWithVote(into effects: inout [Effect]) {
    prepareNonces(ahead: Certifier.noncesAhead + Certifier.noncesEarly, into: &effects)
  }

  private mutating func adoptKeys() {
    let schedule = system.finalKeys
    // Those of another committee count its places: it adopts them itself.
    let next = schedule.successors == nil ? schedule.pending : nil
    if next == nil, let active = schedule.active { certifier.giveUpSharings(after: active.epoch) }
    for keys in [isCommitteeOver ? nil : schedule.active, next].compactMap({ $0 }) { certifier.adopt(keys) }
  }

  private mutating func prepareNonces(ahead: View, into effects: inout [Effect]) {
    let schedule = system.finalKeys
    guard certifier.own != nil, let active = schedule.active else { return }
    var epochs = [active.epoch]
    if let pending = schedule.pending, schedule.successors == nil,
      schedule.blocksToNextEpoch(after: finalHeight) ?? .max <= Certifier.preparationBlocks
    {
      epochs.append(pending.epoch)
    }
    for batch in certifier.prepareNonces(after: consensus.view, ahead: ahead, epochs: epochs) {
      effects.append(.broadcast(bound(.nonces(batch))))
    }
  }

  /// Blocks of a peer without the vote lists on states that need no checking: the group has signed the same, which takes one
  /// verification where a list takes Q. The last list stays, for the ledger goes as far as a list goes; a node that was
  /// away has no others of that time.
  mutating func sparingVoteLists(_ sent: [FinalBlock]) -> [FinalBlock] {
    let hashes = sent.map { $0.proposal.header.hash(chain: chain) }
    let proven = sent.indices.last { sent[$0].certificate.block == hashes[$0] } ?? sent.endIndex - 1
    // V14: a node that is about to stop needs the list of the block where it does.
    guard groupKey != nil, clearing.neededProtocolVersion <= settings.newestVersion,
      let last = sent.prefix(proven + 1).lastIndex(where: { $0.stateCertificate != nil })
    else { return sent }
    var spared = sent
    for place in 0..<last where sent[place].stateCertificate != nil {
      // STORE-7: the ledger would not keep the votes of a block without a plan.
      let isShared: Bool = committee.protocolRules.sharesStoredVotes && !sent[place].proposal.header.hasPlan
      guard isShared || sent[place].groupCertificate?.headerHash == hashes[place] else { continue }
      spared[place].stateCertificate = nil
      counters.voteListsSpared &+= 1
    }
    return spared
  }

  /// Why the state after a block that goes into the ledger is not what others have signed; nil if nobody has signed another.
  func divergence(at block: Block, _ executed: ExecutedBlock) -> String? {
    var signed = [block.stateCertificate?.stateRoot]
    if let group = certifier.pending.certificate(at: block.header.height), group.headerHash == block.hash {
      signed.append(group.stateRoot)
    }
    guard let other = signed.compactMap({ $0 }).first(where: { $0 != executed.stateRoot }) else { return nil }
    return "state at height \(block.header.height) is \(executed.stateRoot.hex), certified \(other.hex)"
  }

  /// Certificates of blocks that the ledger holds, or will hold with this commit.
  mutating func certificates(through height: Height) -> [StoredCertificate] {
    let ready = certifier.takePending(through: height)
    // One that came before its block: that may be passed on from memory until the commit is done.
    for certificate in ready { blocks.attach(certificate) }
    return ready.map { StoredCertificate(height: $0.height, bytes: $0.wireBytes) }
  }
}
