// A shard validator's duty (SHARD-4): builds segments from its node's final blocks, stores them, and signs their checkpoints.
//
// A second checkpoint of one number costs the bond, so the guard against it does not rest on the directory. The signer signs
// nothing until whatever an earlier process sent has executed or expired. After that the anchor's record shows every signature
// of this key, except those of this process, which it remembers.

import APIModel
import Client
import Consensus
import Execution
import Logging
import Platform
import Primitives
import Segments
import Shards
import Sodium

struct Signer: Duty {
  private static let timeout: Duration = .seconds(10)
  /// While catching up, the anchor gets a turn this often.
  private static let buildingTimeMax: Instant = Duration64.second

  private let node: NodeAPI
  private let genesis: Genesis
  private let silentUntil: Timestamp = Clock.wall + (AnchorLink.lifetimeSeconds + 1) * Duration64.second
  private var builder: SegmentBuilder?
  private var lastSent: CheckpointID?
  /// The node's blocks cannot be followed, and trying again would not change that.
  private var fault: CommandFailure?

  init(node: NodeAPI, genesis: Genesis, terms: ShardTerms) throws(CommandFailure) {
    guard genesis.chain == terms.chain else {
      throw CommandFailure(
        .usage, "--genesis is of chain \(genesis.chain.hex), but shard \(terms.name) is chain \(terms.chain.hex)",
        hint: "give the shard's own genesis file")
    }
    self.node = node
    self.genesis = genesis
  }

  mutating func pass(_ view: AnchorView, in session: ShardSession) async {
    if [.bonding, .open].contains(view.record.status) {
      await session.attempt("shard's node") { try await build(view, in: session) }
      await session.attempt("signing") { try await sign(view, in: session) }
    }
    let state: ShardState? = builder.map { ShardState(checkpoint: $0.checkpoint, records: $0.records) }
    await session.keepArchive(view, state: state, upTo: state?.checkpoint.id)
    await session.prepareClaims(view, state: state)
  }

  // MARK: - Building

  private mutating func build(_ view: AnchorView, in session: ShardSession) async throws {
    if let fault { throw fault }
    if session.archive[.genesis] == nil { try session.archive.store(ArchiveFile(genesis, terms: view.record.terms)) }
    rewindToMissingSegment(view, in: session.archive)
    if builder == nil { builder = try await start(view, in: session) }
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
      for block in answer.blocks { try append(block, in: session) }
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

  /// Continues from the archive, after bringing it up to the last signed checkpoint if other archives have that.
  private func start(_ view: AnchorView, in session: ShardSession) async throws -> SegmentBuilder {
    let signed: CheckpointID = view.undecided.last?.id ?? view.acceptedID
    if session.archive.tip?.number ?? 0 < signed.number, !session.history.sources.isEmpty {
      var download: StillDownloading?
      await session.attempt("catching up") {
        do {
          try await session.history.complete(to: signed, accepted: view.accepted)
        } catch let error as StillDownloading {
          download = error
        }
      }
      if let download { throw download }
    }
    let tip: ShardCheckpoint = session.archive.tip ?? view.record.terms.genesisCheckpoint
    let chain: Digest = try await NetworkTerms.load(from: node, timeout: Self.timeout).chain
    guard chain == tip.chain else {
      throw CommandFailure(.failed, "it is a node of chain \(chain.hex)", hint: "give a node of the shard as --node")
    }
    let first: RawBlock? = try await blocks(from: max(1, tip.height), limit: 1).blocks.first
    guard first != nil || tip.number == 0 else {
      throw CommandFailure(.unreachable, "it has not reached block \(tip.height) yet")
    }
    let builder: SegmentBuilder = try SegmentBuilder(
      genesis: genesis, records: try session.archive.state(at: tip.id).records, after: tip,
      parent: tip.number == 0 ? nil : first?.proposal, period: view.record.terms.periods.segment, scheme: .ed25519)
    session.log.info("building from checkpoint \(tip.number)", metadata: ["height": "\(tip.height)"])
    return builder
  }

  private func blocks(from height: Height, limit: Int) async throws(CommandFailure) -> RawBlocks {
    do {
      return try await node.rawBlocks(from: height, limit: limit, timeout: Self.timeout)
    } catch {
      guard error.code != .unreachable else { throw error }
      throw CommandFailure(
        .failed, "it does not give block \(height): \(error.message)",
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
        .failed, "its block \(block.proposal.header.height) does not follow from the archive: \(error)",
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

  private mutating func sign(_ view: AnchorView, in session: ShardSession) async throws {
    let record: ShardRecord = view.record
    let key: PublicKey = session.anchor.publicKey
    guard record.status == .open, view.time > silentUntil,
      view.undecided.count < ShardLimits.undecidedCheckpointsMax,
      let previous: ShardCheckpoint = view.checkpoints[record.signed.number]?.checkpoint
    else { return }
    guard previous.committee.contains(key) else {
      throw CommandFailure(.failed, "this key is not in the committee", hint: "--key must be the node's identity key")
    }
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
