// Starts, inspects and stops the shards of a devnet. A devnet without shards has nothing to do here.

public import APIModel
import Client
import Platform
import Primitives
import Shards
import Sodium

public struct DevnetShards: Sendable {
  private static let startSeconds: Int64 = 60 * Int64(BuildKind.current.slowdown)

  private(set) var anchor: Devnet

  public init(of anchor: Devnet) { self.anchor = anchor }

  /// A shard whose directory is gone is left out, so that the rest can still be stopped.
  package var shards: [DevnetShard] {
    (anchor.document.shards ?? []).compactMap { try? DevnetShard($0, anchor: anchor.layout) }
  }

  public var areAllRunning: Bool {
    let shards: [DevnetShard] = shards
    return shards.count == anchor.document.shardPlan?.count ?? 0
      && shards.allSatisfy { shard in
        shard.network.runningCount == shard.network.nodeCount
          && shard.services.allSatisfy { $0.process.runningID != nil }
      }
  }

  /// Creates, admits and starts whatever is missing. The anchor must be ready. Returns once every open shard has prices and a
  /// posted checkpoint.
  public mutating func start(progress: (String) -> Void) async throws {
    guard let plan: DevnetShardPlan = anchor.document.shardPlan else { return }
    try await create(plan)
    let admission: DevnetAnchor = DevnetAnchor(anchor)
    defer { admission.api.client.close() }
    var started: [DevnetShard] = try (anchor.document.shards ?? []).map { try DevnetShard($0, anchor: anchor.layout) }
    for place in started.indices { try started[place].network.startAll() }
    for shard in started {
      let report: (String) -> String = { "\(shard.entry.name): \($0)" }
      try await shard.network.waitReady(timeoutSeconds: shard.network.startSeconds) { progress(report($0)) }
      try await admission.admit(shard, periods: plan.periods) { progress(report($0)) }
      try shard.startServices()
    }
    for shard in started {
      let seconds: Int64 = Self.startSeconds + plan.periods.segment / Duration64.second
      try await waitReady(shard, admission, seconds: seconds) { progress("\(shard.entry.name): \($0)") }
    }
  }

  /// Stops the services before the nodes that they talk to.
  /// - Returns: how many of each were running.
  @discardableResult public func stop(progress: (String) -> Void = { _ in }) async -> (nodes: Int, services: Int) {
    let shards: [DevnetShard] = shards
    let services: Int = await DevnetProcess.stop(
      shards.flatMap(\.services).map(\.process), called: "services", progress: progress)
    var nodes: Int = 0
    for shard in shards { nodes += await shard.network.stopAll(progress: progress) }
    return (nodes, services)
  }

  /// Nil for a devnet without shards.
  func status() async -> [DevnetShardStatus]? {
    guard anchor.document.shardPlan != nil else { return nil }
    var summaries: [ShardSummary] = []
    if let node: Int = anchor.document.nodes.indices.first(where: anchor.isRunning) {
      let api: NodeAPI = NodeAPI(socket: anchor.layout.socket(node))
      summaries = (try? await api.shards(timeout: .seconds(2)).shards) ?? []
      api.client.close()
    }
    var result: [DevnetShardStatus] = []
    for shard in shards {
      result.append(
        DevnetShardStatus(
          name: shard.entry.name, anchor: summaries.first { $0.id == shard.entry.chainId },
          network: await shard.network.statusDocument(),
          services: shard.services.map { .init(name: $0.name, runningID: $0.process.runningID) }))
    }
    return result
  }

  private mutating func create(_ plan: DevnetShardPlan) async throws {
    let existing: Int = anchor.document.shards?.count ?? 0
    guard existing < plan.count else { return }
    guard let groupKey: PublicKey = await anchor.status(of: 0)?.groupKey.flatMap({ PublicKey(hex: $0) }) else {
      throw DevnetError("the anchor has no group key; see \(anchor.layout.log(0))")
    }
    for number in existing..<plan.count {
      try anchor.add(
        try DevnetShard.create("shard\(number)", validators: plan.validators, of: anchor, groupKey: groupKey))
    }
  }

  private func waitReady(
    _ shard: DevnetShard, _ admission: DevnetAnchor, seconds: Int64, progress: (String) -> Void
  ) async throws {
    let deadline: ContinuousClock.Instant = .now + .seconds(seconds)
    let first: UInt64 = try await admission.document(of: shard).shard.posted
    while true {
      let document: ShardDocument = try await admission.document(of: shard)
      guard document.shard.closure == nil else { return }
      if let ended: DevnetShard.Service = shard.services.first(where: { $0.process.runningID == nil }) {
        throw ended.process.endedWhileStarting(name: "\(ended.name) of \(shard.entry.name)")
      }
      // The first messages carry the listings.
      let isPosted: Bool = document.checkpoints.contains {
        $0.number > first && $0.number <= document.shard.posted && $0.messagesExecuted ?? 0 > 0
      }
      if isPosted, await shard.network.hasMarks() { return }
      let missing: String = isPosted ? "prices" : "a checkpoint"
      guard .now < deadline else {
        throw DevnetError(
          "\(shard.entry.name) was still waiting for \(missing) after \(seconds) s; see the logs in \(shard.network.layout.directory)"
        )
      }
      progress("waiting for \(missing)")
      try await Task.sleep(for: .milliseconds(200))
    }
  }
}

/// One shard in `devnet status`.
public struct DevnetShardStatus: Codable, Sendable {
  public struct Service: Codable, Sendable {
    public var name: String
    public var pid: Int32
    public var isRunning: Bool

    init(name: String, runningID: Int32?) { (self.name, pid, isRunning) = (name, runningID ?? 0, runningID != nil) }
  }

  public var name: String
  /// What the anchor says of it; left out if the anchor does not answer.
  public var anchor: ShardSummary?
  public var network: DevnetStatusDocument
  public var services: [Service]

  func render(style: Style) -> String {
    let state: String =
      anchor.map {
        $0.state + ($0.closure.map { " (\($0))" } ?? "")
          + ", checkpoint \($0.signed) signed, \($0.posted) posted, \($0.accepted) accepted"
      } ?? "the anchor does not answer"
    let stopped: [String] = services.filter { !$0.isRunning }.map(\.name)
    let running: String = "\(services.count - stopped.count) of \(services.count) services running"
    let line: String =
      stopped.isEmpty
      ? style(.green, running) + ": relayer, signers, attesters, watcher"
      : style(
        .yellow, running + (stopped.count == services.count ? "" : "; stopped: " + stopped.joined(separator: " ")))
    return "\n" + style(.bold, name) + ": \(printable(state))\n" + network.render(style: style) + line + "\n"
  }
}
