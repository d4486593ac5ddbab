// A shard validator's duty (SHARD-4): builds segments from its node's final blocks, stores them, and signs their checkpoints.
//
// A second checkpoint of one number costs the bond, so the guard against it does not rest on the directory. The signer signs
// nothing until whatever an earlier process sent has executed or expired. After that the anchor's record shows every signature
// of this key, except those of this process, which it remembers.

import APIModel
import Clearing
import Client
import Consensus
import Execution
import Logging
import Platform
import Primitives
import Segments
import ServiceRuntime
import Shards
import Sodium

struct Signer: Duty {
  private static let timeout: Duration = .seconds(10)
  /// While catching up, the anchor gets a turn this often.
  private static let buildingTimeMax: Instant = Duration64.second
  /// A transaction's lifetime, and the error of an uncorrected clock.
  private static let silence: Timestamp = (AnchorLink.lifetimeSeconds + 1) * Duration64.second

  private let nodes: NodePool
  private let genesis: Genesis
  private var silentUntil: Timestamp?
  private var builder: SegmentBuilder?
  private var nextAnchorReport: Instant = 0
  private var lastSent: CheckpointID?
  /// The node's blocks cannot be followed, and trying again would not change that.
  private var fault: CommandFailure?

  init(nodes: NodePool, genesis: Genesis, terms: ShardTerms) throws(CommandFailure) {
    guard genesis.chain == terms.chain else {
      throw CommandFailure(
        .usage, "--genesis is of chain \(genesis.chain.hex), but shard \(terms.name) is chain \(terms.chain.hex)",
        hint: "give the shard's own genesis file")
    }
    self.nodes = nodes
    self.genesis = genesis
  }

  private var node: NodeAPI { nodes.api }

  mutating func pass(_ view: AnchorView, in session: ShardSession) async {
    await idle(since: view, in: session)
    await session.attempt("signing") { try await sign(view, in: session) }
    await session.attempt("anchor's version and bonds") { try await reportAnchor(view, in: session) }
    session.watchHaltClock(view)
    let state: ShardState? = builder.map { ShardState(checkpoint: $0.checkpoint, records: $0.records) }
    await session.keepArchive(view, state: state, upTo: state?.checkpoint.id)
    await session.prepareClaims(view, state: state)
  }

  /// Builds, and has the node keep the blocks of every segment that is not both stored and signed.
  mutating func idle(since view: AnchorView, in session: ShardSession) async {
    let isRunning = [.bonding, .open].contains(view.record.status)
    await session.attempt("building") {
      // A node without a quorum still gives its blocks.
      guard isRunning else { return try await rebuild(view, in: session) }
      if nodes.isAnswering { try await build(view, in: session) }
    }
    let (built, signed) = (builder?.checkpoint.height, view.signed?.height ?? 0)
    let needsBlocks = isRunning || Self.lacksExit(view, in: session.archive)
    session.reporter.update { duty in
      duty.keepFrom = needsBlocks ? min(built ?? duty.keepFrom ?? 0, signed) : nil
      duty.signedHeight = view.record.status == .open ? signed : nil
    }
  }

  /// SERVICE-3
  private mutating func reportAnchor(_ view: AnchorView, in session: ShardSession) async throws {
    guard Clock.monotonic >= nextAnchorReport else { return }
    let version = try await session.anchor.reader.protocolVersion()
    let bonds = try await session.anchor.reader.bonds(of: view.record.id)
    let anchor = DutyDocument.Anchor(protocolVersion: min(version, newestProtocolVersion), bonded: bonds.map(\.key))
    session.reporter.update { $0.anchor = anchor }
    nextAnchorReport = Clock.monotonic + Duration64.second / 2
  }

  // MARK: - Building

  /// Builds what the exit of a closed shard needs and the archive lacks. An anchor that has resumed from an earlier state may
  /// name checkpoints that every archive has compacted away.
  private mutating func rebuild(_ view: AnchorView, in session: ShardSession) async throws {
    guard Self.lacksExit(view, in: session.archive) else { return }
    if builder?.checkpoint.number != session.archive.reach(fromAtMost: view.accepted)?.number { builder = nil }
    try await build(view, fromAtMost: view.accepted, in: session)
  }

