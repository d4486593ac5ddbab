// TSS-6: shares of votes gathered into certificates by everybody, without a coordinator.

import Curve
public import Primitives
import Sodium

public struct ShareCollector: Sendable {
  /// Blocks whose shares are kept, for each validator: more than one can vote for within the views that votes are kept of.
  static let blocksMaxPerValidator = 128
  /// Shares that one signer may have waiting in `hold`.
  public static let earlySharesMax: Int = 32
  private let blocksMax: Int

  public enum Outcome: Sendable {
    case certificate(GroupCertificate, SigningPlan)
    /// Each sent a share that is wrong for its own statement, or a right one for another state than this node's.
    case spoiled(by: [Participant], keyEpoch: Epoch)
  }

  private struct Share: Sendable {
    let participant: Participant
    let view: View
    let root: Digest
    let value: Scalar25519
  }

  /// What is signed, by whom: known once the block is executed.
  private struct Subject: Sendable {
    let statement: CertificateStatement
    let plan: SigningPlan
    let keys: GroupKeys
    /// The plan names what its signers announced, so a share that does not come is theirs to answer for.
    let isFair: Bool
  }

  private struct Gathered: Sendable {
    /// The block's own once it is known; until then the highest that a vote for it names.
    var view: View
    @Boxed var subject: Subject?
    var voters: [(participant: Participant, view: View)] = []
    var shares: [Share] = []
    /// What this node computed when it signed itself, for its own root.
    @Boxed var session: SigningSession?
    var isDone = false
    var isCounted = false

    /// Whether a vote that names the block in `view` counts.
    mutating func admits(_ view: View) -> Bool {
      if $subject != nil { return self.view == view }
      self.view = max(self.view, view)
      return true
    }

    mutating func note(_ voter: Participant, in view: View) -> Int? {
      guard !voters.contains(where: { $0.participant == voter }) else { return nil }
      voters.append((voter, view))
      return voters.count - 1
    }

    mutating func add(_ share: Share) {
      if !shares.contains(where: { $0.participant == share.participant }) { shares.append(share) }
    }

    mutating func begin(_ subject: Subject, session: SigningSession?) {
      let view: View = subject.statement.view
      (self.subject, self.session, self.view) = (subject, session, view)
      // A vote that names the block in another view is about nothing.
      shares.removeAll { $0.view != view }
      voters.removeAll { $0.view != view }
    }

    /// Whether the round is open and has enough shares to be worth a closer look.
    var mayBeComplete: Bool { !isDone && shares.count >= $subject?.value.plan.entries.count ?? .max }
  }

  private typealias Slot = Dictionary<Digest, Gathered>.Index

  private var blocks: [Digest: Gathered] = [:]
  /// The prepared ones of `blocks` that `missing` has not dealt with yet. They are few, so it need not go through all.
  private var awaited: [Digest] = []
  /// Each validator's shares from `hold`, oldest first.
  private var early: [[(block: Digest, share: Share)]]
  /// The group key hardly ever changes, so its multiples are kept.
  private var groupKey: (encoded: PublicKey, multiples: FixedBase)?

  public init(validators: Int) {
    blocksMax = validators * Self.blocksMaxPerValidator
    early = Array(repeating: [], count: validators)
  }

  /// Whether the block was executed here and its shares are still wanted.
  public func isPrepared(_ block: Digest) -> Bool {
    blocks.index(forKey: block).map { blocks.values[$0].$subject != nil } ?? false
  }

  /// A vote with the state after a block came: its place among those of the block, from zero; nil if it was there.
  public mutating func note(voter: Participant, block: Digest, view: View) -> Int? {
    guard let slot = open(block, view) else { return nil }
    return blocks.values[slot].note(voter, in: view)
  }

  /// Keeps a share; one a participant and block. False if it is not one.
  public mutating func take(
    _ bytes: [UInt8], of participant: Participant, root: Digest, block: Digest, view: View
  ) -> Bool {
    guard let encoded = Bytes32<ScalarTag>(bytes), let value = Scalar25519(canonical: encoded) else { return false }
    if let slot = open(block, view) {
      blocks.values[slot].add(Share(participant: participant, view: view, root: root, value: value))
    }
    return true
  }

  /// Keeps a share that came before its block was executed here, until `prepare`. Nothing shows that the block exists, so the share
  /// opens no round, and can only displace older ones of its sender. A malformed share is dropped.
  public mutating func hold(_ bytes: [UInt8], of participant: Participant, root: Digest, block: Digest, view: View) {
    let sender: Int = Int(participant) - 1
    guard early.indices.contains(sender), let encoded = Bytes32<ScalarTag>(bytes),
      let value = Scalar25519(canonical: encoded)
    else { return }
    if early[sender].count >= Self.earlySharesMax { early[sender].removeFirst() }
    early[sender].append((block, Share(participant: participant, view: view, root: root, value: value)))
  }

