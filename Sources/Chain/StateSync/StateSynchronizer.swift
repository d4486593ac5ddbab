// Decides when a lagging node fetches a state instead of executing blocks, which one, and from whom (rules CKPT-1 and
// CKPT-3 to CKPT-6 of docs/spec/protocol/consensus.md). The node keeps executing blocks meanwhile, and whichever finishes first
// counts.

public import Consensus
public import Execution
public import Ledger
public import Primitives
public import Sodium
public import Threshold
import Wire

/// The state sync of one node in one committee. Peers are numbered by that committee, so each new one gets a new synchronizer.
public struct StateSynchronizer {
  /// Whoever has not offered a checkpoint is asked for one this often.
  private static let pause: Instant = Duration64.second
  /// CKPT-3: whoever executes blocks is watched for so long before it is told that a state is the sooner.
  private static let trial: Instant = 5 * Duration64.second
  /// Fewer missing blocks are executed where somebody has them, and whoever is not even so far behind is not told by a liar
  /// that they are gone.
  private static let missingMin: Height = 1024
  private static let goneMin: Height = 16
  /// Rough times of a state: to have one cut and begin with it, and for each chunk.
  private static let longestStart: Instant = 20 * Duration64.second
  private static let chunkTime: Instant = 10 * Duration64.millisecond

  /// Looking for a checkpoint.
  private struct Search {
    var since: Instant
    /// Who has not answered the last question.
    var asked: Set<ValidatorIndex> = []
    /// Who may still send successions with its answer to the last question.
    var askedForSuccessions: Set<ValidatorIndex> = []
    /// Whose last page of successions was full, so that its checkpoint may be under a key that is still to come.
    var withMoreSuccessions: Set<ValidatorIndex> = []
    /// The name of the manifest that each one has offered.
    var offered: [ValidatorIndex: Digest] = [:]
    /// Who has offered one for which nothing that this node trusts vouches.
    var ofOthers: Set<ValidatorIndex> = []
    var best: Offer?
  }

  /// A checkpoint that proves itself.
  private struct Offer {
    var checkpoint: Checkpoint
    var peer: ValidatorIndex
    /// More than f offer the same, so an honest one does.
    var isShared: Bool
    var trusted: TrustPoint
  }

  private let chain: Digest
  private let committee: Committee
  private let scheme: SignatureScheme
  private let catchUpBy: CatchUpBy
  /// Every peer's number is below this.
  private let peerNumbers: Int

  /// Who has said that it has the next block no more, and given none since.
  private var lacking: Set<ValidatorIndex> = []
  /// Since when this node is far behind, and where it was then.
  private var behindSince: (at: Instant, height: Height)?
  private var search: Search?
  private var searchedAt: Instant?
  /// Whose checkpoints were false or led nowhere.
  private var distrusted: Set<ValidatorIndex> = []
  /// The name of the last manifest of each peer whose voters turned out to be strangers.
  private var unvouched: [ValidatorIndex: Digest] = [:]
  private var fetch: StateFetch?
  /// Nil until a peer has sent successions.
  private var trust: SyncTrust?
  /// Who may still send a page of certified successions. A late one counts too, since it can retire the key of a fetch.
  private var askedForPage: Set<ValidatorIndex> = []
  /// How often the time for a state was too short though nobody alone is to blame: it is doubled each time.
  private var extensions: Int = 0
  /// CKPT-5: the host has everything, and will start this node again from it.
  private var isOver: Bool = false

  public init(
    chain: Digest, committee: Committee, scheme: SignatureScheme, catchUpBy: CatchUpBy, observersMax: Int
  ) {
    self.chain = chain
    self.committee = committee
    self.scheme = scheme
    self.catchUpBy = catchUpBy
    peerNumbers = committee.n + max(0, observersMax)
  }

  /// False if `tick` would do nothing.
  public var isActive: Bool { catchUpBy != .blocks && !isOver }