  private static func lacksExit(_ view: AnchorView, in archive: ShardArchive) -> Bool {
    guard let reached = archive.reach(fromAtMost: view.accepted) else { return true }
    return reached.number < view.undecided.last?.id.number ?? view.accepted
  }

  /// Starts from no snapshot after checkpoint `base`.
  private mutating func build(_ view: AnchorView, fromAtMost base: UInt64 = .max, in session: ShardSession) async throws
  {
    if let fault { throw fault }
    // A node of another chain may have no block at the next height, which would look like an idle shard.
    if nodes.chain != view.record.id { try await Self.requireChain(view.record.id, of: node) }
    if session.archive[.genesis] == nil { try session.archive.store(ArchiveFile(genesis, terms: view.record.terms)) }
    rewindToMissingSegment(view, in: session.archive)
    if builder == nil { builder = try await start(view, fromAtMost: base, in: session) }
    let deadline: Instant = Clock.monotonic + Self.buildingTimeMax
    while let height = builder?.height, Clock.monotonic < deadline {
      let answer: RawBlocks
      do {
        answer = try await blocks(from: height + 1, limit: RawBlocks.countMax)
      } catch {
        // Another archive may be past the blocks that the node has pruned.
        if error.code != .unreachable, !session.history.sources.isEmpty { builder = nil }
        throw error
      }
      do {
        for block in answer.blocks { try append(block, in: session) }
      } catch  where fault != nil {
        // Another chain's blocks say nothing about the archive, so they must not stop the signing for good.
        let suspected = fault.take()
        try await Self.requireChain(view.record.id, of: node)
        fault = suspected
        throw error
      }
      if answer.blocks.last.map({ $0.proposal.header.height >= answer.head }) ?? true { return }
    }
  }

  /// An undecided segment whose file was damaged is built again.
  private mutating func rewindToMissingSegment(_ view: AnchorView, in archive: ShardArchive) {
    let built: UInt64 = builder?.checkpoint.number ?? 0
    let needed: [UInt64] = (1...ShardLimits.undecidedCheckpointsMax).map { view.accepted + $0 }
    guard let missing = needed.first(where: { $0 <= built && archive[.segment($0)] == nil }) else { return }
    for number in archive.snapshots where number >= missing { archive.remove(.snapshot(number)) }
    builder = nil
  }

  /// Continues from the archive, after bringing it up to the node's blocks if other archives have what is missing.
  private func start(_ view: AnchorView, fromAtMost base: UInt64, in session: ShardSession) async throws
    -> SegmentBuilder
  {
    let (history, node) = (session.history, node)
    let signed: CheckpointID = view.undecided.last?.id ?? view.acceptedID
    if session.archive.tip(fromAtMost: base)?.number ?? 0 < signed.number, !history.sources.isEmpty {
      do {
        try await history.complete(to: signed, accepted: view.accepted)
      } catch  where !(error is StillDownloading) {
        // The node may have the blocks.
        session.log.debug("cannot catch up from other archives", metadata: ["detail": "\(error)"])
      }
    }
    let tip: ShardCheckpoint = session.archive.tip(fromAtMost: base) ?? view.record.terms.genesisCheckpoint
    try await Self.requireChain(tip.chain, of: node)
    let first: RawBlock?
    do {
      first = try await blocks(from: max(1, tip.height), limit: 1).blocks.first
    } catch {
      guard error.code != .unreachable, !history.sources.isEmpty else { throw error }
      let pending = PendingSegments(after: tip, genesis: genesis, history: history, node: node)
      try await history.download(.segment(tip.number + 1)) { try await pending.fetch() }
      throw StillDownloading(item: .segment(tip.number + 1))
    }
    guard first != nil || tip.number == 0 else {
      throw CommandFailure(.unreachable, "the node has not reached block \(tip.height) yet")
    }
    let builder: SegmentBuilder = try SegmentBuilder(
      genesis: genesis, records: try session.archive.state(at: tip.id).records, after: tip,
      parent: tip.number == 0 ? nil : first?.proposal, period: view.record.terms.periods.segment, scheme: .ed25519)
    session.log.info("building from checkpoint \(tip.number)", metadata: ["height": "\(tip.height)"])
    return builder
  }

