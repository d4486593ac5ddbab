// One node from start to stop: opens what it keeps, restores the state, joins the network and serves the API.

import CLinux
import Consensus
import Clearing
import Glibc
import Gossip
import Ledger
import Logging
import NIOCore
import NIOPosix
public import Primitives
import Replica
import ServiceLifecycle
import Sodium
import Storage
import Threshold
import Wire

/// Why a node cannot start or go on; the text is for the operator.
public struct NodeError: Error, CustomStringConvertible {
  public var description: String
  public init(_ text: String) { description = text }
}

public struct NodeProcess: Sendable {
  public static let version = "0.1.0"
  /// Time that running requests get to end after SIGTERM.
  private static let longestStop = Duration.seconds(2)

  let configurationPath: String
  let configuration: NodeConfiguration
  let genesis: Genesis
  /// Seed of the synthetic market that a test network's validators publish; nil for none.
  let syntheticSeed: UInt64?
  /// V14: the newest version of the protocol that this node runs.
  let newestVersion: ProtocolVersion
  /// Nanoseconds; see `Clock.seem`.
  let clockError: Int64

  /// Loads and checks everything that needs no running network; what `start --check` does.
  ///
  /// `claimedVersion`: a version of the protocol that this program does not have, to try an upgrade on a test network.
  /// `clockError`: nanoseconds by which this machine's clock is to seem ahead there.
  public init(
    configurationPath: String, syntheticSeed: UInt64? = nil, claimedVersion: ProtocolVersion? = nil,
    clockError: Int64 = 0
  ) throws {
    self.configurationPath = configurationPath
    configuration = try NodeConfiguration.load(from: configurationPath)
    genesis = try GenesisFile.read(configuration.node.genesis)
    self.syntheticSeed = syntheticSeed
    newestVersion = claimedVersion ?? newestProtocolVersion
    self.clockError = clockError
    if syntheticSeed != nil || claimedVersion != nil || clockError != 0, genesis.market.network != "test" {
      throw NodeError(
        "a synthetic market, a claimed version and a wrong clock are for test networks only; this genesis says network \"\(genesis.market.network)\""
      )
    }
  }

  /// Of a key of the configuration whose value is good by itself, and not for this network or machine.
  func refusal(_ section: String, _ key: String, _ message: String) -> ConfigurationError {
    let text = (try? TOMLSource.read(configurationPath)) ?? ""
    return ConfigurationError(problems: [
      .init(
        file: configurationPath, line: SourceLines(text).line(of: [section, key]), key: "\(section).\(key)",
        message: message)
    ])
  }

  /// The key file, its secret still sealed.
  func loadIdentityFile() throws -> LoadedKeyFile {
    guard let source = SecretSource(configuration.identity.key) else {
      throw refusal("identity", "key", "expected a path or credential:NAME, found \"\(configuration.identity.key)\"")
    }
    return try LoadedKeyFile(source.forService(of: configurationPath))
  }

  /// The key is for the service manager, which hands it to the node alone.
  var isIdentityWithheld: Bool {
    guard geteuid() != 0, case .credential = SecretSource(configuration.identity.key) else { return false }
    return (try? loadIdentityFile()) == nil
  }

