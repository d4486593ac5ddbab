// One node's side of a purpose's keys: its part in ceremonies, its shares, and its reports of lost ones.

public import Primitives
public import Sodium
public import Threshold

/// Follows the final state, and only that, so nothing that it says or wipes can be rolled back.
///
/// After each final block the caller calls `follow`, makes the keeper durable if that changed it, and only then sends
/// `messages` and `reports`.
public struct CommitteeKeyHolder {
  public let purpose: KeyPurpose
  private let signer: Signer
  private let keeper: ShareKeeper
  private var party: (ceremony: UInt64, party: KeyGenerationParty)?
  /// The last ceremony whose result this node has tried to derive its share from.
  private var derived: UInt64?
  /// Whether the keeper has the right share, for each key in use of which this node is a member.
  private var isHeld: [PublicKey: Bool] = [:]
  private var lastSpoken: (ceremony: UInt64, phase: Int, at: ChainMoment)?
  private var lastReported: (keys: [PublicKey], at: ChainMoment)?

  public init(purpose: KeyPurpose, signer: Signer, keeper: ShareKeeper) {
    self.purpose = purpose
    self.signer = signer
    self.keeper = keeper
  }

  /// This node's share, checked against its public share. Nil exactly if it is no member or has to report the loss.
  public func share(of key: ThresholdKey) -> SecretScalar? {
    Self.share(of: key, purpose: purpose, heldBy: signer.publicKey, in: keeper)
  }

  /// The same for any member's secrets.
  public static func share(
    of key: ThresholdKey, purpose: KeyPurpose = .sealing, heldBy identity: PublicKey, in keeper: ShareKeeper
  ) -> SecretScalar? {
    guard let expected = key.participant(of: identity).flatMap({ key.keys.publicShare(of: $0) }),
      let bytes = keeper.committee[purpose.label(.share, ceremony: key.keys.epoch)],
      let share = SecretScalar(canonical: bytes), share.timesBase() == expected
    else { return nil }
    return share
  }

  /// Keeps the seed and the share of the running ceremony, and wipes what `schedule` no longer needs. `seeds` is nil while the
  /// node should not join a ceremony. Returns whether the keeper changed.
  public mutating func follow(_ schedule: CommitteeKeySchedule, seeds: SeedSource?) -> Bool {
    let hasWiped: Bool = keeper.committee.wipe {
      $0.purpose == purpose.rawValue && schedule.isObsolete($0.kind, ofCeremony: $0.ceremony)
    }
    if party?.ceremony != schedule.ceremony?.number { party = nil }
    guard let ceremony = schedule.ceremony, ceremony.members.keys.contains(signer.publicKey) else { return hasWiped }
    let hasDrawn: Bool = join(ceremony, seeds: seeds)
    return deriveShare(in: ceremony) || hasDrawn || hasWiped
  }

  /// Returns whether it drew a new seed.
  private mutating func join(_ ceremony: KeyCeremony, seeds: SeedSource?) -> Bool {
    guard party == nil else { return false }
    let label: CeremonySecrets.Label = purpose.label(.seed, ceremony: ceremony.number)
    let kept: SecretBytes? = keeper.committee[label]
    // A new seed is useless once the encryption keys are fixed.
    guard let seed = kept ?? (ceremony.state.phase == .keys ? seeds?.drawAndRatchet() : nil) else { return false }
    if kept == nil { keeper.committee.keep(seed, as: label) }
    party = (ceremony.number, KeyGenerationParty(ceremony.state.ceremony, signer: signer, seed: seed, oldShare: nil))
    return kept == nil
  }

  /// Returns whether it kept a new share.
  private mutating func deriveShare(in ceremony: KeyCeremony) -> Bool {
    guard case .life = ceremony.state.phase, derived != ceremony.number, let party = party?.party else { return false }
    derived = ceremony.number
    guard let share = party.share(ceremony.state) else { return false }
    keeper.committee.keep(
      share.withBytes { SecretBytes(copying: $0) }, as: purpose.label(.share, ceremony: ceremony.number))
    return true
  }

  /// What this node has to say in the running ceremony, unless it has just said it.
  public mutating func messages(in schedule: CommitteeKeySchedule, at now: ChainMoment) -> [KeyGenerationMessage] {
    guard let ceremony = schedule.ceremony, let party, party.ceremony == ceremony.number else { return [] }
    let phase: Int = ceremony.state.phaseNumber
    if let last = lastSpoken, last.ceremony == ceremony.number, last.phase == phase, !now.allowsResend(after: last.at) {
      return []
    }
    lastSpoken = (ceremony.number, phase, now)
    return party.party.messages(ceremony.state)
  }

  /// A report for each key in use whose share this node lacks, until `schedule` has it, unless it has just sent them.
  public mutating func reports(in schedule: CommitteeKeySchedule, at now: ChainMoment) -> [LostShareReport] {
    let keys: [ThresholdKey] = schedule.keysInUse.filter { $0.acceptsReport(from: signer.publicKey) }
    if isHeld.count != keys.count || keys.contains(where: { isHeld[$0.publicKey] == nil }) {
      isHeld = Dictionary(keys.map { ($0.publicKey, share(of: $0) != nil) }) { first, _ in first }
    }
    let lost: [PublicKey] = keys.map(\.publicKey).filter { isHeld[$0] == false }
    if let last = lastReported, last.keys == lost, !now.allowsResend(after: last.at) { return [] }
    lastReported = (lost, now)
    return lost.map { LostShareReport(purpose: purpose, key: $0, signedBy: signer) }
  }
}

extension KeyPurpose {
  fileprivate func label(_ kind: CeremonySecrets.Kind, ceremony: UInt64) -> CeremonySecrets.Label {
    CeremonySecrets.Label(purpose: rawValue, kind: kind, ceremony: ceremony)
  }
}

extension ChainMoment {
  fileprivate func allowsResend(after last: ChainMoment) -> Bool {
    isAtLeast(blocks: KeyTiming.resendBlocks, nanoseconds: KeyTiming.resendInterval, after: last)
  }
}
