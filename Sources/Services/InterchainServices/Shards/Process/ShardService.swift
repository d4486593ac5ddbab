// `novation shard sign`, `attest` and `watch` from start to stop.

public import Client
public import Execution
import Interchain
import Logging
public import Platform
import Primitives
import Shards
public import Sodium

public struct ShardService: Sendable {
  public enum Role: Sendable {
    /// `node` is a node of the shard.
    case signer(node: NodeAPI, genesis: Genesis)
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

  private let role: Role
  private let shard: String
  private let anchor: AnchorLink
  private let directory: String
  private let address: SocketAddressText?
  private let sources: ArchiveSources
  private let log: Logger
  private let notifier: SystemdNotifier = SystemdNotifier()

  /// `shard` is a name or a chain id.
  public init(
    _ role: Role, shard: String, anchor: NodeAPI, key: SigningKey, directory: String, listen: SocketAddressText?,
    sources: [Endpoint], logFormat: LogFormat
  ) {
    self.role = role
    self.shard = shard
    self.anchor = AnchorLink(api: anchor, key: key)
    self.directory = directory
    address = listen
    self.sources = ArchiveSources(sources)
    let level: LogLevelSetting = LogLevelSetting(.info)
    log = Logger(label: "novation") { _ in LineLogHandler(format: logFormat, level: level) }
  }

  /// Runs until the task is cancelled. Only a mistake in the arguments ends it, never a node or a source.
  public func run() async throws {
    let archive: ShardArchive = try ShardArchive(directory: directory) { [log] (item: ArchiveItem, reason: String) in
      log.warning("\(item) is damaged and will be replaced", metadata: ["detail": "\(reason)"])
    }
    let claims: ClaimDesk = ClaimDesk(archive)
    try await withThrowingDiscardingTaskGroup { group in
      if let address {
        group.addTask {
          try await ArchiveServer(archive, claims: claims).run(at: address) { (port: UInt16) in
            announceStart(["listen": "\(SocketAddressText(host: address.host, port: port))"])
          }
        }
      } else {
        announceStart([:])
      }
      group.addTask(executorPreference: BlockingExecutor(role.name)) { try await work(on: archive, claims: claims) }
    }
    log.info("\(role.name) stopped")
  }

  private func announceStart(_ fields: Logger.Metadata) {
    notifier.send("READY=1")
    let common: Logger.Metadata = ["shard": "\(shard)", "dir": "\(directory)", "key": "\(anchor.publicKey.hex)"]
    log.info("\(role.name) started", metadata: common.merging(fields) { $1 })
  }

  private func work(on archive: ShardArchive, claims: ClaimDesk) async throws {
    defer { notifier.send("STOPPING=1", isRepeated: true) }
    guard let terms: ShardTerms = try await awaitTerms() else { return }
    if let other = archive.items.first(where: { archive[$0]?.checkpoint.chain != terms.chain }),
      (try? archive.file(other)) != nil
    {
      throw CommandFailure(.failed, "\(directory) is the archive of another shard", hint: "give another --dir")
    }
    let history: ShardHistory = ShardHistory(
      archive: archive, sources: sources, terms: terms, log: log, patience: 250 * Duration64.millisecond)
    let session: ShardSession = ShardSession(anchor: anchor, history: history, claims: claims)
    var duty: any Duty =
      switch role {
      case .signer(let node, let genesis): try Signer(node: node, genesis: genesis, terms: terms)
      case .attester: Attester()
      case .watcher(let claims, let challengesUnjudged):
        Watcher(submitsClaims: claims, challengesUnjudged: challengesUnjudged)
      }
    var last: ShardRecord?
    while !Task.isCancelled {
      var view: AnchorView?
      await session.attempt("anchor") { view = try await anchor.reader.view(of: terms.chain) }
      if let view {
        report(view.record, after: last)
        last = view.record
        await duty.pass(view, in: session)
      }
      try? await Task.sleep(nanoseconds: UInt64(session.interval))
    }
  }

  private func report(_ record: ShardRecord, after last: ShardRecord?) {
    let status: String = "\(record.status)" + (record.closure.map { " (\($0))" } ?? "")
    if record.status != last?.status {
      log.notice(
        "shard \(record.terms.name) is \(status)",
        metadata: ["signed": "\(record.signed.number)", "accepted": "\(record.accepted.number)"])
    }
    guard record.status != last?.status || record.signed != last?.signed || record.accepted != last?.accepted else {
      return
    }
    notifier.send(
      "STATUS=\(status); checkpoint \(record.signed.number) signed, \(record.accepted.number) accepted",
      isRepeated: true)
  }

  /// Waits for the anchor's node, and for the admission of a shard that is registered. Nil if cancelled.
  private func awaitTerms() async throws -> ShardTerms? {
    var problems: ProblemLog = ProblemLog(log: log)
    while !Task.isCancelled {
      var isUnknown: Bool = false
      do {
        let listed: ShardDirectory = try await anchor.reader.read([.shardDirectory])[0] ?? ShardDirectory()
        if let id = listed.shard(named: shard),
          let record: ShardRecord = try await anchor.reader.read([.shard(id)])[0]
        {
          return record.terms
        }
        let proposals: [ShardProposal?] = try await anchor.reader.read(listed.proposals.map { .shardProposal($0.id) })
        // A proposal that is gone may just have been admitted, and a node that is catching up may not know the shard yet.
        let isExpected: Bool = proposals.contains {
          $0.map { $0.terms.name == shard || $0.terms.chain == Digest(hex: shard) } ?? true
        }
        isUnknown = try await isExpected ? false : anchor.reader.document(RequestPath("status"))["syncing"] != true
        throw CommandFailure(.failed, "it has not admitted the shard yet")
      } catch  where !isUnknown {
        problems.note("anchor", ProblemLog.Problem(error), now: Clock.monotonic)
        try? await Task.sleep(for: .milliseconds(500))
      } catch {
        throw CommandFailure(
          .failed, "the anchor has no shard \"\(printable(shard))\"", hint: "see `novation shard status`")
      }
    }
    return nil
  }
}