  /// Nil while the node catches up by blocks.
  public func progress(givers: @autoclosure () -> [ValidatorIndex]) -> StateProgress? {
    if let fetch { return StateProgress(height: fetch.checkpoint.height, kept: fetch.kept, total: fetch.total) }
    guard let search else { return nil }
    if trust?.isForked == true { return StateProgress(needsInvitation: true, hasSeenForgedSuccession: true) }
    return StateProgress(needsInvitation: search.ofOthers.count > liarsMax(among: givers()))
  }

  /// A peer answered that it no longer has the next block.
  public mutating func noteMissingBlocks(at peer: ValidatorIndex) { lacking.insert(peer) }

  /// A peer delivered blocks with a valid proof.
  public mutating func noteBlocks(from peer: ValidatorIndex) { lacking.remove(peer) }

  /// Its number is somebody else's from now on.
  public mutating func forget(_ neighbour: ValidatorIndex) {
    lacking.remove(neighbour)
    distrusted.remove(neighbour)
    search?.asked.remove(neighbour)
    search?.offered[neighbour] = nil
    search?.ofOthers.remove(neighbour)
    unvouched[neighbour] = nil
    askedForPage.remove(neighbour)
    trust?.forget(neighbour)
    fetch?.forget(neighbour)
  }

  /// CKPT-5: goes on with what an earlier start of this node had fetched.
  public mutating func resume(
    _ checkpoint: Checkpoint, in archive: any StateArchive, committed: Height, trusting trusted: TrustPoint
  ) {
    // The node may trust something else than when it began, so everything is checked again.
    guard catchUpBy != .blocks, checkpoint.height > committed, !Self.isSuperseded(checkpoint, by: trusted),
      checkpoint.fault(committee: trusted.committee, groupKey: signer(of: checkpoint, trusted), scheme: scheme) == nil
    else { return }
    let resumed = StateFetch(
      checkpoint, from: nil, isShared: true, trusting: trusted, peers: peerNumbers, has: archive.has)
    if archive.has(checkpoint.committeeChunk) {
      guard let chunk = try? archive.read(checkpoint.committeeChunk),
        resumed.objection(toVotersIn: chunk, scheme: scheme) == nil
      else { return }
    }
    fetch = resumed
  }

  // MARK: - Trust

  /// REKEY-3: once for each question about a checkpoint. `pin` is that of the node's trust point.
  public mutating func take(_ successions: [KeySuccession], from peer: ValidatorIndex, pin: KeyPin?, now: Timestamp) {
    guard search?.askedForSuccessions.remove(peer) != nil, let pin else { return }
    var followed = trust(from: pin.groupKey) ?? SyncTrust(pin)
    let former = followed
    followed.follow(successions, now: now, scheme: scheme)
    moveTrust(from: former, to: followed)
  }

  /// REKEY-8: a peer's answer to a `SuccessionPage.query`. `pin` is that of the node's trust point.
  public mutating func takePage(
    _ bytes: [UInt8]?, from peer: ValidatorIndex, pin: KeyPin?, into effects: inout [SyncEffect]
  ) {
    guard askedForPage.remove(peer) != nil else { return }
    search?.withMoreSuccessions.remove(peer)
    guard let bytes, let pin else { return }
    guard let page = try? WireReader.decode(SuccessionPage.self, from: bytes) else {
      return accuse(peer, of: "successions that do not decode", into: &effects)
    }
    var followed = trust(from: pin.groupKey) ?? SyncTrust(pin)
    let former = followed
    if !followed.follow(page, from: peer) { accuse(peer, of: "a succession with an invalid signature", into: &effects) }
    moveTrust(from: former, to: followed)
    if page.successions.count == SuccessionPage.countMax, followed.start(for: peer) != former.start(for: peer) {
      search?.withMoreSuccessions.insert(peer)
    }
  }

