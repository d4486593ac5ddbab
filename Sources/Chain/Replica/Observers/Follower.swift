// What a node does as an observer: it takes final blocks from one validator at a time (OBS-4) and forwards transactions
// (OBS-5).

import Execution
import Primitives

struct Follower {
  /// How far the node is when it decides what to ask for.
  struct Position {
    /// The highest height known here to be final.
    let ordered: Height
    /// There is memory for more blocks.
    let hasRoom: Bool
    /// The height that honest validators have reached.
    let validatorHeight: Height
    /// The highest height that any validator claims.
    let highestClaim: Height
  }

  /// OBS-11: after a change of committee, validators have this long to connect and to grant their allowances again.
  private static let handoverTime: Instant = 5 * Duration64.second

  private var feed: Feed = Feed()
  private var outbox: Outbox = Outbox()
  private var passed: PassedTransactions = PassedTransactions()
  var routes: ForwardingRoutes = ForwardingRoutes()
  /// OBS-11: the queue was filled under an allowance. Sent at once after losing it, it would end every other session.
  private var isPaced: Bool = false
  /// With what the former committee granted.
  private var handover: (until: Instant, allowance: Int64)?
  /// ANSWER-2: all transactions that are final here and not yet in the ledger. None of them needs forwarding.
  private var uncommitted: Set<Digest> = []

  // MARK: Blocks

  /// The validator that feeds this node.
  var source: ValidatorIndex? { feed.peer }

  /// OBS-4: asks the source for the next blocks, or changes to another of the `connected` validators.
  mutating func follow(from position: Position, connected: [Bool], at now: Instant, into effects: inout [Effect]) {
    let ordered: Height = position.ordered
    if let peer = feed.peer, connected.indices.contains(Int(peer)), connected[Int(peer)] {
      guard position.hasRoom else { return feed.moved(at: now) }
      if !feed.isTurnOver(isNear: position.validatorHeight <= ordered + Feed.near, at: now) {
        if ordered >= feed.askedFrom { return ask(peer, from: ordered + 1, at: now, into: &effects) }
        guard position.highestClaim > ordered, now - feed.movedAt >= Feed.patience else { return }
      }
      effects.append(.stopBlocks(from: peer))
    } else if feed.movedAt != 0, now - feed.movedAt < Feed.pause {
      return
    }
    guard let peer = feed.change(among: connected, at: now) else { return }
    ask(peer, from: ordered + 1, at: now, into: &effects)
  }

  private mutating func ask(
    _ peer: ValidatorIndex, from height: Height, at now: Instant, into effects: inout [Effect]
  ) {
    feed.asked(from: height)
    feed.moved(at: now)
    effects.append(.send(to: peer, .getBlocks(from: height)))
  }

  /// Stops following `peer` if it is the source.
  mutating func leave(_ peer: ValidatorIndex) { if feed.peer == peer { feed.leave() } }

  /// OVERLAY-9: neighbours supply the blocks, so the source may stop sending.
  mutating func releaseSource(into effects: inout [Effect]) {
    guard let peer = feed.peer else { return }
    effects.append(.stopBlocks(from: peer))
    feed.leave()
  }

  /// The validators have new indices.
  mutating func changeCommittee(at now: Instant) {
    handover = (now + Self.handoverTime, allowance)
    (feed, routes) = (Feed(), ForwardingRoutes())
  }

  mutating func tick(at now: Instant) { if let until = handover?.until, now >= until { handover = nil } }

  // MARK: Transactions

  /// OBS-11: the committee has just changed, so transactions wait for its sessions and allowances.
  var isHandingOver: Bool { handover != nil }
  /// Transactions a second that this node takes from its clients; zero for an observer that is nobody's gateway.
  var allowance: Int64 { max(routes.grantedPerSecond, handover?.allowance ?? 0) }
  var hasQueuedTransactions: Bool { !outbox.isEmpty }
  /// OBS-11: a transaction is due, and waits for an allowance.
  var isThrottled: Bool { outbox.isThrottled }

  /// Queues a client's transaction until it is final or given up; false if the queue is full. A probe that is left over from
  /// this node's time as a validator is refused too, since a validator would take it for a forgery (DSR-1).
  mutating func enqueue(_ hash: Digest, _ transaction: [UInt8], isOver: (Digest) -> Bool) -> Bool {
    // OBS-11: no more wait than the allowance lets through in a second.
    let granted = allowance
    isPaced = granted > 0 || isPaced && !outbox.isEmpty
    guard !isPaced || outbox.unsentCount < max(granted, ForwardingRoutes.ungrantedPerSecond) else { return false }
    return !ProbeMarker.isOne(transaction, under: .newest) && outbox.add(hash, transaction, isOver: isOver)
  }

  /// Sends the queued transactions that are due, and returns those that are given up. A gateway sends new ones to one validator
  /// as far as its allowance goes, so that they share a write, a verification and a lane's batch.
  mutating func sendDue(
    to peers: [ValidatorIndex], at now: Instant, isOver: (Digest) -> Bool, isFutile: (Outbox.Entry) -> Bool,
    into effects: inout [Effect]
  ) -> [Digest] {
    // Pacing holds back what has no recipient, instead of using up its attempts.
    let isPaced = peers.isEmpty ? isHandingOver : isPaced
    var current: ValidatorIndex?
    return outbox.sendDue(at: now, isOver: isOver, isFutile: isFutile) { entry in
      if isPaced {
        current = routes.reserve(
          bytes: entry.bytes.count, among: peers, current: entry.attempts == 0 ? current : nil,
          except: entry.isOverdue(at: now) ? nil : entry.recipient,
          at: now)
        guard current != nil else { return false }
      } else {
        current = routes.next(among: peers)
      }
      if let current { effects.append(.send(to: current, .transaction(entry.bytes))) }
      entry.recipient = current
      return true
    }
  }

  /// A session with a validator has begun. It grants its allowance anew, and can take the transactions that found no recipient.
  mutating func connected(_ validator: ValidatorIndex, at now: Instant) {
    routes.forget(validator)
    outbox.repeatSent(to: nil, at: now)
  }

  /// The session with a validator or a neighbour has ended, so its allowance is gone and its transactions go to another.
  mutating func disconnected(_ peer: ValidatorIndex, at now: Instant) {
    routes.forget(peer)
    outbox.repeatSent(to: peer, at: now)
  }

  /// Empties the queue of a node that has become a validator, and returns what is not over.
  mutating func takeQueued(isOver: (Digest) -> Bool) -> [[UInt8]] { outbox.takeAll(isOver: isOver) }

  /// Whether to relay another observer's transaction. False if it was just relayed, or too many were.
  mutating func admitRelay(of transaction: Digest, at now: Instant) -> Bool { passed.add(transaction, at: now) }

  /// Sends a transaction to one of `peers`, a different one each time.
  mutating func send(_ transaction: [UInt8], toOneOf peers: [ValidatorIndex], into effects: inout [Effect]) {
    if let peer = routes.next(among: peers) { effects.append(.send(to: peer, .transaction(transaction))) }
  }

  func isUncommitted(_ transaction: Digest) -> Bool { uncommitted.contains(transaction) }

  mutating func noteFinal(_ transaction: Digest) { uncommitted.insert(transaction) }

  mutating func noteCommitted(_ transaction: Digest) { uncommitted.remove(transaction) }
}

extension Effect {
  /// Whoever sends blocks goes on only while it is asked; and takes a silent reader for a slow one.
  static func stopBlocks(from peer: ValidatorIndex) -> Effect { .send(to: peer, .getBlocks(from: ordinalLimit - 1)) }
}
