// Beginning with a state instead of every block before it: when, and from whom (rules S1 and S3 to S6 of docs/spec/protocol.md).
// Meanwhile the node goes on by blocks as far as it gets them: whichever is there first, counts.

import Consensus
import Gossip
import Ledger
import Primitives
import Sodium
import Threshold
import Wire

extension Replica {
  /// Nil for a node that goes on by blocks.
  public var stateProgress: StateProgress? {
    if let fetch = sync.fetch {
      return StateProgress(height: fetch.checkpoint.height, kept: fetch.kept, total: fetch.total)
    }
    return sync.search.map { StateProgress(needsGroupKey: $0.ofOthers.count > liarsMax) }
  }

  /// A peer has the next block no more.
  mutating func noteMissingBlocks(at peer: ValidatorIndex) {
    if feed.peer == peer { feed.leave() }
    sync.lacking.insert(peer)
    catchUp.answered(by: Int(peer))
  }

  /// S5: goes on with what an earlier start of this node had fetched.
  mutating func resumeFetch(of checkpoint: Checkpoint, in archive: any StateArchive) {
    guard settings.catchUpBy != .blocks, checkpoint.height > committed,
      checkpoint.fault(committee: committee, groupKey: trustedSigner(of: checkpoint), scheme: scheme) == nil
    else { return }
    sync.fetch = StateFetch(
      checkpoint, from: nil, isShared: true, isVoted: checkpoint.votes.epoch == committee.epoch, peers: peerNumbers,
      has: archive.has)
  }

  /// REKEY-3: what this node's last final block says of the group key and the committee.
  private var ownPin: KeyPin? {
    guard let key = groupKey ?? settings.groupKey else { return nil }
    return KeyPin(
      chain: chain, groupKey: key, retiredKeys: system.finalKeys.successions.map(\.succession.oldKey),
      committee: KeyCommittee(committee.keys), height: finalHeight, time: finalBlock.header.timestamp)
  }

  /// S1: the trusted group key, if it signed the checkpoint.
  private func trustedSigner(of checkpoint: Checkpoint) -> PublicKey? {
    guard let own = ownPin else { return nil }
    let key: PublicKey = sync.trust.key(own: own, configured: settings.groupKey)
    return checkpoint.isSigned(by: key, chain: chain) ? key : nil
  }

  /// REKEY-3: once for each question about a checkpoint.
  mutating func take(_ successions: [KeySuccession], from peer: ValidatorIndex, at now: Moment) {
    guard sync.search?.askedForSuccessions.remove(peer) != nil, let own = ownPin else { return }
    sync.trust.follow(successions, from: own, now: now.wall, scheme: scheme)
  }

  private var peerNumbers: Int { committee.n + max(0, settings.observersMax) }

  /// Who is asked for a state: the validators, or where none is connected the neighbours from whom blocks are taken.
  private var givers: [ValidatorIndex] {
    let validators = certifier.connected.indices.filter { certifier.connected[$0] }
    return validators.isEmpty ? overlay.givers : validators.map { ValidatorIndex(truncatingIfNeeded: $0) }
  }

  /// So many of them may lie. Where so few are there that all might, one has to be believed.
  private var liarsMax: Int { min(committee.f, max(1, givers.count) - 1) }

  // MARK: - When

  /// S3, S4: looks whether a state is wanted, and goes on with it; at each tick.
  mutating func syncState(at now: Instant, into effects: inout [Effect]) {
    guard settings.catchUpBy != .blocks, !sync.isOver else { return }
    if let fetch = sync.fetch {
      if fetch.checkpoint.height <= finalHeight {
        (sync.fetch, sync.search) = (nil, nil)
      } else if sync.search == nil, fetch.isSlow(at: now, extensions: sync.extensions) {
        if let source = fetch.source, !fetch.isShared {
          sync.distrusted.insert(source)
        } else {
          sync.extensions += 1
        }
        sync.search = StateSync.Search(since: now)
      }
    }
    if sync.fetch != nil {
      askForChunks(at: now, into: &effects)
    } else if isStateWanted(at: now) {
      sync.search = sync.search ?? StateSync.Search(since: now)
    } else {
      sync.search = nil
    }
    beginWithBest(at: now, into: &effects)
    askForCheckpoints(at: now, into: &effects)
  }

