// `novation shard sign`, `attest` and `watch` from start to stop.

import APIModel
public import Client
public import Execution
import Interchain
import Logging
import Networking
public import Platform
public import Primitives
import ServiceKit
public import ServiceRuntime
import Shards
import Synchronization

public struct ShardService: Sendable {
  public enum Role: Sendable {
    /// `nodes` are the shard's.
    case signer(nodes: NodePool, genesis: Genesis)
    case attester
    /// `claims`: also submits every owner's claims. `challengesUnjudged`: also challenges what it cannot judge in time.
    case watcher(claims: Bool, challengesUnjudged: Bool)

    var name: String {
      switch self {
      case .signer: "signer"
      case .attester: "attester"
      case .watcher: "watcher"
      }
    }
  }

  /// Loading or following a large state takes minutes.
  private static let passTimeMax: Instant = 10 * Duration64.minute

  private static let membershipInterval: Instant = 5 * Duration64.second

  private let role: Role
  private let shard: String
  private let anchor: AnchorLink
  private let directory: String
  private let retention: Timestamp
  private let address: SocketAddressText?
  private let sources: ArchiveSources

  /// `shard` is a name or a chain id. Accepted segments stay in `directory` for `retention`.
  public init(
    _ role: Role, shard: String, anchor: NodePool, key: any KeyHolder, directory: String, retention: Timestamp,
    listen: SocketAddressText?, sources: [Endpoint]
  ) {
    (self.role, self.shard, self.directory, self.retention, address) = (role, shard, directory, retention, listen)
    self.anchor = AnchorLink(nodes: anchor, key: key)
    self.sources = ArchiveSources(sources)
  }

  private var pools: [NodePool] {
    guard case .signer(let nodes, _) = role else { return [anchor.nodes] }
    return [anchor.nodes, nodes]
  }

  /// Runs until the task is cancelled. Only a mistake in the arguments ends it, never a node or a source.
  public func run(_ settings: ServiceRuntime.Settings) async throws {
    let runtime = ServiceRuntime(role.name, using: pools, settings)
    let archive = try ShardArchive(directory: directory) { (item: ArchiveItem, reason: String) in
      runtime.log.warning(
        "\(item) is damaged and will be replaced",
        metadata: ["file": "\(directory)/\(item.fileName)", "detail": "\(reason)"])
    }
    let claims = ClaimDesk(archive)
    let fields: Logger.Metadata = ["shard": "\(shard)", "dir": "\(directory)", "key": "\(anchor.publicKey.hex)"]
    let reporter = DutyReporter(firstReport(archive))
    try await runtime.run {
      try await withThrowingDiscardingTaskGroup { group in
        if let address {
          let server = ArchiveServer(archive, claims: claims)
          group.addTask { try await serve(server, at: address, announcing: fields, in: runtime) }
        } else {
          runtime.announceStart(fields)
        }
        switch role {
        case .signer(let nodes, _): group.addTask { await reporter.run(to: nodes) }
        case .attester: group.addTask { await reporter.run(to: anchor.nodes) }
        case .watcher: break
        }
        group.addTask(executorPreference: BlockingExecutor(role.name)) {
          try await work(on: archive, claims: claims, reporter: reporter, in: runtime)
        }
      }
    }
  }

  /// The start is announced after the first attempt to bind, because the other duties need no listener.
  private func serve(
    _ server: ArchiveServer, at address: SocketAddressText, announcing fields: Logger.Metadata,
    in runtime: ServiceRuntime
  ) async throws {
    let isAnnounced = Atomic(false)
    try await server.run(at: address) { attempt in
      runtime.health.note(listener: ArchiveServer.setting, attempt)
      guard !isAnnounced.exchange(true, ordering: .relaxed) else { return }
      let listen = SocketAddressText(host: address.host, port: (try? attempt.get()) ?? address.port)
      runtime.announceStart(fields.merging(["listen": "\(listen)"]) { $1 })
    }
  }

  public func check() async -> ServiceCheck {
    var check = await ServiceCheck(pools) { health in
      let terms = try await admittedTerms()
      try requireOwn(ShardArchive(reading: directory), terms)
      checkOwners(health)
      _ = try makeDuty(terms)
      await checkSources(terms, health)
      try await checkKey(try await anchor.reader.view(of: terms.chain), health)
    }
    if let address { await check.checkListener(ArchiveServer.setting, at: address) }
    return check
  }

  /// A signer that has run before holds its node's blocks even before the anchor answers.
  private func firstReport(_ archive: ShardArchive) -> DutyDocument {
    let name = "\(role.name) of shard \(shard)"
    guard case .signer = role else { return DutyDocument(name: name) }
    return DutyDocument(name: name, keepFrom: archive.tip?.height, signedHeight: 0)
  }

  private func work(on archive: ShardArchive, claims: ClaimDesk, reporter: DutyReporter, in runtime: ServiceRuntime)
    async throws
  {
    var found: ShardTerms?
    try await runtime.loop("admission", needing: [anchor.nodes]) {
      found = try await admittedTerms()
      return .finished
    }
    guard let terms = found else { return }
    try requireOwn(archive, terms)
    let history = ShardHistory(
      archive: archive, sources: sources, terms: terms, log: runtime.log, patience: 250 * Duration64.millisecond)
    func makeSession() -> ShardSession {
      ShardSession(
        anchor: anchor, history: history, claims: claims, health: runtime.health, reporter: reporter,
        retention: retention)
    }
    var (chain, session, duty) = (anchor.nodes.chain, makeSession(), try makeDuty(terms))
    var last: AnchorView?
    var nextMembershipCheck: Instant = 0
    try await runtime.loop("duty", stuckAfter: Self.passTimeMax) {
      if chain != anchor.nodes.chain {
        // The anchor has resumed, so a valuation or a verdict may rest on dropped blocks.
        (chain, session, duty, last) = (anchor.nodes.chain, makeSession(), try makeDuty(terms), nil)
        anchor.reader.forgetHeight()
      }
      if Clock.monotonic >= nextMembershipCheck, anchor.nodes.isAnswering {
        await session.attempt("membership") { try await requireMembership() }
        nextMembershipCheck = Clock.monotonic + Self.membershipInterval
      }
      var view: AnchorView?
      await session.attempt("shard's records") {
        if anchor.nodes.isAnswering { view = try await anchor.reader.view(of: terms.chain) }
      }
      if let view {
        report(view.record, after: last?.record, archive, in: runtime)
        last = view
        await duty.pass(view, in: session)
      } else if let last {
        await duty.idle(since: last, in: session)
      }
      return .after(session.interval)
    }
  }