  /// Drops what has been offered so far if a key or a committee that may have vouched for it is retired now. The committee can
  /// retire alone, when identity keys had already led to the key that is then certified.
  private mutating func moveTrust(from former: SyncTrust, to followed: SyncTrust) {
    trust = followed
    guard followed.key != former.key || followed.retiredCommittee != former.retiredCommittee else { return }
    fetch = nil
    search?.best = nil
    search?.offered = [:]
    search?.ofOthers = []
  }

  /// What has been followed from this key of a trust point. A confirmed node's own point moves as it executes blocks.
  private func trust(from key: PublicKey?) -> SyncTrust? { trust?.origin == key ? trust : nil }

  /// CKPT-1: the trusted group key, if it signed the checkpoint.
  private func signer(of checkpoint: Checkpoint, _ trusted: TrustPoint) -> PublicKey? {
    let own = trusted.groupKeys.last
    let key = if let followed = trust(from: own) { followed.key } else { own }
    return checkpoint.isSigned(by: key, chain: chain) ? key : nil
  }

  /// CKPT-1: whether the trusted committee has voted for it, and is not known to have handed over (REKEY-8).
  private func isOfTrustedCommittee(_ checkpoint: Checkpoint, _ trusted: TrustPoint) -> Bool {
    let hasHandedOver =
      trust(from: trusted.groupKeys.last)?.retiredCommittee != nil && !Mutant.has(.syncTrustsRetiredKey)
    return !hasHandedOver && checkpoint.voters(knowing: trusted.committee) != nil
  }

  /// Whether it is from before a hand-over that this node knows of. A peer offers such a one until it has cut the next.
  private func isOutdated(_ checkpoint: Checkpoint, _ trusted: TrustPoint) -> Bool {
    let retired = trust(from: trusted.groupKeys.last)?.retiredCommittee
    return checkpoint.height <= trusted.height || retired.map { checkpoint.votes.epoch <= $0 } ?? false
  }

  /// CKPT-1: whether its committee had left before the trusted block, and so cannot have made a later one.
  private static func isSuperseded(_ checkpoint: Checkpoint, by trusted: TrustPoint) -> Bool {
    checkpoint.height > trusted.height && checkpoint.votes.epoch < trusted.epoch && !Mutant.has(.groupKeyVouchesAlone)
  }

  /// So many of them may lie. Where so few are there that all might, one has to be believed.
  private func liarsMax(among givers: [ValidatorIndex]) -> Int { min(committee.f, max(1, givers.count) - 1) }

  // MARK: - When

  /// CKPT-3, CKPT-4: looks whether a state is wanted, and goes on with it; at each tick.
  public mutating func tick(_ node: SyncContext, at now: Instant, into effects: inout [SyncEffect]) {
    guard isActive else { return }
    if let fetch {
      if fetch.checkpoint.height <= node.finalHeight {
        (self.fetch, search) = (nil, nil)
      } else if search == nil, fetch.isSlow(at: now, extensions: extensions) {
        if let source = fetch.source, !fetch.isShared {
          distrusted.insert(source)
        } else {
          extensions += 1
        }
        search = Search(since: now)
      }
    }
    if fetch != nil {
      askForChunks(of: node.givers, at: now, into: &effects)
    } else if isStateWanted(node, at: now) {
      search = search ?? Search(since: now)
    } else {
      search = nil
    }
    beginWithBest(node, at: now, into: &effects)
    askForCheckpoints(node, at: now, into: &effects)
  }

  /// CKPT-3: at most f of those who could give the next block have not said that they lack it. So whoever gives blocks
  /// may be a liar who gives them little by little.
  private func areBlocksGone(at givers: [ValidatorIndex]) -> Bool {
    givers.count { !lacking.contains($0) } <= liarsMax(among: givers) && givers.contains(where: lacking.contains)
  }