  /// S3: at most f of those who could give the next block have not said that they lack it. So whoever gives blocks may be a
  /// liar who gives them little by little.
  private var areBlocksGone: Bool {
    let givers = givers
    return givers.count { !sync.lacking.contains($0) } <= liarsMax && givers.contains(where: sync.lacking.contains)
  }

  /// S3
  private mutating func isStateWanted(at now: Instant) -> Bool {
    let missing = networkHeight.subtracting(finalHeight) ?? 0
    if missing <= StateSync.goneMin { sync.lacking = [] }
    let areBlocksGone = areBlocksGone
    guard missing > (areBlocksGone ? StateSync.goneMin : StateSync.missingMin) else {
      sync.behindSince = nil
      return false
    }
    sync.behindSince = sync.behindSince ?? (now, finalHeight)
    if areBlocksGone, sync.lacking.isSuperset(of: givers) { return true }
    guard areBlocksGone || settings.catchUpBy == .whicheverIsFaster else { return false }
    return blocksTime(at: now).map { $0 > 2 * StateSync.longestStart } ?? false
  }

  /// How long all the blocks take that this node was behind, at the pace so far; nil where that is not known yet. What is
  /// over counts as well: a pace that falls as the end comes near does not keep a node waiting.
  private func blocksTime(at now: Instant) -> Instant? {
    guard let since = sync.behindSince, now - since.at >= StateSync.trial else { return nil }
    let done = Int64(clamping: max(1, finalHeight.subtracting(since.height) ?? 0))
    let all = Int64(clamping: networkHeight.subtracting(since.height) ?? 0)
    return ((now - since.at) / done).multiplied(by: all) ?? .max
  }

  // MARK: - Which

  private mutating func askForCheckpoints(at now: Instant, into effects: inout [Effect]) {
    guard let search = sync.search, sync.searchedAt.map({ now - $0 >= StateSync.pause }) ?? true else { return }
    sync.searchedAt = now
    let givers = givers
    // Who was in error may be the only one.
    if !givers.isEmpty, sync.distrusted.isSuperset(of: givers) {
      sync.distrusted = []
      sync.extensions += 1
    }
    let asked = givers.filter { search.offered[$0] == nil && !sync.distrusted.contains($0) }
    sync.search?.asked = Set(asked)
    sync.search?.askedForSuccessions = Set(asked)
    for peer in asked { effects.append(.send(to: peer, .getState(.newest))) }
  }

  /// S3: takes note of a checkpoint that proves itself and is of use. What is not better than the best one known is not
  /// looked at.
  private mutating func consider(
    _ bytes: [UInt8]?, from peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    guard sync.search?.asked.remove(peer) != nil, let bytes else { return }
    guard var checkpoint = try? WireReader.decode(Checkpoint.self, from: bytes) else {
      return accuse(peer, of: "a checkpoint that does not decode", at: now, into: &effects)
    }
    let name = checkpoint.manifest.name
    let isShared = (sync.search?.offered.values.count { $0 == name } ?? 0) >= liarsMax
    let isBetter = sync.search?.best.map { best in
      best.isShared == isShared ? checkpoint.height > best.checkpoint.height : isShared
    }
    if isBetter ?? true, checkpoint.height > finalHeight, checkpoint.height + Checkpoint.age > networkHeight {
      let trustedKey = trustedSigner(of: checkpoint)
      if checkpoint.voters(knowing: committee) == nil, trustedKey == nil {
        // No fault of the peer: the group may not have signed it yet, or with a key that this node does not know.
        if ownPin == nil || checkpoint.group != nil { sync.search?.ofOthers.insert(peer) }
        return
      }
      sync.search?.ofOthers.remove(peer)
      if let fault = checkpoint.fault(committee: committee, groupKey: trustedKey, scheme: scheme) {
        return accuse(peer, of: fault, at: now, into: &effects)
      }
      // What this node cannot check it does not keep for others.
      if trustedKey == nil { checkpoint.group = nil }
      sync.search?.best = StateSync.Offer(checkpoint: checkpoint, peer: peer, isShared: isShared)
    }
    sync.search?.offered[peer] = name
    beginWithBest(at: now, into: &effects)
  }

