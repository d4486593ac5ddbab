// Whether this node could vote in the validator set that is about to take over (CHANGE-8 of docs/spec/protocol/validators.md,
// and RECONF-7 of docs/spec/protocol/consensus.md).
//
// A new set takes over only after its newcomers, and a quorum of all its members, have proven that they hold their shares. A node
// that could not vote withholds that proof. So the chain needs no further evidence, under any protocol version.

import Consensus
import Governance
import Primitives
import Threshold

/// Follows this node's part in one resharing for another set.
///
/// Two of its checks rest on one fact: a block that holds an encryption key was made after that key was drawn. If this process
/// drew the key, the block is newer than anything that the node has forgotten, and its timestamp is a reading of another
/// validator's clock that was taken after a known reading of this one's.
struct SeatCheck {
  /// What the replica knows of itself after a final block.
  struct Condition {
    let role: Role
    /// False if its operator has configured it as an observer.
    let mayVote: Bool
    /// An upgrade is approved that this program cannot run.
    let isOutdated: Bool
    /// The members of the present committee with which it has no session.
    let unreached: [PublicKey]
    /// How far the block's timestamp is ahead of this node's clock.
    let clockLag: Timestamp
  }

  /// Why this node withheld its proof the last time that one was due; nil if it gave it.
  private(set) var obstacle: VotingObstacle?
  /// CONS-14: beyond this difference between the clocks, a node's votes no longer help to make blocks final.
  private let clockErrorMax: Timestamp
  /// The resharing whose seed this process has drawn, and when, until a final block shows an encryption key in this node's name.
  private var drawn: (ceremony: Digest, at: Timestamp)?
  /// This node's clock is at least so far ahead of that of the leader which ordered its key. Delays can only lower the figure.
  private var clockLead: (ceremony: Digest, lead: Timestamp)?

  init(settings: ConsensusSettings) { clockErrorMax = settings.latenessMax }

  /// This process has just drawn the seed for `ceremony`, rather than found it on the disk.
  mutating func noteNewSeed(of ceremony: Digest, at wall: Timestamp) { drawn = (ceremony, wall) }

  /// After each final block of `resharing`. True for the one that has ordered an encryption key which this process drew.
  mutating func findsOwnKey(of party: KeyGenerationParty, in resharing: KeyGeneration, blockTime: Timestamp) -> Bool {
    guard let (ceremony, drawnAt) = drawn, ceremony == resharing.ceremony.id, let own = party.recipient,
      resharing.hasPublishedKey(own)
    else { return false }
    drawn = nil
    // A node that replays the chain finds the key that it published before it lost its disk.
    guard party.ownsPublishedKey(in: resharing) else { return Mutant.has(.replayedKeyEndsDoubt) }
    clockLead = (ceremony, drawnAt.subtracting(blockTime) ?? 0)
    return true
  }

  /// Decides whether this node, which is the recipient `own`, gives its proof of life now. Returns why not.
  mutating func judge(_ condition: Condition, as own: Participant, in resharing: KeyGeneration) -> VotingObstacle? {
    obstacle = Mutant.has(.unfitMemberProves) ? nil : firstObstacle(condition, as: own, in: resharing)
    return obstacle
  }

  /// Those that pass by themselves come last, because the chain keeps only the first that it hears.
  private func firstObstacle(_ condition: Condition, as own: Participant, in resharing: KeyGeneration)
    -> VotingObstacle?
  {
    let ceremony = resharing.ceremony
    let lead = clockLead.flatMap { $0.ceremony == ceremony.id ? $0.lead : nil } ?? 0
    let others = zip(ceremony.recipients, (1 as Participant)...)
      .filter { _, number in number != own && resharing.hasPublishedKey(number) }.map(\.0)
    // The threshold of the group key is the new set's quorum. A newcomer counts as reached, since it checks its own sessions.
    let reached = others.count { !condition.unreached.contains($0) }

    guard condition.mayVote else { return .observerRole }
    guard !condition.role.isReplaying else { return .foreignJournal }
    guard max(lead, condition.clockLag) <= clockErrorMax else { return .wrongClock }
    guard !condition.isOutdated || others.count >= ceremony.threshold else { return .outdated }
    guard !condition.role.mayHaveForgottenVotes else { return .lostJournal }
    return reached + 1 >= ceremony.threshold ? nil : .tooFewLinks
  }
}
