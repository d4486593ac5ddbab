// Makes a devnet shard's whole committee sign a checkpoint that mints money, to show what the anchor does about it.

import BlockSimulator
import APIModel
import Clearing
import Client
import Consensus
public import DevTools
import Execution
import InterchainServices
import Platform
public import Primitives
import Segments
import Shards
import Sodium

public struct DevnetForgery: Sendable {
  /// What `devnet forge --json` prints.
  public struct Report: Codable, Sendable {
    public var shard: String
    public var checkpoint: UInt64
    public var signers: Int
    /// The last honest checkpoint, and the shard's height at its end.
    public var lastValid: UInt64
    public var lastValidHeight: UInt64
  }

  private static let patience: Duration = .seconds(60)

  private let anchor: DevnetAnchor
  private let shard: DevnetShard

  public init(of devnet: Devnet, shard name: String) throws {
    let shards: [DevnetShard] = DevnetShards(of: devnet).shards
    guard let found: DevnetShard = shards.first(where: { $0.entry.name == name }) else {
      throw DevnetError(
        shards.isEmpty
          ? "\(devnet.layout.directory) has no shards; create a devnet with --shards 1"
          : "there is no shard \(printable(name)); the shards are \(shards.map(\.entry.name).joined(separator: ", "))"
      )
    }
    (anchor, shard) = (DevnetAnchor(devnet), found)
  }

  /// Returns once the anchor has posted the forged checkpoint. The honest signers stay stopped.
  public func mint(_ amount: Amount, for account: AccountID, progress: @Sendable (String) -> Void)
    async throws -> Report
  {
    let node: NodeAPI = NodeAPI(socket: shard.entry.socket)
    let state: ShardDocument = try await anchor.document(of: shard)
    guard state.shard.state == "open" else {
      throw DevnetError("\(shard.entry.name) is \(state.shard.state)")
    }
    // Before anything is stopped.
    _ = try await node.account(account, timeout: DevnetAnchor.timeout)

    // A key that signed two checkpoints of one number would be slashed for that instead, without any replay.
    await DevnetProcess.stop(shard.signers.map(\.process), called: "signers", progress: progress)
    let (archive, address, tip): (ShardArchive, SocketAddressText, ShardCheckpoint) =
      try furthestArchive()
    let before: ShardRecords = try archive.state(at: tip.id).records
    progress("building checkpoint \(tip.number + 1)")
    let period: Timestamp = state.terms.segmentMilliseconds * Duration64.millisecond
    let honest: SealedSegment = try await segment(
      after: tip, over: before, archive.genesis(), period: period, node)
    guard let forged: SealedSegment = honest.minting(amount, for: account, over: before) else {
      throw DevnetError(
        "the account did not exist yet at checkpoint \(tip.number + 1); restart the devnet and try again"
      )
    }
    try archive.store(segment: forged.bytes, of: forged.checkpoint)

    // A signer stores before it signs, so the archive may be ahead of the anchor. Nothing is served until every key has signed.
    let keys: [SigningKey] = try shard.network.validatorKeys()
    let signed: UInt64 = try await anchor.document(of: shard).shard.signed
    for number in stride(from: signed + 1, through: forged.checkpoint.number, by: 1) {
      guard let checkpoint: ShardCheckpoint = archive.checkpoint(number) else {
        throw DevnetError("the signers' archives lack checkpoint \(number)")
      }
      progress("signing checkpoint \(number)")
      for key in keys {
        try await anchor.send(.sign(checkpoint), key: key, ignoring: [.alreadyVoted])
      }
    }
    try await serve(archive, at: address, untilPosted: forged.checkpoint.number, progress: progress)
    return Report(
      shard: shard.entry.name, checkpoint: forged.checkpoint.number, signers: keys.count,
      lastValid: tip.number,
      lastValidHeight: tip.height)
  }

  /// The stopped signer that has built the most. No key has signed anything later.
  private func furthestArchive() throws -> (ShardArchive, SocketAddressText, ShardCheckpoint) {
    var best: (archive: ShardArchive, address: SocketAddressText, tip: ShardCheckpoint)?
    for (signer, listen) in zip(shard.signers, shard.entry.signers) {
      let archive: ShardArchive = try ShardArchive(
        directory: shard.archiveDirectory(of: signer.name))
      guard let tip: ShardCheckpoint = archive.tip,
        let address: SocketAddressText = SocketAddressText(listen),
        best.map({ tip.number > $0.tip.number }) ?? true
      else { continue }
      best = (archive, address, tip)
    }
    guard let best else { throw DevnetError("no signer of \(shard.entry.name) has an archive yet") }
    return best
  }

  private func segment(
    after tip: ShardCheckpoint, over records: ShardRecords, _ genesis: Genesis, period: Timestamp,
    _ node: NodeAPI
  ) async throws -> SealedSegment {
    let parent: Proposal? =
      tip.number == 0
      ? nil
      : try await node.rawBlocks(from: tip.height, limit: 1, timeout: DevnetAnchor.timeout).blocks
        .first?.proposal
    var builder: SegmentBuilder = try SegmentBuilder(
      genesis: genesis, records: records, after: tip, parent: parent, period: period,
      scheme: .ed25519)
    let deadline: ContinuousClock.Instant = .now + Self.patience + .nanoseconds(period)
    while .now < deadline {
      for block in try await node.rawBlocks(from: builder.height + 1, timeout: DevnetAnchor.timeout)
        .blocks
      {
        if let sealed = try builder.append(SegmentBlock(block.proposal, batches: block.batches)) {
          return sealed
        }
      }
      try await Task.sleep(for: .milliseconds(200))
    }
    throw DevnetError("\(shard.entry.name) makes no blocks; see `novation devnet status`")
  }

  private func serve(
    _ archive: ShardArchive, at address: SocketAddressText, untilPosted number: UInt64,
    progress: @Sendable (String) -> Void
  ) async throws {
    let server: Task<Void, any Error> = Task { try await ArchiveServer(archive).run(at: address) }
    defer { server.cancel() }
    let deadline: ContinuousClock.Instant = .now + Self.patience
    while true {
      let state: ShardDocument = try await anchor.document(of: shard)
      let isChallenged: Bool = state.checkpoints.contains {
        $0.number == number && $0.challenger != nil
      }
      if state.shard.posted >= number || isChallenged { return }
      guard state.shard.closure == nil, .now < deadline else {
        throw DevnetError("the anchor did not post checkpoint \(number); see the attesters' logs")
      }
      progress("waiting for the anchor to post checkpoint \(number)")
      try await Task.sleep(for: .milliseconds(200))
    }
  }
}
