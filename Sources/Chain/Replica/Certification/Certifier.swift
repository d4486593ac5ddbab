// What a replica holds for its part in threshold signatures: secrets by reference, and what it knows of the others.

import Consensus
import Execution
import Primitives
public import Sodium
public import Threshold

/// The secrets that a host gives a replica at its start.
public struct ReplicaSecrets {
  /// 32 random bytes, fresh for this start (TSS-4).
  public var seed: SecretBytes
  /// What was kept by the last `.keepSecrets`; empty at the first start or where it was lost.
  public var kept: ShareKeeper

  public init(seed: SecretBytes, kept: ShareKeeper = ShareKeeper()) {
    self.seed = seed
    self.kept = kept
  }
}

struct Certifier {
  /// Nonces are ready for this many views to come, and made so many at a time.
  static let noncesAhead: View = 12
  static let noncesAtOnce: View = 8
  /// A batch is announced this many views before it is needed if it can travel with a first vote.
  static let noncesEarly: View = 2
  /// Views after which a share that has not come is missed, and after which nobody waits for it any more.
  static let missedAfter: View = 4
  static let patience: View = 16
  /// Blocks before an epoch at which its signers make their first nonces.
  static let preparationBlocks: Height = 16
  /// Blocks after which a key generation message that is not on the chain is sent again.
  static let resendBlocks: Height = 4
  /// In a hand-over, whose phases also count time, it waits this long as well. A validator takes only a few such messages a
  /// second from a node that has no lane.
  static let handoverResendPause: Instant = 250 * Duration64.millisecond
  /// Certificates kept for the ledger: their blocks were not committed yet.
  static let pendingMax = 1024
  /// OVERLAY-7: certificates that come without their blocks are taken for so many heights below the ledger's end, each
  /// once.
  static let lateMax = 1024
  /// A jump of the clocks against each other that is no correction of a drift.
  private static let clockJump: Int64 = 2 * Duration64.second

  private(set) var own: Participant?
  /// Nil between `discardNonces` and the host's new seed.
  private(set) var source: SeedSource?
  let keeper: ShareKeeper
  private var bootId: UInt64
  /// This node's signers, by ascending epoch: of the shares that sign, and of the next ones.
  private var signers: [ThresholdSigner] = []
  /// View up to which each signer has made nonces.
  private var preparedThrough: [View] = []
  /// Public keys of the epochs of late, ascending.
  private var keys: [GroupKeys] = []
  private var choice: SignerChoice
  private var collector: ShareCollector
  /// Which blocks get a signing round.
  var cadence: SigningCadence = SigningCadence()
  /// For the ledger.
  private(set) var pending: CertificateLog = CertificateLog(capacity: Self.pendingMax)
  /// The highest ones that were kept since the start, ascending.
  private var kept: CertificateLog = CertificateLog(capacity: Self.lateMax)
  @Boxed private(set) var newest: GroupCertificate?
  var highestCertified: Height { $newest?.value.height ?? 0 }
  /// Height of the certificate that peers were told of.
  private var toldHeight: Height = 0
  private var party: (ceremony: Digest, party: KeyGenerationParty)?
  /// The phase for which messages were given to the lane, and when.
  private var said: (phase: Int, at: Height, time: Instant)?
  /// The wall clock at this node's start.
  private var startedAt: Timestamp = 0
  /// The final height and the view that the duties were last done for.
  private var attendedTo: (height: Height, view: View)?
  /// Difference of the clocks at the last step: a jump may be a restored machine (TSS-4).
  private var clockOffset: Int64?
  private var screen: CertificateScreen = CertificateScreen()
  private var successionVoter: SuccessionVoter = SuccessionVoter()

  init(secrets: ReplicaSecrets, index: ValidatorIndex?, validators: Int, bootId: UInt64) {
    own = index.map { Participant($0) + 1 }
    source = SeedSource(secrets.seed)
    keeper = secrets.kept
    self.bootId = bootId
    choice = SignerChoice(validators: validators)
    collector = ShareCollector(validators: validators)
  }