  /// The block was executed here: `statement` is about it (its root is this node's), `plan` is the one its header commits
  /// to, `keys` are those of the plan's epoch. `session`: what this node's own signing computed, not to be computed again.
  public mutating func prepare(
    _ statement: CertificateStatement, plan: SigningPlan, isFair: Bool, keys: GroupKeys, session: SigningSession?
  ) {
    let block = statement.headerHash
    guard plan.keyEpoch == keys.epoch,
      plan.isWellFormed(threshold: Int(keys.threshold), participants: keys.publicShares.count),
      let slot = open(block, statement.view)
    else { return }
    blocks.values[slot].begin(Subject(statement: statement, plan: plan, keys: keys, isFair: isFair), session: session)
    if !awaited.contains(block) { awaited.append(block) }
    for sender in early.indices {
      guard let place = early[sender].firstIndex(where: { $0.block == block && $0.share.view == statement.view })
      else { continue }
      blocks.values[slot].add(early[sender].remove(at: place).share)
    }
  }

  /// The block's slot, if there is room for what a vote says about it.
  private mutating func open(_ block: Digest, _ view: View) -> Slot? {
    if let slot = blocks.index(forKey: block) { return blocks.values[slot].admits(view) ? slot : nil }
    guard blocks.count < blocksMax else { return nil }
    blocks[block] = Gathered(view: view)
    return blocks.index(forKey: block)
  }

  /// The certificate of a block, once the shares of all signers of its plan are there; or who spoiled it.
  public mutating func certify(_ block: Digest) -> Outcome? {
    guard let slot = blocks.index(forKey: block), blocks.values[slot].mayBeComplete,
      let subject = blocks.values[slot].subject
    else { return nil }
    let gathered: Gathered = blocks.values[slot]
    let (plan, keys, root) = (subject.plan, subject.keys, subject.statement.stateRoot)
    var values: [Scalar25519] = []
    var strangers: [Participant] = []
    for entry in plan.entries {
      guard let share = gathered.shares.first(where: { $0.participant == entry.participant }) else { return nil }
      if share.root != root { strangers.append(entry.participant) }
      values.append(share.value)
    }
    blocks.values[slot].isDone = true
    blocks.values[slot].session = nil
    // Right or wrong, a share for another state can be part of no certificate that this node could use.
    guard strangers.isEmpty else { return .spoiled(by: strangers, keyEpoch: plan.keyEpoch) }
    do throws(FrostError) {
      let session: SigningSession
      if let known = gathered.session {
        session = known
      } else {
        session = try SigningSession(plan: plan, groupKey: keys.groupKey, message: subject.statement.message)
      }
      if let key = multiples(of: keys.groupKey), let signature = try session.signature(of: values, key: key) {
        return .certificate(GroupCertificate(subject.statement, signature: signature), plan)
      }
      var publicShares: [EdwardsPoint] = []
      for entry in plan.entries {
        guard let encoded = keys.verificationShare(of: entry.participant), let point = EdwardsPoint(encoded) else {
          return nil
        }
        publicShares.append(point)
      }
      switch try session.aggregate(values, message: subject.statement.message, publicShares: publicShares) {
      case .signature(let signature):
        return .certificate(GroupCertificate(subject.statement, signature: signature), plan)
      case .spoiled(let culprits): return .spoiled(by: culprits, keyEpoch: plan.keyEpoch)
      }
    } catch {
      // A plan with points that are none: nobody signed it, so nobody is to blame but its leader.
      return nil
    }
  }

  private mutating func multiples(of key: PublicKey) -> FixedBase? {
    if let groupKey, groupKey.encoded == key { return groupKey.multiples }
    guard let point = EdwardsPoint(PointEncoding(words: key.words)) else { return nil }
    let made = FixedBase(point)
    groupKey = (key, made)
    return made
  }

  /// Signers of fair plans at or below a view who sent no share; each told once.
  public mutating func missing(through view: View) -> [Participant] {
    var open: [(view: View, block: Digest, missing: [Participant])] = []
    var later: [Digest] = []
    for block in awaited {
      guard let gathered = blocks[block], !gathered.isDone, !gathered.isCounted, let subject = gathered.$subject?.value
      else { continue }
      guard gathered.view <= view else {
        later.append(block)
        continue
      }
      blocks[block]?.isCounted = true
      guard subject.isFair else { continue }
      let missing = subject.plan.entries.map(\.participant).filter { one in
        !gathered.shares.contains { $0.participant == one }
      }
      open.append((gathered.view, block, missing))
    }
    awaited = later
    open.sort { ($0.view, $0.block) < ($1.view, $1.block) }
    return open.flatMap(\.missing)
  }

  /// Forgets views at or below this one.
  public mutating func forget(through view: View) {
    // By index, because iterating over the dictionary would copy each round.
    let old: [Digest] = blocks.indices.compactMap { blocks.values[$0].view <= view ? blocks.keys[$0] : nil }
    for block in old { blocks[block] = nil }
    awaited.removeAll { old.contains($0) }
  }
}
