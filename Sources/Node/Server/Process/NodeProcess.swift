// One node from start to stop: opens what it keeps, restores the state, joins the network and serves the API.

import CLinux
import Clearing
import Consensus
import Execution
import Glibc
import Logging
import NIOCore
import NIOPosix
public import Node
import Platform
import Primitives
import Replica
import ServiceLifecycle
import Sodium
import StateSync
import Storage
import Transport

public struct NodeProcess: Sendable {
  /// The end of a node that must not go on.
  public struct Halt: Error, CustomStringConvertible {
    let reason: String
    /// DUP-4: another process has this validator's key. If this one were restarted again and again, both would vote during
    /// the next network partition.
    public let isDuplicate: Bool

    public var description: String { "stopped to protect the ledger: \(reason)" }
  }

  public static let version = "0.7.0"
  /// Time that running requests get to end after SIGTERM.
  private static let longestStop = Duration.seconds(2)

  private let setup: NodeSetup
  private var configuration: NodeConfiguration { setup.configuration }
  private var genesis: Genesis { setup.genesis }

  public init(_ setup: NodeSetup) { self.setup = setup }

  /// Reading and checking a ledger takes the service manager's patience: this many nanoseconds, and one for each byte at
  /// some 10 MB a second.
  private static func longestOpening(_ ledger: String) -> Int64 {
    let bytes = FileAccess.size(of: NodeHome.databasePath(ledger: ledger) + "/" + LMDBStore.fileName)
    return 5 * Duration64.minute + min(bytes, Duration64.day / 100) * 100
  }

  /// A node that stopped because its disk was full starts again when there is room.
  private func waitForRoom(_ notifier: SystemdNotifier, _ log: Logger) async throws {
    var turns = 0
    let history: NodeConfiguration.History = configuration.ledger.history
    while let disk = DiskBudget(home: configuration.node.home), disk.free < disk.neededToStart(history: history) {
      if turns % 30 == 0 {
        log.warning(
          "waiting for disk space",
          metadata: [
            "home": "\(configuration.node.home)", "free": "\(DiskSpace.text(disk.free))",
            "needed": "\(DiskSpace.text(disk.neededToStart(history: history)))",
          ])
      }
      turns += 1
      notifier.send("STATUS=waiting for disk space\nEXTEND_TIMEOUT_USEC=30000000")
      try await Task.sleep(for: .seconds(2))
    }
  }