  /// Another committee, with other places in it: what was prepared and said in the former one is of no use.
  mutating func succeed(index: ValidatorIndex?, validators: Int) {
    for signer in signers { signer.discardAll() }
    (signers, preparedThrough) = ([], [])
    own = index.map { Participant($0) + 1 }
    choice = SignerChoice(validators: validators)
    collector = ShareCollector(validators: validators)
    cadence = SigningCadence()
    (party, said, attendedTo) = (nil, nil, nil)
  }

  func keys(of epoch: Epoch) -> GroupKeys? { keys.last { $0.epoch == epoch } }
  func signer(of epoch: Epoch) -> ThresholdSigner? { signers.last { $0.keyEpoch == epoch } }

  /// Takes note of public keys, and makes a signer of this node's share where it has one.
  mutating func adopt(_ new: GroupKeys) {
    if keys(of: new.epoch) != new {
      keys.removeAll { $0.epoch >= new.epoch }
      keys.append(new)
      if keys.count > 3 { keys.removeFirst() }
      drop { $0 >= new.epoch }
    }
    guard signer(of: new.epoch) == nil, let own, let source, let share = keeper.share(of: new.epoch),
      share.timesBase() == new.verificationShare(of: own)
    else { return }
    signers.append(
      ThresholdSigner(
        keyEpoch: new.epoch, participant: own, threshold: Int(new.threshold), participants: new.publicShares.count,
        groupKey: new.groupKey, share: share, seed: source.draw(), bootId: bootId))
    preparedThrough.append(0)
    if signers.count > 2 {
      signers.removeFirst()
      preparedThrough.removeFirst()
    }
  }

  private mutating func drop(_ isDropped: (Epoch) -> Bool) {
    guard signers.contains(where: { isDropped($0.keyEpoch) }) else { return }
    let kept = signers.indices.filter { !isDropped(signers[$0].keyEpoch) }
    preparedThrough = kept.map { preparedThrough[$0] }
    signers = kept.map { signers[$0] }
  }

  /// The shares of an epoch have proven themselves: older ones are let go, and wiped.
  mutating func retire(before epoch: Epoch) { drop { $0 < epoch } }

  /// CHANGE-2: forgets shares that were made for the next epoch and will never sign.
  mutating func giveUpSharings(after epoch: Epoch) {
    guard let newest = keys.last?.epoch, newest > epoch else { return }
    keys.removeAll { $0.epoch > epoch }
    drop { $0 > epoch }
  }

  /// TSS-4: memory may have been copied or restored. Nothing prepared before is ever used, nor what it came from, which
  /// the copy has as well. True if there was something.
  mutating func discardNonces() -> Bool {
    guard source != nil else { return false }
    for signer in signers { signer.discardAll() }
    signers = []
    preparedThrough = []
    source = nil
    if let own { choice.forget(own) }
    return true
  }

  /// Signs on from new chance.
  mutating func renew(_ seed: SecretBytes) {
    guard source == nil, seed.count == 32 else { return }
    let fresh = SeedSource(seed)
    source = fresh
    bootId = fresh.drawBootId()
    attendedTo = nil
    let known = keys
    for keys in known { adopt(keys) }
  }

  /// Nonces for the views to come, where there are too few: what to announce. `epochs`: those whose shares may sign soon.
  private mutating func prepare(after view: View, ahead: View, epochs: [Epoch]) -> [NonceBatch] {
    invariant(signers.count == preparedThrough.count, "each signer has one nonce horizon")
    var batches: [NonceBatch] = []
    for place in signers.indices where epochs.contains(signers[place].keyEpoch) {
      guard preparedThrough[place] < view + ahead else { continue }
      let first = max(preparedThrough[place], view) + 1
      var commitments: [CommitmentEighths] = []
      for view in first..<first + Self.noncesAtOnce {
        guard let commitment = signers[place].prepare(view) else { break }
        commitments.append(commitment)
      }
      preparedThrough[place] = first + Self.noncesAtOnce - 1
      signers[place].discard(through: view.subtracting(Self.patience) ?? 0)
      batches.append(
        NonceBatch(
          keyEpoch: signers[place].keyEpoch, bootId: bootId, firstView: first, commitments: commitments))
    }
    return batches
  }