  private mutating func accuse(
    _ peer: ValidatorIndex, of fault: String, at now: Instant, into effects: inout [Effect]
  ) {
    sync.distrusted.insert(peer)
    refuse("offered \(fault)", of: peer, at: now, into: &effects)
  }

  /// S3: what more than f offer alike is honest: not an old state, and not one whose chunks nobody else has. Only where there
  /// is none for a while the highest has to do.
  private mutating func beginWithBest(at now: Instant, into effects: inout [Effect]) {
    guard let search = sync.search, let offer = search.best,
      offer.isShared || now - search.since >= StateSync.longestStart
    else { return }
    let checkpoint = offer.checkpoint
    if sync.fetch?.isOf(checkpoint) == true {
      sync.search = nil
      sync.fetch?.goOn(with: offer.peer, isShared: offer.isShared, at: now)
      return
    }
    // Not as long as the blocks are there the sooner.
    let chunks = Int64(clamping: checkpoint.manifest.subtrees.count)
    if !areBlocksGone, let time = blocksTime(at: now), time < StateSync.longestStart + StateSync.chunkTime * chunks {
      return
    }
    sync.search = nil
    let fetch = StateFetch(
      checkpoint, from: offer.peer, isShared: offer.isShared, isVoted: checkpoint.votes.epoch == committee.epoch,
      peers: peerNumbers)
    effects.append(.keepState(StateQuery(manifest: fetch.name, chunk: Checkpoint.place), checkpoint.wireBytes))
    sync.fetch = fetch
    askForChunks(at: now, into: &effects)
  }

  // MARK: - Chunks

  private mutating func askForChunks(at now: Instant, into effects: inout [Effect]) {
    guard var fetch = sync.fetch, !sync.isOver else { return }
    if fetch.isComplete {
      sync.isOver = true
      return effects.append(.adoptState(fetch.checkpoint))
    }
    for question in fetch.questions(to: givers, at: now) {
      let query = StateQuery(manifest: fetch.name, chunk: question.chunk)
      effects.append(.send(to: question.peer, .getState(query)))
    }
    sync.fetch = fetch
  }

  /// An answer of whoever was asked.
  mutating func take(
    _ bytes: [UInt8]?, for query: StateQuery, from peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    if query == .newest { return consider(bytes, from: peer, at: now, into: &effects) }
    guard var fetch = sync.fetch else { return }
    let outcome = fetch.take(bytes, for: query, from: peer, chain: chain, scheme: scheme, at: now)
    sync.fetch = fetch
    switch outcome {
    case .nothing: break
    case .chunk: effects.append(.keepState(query, bytes ?? []))
    case .lie: refuse("sent a chunk that is not of its manifest", of: peer, at: now, into: &effects)
    case .forgery:
      let source = sync.fetch?.source
      sync.fetch = nil
      if let source { accuse(source, of: "a checkpoint without the votes of its committee", at: now, into: &effects) }
    }
    askForChunks(at: now, into: &effects)
  }

  /// The host has written it.
  mutating func kept(_ part: StateQuery, at now: Instant, into effects: inout [Effect]) {
    guard part.manifest == sync.fetch?.name, part.chunk != Checkpoint.place else { return }
    sync.fetch?.keep()
    askForChunks(at: now, into: &effects)
  }
}
