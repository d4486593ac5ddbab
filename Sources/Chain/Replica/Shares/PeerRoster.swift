// SHARE-6: what this node knows of each other validator's share and votes, from the current session with it.

import Primitives

struct PeerRoster {
  /// A validator repeats its status this often; one that is not repeated expires.
  static let statusInterval: Instant = Duration64.second
  private static let statusLifetime: Instant = 3 * statusInterval
  /// A vote further behind than this comes from a node that is catching up.
  private static let viewLagMax: View = 64

  private struct Peer {
    var status: (value: ShareStatus, at: Instant)?
    var votedAt: Instant?
    /// The last two key epochs for which it announced nonces, which only a holder does.
    var nonceEpochs: [Epoch] = []
    /// It was signing in this session when the next sharing was made, so it has not restarted from an older disk since.
    var sawNextSharing: Bool = false
  }

  private var peers: [Peer]
  /// Outlasts sessions, because a restart does not bring a journal back.
  private var amnesiacs: Set<ValidatorIndex> = []
  private let voteLifetime: Instant

  /// - Parameter heartbeat: the interval between the blocks of an idle network.
  init(validators: Int, heartbeat: Instant) {
    peers = Array(repeating: Peer(), count: validators)
    voteLifetime = max(Self.statusLifetime, heartbeat.multiplied(by: 3) ?? .max)
  }

  /// A session began or ended: the peer may have restarted with another disk.
  mutating func reset(_ peer: ValidatorIndex) { update(peer) { $0 = Peer() } }

  mutating func note(_ status: ShareStatus, from peer: ValidatorIndex, at now: Instant) {
    update(peer) { $0.status = (status, now) }
  }

  mutating func note(voteIn view: View, from peer: ValidatorIndex, ownView: View, at now: Instant) {
    if view.saturatingAdding(Self.viewLagMax) >= ownView { update(peer) { $0.votedAt = now } }
  }

  mutating func note(noncesOf epoch: Epoch, from peer: ValidatorIndex) {
    update(peer) { known in
      if !known.nonceEpochs.contains(epoch) { known.nonceEpochs = known.nonceEpochs.suffix(1) + [epoch] }
    }
  }

  mutating func note(isAmnesiac: Bool, from peer: ValidatorIndex) {
    if isAmnesiac { amnesiacs.insert(peer) } else { amnesiacs.remove(peer) }
  }

  func isAmnesiac(_ peer: Int) -> Bool { amnesiacs.contains(ValidatorIndex(truncatingIfNeeded: peer)) }

  mutating func noteNewSharing() {
    for peer in peers.indices { peers[peer].sawNextSharing = !peers[peer].nonceEpochs.isEmpty }
  }

  func sawNextSharing(_ peer: Int) -> Bool { peers[peer].sawNextSharing }

  /// It voted recently and does not report that it has stopped.
  func isVoting(_ peer: Int, at now: Instant) -> Bool {
    guard let votedAt = peers[peer].votedAt, now - votedAt <= voteLifetime else { return false }
    return peers[peer].status?.value.isVoting ?? true
  }

  /// Whether the peer reports a share of this sharing; `unknown` without a current status.
  func share(of peer: Int, in keys: Digest, at now: Instant) -> ShareState {
    guard let (status, at) = peers[peer].status, now - at <= Self.statusLifetime else { return .unknown }
    return status.held.contains(keys) ? .held : .missing
  }

  /// The evidence for a peer that sends no status, as one of version 1: it votes and announces nonces of this epoch.
  func signsWithoutStatus(_ peer: Int, in epoch: Epoch, at now: Instant) -> Bool {
    peers[peer].status == nil && peers[peer].nonceEpochs.contains(epoch) && isVoting(peer, at: now)
  }

  /// Peers that can help to repair a share of this sharing.
  func holders(of keys: Digest, at now: Instant) -> [Int] {
    peers.indices.filter { share(of: $0, in: keys, at: now) == .held }
  }

  private mutating func update(_ peer: ValidatorIndex, _ change: (inout Peer) -> Void) {
    if peers.indices.contains(Int(peer)) { change(&peers[Int(peer)]) }
  }
}