  /// Runs until SIGTERM or SIGINT, or until the node must not go on.
  public func run() async throws {
    Clock.seem(aheadBy: setup.clockError)
    let format = configuration.log.format
    let level = LogLevelSetting(configuration.log.level)
    let log = Logger(label: "novation") { _ in LineLogHandler(format: format, level: level) }
    let notifier = SystemdNotifier()
    let diskAlarm: DiskWatch.Observation = DiskAlarm.start(log: log, notifier: notifier)
    defer { diskAlarm.end() }
    try DescriptorBudget(configuration).check()
    let metrics = NodeMetrics()
    let layout: ThreadLayout = try ThreadLayout.forThisProcess()
    // Only the unit starts a node that it hands the key to: else its files would belong to somebody else.
    _ = try SecretSource(configuration.identity.key)?.resolved()
    let identity = try setup.loadIdentity()
    try setup.checkPaths()
    for warning in setup.pathWarnings { log.warning("\(warning)") }
    if let warning = NodeWarnings.slowBuild(network: genesis.market.network) { log.warning("\(warning)") }
    let ledger = configuration.node.home + "/ledger"
    try FileAccess.makeDirectory(ledger, mode: 0o700)
    let socket: APISocket = try APISocket(claiming: configuration.api.socket)
    defer { socket.release() }
    try setup.prepareFiles(for: identity)
    try setup.checkMapSize(ledger: ledger)
    try await waitForRoom(notifier, log)
    do { try BackupKey(of: identity).save(home: configuration.node.home) } catch {
      log.warning("backups may not be signed: \(error)")
    }
    notifier.send("STATUS=reading the ledger\nEXTEND_TIMEOUT_USEC=\(Self.longestOpening(ledger) / 1000)")
    let opening = DiskWaits.Task("the opening of the ledger", in: ledger)
    let keepsFormer = configuration.ledger.history == .full
    let former = try UnreadableFileWait(log: log).repeating { isLasting in
      try DiskWatch.during(opening) {
        try StateKeeper.install(
          ledger: ledger, genesis: genesis, keepsFormer: keepsFormer, isDiskFaultLasting: isLasting)
      }
    }
    if let former {
      log.notice(
        "the ledger now starts from the synced state; earlier blocks were moved aside", metadata: ["aside": "\(former)"]
      )
    }
    let life = Life(began: Clock.wall, bootId: SecureRandom.uint64() >> 2)
    let works = try DiskWatch.during(opening) {
      try setup.open(ledger, identity: identity, life: life, layout: layout, metrics, log)
    }
    let (host, loop) = (works.host, works.host.loop)
    let loops = NodeLoops(layout, replica: loop, hasTradingListener: !configuration.trading.listen.isEmpty)
    var peers = try setup.networkConfiguration(identity: identity, works.known, life: life)
    if let point = host.replica.confirmation.awaited {
      peers.join(point, isObserver: configuration.node.role == .observer)
    }
    let network = PeerNetwork(
      configuration: peers,
      members: host.replica.members, index: host.replica.index.map(Int.init), loop: loop, socketLoop: loops.peers,
      log: log)
    let halted = HaltSignal()
    host.onHalt = { halted.raise($0) }
    host.onRestart = { halted.raise(nil) }
    let info = NodeInfo(
      genesis: genesis, chain: genesis.chain, configuration: configuration, publicKey: identity.publicKey,
      startedAt: Clock.monotonic)
    let publisher = PricePublisher(
      host: host, identity: identity, genesis: genesis, syntheticSeed: setup.syntheticSeed,
      metrics: metrics, log: log)

    try await loop.flatSubmit { host.start(network: network) }.get()
    publisher.start()
    SeatReporter(host: host, publisher: publisher, setup: setup)?.start()
    TrustMemory(host: host, ledger: ledger).start()
    host.scrubber.start(on: host, setup: setup, log: log)
    let rotation = RotationWatch(host: host, setup: setup, key: identity.publicKey, log: log)
    let rotating = Task { if await rotation.waitForChangeOfKey() { halted.raise(nil) } }
    log.info(
      "node started",
      metadata: [
        "chain": "\(genesis.chain)", "height": "\(works.height)",
        "listen": "\(configuration.network.listen)", "socket": "\(configuration.api.socket)",
        "threads": "\(layout.rawValue)",
      ])
    let history: HistoryService = HistoryService(host: host, genesis: genesis, configuration: configuration, log: log)
    do {
      let encoder = StreamEncoder { host.underlyings.all }
      let catalog = InstrumentCatalog()
      let broadcaster = StreamBroadcaster(
        loop: loops.streams.next(), encoder: encoder, sampler: GreeksSampler(host: host, catalog: catalog),
        seats: APIServer.broadcastSeats(configuration),
        idleTimeout: configuration.limits.idleTimeout)
      let api = APIServer(
        host: host, info: info, publisher: publisher, metrics: metrics,
        past: PastTrades(host.store, through: works.height),
        history: history, disk: DiskSurvey(host, configuration), log: log, catalog: catalog, encoder: encoder,
        broadcaster: broadcaster, waitingListeners: network.waitingListeners,
        remoteClients: loops.trading.map { _ in
          RemoteClients(configuration, connections: APIServer.connectionCount(share: 4, configuration))
        })
      try await serve(
        api, on: socket, loops: loops, halted: halted, notifier: notifier,
        reloader: Reloader(path: setup.configurationPath, running: configuration, level: level, log: log))
    } catch {
      rotating.cancel()
      await history.stop()
      await stop(works, network, loops, notifier)
      throw socket.failure ?? error
    }
    rotating.cancel()
    await history.stop()
    await stop(works, network, loops, notifier)
    log.info("node stopped")
    if let reason = halted.reason { throw Halt(reason: reason, isDuplicate: network.isDuplicate) }
    if halted.isForRestart { try startAgain(ledger: ledger, socket, notifier) }
  }