  /// CKPT-3
  private mutating func isStateWanted(_ node: SyncContext, at now: Instant) -> Bool {
    guard !node.lacksState else { return true }
    let missing = node.networkHeight.subtracting(node.finalHeight) ?? 0
    if missing <= Self.goneMin { lacking = [] }
    let areBlocksGone: Bool = areBlocksGone(at: node.givers)
    guard missing > (areBlocksGone ? Self.goneMin : Self.missingMin) else {
      behindSince = nil
      return false
    }
    behindSince = behindSince ?? (now, node.finalHeight)
    if areBlocksGone, lacking.isSuperset(of: node.givers) { return true }
    guard areBlocksGone || catchUpBy == .whicheverIsFaster else { return false }
    return blocksTime(node, at: now).map { $0 > 2 * Self.longestStart } ?? false
  }

  /// How long all the blocks take that this node was behind, at the pace so far; nil where that is not known yet. What is
  /// over counts as well: a pace that falls as the end comes near does not keep a node waiting.
  private func blocksTime(_ node: SyncContext, at now: Instant) -> Instant? {
    guard let since = behindSince, now - since.at >= Self.trial else { return nil }
    let done = Int64(clamping: max(1, node.finalHeight.subtracting(since.height) ?? 0))
    let all = Int64(clamping: node.networkHeight.subtracting(since.height) ?? 0)
    return ((now - since.at) / done).multiplied(by: all) ?? .max
  }

  // MARK: - Which

  private mutating func askForCheckpoints(_ node: SyncContext, at now: Instant, into effects: inout [SyncEffect]) {
    let givers = node.givers
    guard let search, searchedAt.map({ now - $0 >= Self.pause }) ?? true else { return }
    searchedAt = now
    // Who was in error may be the only one.
    if !givers.isEmpty, distrusted.isSuperset(of: givers) {
      distrusted = []
      extensions += 1
    }
    let asked = givers.filter { search.offered[$0] == nil && !distrusted.contains($0) }
    self.search?.asked = Set(asked)
    self.search?.askedForSuccessions = Set(asked)
    for peer in asked {
      // The answers come in this order, so the key is known before the checkpoint is judged.
      if let own = node.groupKey {
        askedForPage.insert(peer)
        effects.append(.ask(peer, SuccessionPage.query(from: trust(from: own)?.start(for: peer) ?? own)))
      }
      effects.append(.ask(peer, .newest))
    }
  }

  /// CKPT-3: takes note of a checkpoint that proves itself and is of use. What is not better than the best one known is
  /// not looked at.
  public mutating func consider(
    _ bytes: [UInt8]?, from peer: ValidatorIndex, _ node: SyncContext, trusting trusted: TrustPoint, at now: Instant,
    into effects: inout [SyncEffect]
  ) {
    guard search?.asked.remove(peer) != nil, search?.withMoreSuccessions.contains(peer) == false, let bytes else {
      return
    }
    guard var checkpoint = try? WireReader.decode(Checkpoint.self, from: bytes) else {
      return accuse(peer, of: "a checkpoint that does not decode", into: &effects)
    }
    let name = checkpoint.manifest.name
    let isShared = (search?.offered.values.count { $0 == name } ?? 0) >= liarsMax(among: node.givers)
    let isBetter = search?.best.map { best in
      best.isShared == isShared ? checkpoint.height > best.checkpoint.height : isShared
    }
    if isBetter ?? true, checkpoint.height > node.finalHeight, checkpoint.height + Checkpoint.age > node.networkHeight {
      let (trustedKey, known) = (signer(of: checkpoint, trusted), trusted.committee)
      guard trustedKey != nil || isOfTrustedCommittee(checkpoint, trusted), unvouched[peer] != name,
        !Self.isSuperseded(checkpoint, by: trusted)
      else {
        // No fault of the peer: the group may not have signed it yet, or this node may have been away for too long.
        let isSigned = checkpoint.group != nil && (trustedKey != nil || !isOutdated(checkpoint, trusted))
        if trusted.groupKeys.isEmpty || isSigned { search?.ofOthers.insert(peer) }
        return
      }
      search?.ofOthers.remove(peer)
      if let fault = checkpoint.fault(committee: known, groupKey: trustedKey, scheme: scheme) {
        return accuse(peer, of: fault, into: &effects)
      }
      // What this node cannot check it does not keep for others.
      if trustedKey == nil { checkpoint.group = nil }
      search?.best = Offer(checkpoint: checkpoint, peer: peer, isShared: isShared, trusted: trusted)
    }
    search?.offered[peer] = name
    beginWithBest(node, at: now, into: &effects)
  }