  /// Everything announced and not past, for a peer that has just come.
  func announcements(after view: View) -> [NonceBatch] {
    signers.compactMap { signer in
      var batch = NonceBatch(keyEpoch: signer.keyEpoch, bootId: bootId, firstView: view + 1, commitments: [])
      for (prepared, commitment) in signer.prepared where prepared > view {
        if batch.commitments.isEmpty { batch.firstView = prepared }
        guard prepared == batch.firstView + View(batch.commitments.count),
          batch.commitments.count < NonceBatch.countMax
        else { continue }
        batch.commitments.append(commitment)
      }
      return batch.commitments.isEmpty ? nil : batch
    }
  }

  /// Whether the certificate of this height is worth a look where it comes without its block: an old one is valid for ever.
  func lacks(_ height: Height, committed: Height) -> Bool {
    guard height.saturatingAdding(Height(Self.lateMax)) > committed else { return false }
    if kept.isFull, let lowest = kept.first, height < lowest.height { return false }
    return certificate(at: height) == nil
  }

  /// One of the last that were kept. The ledger may not have it yet.
  func certificate(at height: Height) -> GroupCertificate? { kept.certificate(at: height) }

  /// REKEY-2, REKEY-5: a new key took over at `height`. Certificates from there on that were accepted earlier are under the old key.
  mutating func forgetCertificates(from height: Height) {
    pending.removeAll(from: height)
    kept.removeAll(from: height)
    if highestCertified >= height { newest = kept.last }
    toldHeight = min(toldHeight, highestCertified)
  }

  /// A certificate to keep; false if it was known.
  mutating func keep(_ certificate: GroupCertificate) -> Bool {
    guard pending.insert(certificate) else { return false }
    kept.insert(certificate)
    if certificate.height > highestCertified { newest = certificate }
    invariant(pending.count <= Self.pendingMax && kept.count <= Self.lateMax, "kept certificates are bounded")
    return true
  }
}

// MARK: - Signing rounds

extension Certifier {
  /// TSS-4: whether the system clock has jumped against the monotonic one since the last step, followed or not (CLOCK-1).
  mutating func hasClockJumped(at now: Moment) -> Bool {
    let offset: Int64 = now.wall.saturatingAdding(now.ignoredJump).subtracting(now.monotonic) ?? 0
    defer { clockOffset = offset }
    return clockOffset.map { (offset.subtracting($0) ?? .max).magnitude > UInt64(Self.clockJump) } ?? false
  }

  mutating func take(_ batch: NonceBatch, from peer: ValidatorIndex) { choice.take(batch, of: Participant(peer) + 1) }

  /// The session with this validator ended, so plans must not use its nonces.
  mutating func forgetNonces(of peer: ValidatorIndex) { choice.forget(Participant(peer) + 1) }

  /// Makes this node's nonces for the coming views, and returns what to announce.
  mutating func prepareNonces(after view: View, ahead: View, epochs: [Epoch]) -> [NonceBatch] {
    guard let own else { return [] }
    let batches: [NonceBatch] = prepare(after: view, ahead: ahead, epochs: epochs)
    for batch in batches { choice.take(batch, of: own) }
    return batches
  }

  /// TSS-2: who is to sign the block that this node proposes in `view`.
  mutating func plan(for view: View, keys: GroupKeys) -> SigningPlan? {
    choice.plan(for: view, keys: keys, after: cadence.unsignedBlocks)
  }