  /// CKPT-5: the same program with the same arguments in this process, and nothing of the former memory.
  private func startAgain(ledger: String, _ socket: APISocket, _ notifier: SystemdNotifier) throws {
    ProcessLog.flush()
    guard NodeSignals.prepareForExec() else { return }
    // The service manager takes it for a running one, and waits for its signs of life meanwhile.
    notifier.send("STATUS=restarting\nWATCHDOG_USEC=\(Self.longestOpening(ledger) / 1000)")
    // The former ledger, which would keep its room on the disk.
    _ = linux_close_on_exec(3)
    socket.keepAcrossExec()
    execv("/proc/self/exe", CommandLine.unsafeArgv)
    throw NodeError("cannot restart automatically (\(String(cString: strerror(errno)))): start the node manually")
  }

  private func serve(
    _ api: APIServer, on socket: APISocket, loops: NodeLoops, halted: HaltSignal, notifier: SystemdNotifier,
    reloader: Reloader
  ) async throws {
    let log = api.log
    let serving = ServingSignal(
      servers: 1 + [configuration.api.listen, configuration.trading.listen].count { !$0.isEmpty })
    let servers = [
      SocketKeeper(
        socket: socket,
        server: api.service(on: socket, loop: loops.socket, worker: loops.router.next(), serving: serving), log: log),
      api.listener(group: loops.router, serving: serving),
      loops.trading.flatMap { TradingListener(api)?.service(on: $0.next(), serving: serving) },
    ]
    let executor = LoopExecutor(loops.router.next())
    let heartbeat = Heartbeat(
      host: api.host, loops: loops, notifier: notifier, serving: serving, halted: halted, log: log)
    let signals: SignalListener = SignalListener(serving: serving, reloader: reloader)
    NodeSignals.catchStops()
    var settings = ServiceGroupConfiguration(
      services: servers.compactMap { $0 }.map {
        .init(
          service: ServiceOnLoop(inner: $0, executor: executor),
          failureTerminationBehavior: .gracefullyShutdownGroup)
      } + [
        .init(service: halted, successTerminationBehavior: .gracefullyShutdownGroup),
        .init(service: signals, successTerminationBehavior: .gracefullyShutdownGroup),
        .init(service: heartbeat, successTerminationBehavior: .gracefullyShutdownGroup),
      ],
      logger: log)
    // An open event stream or a request that never ends must not hold up the stop.
    settings.maximumGracefulShutdownDuration = Self.longestStop
    do {
      try await ServiceGroup(configuration: settings).run()
    } catch is CancellationError {
      log.info("closed the remaining connections")
    }
  }

  private func stop(_ works: NodeSetup.Works, _ network: PeerNetwork, _ loops: NodeLoops, _ notifier: SystemdNotifier)
    async
  {
    await works.host.scrubber.stop()
    await works.host.flushLedger()
    await works.host.flushJournal()
    try? await works.host.loop.submit {
      network.stop()
      works.host.stop()
    }.get()
    try? await works.host.loop.flatSubmit { works.host.probes.saveAll() }.get()
    await works.states.stop()
    await loops.stopBeforeReplica()
    // Each ends after the write that is under way.
    await works.journal.stop()
    for pool in works.pools { try? await pool.shutdownGracefully() }
    await works.host.health.finish { notifier.send("EXTEND_TIMEOUT_USEC=60000000", isRepeated: true) }
    try? await works.group.shutdownGracefully()
    await loops.stopAfterReplica()
  }
}
