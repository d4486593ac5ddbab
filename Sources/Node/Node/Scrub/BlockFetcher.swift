// Carries a `BlockPoll` over the peer connections, past the replica.

import Consensus
import Dispatch
import Execution
import NIOCore
import Primitives
import Replica
import StateSync
import Synchronization
import Wire

/// `fetch` blocks, and belongs to the scrub's thread, which also decodes the answers.
final class BlockFetcher: Sendable {
  enum Outcome {
    case agreed([BlockCopy])
    /// Too few validators have the block.
    case lacking
    /// This node is the only validator.
    case alone
    /// Too few validators are connected to tell.
    case cutOff
  }

  private struct Inbox {
    /// How the answers to the open poll begin; nil without one.
    var prefix: [UInt8]?
    var awaited: Set<ValidatorIndex> = []
    var answers: [ValidatorIndex: [UInt8]] = [:]
    var isStopped: Bool = false
  }

  private static let patience: Instant = 10 * Duration64.second
  /// Each further piece adds this, so a faulty validator can prolong a poll only as far as a copy's size is bounded.
  private static let pieceTime: Instant = 2 * Duration64.second
  /// The kind of the message and the manifest.
  private static let prefixBytes: Int = 33
  private static let kind: UInt8? = PeerMessage.state(.newest, nil).wireBytes.first

  private let inbox: Mutex<Inbox> = Mutex(Inbox())
  private let arrived: DispatchSemaphore = DispatchSemaphore(value: 0)

  /// Whether the message answers the open poll. The replica ignores answers that come later.
  func take(_ message: [UInt8], from peer: ValidatorIndex) -> Bool {
    guard message.first == Self.kind else { return false }
    return inbox.withLock { inbox in
      guard let prefix = inbox.prefix, message.starts(with: prefix), inbox.awaited.remove(peer) != nil else {
        return false
      }
      inbox.answers[peer] = message
      arrived.signal()
      return true
    }
  }

  func stop() {
    inbox.withLock { $0.isStopped = true }
    arrived.signal()
  }

  func fetch(_ height: Height, through host: ReplicaHost) throws -> Outcome {
    let before = try host.loop.submit { Validators(host) }.wait()
    guard !before.isAlone else { return .alone }
    var poll = BlockPoll(height: height, validators: before.connected, faults: before.faults)
    let prefix = Array(PeerMessage.state(poll.firstQuery, nil).wireBytes.prefix(Self.prefixBytes))
    inbox.withLock { $0.prefix = prefix }
    defer { inbox.withLock { $0 = Inbox(isStopped: $0.isStopped) } }
    for validator in before.connected where !poll.isOver { ask(validator, poll.firstQuery, host) }
    var deadline = DispatchTime.now() + .nanoseconds(Int(Self.patience))
    while !poll.isOver, !inbox.withLock({ $0.isStopped }), arrived.wait(timeout: deadline) == .success {
      guard let (validator, bytes) = inbox.withLock({ $0.answers.popFirst() }),
        case .state(let query, let piece)? = try? WireReader.decode(PeerMessage.self, from: bytes),
        let next = poll.take(piece, for: query, from: validator)
      else { continue }
      ask(validator, next, host)
      deadline = deadline + .nanoseconds(Int(Self.pieceTime))
    }
    // Under the numbers of two committees, one validator could have answered twice.
    guard try host.loop.submit({ host.numbering }).wait() == before.numbering else { return .cutOff }
    return poll.agreed.map { .agreed($0) } ?? (before.isInQuorum ? .lacking : .cutOff)
  }

  private func ask(_ validator: ValidatorIndex, _ query: StateQuery, _ host: ReplicaHost) {
    inbox.withLock { _ = $0.awaited.insert(validator) }
    host.loop.execute { host.ask(validator, for: query) }
  }
}

private struct Validators: Sendable {
  let numbering: Epoch
  let connected: [ValidatorIndex]
  let faults: Int
  let isAlone: Bool
  let isInQuorum: Bool

  /// On the host's loop.
  init(_ host: ReplicaHost) {
    let (committee, own) = host.withReplica { ($0.committee, $0.index) }
    let others = (0..<committee.n).map { ValidatorIndex(truncatingIfNeeded: $0) }.filter { $0 != own }
    numbering = host.numbering
    connected = others.filter { host.isStarted && host.isConnected(Int($0)) }
    faults = committee.f
    isAlone = others.isEmpty
    isInQuorum = host.withReplica { host.isInQuorum($0) }
  }
}