  private func makeDuty(_ terms: ShardTerms) throws -> any Duty {
    switch role {
    case .signer(let nodes, let genesis): try Signer(nodes: nodes, genesis: genesis, terms: terms)
    case .attester: Attester()
    case .watcher(let claims, let challengesUnjudged):
      Watcher(submitsClaims: claims, challengesUnjudged: challengesUnjudged)
    }
  }

  private func requireOwn(_ archive: ShardArchive, _ terms: ShardTerms) throws {
    guard let other = archive.items.first(where: { archive[$0]?.checkpoint.chain != terms.chain }),
      (try? archive.file(other)) != nil
    else { return }
    throw CommandFailure(.failed, "\(directory) is the archive of another shard", hint: "give another --dir")
  }

  private func report(
    _ record: ShardRecord, after last: ShardRecord?, _ archive: ShardArchive, in runtime: ServiceRuntime
  ) {
    let status: String = "\(record.status)" + (record.closure.map { " (\($0))" } ?? "")
    if record.status != last?.status {
      runtime.log.log(
        level: record.closure == .anchorResumed ? .warning : .notice, "shard \(record.terms.name) is \(status)",
        metadata: ["signed": "\(record.signed.number)", "accepted": "\(record.accepted.number)"])
    }
    var metrics = PrometheusText()
    metrics.add(
      .gauge(
        "novation_service_checkpoint",
        "The newest checkpoint that a shard service sees, by `phase`: signed, posted or accepted."),
      [("signed", record.signed), ("posted", record.posted), ("accepted", record.accepted)].map {
        ([("phase", $0)], Double($1.number))
      })
    metrics.add(.gauge("novation_service_archive_bytes", "Size of a shard service's archive."), Double(archive.bytes))
    runtime.publish(
      status: "\(status); checkpoint \(record.signed.number) signed, \(record.accepted.number) accepted",
      metrics: metrics)
  }

  /// Ends the service unless the shard is admitted or registered.
  private func admittedTerms() async throws -> ShardTerms {
    let listed: ShardDirectory = try await anchor.reader.read([.shardDirectory])[0] ?? ShardDirectory()
    if let id = listed.shard(named: shard), let record: ShardRecord = try await anchor.reader.read([.shard(id)])[0] {
      return record.terms
    }
    let proposals: [ShardProposal?] = try await anchor.reader.read(listed.proposals.map { .shardProposal($0.id) })
    // A proposal that is gone may just have been admitted, and a node that is catching up may not know the shard yet.
    let isExpected: Bool = proposals.contains {
      $0.map { $0.terms.name == shard || $0.terms.chain == Digest(hex: shard) } ?? true
    }
    guard !isExpected, try await !anchor.reader.status().syncing else {
      throw CommandFailure(.failed, "the anchor has not admitted the shard yet")
    }
    throw ServiceRuntime.Exit(
      CommandFailure(.failed, "the anchor has no shard \"\(printable(shard))\"", hint: "see `novation shard status`"))
  }

  // MARK: - Checks

  /// Names the first file, since `sudo cp` leaves many.
  private func checkOwners(_ health: ServiceHealth) {
    let names = FileAccess.names(in: directory).filter { ArchiveItem(fileName: $0) != nil }
    guard let problem = PathProblem.foreignFiles(named: names, in: directory).first else { return }
    let remedy = FileAccess.asOwner(of: directory) { PathProblem.chownAdvice(directory, recursive: true) }
    health.report("archive", .duty, problem.cause, detail: remedy)
  }

  private func checkSources(_ terms: ShardTerms, _ health: ServiceHealth) async {
    await withDiscardingTaskGroup { group in
      for endpoint in sources.endpoints {
        group.addTask {
          do {
            _ = try await ArchiveSources([endpoint], graceTime: .seconds(3)).genesis(terms)
            health.clear("archive \(endpoint)")
          } catch {
            health.report("archive \(endpoint)", .external, "unusable", detail: "\(error)")
          }
        }
      }
    }
  }

  private func checkKey(_ view: AnchorView, _ health: ServiceHealth) async throws {
    switch role {
    case .signer(let nodes, _):
      try await Signer.requireChain(view.record.id, of: nodes.api)
      try Signer.requireMember(anchor.publicKey, after: view.signed ?? view.record.terms.genesisCheckpoint)
    case .attester: try await requireMembership()
    case .watcher: try await Watcher.watchStake(view.record, anchor, health)
    }
  }

  /// An anchor that has resumed may have other validators, and a former one's attester would idle without a word.
  private func requireMembership() async throws {
    guard case .attester = role else { return }
    let members = try await anchor.reader.validators()
    guard members.contains(where: { $0.publicKey == anchor.publicKey.hex }) else {
      throw CommandFailure(
        .failed, "this key is not a validator of the anchor", hint: "give a validator's key, or stop this attester")
    }
  }
}
