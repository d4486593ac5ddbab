// The share repair state machine of one validator in one committee: tracks which shares it lacks, asks for them, and
// helps others (SHARE-1 to SHARE-4 of docs/spec/cryptography/threshold.md). The arithmetic is in `Threshold/Repair`.

import Consensus
import Primitives
import Threshold

struct ShareRepair {
  enum Action {
    case send(RepairMessage, to: ValidatorIndex)
    case broadcast(RepairMessage)
    /// The keeper has a new share, which must be durable before it is used.
    case restored
    /// This helper's answer was provably wrong.
    case blame(ValidatorIndex)
  }

  /// A sharing in which this node should hold a share.
  struct Sharing {
    let group: RepairGroup
    var isHeld: Bool = false
  }

  /// SHARE-4: between the starts of two attempts; within the helpers' rate limit.
  private static let attemptInterval: Instant = 300 * Duration64.millisecond
  /// SHARE-4: the wait for answers doubles after every second timeout, within these bounds.
  private static let timeoutMin: Instant = Duration64.second
  private static let timeoutMax: Instant = 8 * Duration64.second

  /// The sharing that signs, and the one that will.
  private(set) var active: Sharing?
  private(set) var next: Sharing?
  private(set) var roster: PeerRoster

  private let chain: Digest
  private let own: Participant?
  private let keeper: ShareKeeper
  private let heartbeat: Instant
  /// The numbers of all sharings that sign or will, also those of another set. The keeper must not evict their shares.
  private var needed: [Epoch] = []
  private var attempt: (state: RepairAttempt, deadline: Instant)?
  private var choice: HelperChoice = HelperChoice()
  private var attemptsBegun: Int = 0
  private var timeouts: Int = 0
  private var nextAttemptAt: Instant = .min
  private var queue: RepairQueue
  private var told: (status: ShareStatus, at: Instant)?

  /// - Parameter index: nil for an observer, which does nothing here.
  init(chain: Digest, index: ValidatorIndex?, validators: Int, keeper: ShareKeeper, heartbeat: Instant) {
    self.chain = chain
    self.keeper = keeper
    self.heartbeat = heartbeat
    own = index.map { Participant($0) + 1 }
    roster = PeerRoster(validators: validators, heartbeat: heartbeat)
    queue = RepairQueue(validators: validators)
  }

  /// A committee begins: nothing that was known by the indices of the former one holds.
  mutating func begin(index: ValidatorIndex?, validators: Int) {
    self = ShareRepair(chain: chain, index: index, validators: validators, keeper: keeper, heartbeat: heartbeat)
  }

  private var sharings: [Sharing] { [active, next].compactMap { $0 } }

  /// After each final block: this committee's sharings in the final state.
  mutating func follow(active activeKeys: GroupKeys?, next nextKeys: GroupKeys?, keeping needed: [Epoch]) {
    self.needed = needed
    if nextKeys != next?.group.keys { roster.noteNewSharing() }
    (active, next) = (activeKeys.map { sharing(of: $0) }, nextKeys.map { sharing(of: $0) })
    if let group = attempt?.state.group, !sharings.contains(where: { $0.group === group && !$0.isHeld }) {
      attempt = nil
    }
  }

  private func sharing(of keys: GroupKeys) -> Sharing {
    var sharing: Sharing =
      if let active, active.group.keys == keys {
        active
      } else if let next, next.group.keys == keys {
        next
      } else {
        Sharing(group: RepairGroup(chain: chain, keys: keys))
      }
    if !sharing.isHeld, let own, let share = keeper.share(of: keys.epoch) {
      sharing.isHeld = sharing.group.verify(share, of: own)
    }
    return sharing
  }

  /// A session with this peer began or ended.
  mutating func resetSession(with peer: ValidatorIndex) { roster.reset(peer) }

  mutating func take(
    _ message: RepairMessage, from peer: ValidatorIndex, at now: Instant, into actions: inout [Action]
  ) {
    switch message {
    case .status(let status): roster.note(status, from: peer, at: now)
    case .answer(let answer): take(answer, from: peer, into: &actions)
    case .request(let request): take(request, from: peer, at: now)
    }
  }

  /// SHARE-6: the evidence that a peer votes and signs, in messages of every version.
  mutating func noteActivity(_ message: PeerMessage, from peer: ValidatorIndex, ownView: View, at now: Instant) {
    switch message {
    case .consensus(.vote(let vote)) where vote.voter == peer && vote.kind != .attest:
      roster.note(voteIn: vote.view, from: peer, ownView: ownView, at: now)
    // A slow election has no votes for a long time, and only validators that may vote take part.
    case .consensus(.election(let message)): roster.note(voteIn: message.view, from: peer, ownView: ownView, at: now)
    case .consensus(.status(let status)): roster.note(isAmnesiac: status.amnesiac, from: peer)
    case .nonces(let batch): roster.note(noncesOf: batch.keyEpoch, from: peer)
    default: break
    }
  }