  static func requireChain(_ expected: Digest, of node: NodeAPI) async throws {
    let chain = try await node.chainID(timeout: timeout)
    guard chain == expected else {
      throw CommandFailure(.failed, "--node is a node of chain \(chain.hex)", hint: "give a node of the shard")
    }
  }

  private func blocks(from height: Height, limit: Int) async throws(CommandFailure) -> RawBlocks {
    do {
      return try await node.rawBlocks(from: height, limit: limit, timeout: Self.timeout)
    } catch {
      guard error.code != .unreachable else { throw error }
      throw CommandFailure(
        .failed, "the node does not give block \(height): \(error.message)",
        hint: "if the block is pruned, name another validator's archive with --from")
    }
  }

  private mutating func append(_ block: RawBlock, in session: ShardSession) throws {
    let sealed: SealedSegment?
    do {
      sealed = try builder?.append(SegmentBlock(block.proposal, batches: block.batches))
      guard builder?.root == block.stateRoot else { throw SegmentFault.wrongRoot }
    } catch {
      let failure: CommandFailure = CommandFailure(
        .failed, "the node's block \(block.proposal.header.height) does not follow from the archive: \(error)",
        hint: "nothing further is signed; run the node's release, or restart with an empty --dir")
      (builder, fault) = (nil, failure)
      throw failure
    }
    guard let sealed else { return }
    do {
      try session.archive.store(segment: sealed.bytes, of: sealed.checkpoint)
    } catch {
      builder = nil
      throw error
    }
  }

  // MARK: - Signing

  static func requireMember(_ key: PublicKey, after checkpoint: ShardCheckpoint) throws {
    guard checkpoint.committee.contains(key) else {
      throw CommandFailure(.failed, "this key is not in the committee", hint: "--key must be the node's identity key")
    }
  }

  private mutating func sign(_ view: AnchorView, in session: ShardSession) async throws {
    let record: ShardRecord = view.record
    let key: PublicKey = session.anchor.publicKey
    if silentUntil == nil, session.anchor.nodes.isCalibrated {
      // An earlier process may have signed by this machine's clock, if the anchor's nodes accepted that.
      let now = session.anchor.nodes.now
      silentUntil = max(now, min(Clock.wall, now.saturatingAdding(Limits.nonceAhead))).saturatingAdding(Self.silence)
    }
    guard record.status == .open, let silentUntil, view.time > silentUntil,
      view.undecided.count < ShardLimits.undecidedCheckpointsMax,
      let previous: ShardCheckpoint = view.checkpoints[record.signed.number]?.checkpoint
    else { return }
    try Self.requireMember(key, after: previous)
    let number: UInt64 = previous.number &+ 1
    guard let own: ShardCheckpoint = session.archive[.segment(number)]?.checkpoint,
      own.time <= view.time.saturatingAdding(ShardLimits.clockSkew)
    else { return }
    guard own.predecessor == previous.hash else {
      throw CommandFailure(
        .failed, "a quorum has signed a checkpoint \(previous.number) that this node's blocks do not give",
        hint: "nothing further is signed; it can be challenged once it is posted")
    }
    let recorded: Digest? = view.checkpoints[number]?.signatures.choice(of: key)
    let earlier: Digest? = recorded ?? lastSent.flatMap { $0.number == number ? $0.hash : nil }
    guard earlier == nil || earlier == own.hash else {
      throw CommandFailure(.failed, "this key has signed another checkpoint \(number), and will not sign a second")
    }
    guard recorded == nil, number >= lastSent?.number ?? 0 else { return }
    // The header alone could be damaged.
    let size: Int = try session.archive.file(.segment(number)).bytes.count
    lastSent = own.id
    guard try await session.anchor.send(.sign(own)) else { return }
    session.log.info("signed checkpoint \(number)", metadata: ["height": "\(own.height)", "bytes": "\(size)"])
  }
}
