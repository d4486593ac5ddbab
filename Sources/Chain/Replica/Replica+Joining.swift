// Connects `LaterPeers` to the replica's state and effects (RECONF-6).

import Consensus
import Execution
import Gossip
import Primitives
import StateSync

extension Replica {
  /// Whether this node is catching up from peers that its own committee does not name.
  public var followsLaterPeers: Bool { laterPeers.hasSources }

  /// Takes a message of a peer outside this node's committee, if it is one of a later committee or of a source. Returns false
  /// for one that is to be treated as an observer's.
  mutating func hearAsLaterPeer(
    _ bytes: [UInt8], from peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) -> Bool {
    if claimsToBeLater(bytes, from: peer) { laterPeers.noteClaim(of: peer) }
    guard laterPeers.hasClaimed(peer), let kind = bytes.first else { return false }
    if laterPeers.admit(peer, at: now.monotonic) {
      // It does not ask to be a neighbour, for which the overlay would hang up on it.
      observerService.stepOverlay(.disconnected(peer), at: now.monotonic, into: &effects)
      effects.append(.liftLimits(peer))
    }
    guard laterPeers.isSource(peer) else {
      // RECONF-3: it may be a validator by now, so what validators say is not held against it.
      guard PeerMessage.isOfCommittee(kind) else { return false }
      counters.observerMessagesRefused &+= 1
      return true
    }
    if PeerMessage.isOfSource(kind) { hearSource(bytes, from: peer, at: now, into: &effects) }
    return true
  }

  private func claimsToBeLater(_ bytes: [UInt8], from peer: ValidatorIndex) -> Bool {
    if let epoch = PeerMessage.boundEpoch(of: bytes) { return epoch > committee.epoch }
    // A validator that missed its own removal is sent no such message, and has no overlay in which to follow a named node.
    guard role.isValidator, laterPeers.isNamed(peer), let tip = PeerMessage.claimedTip(of: bytes) else { return false }
    return tip > finalHeight + Feed.near
  }

  private mutating func hearSource(
    _ bytes: [UInt8], from peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) {
    guard let message = try? PeerMessage(bytes, newestVersion: settings.newestVersion) else {
      counters.malformedMessages &+= 1
      return dismissSource(peer, "sends malformed messages", into: &effects)
    }
    switch message {
    case .tip(let height): laterPeers.note(tip: height, of: peer)
    case .blocks(let blocks) where blocks.isEmpty: noteMissingBlocks(at: peer)
    case .blocks(let blocks): take(blocks, fromSource: peer, at: now, into: &effects)
    case .ancestorBlocks(let blocks, let proof):
      take(blocks.ending(with: proof), fromSource: peer, at: now, into: &effects)
    case .successions(let successions): take(successions, from: peer, at: now)
    case .state(let query, let bytes): take(bytes, for: query, from: peer, at: now, into: &effects)
    case .splitCheckpoint(let bytes): take(bytes, for: .newest, from: peer, at: now, into: &effects)
    default: break
    }
  }

  private mutating func take(
    _ blocks: [FinalBlock], fromSource peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) {
    // A source may send more than it was asked for. Only the next blocks are taken, which bounds the memory for them.
    guard let first = blocks.first, first.proposal.header.height <= takenHeight + 1 else { return }
    let before: Height = orderedHeight
    takeOwn(blocks, from: peer, at: now, into: &effects)
    if orderedHeight > before { laterPeers.noteUseful(peer, at: now.monotonic) }
  }

  /// At each tick.
  mutating func attendToLaterPeers(at now: Instant, into effects: inout [Effect]) {
    for peer in laterPeers.tick(height: finalHeight, at: now) {
      dismissSource(peer, "is no longer needed to catch up", into: &effects)
    }
    guard role.isValidator else { return }
    // The host knows the address of a named node.
    let unknown: NodeAddress = NodeAddress(high: 0, low: 0, port: 0)
    for key in laterPeers.keysToDial(at: now) { effects.append(.dial(Contact(key: key, address: unknown))) }
  }

  mutating func askLaterPeers(at now: Instant, into effects: inout [Effect]) {
    guard journal.wanted == nil, followsLaterPeers,
      let peer = laterPeers.peerToAsk(above: takenHeight, isExecuting: orderedHeight > takenHeight, at: now)
    else { return }
    effects.append(.send(to: peer, .getBlocks(from: takenHeight + 1)))
  }

  /// Ends the session, and with it the limits that were lifted. The peer may connect again.
  mutating func dismissSource(_ peer: ValidatorIndex, _ reason: String, into effects: inout [Effect]) {
    laterPeers.disconnected(peer)
    observerService.dismiss(peer, reason, into: &effects)
  }
}