  /// Begins to collect shares for an executed block. Returns this node's own share, which is empty if it does not sign.
  mutating func beginRound(
    _ statement: CertificateStatement, in view: View, plan: SigningPlan, keys: GroupKeys, maySign: Bool
  ) -> [UInt8] {
    var share: [UInt8] = []
    var session: SigningSession?
    if maySign, let signer = signer(of: plan.keyEpoch),
      case .success(let signed) = signer.sign(statement, plan: plan, isInHeader: true, headerView: view)
    {
      share = signed.share.bytes.bytes
      session = signed.session
    }
    collector.prepare(statement, plan: plan, isFair: choice.isFair(plan), keys: keys, session: session)
    return share
  }

  func hasRound(for block: Digest) -> Bool { collector.isPrepared(block) }

  /// Notes the order in which state votes arrive, so that plans prefer fast signers.
  mutating func noteVote(of voter: ValidatorIndex, on block: Digest, in view: View) {
    let participant: Participant = Participant(voter) + 1
    if let order = collector.note(voter: participant, block: block, view: view) {
      choice.voted(participant, order: order)
    }
  }

  /// False if the share is malformed.
  mutating func take(share: [UInt8], of voter: ValidatorIndex, root: Digest, block: Digest, view: View) -> Bool {
    collector.take(share, of: Participant(voter) + 1, root: root, block: block, view: view)
  }

  /// Keeps a share whose round has not begun here.
  mutating func hold(share: [UInt8], of voter: ValidatorIndex, root: Digest, block: Digest, view: View) {
    collector.hold(share, of: Participant(voter) + 1, root: root, block: block, view: view)
  }

  /// The result of a block's round. It is given once, when all its shares are there.
  mutating func aggregate(_ block: Digest) -> ShareCollector.Outcome? { collector.certify(block) }

  /// TSS-6: the certificate of a round that succeeded. Reports those who spoiled it. `activeEpoch` is
  /// that of the shares that sign in the final state.
  mutating func finishRound(
    _ outcome: ShareCollector.Outcome, activeEpoch: Epoch?, into effects: inout [Effect]
  ) -> GroupCertificate? {
    // The next nonces are made here, one pair per round, because no proposal or vote waits for this step.
    stockNonces(of: activeEpoch)
    switch outcome {
    case .certificate(let certificate, let plan):
      for entry in plan.entries { choice.signed(entry.participant) }
      // A leader may name new shares before their epoch: those of the present one sign until then.
      if let activeEpoch, plan.keyEpoch <= activeEpoch {
        retire(before: plan.keyEpoch)
        if keeper.certified(epoch: plan.keyEpoch) { effects.append(.keepSecrets(keeper.contents)) }
      }
      return certificate
    case .spoiled(let culprits, let keyEpoch):
      for culprit in culprits {
        choice.exclude(culprit, keyEpoch: keyEpoch)
        effects.append(.report(ValidatorIndex(culprit - 1), "a wrong signature share"))
      }
      return nil
    }
  }

  /// Makes one pair of nonces ahead of need, so that the next announcement does not have to make all of its own at once.
  func stockNonces(of epoch: Epoch?) {
    if let epoch { signer(of: epoch)?.stock(upTo: Int(Self.noncesAtOnce)) }
  }

  /// Marks down the signers whose shares are overdue, and drops old rounds.
  mutating func expireRounds(finalView: View) {
    for late in collector.missing(through: finalView.subtracting(Self.missedAfter) ?? 0) { choice.missed(late) }
    collector.forget(through: finalView.subtracting(Self.patience) ?? 0)
  }

  /// The final height for which the duties were last done; nil if they are to be done again.
  var attendedHeight: Height? { attendedTo?.height }

  func hasAttended(to height: Height, view: View) -> Bool { attendedTo.map { $0 == (height, view) } ?? false }

