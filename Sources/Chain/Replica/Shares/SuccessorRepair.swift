// Repairs the shares that were made for the next validator set, before that set takes over (SHARE-9 of
// docs/spec/cryptography/threshold.md).

import Gossip
import Primitives
import Threshold

/// Runs a second `ShareRepair` among the successors, and translates between their numbers and those of this node's peers.
///
/// A successor's number is its index in the new set. One that stays is also a peer with its index in the present committee. A
/// newcomer is an observer so far, and is known by the key that authenticated its session.
struct SuccessorRepair {
  private let chain: Digest
  private let identity: PublicKey
  private let keeper: ShareKeeper
  private let heartbeat: Instant
  /// The identity keys of the present committee.
  private var members: [PublicKey] = []
  /// The observers that are connected, with the keys of their sessions.
  private var observers: [(peer: ValidatorIndex, key: NodeKey)] = []
  /// Empty while there is nothing to repair. Only a newcomer has a `sessionKey`.
  private var successors: [(key: PublicKey, sessionKey: NodeKey?)] = []
  /// Nil unless this node is a successor, and the new shares are known.
  private var repair: ShareRepair?

  init(chain: Digest, identity: PublicKey, keeper: ShareKeeper, heartbeat: Instant) {
    self.chain = chain
    self.identity = identity
    self.keeper = keeper
    self.heartbeat = heartbeat
  }

  /// A committee begins, in which all peers are numbered anew.
  mutating func begin(in members: [PublicKey]) {
    self = SuccessorRepair(chain: chain, identity: identity, keeper: keeper, heartbeat: heartbeat)
    self.members = members
  }

  mutating func recognise(_ observer: ValidatorIndex, as key: NodeKey) {
    observers.removeAll { $0.peer == observer || $0.key == key }
    observers.append((observer, key))
  }

  mutating func disconnected(_ observer: ValidatorIndex) { observers.removeAll { $0.peer == observer } }

  /// After each final block: the sharing that was made for the set `keys`, if there is one. The shares with the numbers in
  /// `needed` must outlast a repair.
  mutating func follow(_ sharing: GroupKeys?, of keys: [PublicKey], keeping needed: [Epoch]) {
    guard let sharing, let own = keys.firstIndex(of: identity), !Mutant.has(.successorsUnrepaired) else {
      (repair, successors) = (nil, [])
      return
    }
    if successors.map(\.key) != keys {
      successors = keys.map { ($0, members.contains($0) ? nil : NodeKey(ofIdentity: $0)) }
      repair = ShareRepair(
        chain: chain, index: ValidatorIndex(truncatingIfNeeded: own), validators: keys.count, keeper: keeper,
        heartbeat: heartbeat)
    }
    repair?.follow(active: nil, next: sharing, keeping: needed)
  }

  /// Announces this node's share, helps others and asks for help, as far as that is due. The actions name peers.
  mutating func attend(seeds: SeedSource?, at now: Instant) -> [ShareRepair.Action] {
    var actions: [ShareRepair.Action] = []
    repair?.announce(isVoting: false, at: now, into: &actions)
    repair?.answer(at: now, into: &actions)
    repair?.request(seeds: seeds, at: now, into: &actions)
    return actions.flatMap(addressed)
  }

  /// Ignores a message whose sender is no successor. The actions name peers.
  mutating func take(_ message: RepairMessage, from sender: ValidatorIndex, at now: Instant) -> [ShareRepair.Action] {
    guard let successor = successors.indices.first(where: { peer(of: $0) == sender }) else { return [] }
    var actions: [ShareRepair.Action] = []
    repair?.take(message, from: ValidatorIndex(truncatingIfNeeded: successor), at: now, into: &actions)
    return actions.flatMap(addressed)
  }

  /// Nil for this node itself, and for a newcomer with which it has no session.
  private func peer(of successor: Int) -> ValidatorIndex? {
    let (key, sessionKey) = successors[successor]
    guard key != identity else { return nil }
    guard let sessionKey else { return members.firstIndex(of: key).map { ValidatorIndex(truncatingIfNeeded: $0) } }
    return observers.first { $0.key == sessionKey }?.peer
  }

  private func addressed(_ action: ShareRepair.Action) -> [ShareRepair.Action] {
    switch action {
    case .send(let message, let successor): peer(of: Int(successor)).map { [.send(message, to: $0)] } ?? []
    case .broadcast(let message): successors.indices.compactMap(peer).map { .send(message, to: $0) }
    case .blame(let successor): peer(of: Int(successor)).map { [.blame($0)] } ?? []
    case .restored: [.restored]
    }
  }
}