  func loadIdentity() throws -> SigningKey {
    let loaded = try loadIdentityFile()
    let passwordFile = configuration.identity.passwordFile
    return try loaded.open { () throws(KeyError) in
      guard let source = SecretSource(passwordFile) else {
        return try Password.prompt("Password of \(loaded.path): ", otherwise: "set identity.password_file")
      }
      return try Password.read(from: source.forService(of: configurationPath))
    }
  }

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
          "waiting for room on the disk",
          metadata: [
            "home": "\(configuration.node.home)", "free": "\(DiskSpace.text(disk.free))",
            "needed": "\(DiskSpace.text(disk.neededToStart(history: history)))",
          ])
      }
      turns += 1
      notifier.send("STATUS=waiting for room on the disk\nEXTEND_TIMEOUT_USEC=30000000")
      try await Task.sleep(for: .seconds(2))
    }
  }

  /// Runs until SIGTERM or SIGINT, or until the node must not go on.
  public func run() async throws {
    Clock.seem(aheadBy: clockError)
    let format = configuration.log.format
    let level = LogLevelSetting(configuration.log.level)
    let log = Logger(label: "novation") { _ in LineLogHandler(format: format, level: level) }
    let notifier = SystemdNotifier()
    let metrics = NodeMetrics()
    // Only the unit starts a node that it hands the key to: else its files would belong to somebody else.
    _ = try SecretSource(configuration.identity.key)?.resolved()
    let identity = try loadIdentity()
    try checkPaths()
    for warning in pathWarnings { log.warning("\(warning)") }
    let ledger = configuration.node.home + "/ledger"
    try FileAccess.makeDirectory(ledger, mode: 0o700)
    let socket: APISocket = try APISocket(claiming: configuration.api.socket)
    defer { socket.release() }
    try checkMapSize(ledger: ledger)
    try await waitForRoom(notifier, log)
    notifier.send("STATUS=reading the ledger\nEXTEND_TIMEOUT_USEC=\(Self.longestOpening(ledger) / 1000)")
    let former = try StateKeeper.install(
      ledger: ledger, genesis: genesis, keepsFormer: configuration.ledger.history == .full)
    if let former {
      log.notice(
        "the ledger begins anew with a state; the blocks before are kept aside", metadata: ["aside": "\(former)"])
    }
    let life = Life(began: Clock.wall, bootId: SecureRandom.uint64() >> 2)
    let works = try open(ledger, identity: identity, life: life, metrics, log)
    let (host, loop) = (works.host, works.host.loop)
    let apiGroup = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let network = PeerNetwork(
      configuration: try networkConfiguration(identity: identity, works.known, life: life),
      members: host.replica.members, index: host.replica.index.map(Int.init), loop: loop, log: log)
    let halted = HaltSignal()
    host.onHalt = { halted.raise($0) }
    host.onRestart = { halted.raise(nil) }
    let info = NodeInfo(
      genesis: genesis, chain: genesis.chain, configuration: configuration, publicKey: identity.publicKey,
      startedAt: Clock.monotonic)
    let publisher = PricePublisher(
      host: host, identity: identity, genesis: genesis, syntheticSeed: syntheticSeed,
      metrics: metrics, log: log)

    try await loop.flatSubmit { host.start(network: network) }.get()
    publisher.start()
    log.info(
      "node serves",
      metadata: [
        "chain": "\(genesis.chain)", "height": "\(works.height)",
        "listen": "\(configuration.network.listen)", "socket": "\(configuration.api.socket)",
      ])
    do {
      let api = APIServer(
        host: host, info: info, publisher: publisher, metrics: metrics,
        past: PastTrades(host.store, through: works.height, underlyings: genesis.market.underlyings), log: log)
      try await serve(
        api, on: socket, group: apiGroup, halted: halted, notifier: notifier,
        reloader: Reloader(path: configurationPath, running: configuration, level: level, log: log))
    } catch {
      await stop(works, network, apiGroup)
      throw socket.failure ?? error
    }
    await stop(works, network, apiGroup)
    log.info("node stopped")
    if let reason = halted.reason { throw NodeError("stopped to protect the ledger: \(reason)") }
    if halted.isForRestart { try startAgain(ledger: ledger, socket, notifier) }
  }

  /// What works on the ledger and its state.
  private struct Works {
    let host: ReplicaHost
    let states: StateKeeper
    let journal: JournalWriter
    let group: MultiThreadedEventLoopGroup
    let pools: [NIOThreadPool]
    let known: KnownValidators
    /// Of the ledger's last block.
    let height: Height
  }

  /// When this returns the replica alone holds the state: its first change would otherwise copy all of it.
  private func open(
    _ ledger: String, identity: SigningKey, life: Life, _ metrics: NodeMetrics, _ log: Logger
  ) throws -> Works {
    var opened = try LedgerOpening.open(
      ledger: ledger, genesis: genesis, identity: identity.publicKey, settings: configuration.ledger,
      newestVersion: newestVersion, log: log
    ) { state in
      let known = KnownValidators(state, genesis)
      _ = try validatorIndex(of: identity.publicKey, known)
      // An observer that was never a validator has promised nothing that a lost journal could make it forget.
      return configuration.node.role == .observer && !known.keys.contains(identity.publicKey)
    }
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let workers = NIOThreadPool(numberOfThreads: 2)
    let writer = NIOThreadPool(numberOfThreads: 1)
    let journal = JournalWriter(opened.journal)
    for pool in [workers, writer] { pool.start() }
    let states = StateKeeper(
      ledger: ledger, store: opened.store, mapSizeMax: Int(configuration.ledger.mapSize), loop: group.next(), log: log)
    let head = opened.recovery.head?.proposal.header.height
    opened.recovery.fetched = states.begun(above: head ?? genesis.base)
    let secrets = SecretsFile(home: configuration.node.home, identity: identity, chain: genesis.chain)
    let host = ReplicaHost(
      replica: makeReplica(opened, identity: identity, life: life, kept: try secrets.loadOrQuarantine(log: log), log),
      store: opened.store,
      journal: journal, loop: group.next(), workers: workers, writer: writer, secrets: secrets, states: states,
      metrics: metrics,
      retention: RetentionPolicy(configuration.ledger),
      mayVote: configuration.node.role == .validator, log: log)
    return Works(
      host: host, states: states, journal: journal, group: group, pools: [workers, writer],
      known: KnownValidators(opened.state, genesis), height: head ?? 0)
  }

  private func makeReplica(
    _ opened: LedgerOpening, identity: SigningKey, life: Life, kept: ShareKeeper, _ log: Logger
  ) -> Replica {
    var settings = ReplicaSettings()
    settings.catchUpBy = configuration.ledger.history == .full ? .stateIfNeeded : .whicheverIsFaster
    settings.groupKey = PublicKey(hex: configuration.ledger.groupKey)
    settings.consensus.heartbeat = configuration.consensus.heartbeat
    settings.consensus.delayMin = configuration.consensus.minimumDelay
    settings.consensus.delayMax = configuration.consensus.maximumDelay
    settings.observersMax = observerPlaces
    settings.overlay.acceptedMax = Int(configuration.network.maxPeers)
    settings.overlay.port = SocketAddressText(configuration.network.listen)?.port ?? 0
    settings.rejoins = configuration.node.role == .validator && configuration.node.rejoin == .automatic
    settings.newestVersion = newestVersion
    let replica = Replica(
      chain: genesis.chain, signer: .ed25519(identity), scheme: .ed25519, settings: settings,
      clearing: opened.state.clearing, system: opened.state.system, tree: opened.state.tree, recovery: opened.recovery,
      secrets: ReplicaSecrets(seed: .random(32), kept: kept), bootId: life.bootId)
    if configuration.node.role == .validator, replica.index == nil {
      log.info(
        "not a validator yet (or not any more): follows the chain as an observer",
        metadata: ["key": "\(identity.publicKey.hex)", "chain": "\(genesis.chain)"])
    }
    return replica
  }

  /// S5: the same program with the same arguments in this process, and nothing of the former memory.
  private func startAgain(ledger: String, _ socket: APISocket, _ notifier: SystemdNotifier) throws {
    ProcessLog.flush()
    guard NodeSignals.prepareForExec() else { return }
    // The service manager takes it for a running one, and waits for its signs of life meanwhile.
    notifier.send("STATUS=starting again\nWATCHDOG_USEC=\(Self.longestOpening(ledger) / 1000)")
    // The former ledger, which would keep its room on the disk.
    _ = linux_close_on_exec(3)
    socket.keepAcrossExec()
    execv("/proc/self/exe", CommandLine.unsafeArgv)
    throw NodeError("cannot start again by itself (\(String(cString: strerror(errno)))): start the node")
  }

  private func serve(
    _ api: APIServer, on socket: APISocket, group: MultiThreadedEventLoopGroup, halted: HaltSignal,
    notifier: SystemdNotifier, reloader: Reloader
  ) async throws {
    let log = api.log
    let serving = ServingSignal(servers: configuration.api.listen.isEmpty ? 1 : 2)
    let servers = [
      api.service(on: socket, group: group, serving: serving), api.listener(group: group, serving: serving),
    ]
    let executor = LoopExecutor(group.next())
    let heartbeat = Heartbeat(host: api.host, notifier: notifier, serving: serving, halted: halted, log: log)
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
      log.info("connections that were still open are cut")
    }
  }

  private func stop(_ works: Works, _ network: PeerNetwork, _ apiGroup: MultiThreadedEventLoopGroup) async {
    try? await works.host.loop.submit {
      network.stop()
      works.host.stop()
    }.get()
    await works.states.stop()
    try? await apiGroup.shutdownGracefully()
    // Each ends after the write that is under way.
    await works.journal.stop()
    for pool in works.pools { try? await pool.shutdownGracefully() }
    try? await works.group.shutdownGracefully()
  }

  /// With a few for those who are refused, and told where else to ask, and for those whom an observer dials.
  private var observerPlaces: Int { Int(configuration.network.maxPeers) + 8 }

  /// As far as the ledger of a stopped node tells.
  func knownValidators() -> KnownValidators {
    KnownValidators.read(ledger: configuration.node.home + "/ledger", genesis)
  }

  /// The place of this node among the present validators. Refuses an observer with the key of one; whoever is to be a
  /// validator and is not one, yet or any more, follows the chain.
  func validatorIndex(of key: PublicKey, _ known: KnownValidators) throws -> Int? {
    let index = known.index(of: key)
    guard index == nil || configuration.node.role == .validator else {
      throw refusal(
        "identity", "key",
        "\(key.hex) is a validator's key; an observer needs one of its own, which `novation init` makes")
    }
    return index
  }

  /// Whoever is told of in `network.peers` by an index is a validator of the genesis. A key may be that of a validator of any
  /// committee, for one that has left must not keep a node from starting; or an observer's, whom this node then follows.
  func networkConfiguration(
    identity: SigningKey, _ known: KnownValidators, life: Life? = nil
  ) throws -> PeerNetworkConfiguration {
    guard let listen = SocketAddressText(configuration.network.listen) else {
      throw refusal("network", "listen", "expected host:port, found \"\(configuration.network.listen)\"")
    }
    var addresses: [PublicKey: (host: String, port: Int)] = [:]
    var named: [AgreementPublicKey: (host: String, port: Int)] = [:]
    for peer in configuration.network.peers {
      let address: (host: String, port: Int) = (peer.address.host, Int(peer.address.port))
      switch peer.identity {
      case .index(let index):
        guard Int(index) < genesis.validators.count else {
          throw refusal(
            "network", "peers", "\(peer): the genesis has the validators 0 to \(genesis.validators.count - 1)")
        }
        addresses[genesis.validators[Int(index)].key] = address
      case .key(let key) where known.keys.contains(key): addresses[key] = address
      case .key(let key):
        guard let agreementKey = Ed25519.agreementKey(of: key) else {
          throw refusal("network", "peers", "\(peer) does not begin with a node's key")
        }
        // A ledger that has only begun does not tell which of the two it is.
        if known.isPartial { addresses[key] = address }
        named[agreementKey] = address
      }
    }
    var network = PeerNetworkConfiguration(
      chain: genesis.chain, identity: identity, addresses: addresses, fed: Set(addresses.keys),
      observersMax: observerPlaces, listenHost: listen.host,
      listenPort: Int(listen.port), messageBytesMax: Int(configuration.limits.peerMessage),
      backlogBytesMax: Int(configuration.limits.peerQueue), life: life, newestVersion: newestVersion)
    network.named = named
    return network
  }
}

/// What the API tells of a node besides its replica.
struct NodeInfo: Sendable {
  let genesis: Genesis
  /// Hash of the genesis, kept since every transaction is held against it.
  let chain: Digest
  let configuration: NodeConfiguration
  let publicKey: PublicKey
  let startedAt: Instant
}

/// Ends the services when the replica must not go on.
final class HaltSignal: Service, @unchecked Sendable {
  private let stream: AsyncStream<String>
  private let continuation: AsyncStream<String>.Continuation
  private let kept = LockedText()
  private let restart = LockedText()

  init() { (stream, continuation) = AsyncStream.makeStream(of: String.self, bufferingPolicy: .bufferingOldest(1)) }

  var reason: String? { kept.text }
  /// Nothing is wrong: the node starts again.
  var isForRestart: Bool { restart.text != nil }

  /// `reason`: nil for another start.
  func raise(_ reason: String?) {
    if let reason { kept.set(reason) } else { restart.set("") }
    continuation.yield(reason ?? "")
    continuation.finish()
  }

  func run() async throws {
    await withGracefulShutdownHandler {
      for await _ in stream { break }
    } onGracefulShutdown: {
      self.continuation.finish()
    }
  }
}