  mutating func noteAttended(to height: Height, view: View) { attendedTo = (height, view) }

  /// The signer and this node's part in a resharing under way are made again, with the share.
  mutating func noteShareRestored() { (attendedTo, party) = (nil, nil) }
}

// MARK: - Certificates of peers and for the ledger

extension Certifier {
  /// Judges a certificate that a validator sent without its block.
  mutating func verdict(
    on certificate: GroupCertificate, from peer: ValidatorIndex, by known: CertificateScreen.Knowledge,
    at now: Instant
  ) -> CertificateScreen.Verdict {
    screen.verdict(on: certificate, from: peer, by: known, at: now)
  }

  /// Keeps a certificate whose key is unknown until its block has been executed.
  mutating func hold(_ certificate: GroupCertificate) { screen.hold(certificate) }

  /// The certificate that was held for the block just executed, if it is valid.
  mutating func releaseHeld(by known: CertificateScreen.Knowledge) -> GroupCertificate? { screen.release(by: known) }

  /// The newest certificate, unless the validators have been sent it already.
  mutating func takeUntold() -> GroupCertificate? {
    guard let newest, newest.height > toldHeight else { return nil }
    toldHeight = newest.height
    return newest
  }

  /// Whether a commit up to `height` would store a certificate.
  func hasPending(through height: Height) -> Bool { pending.first.map { $0.height <= height } ?? false }

  /// Removes and returns the certificates that a commit up to `height` stores.
  mutating func takePending(through height: Height) -> [GroupCertificate] {
    pending.take(through: height)
  }
}

// MARK: - Key generation

extension Certifier {
  /// This node's part in a ceremony. Its seed is made durable first. Nil while the node waits for fresh randomness.
  mutating func party(
    in running: KeyGeneration, _ schedule: KeySchedule, signer: Signer, into effects: inout [Effect]
  ) -> KeyGenerationParty? {
    let ceremony = running.ceremony
    if let known = self.party, known.ceremony == ceremony.id { return known.party }
    if keeper.seed(of: ceremony.id) == nil {
      guard let seed = source?.draw() else { return nil }
      keeper.keep(seed: seed, of: ceremony.id)
      effects.append(.keepSecrets(keeper.contents))
    }
    guard let seed = keeper.seed(of: ceremony.id) else { return nil }
    let oldShare = schedule.active.flatMap { keeper.share(of: $0.epoch) }
    let party = KeyGenerationParty(ceremony, signer: signer, seed: seed, oldShare: oldShare)
    self.party = (ceremony.id, party)
    said = nil
    return party
  }

  mutating func noteStart(at time: Timestamp) { startedAt = time }

  /// No ceremony is under way after a block of this time: wipes what is left of the last one.
  ///
  /// A restarted node executes its last blocks again, and may hold the seed of a ceremony that began after them. So it wipes
  /// nothing before it has passed the time of its start.
  mutating func leaveCeremony(blockTime: Timestamp, into effects: inout [Effect]) {
    (party, said) = (nil, nil)
    guard blockTime >= startedAt else { return }
    if keeper.forgetSeeds(except: nil) { effects.append(.keepSecrets(keeper.contents)) }
  }

  /// Whether this node's messages for `phase` were sent too recently to be sent again.
  func hasJustSpoken(in phase: Int, at height: Height, now: Instant, pause: Instant) -> Bool {
    said.map { $0.phase == phase && (height < $0.at + Self.resendBlocks || now < $0.time + pause) } ?? false
  }

  mutating func noteSpoken(in phase: Int, at height: Height, now: Instant) { said = (phase, height, now) }

  /// REKEY-2: this validator's signature on the proposed succession, if it is due.
  mutating func successionVote(
    in schedule: KeySchedule, as index: ValidatorIndex, signer: Signer, at height: Height
  ) -> SuccessionVote? {
    successionVoter.vote(in: schedule, as: index, signer: signer, at: height)
  }
}