  private mutating func accuse(_ peer: ValidatorIndex, of fault: String, into effects: inout [SyncEffect]) {
    distrusted.insert(peer)
    effects.append(.refuse(peer, "offered \(fault)"))
  }

  /// CKPT-3: what more than f offer alike is honest: not an old state, and not one whose chunks nobody else has. Only
  /// where there is none for a while the highest has to do.
  private mutating func beginWithBest(_ node: SyncContext, at now: Instant, into effects: inout [SyncEffect]) {
    guard let search, let offer = search.best,
      offer.isShared || now - search.since >= Self.longestStart
    else { return }
    let checkpoint = offer.checkpoint
    if self.fetch?.isOf(checkpoint) == true {
      self.search = nil
      self.fetch?.goOn(with: offer.peer, isShared: offer.isShared, at: now)
      return
    }
    // Not as long as the blocks are there the sooner.
    let chunks = Int64(clamping: checkpoint.manifest.subtrees.count)
    if !areBlocksGone(at: node.givers), let time = blocksTime(node, at: now),
      time < Self.longestStart + Self.chunkTime * chunks
    {
      return
    }
    self.search = nil
    let fetch = StateFetch(
      checkpoint, from: offer.peer, isShared: offer.isShared, trusting: offer.trusted,
      peers: peerNumbers)
    effects.append(.keep(StateQuery(manifest: fetch.name, chunk: Checkpoint.place), checkpoint.wireBytes))
    self.fetch = fetch
    askForChunks(of: node.givers, at: now, into: &effects)
  }

  // MARK: - Chunks

  /// Fills the free query slots, or hands over the state when it is complete.
  public mutating func askForChunks(of givers: [ValidatorIndex], at now: Instant, into effects: inout [SyncEffect]) {
    guard let name = fetch?.name, !isOver else { return }
    if let fetch, fetch.isComplete {
      isOver = true
      return effects.append(.adopt(fetch.checkpoint))
    }
    for question in fetch?.questions(to: givers, at: now) ?? [] {
      effects.append(.ask(question.peer, StateQuery(manifest: name, chunk: question.chunk)))
    }
  }

  /// Checks an answer to a chunk query. Perform the effects, then call `askForChunks`: a refusal can change who may be asked.
  public mutating func take(
    _ bytes: [UInt8]?, for query: StateQuery, from peer: ValidatorIndex, at now: Instant,
    into effects: inout [SyncEffect]
  ) {
    switch fetch?.take(bytes, for: query, from: peer, scheme: scheme, at: now) {
    case nil, .nothing: break
    case .chunk: effects.append(.keep(query, bytes ?? []))
    case .lie: effects.append(.refuse(peer, "sent a chunk that does not match its manifest"))
    case .unvouched:
      if let fetch, let source = fetch.source { unvouched[source] = fetch.name }
      fetch = nil
    case .forgery:
      let source: ValidatorIndex? = fetch?.source
      fetch = nil
      if let source { accuse(source, of: "a checkpoint without the votes of its committee", into: &effects) }
    }
  }

  /// The host has written it.
  public mutating func kept(
    _ part: StateQuery, givers: [ValidatorIndex], at now: Instant, into effects: inout [SyncEffect]
  ) {
    guard part.manifest == fetch?.name, part.chunk != Checkpoint.place else { return }
    fetch?.keep()
    askForChunks(of: givers, at: now, into: &effects)
  }
}