  /// A peer has not heard this node's status yet.
  mutating func repeatStatus() { told = nil }

  /// SHARE-6: tells the others of any change at once, and repeats it periodically.
  mutating func announce(isVoting: Bool, at now: Instant, into actions: inout [Action]) {
    let status: ShareStatus = ShareStatus(held: sharings.filter(\.isHeld).map(\.group.hash), isVoting: isVoting)
    if let told, told.status == status, now - told.at < PeerRoster.statusInterval { return }
    told = (status, now)
    actions.append(.broadcast(.status(status)))
  }

  // MARK: Requesting

  /// SHARE-4: gives up an attempt that cannot finish, and begins one if a share is missing and enough holders are there.
  mutating func request(seeds: SeedSource?, at now: Instant, into actions: inout [Action]) {
    expireAttempt(at: now)
    let lacksShare: Bool = active?.isHeld == false || next?.isHeld == false
    guard lacksShare, attempt == nil, now >= nextAttemptAt, let own, let seeds else { return }
    let repairable: [RepairGroup] = sharings.filter { !$0.isHeld }.map(\.group).filter {
      helpers(for: $0, at: now).count >= Int($0.keys.threshold)
    }
    guard !repairable.isEmpty else { return }
    // In turns, so that a liar in one sharing does not block the other.
    let group: RepairGroup = repairable[attemptsBegun % repairable.count]
    guard let chosen = choice.choose(Int(group.keys.threshold), of: helpers(for: group, at: now)),
      let state = RepairAttempt(group, requester: own, helpers: chosen, seed: seeds.draw())
    else { return }
    attempt = (state, now + min(Self.timeoutMin << min(timeouts / 2, 8), Self.timeoutMax))
    attemptsBegun += 1
    nextAttemptAt = now + Self.attemptInterval
    for helper in chosen { actions.append(.send(.request(state.request), to: ValidatorIndex(helper - 1))) }
  }

  private func helpers(for group: RepairGroup, at now: Instant) -> [Participant] {
    roster.holders(of: group.hash, at: now).map { Participant(truncatingIfNeeded: $0 + 1) }.filter { $0 != own }
  }

  private mutating func expireAttempt(at now: Instant) {
    guard let (state, deadline) = attempt else { return }
    if now >= deadline {
      timeouts += 1
      choice.exclude(state.awaited)
      attempt = nil
      return
    }
    // Withdrawing counts as silence, or a helper could end every attempt and be back for the next.
    let withdrawn: Set<Participant> = Set(state.awaited).subtracting(helpers(for: state.group, at: now))
    guard !withdrawn.isEmpty else { return }
    choice.exclude(withdrawn.sorted())
    attempt = nil
  }

  /// SHARE-3: with the last answer the share is verified and kept, or those who spoiled it are avoided.
  private mutating func take(_ answer: RepairAnswer, from peer: ValidatorIndex, into actions: inout [Action]) {
    attempt?.state.take(answer, from: Participant(peer) + 1)
    guard let state = attempt?.state, state.awaited.isEmpty else { return }
    attempt = nil
    guard let share = state.share() else {
      let (liars, disputes) = state.faults()
      choice.exclude(liars)
      choice.separate(disputes)
      return actions += liars.map { .blame(ValidatorIndex($0 - 1)) }
    }
    keeper.adopt(share, epoch: state.group.keys.epoch, needed: needed)
    if active?.group === state.group { active?.isHeld = true } else { next?.isHeld = true }
    (attemptsBegun, timeouts) = (0, 0)
    actions.append(.restored)
  }

  // MARK: Helping

  /// SHARE-2: queues a request for a sharing of which this node holds a share.
  private mutating func take(_ request: RepairRequest, from peer: ValidatorIndex, at now: Instant) {
    guard let group = heldGroup(request.keys), request.helpers.count == Int(group.keys.threshold) else { return }
    queue.add(request, from: peer, at: now)
  }

  /// SHARE-2: answers what the budget allows, each for the index of its session's peer.
  mutating func answer(at now: Instant, into actions: inout [Action]) {
    while let (peer, request) = queue.next(at: now) {
      guard let own, let group = heldGroup(request.keys), let share = keeper.share(of: group.keys.epoch),
        let answer = group.answer(request, from: Participant(peer) + 1, as: own, share: share)
      else { continue }
      actions.append(.send(.answer(answer), to: peer))
    }
  }

  private func heldGroup(_ hash: Digest) -> RepairGroup? {
    sharings.first { $0.isHeld && $0.group.hash == hash }?.group
  }
}
