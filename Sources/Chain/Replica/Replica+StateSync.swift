// Connects `StateSynchronizer` to the replica's state and effects.

import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Sodium
public import StateSync
import Threshold

extension Replica {
  /// Nil for a node that goes on by blocks.
  public var stateProgress: StateProgress? { sync.progress(givers: givers) }

  /// A peer has the next block no more.
  mutating func noteMissingBlocks(at peer: ValidatorIndex) {
    follower.leave(peer)
    sync.noteMissingBlocks(at: peer)
    catchUp.answered(by: Int(peer))
  }

  mutating func resumeFetch(of checkpoint: Checkpoint, in archive: any StateArchive) {
    if let trusted = syncTrust { sync.resume(checkpoint, in: archive, committed: committed, trusting: trusted) }
  }

  mutating func take(_ successions: [KeySuccession], from peer: ValidatorIndex, at now: Moment) {
    sync.take(successions, from: peer, pin: syncTrust?.pin, now: now.wall)
  }

  /// At each tick.
  mutating func syncState(at now: Instant, into effects: inout [Effect]) {
    guard sync.isActive, confirmation.isConfirmed || confirmation.awaited != nil else { return }
    var due: [SyncEffect] = []
    sync.tick(syncContext, at: now, into: &due)
    perform(&due, at: now, into: &effects)
  }

  /// An answer of whoever was asked.
  mutating func take(
    _ bytes: [UInt8]?, for query: StateQuery, from peer: ValidatorIndex, at moment: Moment, into effects: inout [Effect]
  ) {
    guard confirmation.isConfirmed || confirmation.awaited != nil else { return }
    let now: Instant = moment.monotonic
    var due: [SyncEffect] = []
    if query == .newest {
      guard let trusted = syncTrust else { return }
      sync.consider(bytes, from: peer, syncContext, trusting: trusted, at: now, into: &due)
    } else if SuccessionPage.key(of: query) != nil {
      sync.takePage(bytes, from: peer, pin: syncTrust?.pin, into: &due)
    } else {
      sync.take(bytes, for: query, from: peer, at: now, into: &due)
      perform(&due, at: now, into: &effects)
      sync.askForChunks(of: givers, at: now, into: &due)
    }
    perform(&due, at: now, into: &effects)
  }

  mutating func kept(_ part: StateQuery, at now: Instant, into effects: inout [Effect]) {
    var due: [SyncEffect] = []
    sync.kept(part, givers: givers, at: now, into: &due)
    if syncsFromLaterPeers { for peer in laterPeers.givers { laterPeers.noteUseful(peer, at: now) } }
    perform(&due, at: now, into: &effects)
  }

  /// Performs and empties `due`.
  private mutating func perform(_ due: inout [SyncEffect], at now: Instant, into effects: inout [Effect]) {
    for effect in due {
      switch effect {
      case .ask(let peer, let query): effects.append(.send(to: peer, .getState(query)))
      case .keep(let part, let bytes): effects.append(.keepState(part, bytes))
      case .adopt(let checkpoint): effects.append(.adoptState(checkpoint))
      case .refuse(let peer, let fault): refuse(fault, of: peer, at: now, into: &effects)
      }
    }
    due.removeAll()
  }

  private var syncContext: SyncContext {
    let height: Height = syncsFromLaterPeers ? max(networkHeight, laterPeers.claimedHeight) : networkHeight
    return SyncContext(
      finalHeight: finalHeight, networkHeight: height, givers: givers, lacksState: confirmation.lacksState,
      groupKey: confirmation.isConfirmed ? groupKey : confirmation.awaited?.groupKeys.last)
  }

  /// RECONF-6: anybody can claim to be a later validator, so such peers have no say while others can supply a state.
  private var syncsFromLaterPeers: Bool {
    laterPeers.hasSources && validatorHeight <= finalHeight + Feed.near && observerService.overlay.givers.isEmpty
  }

  /// Who is asked for a state: the validators, or where none is connected the neighbours from whom blocks are taken.
  private var givers: [ValidatorIndex] {
    if syncsFromLaterPeers { return laterPeers.givers }
    let validators: [ValidatorIndex] = peers.connectedValidators
    return validators.isEmpty ? observerService.overlay.givers : validators
  }
}

extension StateSynchronizer {
  init(chain: Digest, committee: Committee, scheme: SignatureScheme, settings: ReplicaSettings) {
    self.init(
      chain: chain, committee: committee, scheme: scheme, catchUpBy: settings.catchUpBy,
      observersMax: settings.observersMax)
  }
}
