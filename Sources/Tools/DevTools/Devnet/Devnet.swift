// A local network of real processes: made, started, looked at and stopped.

public import APIModel
import Clearing
import Client
import Execution
import Glibc
import Governance
public import Node
public import Platform
public import Primitives
import ServiceKit
import Sodium
import Storage

public struct DevnetError: Error, CustomStringConvertible {
  public var description: String
  package init(_ text: String) { description = text }
}

/// What may be chosen about a devnet.
public struct DevnetOptions: Sendable {
  public var validators = 4
  public var observers = 0
  public var seed: UInt64 = 1
  /// Market time at genesis; nil for the present.
  public var clockStart: Timestamp?
  public var clockRate: Int64 = 1
  /// Blocks after which the shares of the group key are renewed; nil for the default.
  public var epochBlocks: UInt64?
  /// `consensus.heartbeat` of every node.
  public var heartbeat: Int64 = Duration64.second
  /// `consensus.minimum_block_interval` of every node.
  public var minimumBlockInterval: Int64?
  /// Every node's `consensus.tuning`.
  public var tuning: NodeConfiguration.TuningMode = NodeConfiguration().consensus.tuning
  public var protocolVersion: ProtocolVersion = newestProtocolVersion
  /// Enable sealed orders at genesis, if the protocol version has them.
  public var allowsSealing: Bool = true
  /// The parameter `fallback` at genesis, if the protocol version has it.
  public var allowsFallback: Bool = true
  /// List options and futures of the synthetic market at genesis.
  public var listInstruments = true
  /// Accounts besides those of the traders, with money and with keys that trade for them: some 600 bytes of state each.
  public var accounts = 0
  /// Price bands with volatility auctions, fitted surfaces and an insurance fund.
  public var isProtected = false
  /// The money is kept in a vault, which whoever starts the network has to deploy.
  public var hasVault: Bool = false
  /// Each node serves its reads and the dashboard on a free port of the loopback interface.
  public var hasDashboard = false
  /// Each node has a trading listener on a free port of the loopback interface.
  public var hasTradingListener: Bool = false
  /// Another devnet, whose named keys, seed, market clock and instruments the new one takes over.
  public var model: Devnet?
  /// Makes the network an anchor.
  public var shards: DevnetShardPlan?
  /// Makes the network a shard: its genesis but for the validators.
  var shardGenesis: GenesisFile?
  public var logLevel = LogLevel.info

  public init() {}
}

public struct Devnet: Sendable {
  public let layout: DevnetLayout
  public private(set) var document: DevnetDocument
  /// The `novation` executable from which nodes and services are started.
  package var program: String = ChildProcess.ownProgram()

  /// Longest path of a Unix socket.
  private static let socketPathMax: Int = UnixSocketPath.bytesMax

  /// The network that lies in a directory.
  public init(at directory: String) throws {
    let place = DevnetLayout(directory: directory)
    guard let document = DevnetDocument.load(place) else {
      throw DevnetError(
        "there is no devnet in \(place.directory); create one with `novation devnet up --dir \(directory)`")
    }
    layout = DevnetLayout(directory: directory, validators: document.validatorCount)
    self.document = document
  }

  public static func exists(at directory: String) -> Bool {
    FileAccess.exists(DevnetLayout(directory: directory).document)
  }

  /// Makes keys, genesis and a home for every node; nothing is started.
  public static func create(at directory: String, options: DevnetOptions) throws -> Devnet {
    let layout = DevnetLayout(directory: directory, validators: options.validators)
    guard (1...31).contains(options.validators) else {
      throw DevnetError("a devnet needs 1 to 31 validators, not \(options.validators)")
    }
    guard (0...observersMax).contains(options.observers) else {
      throw DevnetError("a devnet can have 0 to \(observersMax) observers, not \(options.observers)")
    }
    let nodes = 0..<options.validators + options.observers
    let shardBytes: Int = options.shards == nil ? 0 : "/shard00".utf8.count
    guard layout.socket(nodes.upperBound - 1).utf8.count + shardBytes <= socketPathMax else {
      throw DevnetError(
        "\(layout.directory) is too long for a Unix socket (at most \(socketPathMax) bytes with the node's directory and /novation.sock); choose a shorter one"
      )
    }
    guard FileAccess.names(in: layout.directory).isEmpty else {
      throw DevnetError(
        """
        \(layout.directory) is not empty and is not a devnet; choose another directory, or remove it if a \
        failed attempt left it
        """
      )
    }
    let modelGenesis: GenesisFile? = try options.model.map { try GenesisFile.load($0.layout.genesis) }
    guard modelGenesis?.anchor == nil else { throw DevnetError("a shard cannot be a model; name its anchor") }
    try FileAccess.makeDirectory(layout.directory, mode: 0o700)
    var names = DevnetLayout.traders
    names += [DevnetLayout.custodian, DevnetLayout.authority, DevnetLayout.backstop]
    if options.shards != nil { names += [DevnetShard.relayerKey, DevnetShard.watcherKey] }
    var keys: [String: PublicKey] = [:]
    for name in names {
      let source: Devnet? = options.model.flatMap { $0.document.keys.contains { $0.name == name } ? $0 : nil }
      let file: KeyFile = try source?.layout.keys.load(name).file ?? .clear(SigningKey.generate(), name: name)
      try layout.keys.add(file)
      keys[name] = file.publicKey
    }
    var validators: [GenesisFile.Validator] = []
    var ports: [UInt16] = []
    var identities: [PublicKey] = []
    for node in nodes {
      let key = SigningKey.generate()
      identities.append(key.publicKey)
      try FileAccess.makeDirectory(layout.home(node), mode: 0o700)
      let file = KeyFile.clear(key, name: layout.name(node))
      try FileAccess.write(Array(file.text().utf8), to: layout.identity(node), mode: 0o600, isNew: true)
      let port: UInt16 = try reservePort()
      ports.append(port)
      guard node < options.validators else { continue }
      validators.append(.init(name: "node\(node)", key: key.publicKey.hex, address: "127.0.0.1:\(port)"))
    }
    let lead = options.accounts > 0 ? CrowdedLedger.lead : 0
    let now = (Clock.wall - lead) / Duration64.second * Duration64.second
    let start = options.clockStart ?? now
    var funded = DevnetLayout.traders.compactMap { name in
      keys[name].map {
        GenesisFile.Funded(account: $0.hex, amount: name.hasPrefix("maker") ? "100000000.000000" : "1000000.000000")
      }
    }
    // For their bonds.
    funded += validators.map { GenesisFile.Funded(account: $0.key, amount: "1000000.000000") }
    funded.append(GenesisFile.Funded(account: keys[DevnetLayout.backstop]?.hex ?? "", amount: money(backstopCash)))
    var file = GenesisFile(
      name: "devnet", network: "test", time: ISO8601.format(now), clockStart: ISO8601.format(start),
      clockRate: options.clockRate, underlyings: SyntheticUnderlying.standard.map(\.symbol), validators: validators,
      custodian: keys[DevnetLayout.custodian]?.hex ?? "", listingAuthority: keys[DevnetLayout.authority]?.hex ?? "",
      accounts: funded, instruments: [], risk: .init(forNewNetworkAt: options.protocolVersion),
      liquidation: options.isProtected ? funds : nil,
      keys: options.epochBlocks.map { .init(epochBlocks: $0) }, protocolVersion: options.protocolVersion)
    if options.isProtected { file.protectPrices() }
    if options.isProtected, ProtocolRules(version: options.protocolVersion).limitsLoneCustodian {
      file.protectWithdrawals()
    }
    if options.hasVault {
      file.protectWithdrawals()
      file.custody?.sources = [NetworkTerms.vaultSource]
    }
    // EPOCH-1: a length that was given in blocks has no minimum in time, even where it equals the default.
    if options.epochBlocks != nil, ProtocolRules(version: options.protocolVersion).epochsHaveMinimumLength {
      file.parameters = [Parameter.epochSeconds.name: 0]
    }
    if !options.allowsFallback, ProtocolRules(version: options.protocolVersion).electsLeaders {
      file.parameters = (file.parameters ?? [:]).merging([Parameter.fallback.name: 0]) { $1 }
    }
    if options.allowsSealing, ProtocolRules(version: options.protocolVersion).allowsSealedOrders {
      file.sealing = GenesisFile.Sealing()
    }
    if options.listInstruments {
      file.instruments = SyntheticListing.instruments(from: start).map {
        GenesisFile.Instrument(name: $0.name, tick: $0.tick, lot: $0.lot)
      }
      file.listPerpetuals()
    }
    if let modelGenesis {
      (file.time, file.clockStart, file.clockRate) = (
        modelGenesis.time, modelGenesis.clockStart, modelGenesis.clockRate
      )
      let hasPerpetuals = ProtocolRules(version: options.protocolVersion).hasPerpetuals
      file.instruments = modelGenesis.instruments.filter { hasPerpetuals || !InstrumentName.isPerpetual($0.name) }
    }
    if let shard: GenesisFile = options.shardGenesis {
      file = shard
      file.validators = validators
    }
    let genesis = try file.genesis()
    try FileAccess.write(Array(file.render().utf8), to: layout.genesis, mode: 0o600, isNew: true)
    var listeners: [String?] = []
    let trading: [String?] = try nodes.map { _ in
      guard options.hasTradingListener else { return nil }
      let port = try reservePort()
      // The user's clients may know an earlier devnet by this port.
      KnownNodes.standard.forget(loopbackPort: port)
      return "127.0.0.1:\(port)"
    }
    for node in nodes {
      var listener: String?
      if options.hasDashboard {
        let port: UInt16 = try reservePort()
        listener = "127.0.0.1:\(port)"
      }
      listeners.append(listener)
      // Observers follow one another in a row.
      let followed = node > options.validators ? "\(identities[node - 1].hex)@127.0.0.1:\(ports[node - 1])" : nil
      try writeConfiguration(
        of: node, layout, options, port: ports[node], followed: followed.flatMap { Peer($0) }, listener: listener,
        trading: trading[node],
        gateway: node < options.validators ? identities.dropFirst(options.validators).first : nil)
      try NodeHome.initialize(ledger: layout.ledger(node), identity: identities[node])
    }
    if options.accounts > 0 { try crowd(layout, nodes, genesis, accounts: options.accounts) }
    let document = DevnetDocument(
      directory: layout.directory, chainId: genesis.chain.hex,
      nodes: nodes.map {
        .init(
          name: layout.name($0), socket: layout.socket($0), pid: 0, home: layout.home($0), listener: listeners[$0],
          url: trading[$0].map { "http://\($0)" })
      },
      keys: names.map { .init(name: $0, path: layout.keys.path(of: $0), account: keys[$0]?.hex ?? "") },
      seed: options.model?.document.seed ?? options.seed, shardPlan: options.shards,
      anchorChainId: file.anchor?.chain)
    try FileAccess.write(Array(JSONText.render(document).utf8), to: layout.document, mode: 0o600)
    return try Devnet(at: directory)
  }

  /// Gives every node the same ledger with so many accounts.
  private static func crowd(_ layout: DevnetLayout, _ nodes: Range<Int>, _ genesis: Genesis, accounts: Int) throws {
    let first = NodeHome.databasePath(ledger: layout.ledger(0))
    try CrowdedLedger.make(in: first, genesis: genesis, accounts: accounts)
    let store = try LMDBStore(path: first, chain: genesis.chain, opening: .existing)
    defer { store.close() }
    for node in nodes.dropFirst() { try store.copy(to: NodeHome.databasePath(ledger: layout.ledger(node))) }
  }

  /// LIQ-9: what stands before the members' shares when somebody cannot pay.
  private static let funds = GenesisFile.Liquidation(insurance: "100000", houseCapital: "5000")

  /// A validator serves this many observers by default.
  private static let observersMax = 64

  package static func reservePort() throws(DevnetError) -> UInt16 {
    guard let port = ChildProcess.reservePort() else {
      throw DevnetError("no TCP port is free on 127.0.0.1; stop other networks, or raise `ulimit -n`")
    }
    return port
  }

  private static func writeConfiguration(
    of node: Int, _ layout: DevnetLayout, _ options: DevnetOptions, port: UInt16, followed: Peer?,
    listener: String?, trading: String?, gateway: PublicKey?
  ) throws {
    var configuration = NodeConfiguration()
    configuration.node.home = layout.home(node)
    configuration.node.genesis = layout.genesis
    configuration.identity.key = layout.identity(node)
    configuration.network.listen = "127.0.0.1:\(port)"
    if node >= options.validators { configuration.node.role = .observer }
    if let followed { configuration.network.peers = [followed] }
    if let gateway { configuration.network.gateways = [gateway.hex] }
    configuration.api.socket = layout.socket(node)
    configuration.api.listen = listener ?? ""
    if let trading {
      (configuration.trading.listen, configuration.trading.trustedProxies) = (trading, ["127.0.0.1"])
      configuration.api.accountPage = .on
    }
    // Block 0 of a crowded network does not follow from its genesis: whoever joins has to begin with a state.
    if options.accounts > 0 { (configuration.ledger.history, configuration.ledger.keepBlocks) = (.pruned, 100) }
    // The default would cap the reads that `novation bench` measures.
    configuration.limits.requestsPerSecond = 1_000_000
    configuration.consensus.heartbeat = options.heartbeat
    configuration.consensus.minimumBlockInterval = options.minimumBlockInterval
    configuration.consensus.tuning = options.tuning
    configuration.log.level = options.logLevel
    let text = configuration.documentedText()
    try FileAccess.write(Array(text.utf8), to: layout.configuration(node), mode: 0o600)
  }

  // MARK: Processes

  private func process(_ node: Int) -> DevnetProcess {
    DevnetProcess(home: layout.home(node), marker: layout.configuration(node))
  }

  public func pid(of node: Int) -> Int32? { process(node).recordedID }

  public func isRunning(_ node: Int) -> Bool { process(node).runningID != nil }

  /// Does nothing if the node is not running.
  package func signal(_ signal: Int32, _ node: Int) { if let pid = process(node).runningID { kill(pid, signal) } }

  public var nodeCount: Int { document.nodes.count }
  public var validatorCount: Int { document.validatorCount }

  /// The node of a number or a name such as "observer0".
  public func node(_ text: String) -> Int? {
    Int(text).flatMap { document.nodes.indices.contains($0) ? $0 : nil }
      ?? document.nodes.firstIndex { $0.name == text }
  }
  public var runningCount: Int { document.nodes.indices.count { isRunning($0) } }

  private func stopped(_ node: Int) -> DevnetError { process(node).endedWhileStarting(name: layout.name(node)) }

  /// Starts a node that is not running; nothing to do for one that is.
  public mutating func start(_ node: Int, clockAhead: Int32 = 0) throws {
    guard document.nodes.indices.contains(node) else {
      throw DevnetError("there is no node \(node); the nodes are 0 to \(document.nodes.count - 1)")
    }
    guard !isRunning(node) else { return }
    let claim = document.nodes[node].protocolVersion.map { ["--claimed-version", String($0)] } ?? []
    // A shard's prices come from its anchor.
    let prices: [String] = document.anchorChainId == nil ? ["--synthetic-seed", String(document.seed)] : []
    document.nodes[node].pid = try process(node).start(
      program,
      ["start", "--config", layout.configuration(node)] + prices + claim
        + (clockAhead == 0 ? [] : ["--clock-ahead=\(clockAhead)"]))
    try save()
  }

  mutating func add(_ shard: DevnetShardEntry) throws {
    document.shards = (document.shards ?? []) + [shard]
    try save()
  }

  private func save() throws {
    try FileAccess.write(Array(JSONText.render(document).utf8), to: layout.document, mode: 0o600)
  }

  public mutating func startAll() throws { for node in document.nodes.indices { try start(node) } }

  /// Stops a node if it runs, and starts it; from now on with the claim to run this version of the protocol, where one is
  /// given. Its clock seems so many seconds ahead until the next start.
  public mutating func restart(
    _ node: Int, claiming version: ProtocolVersion? = nil, clockAhead: Int32 = 0
  ) async throws {
    guard document.nodes.indices.contains(node) else {
      throw DevnetError("there is no node \(node); the nodes are 0 to \(document.nodes.count - 1)")
    }
    await stop([node])
    if let version { document.nodes[node].protocolVersion = version }
    try start(node, clockAhead: clockAhead)
  }

  /// How long nodes may take to start: they read their ledgers first, all at one time.
  public var startSeconds: Int {
    let bytes = document.nodes.indices.reduce(Int64(0)) { sum, node in
      sum + FileAccess.size(of: NodeHome.databasePath(ledger: layout.ledger(node)) + "/" + LMDBStore.fileName)
    }
    return (30 + Int(bytes >> 23)) * BuildKind.current.slowdown
  }

  /// Waits until a node answers and is not behind.
  public func waitServing(_ node: Int, timeoutSeconds: Int, progress: (String) -> Void) async throws {
    let deadline = Clock.monotonic + Int64(timeoutSeconds) * Duration64.second
    while true {
      guard isRunning(node) else {
        // One that starts again by itself looks for a moment as if it had ended.
        try await Task.sleep(for: .milliseconds(500))
        guard isRunning(node) else { throw stopped(node) }
        continue
      }
      let status = await status(of: node)
      if let status, !status.syncing { return }
      progress(status.map { "at height \($0.height), catching up" } ?? "waiting for its socket")
      guard Clock.monotonic < deadline else {
        throw DevnetError("\(layout.name(node)) was not ready in \(timeoutSeconds) s; see \(layout.log(node))")
      }
      try await Task.sleep(for: .milliseconds(50))
    }
  }

  /// Asks every node to stop and waits; one that does not within ten seconds is killed. Returns how many were stopped.
  @discardableResult public func stopAll(progress: (String) -> Void = { _ in }) async -> Int {
    await stop(Array(document.nodes.indices), progress: progress)
  }

  @discardableResult private func stop(_ nodes: [Int], progress: (String) -> Void = { _ in }) async -> Int {
    let count: Int = await DevnetProcess.stop(nodes.map(process), called: "nodes", progress: progress)
    for node in nodes { APISocket.removeIfStale(layout.socket(node)) }
    return count
  }

  public func status(of node: Int) async -> StatusDocument? {
    let client = HTTPClient(socket: layout.socket(node))
    defer { client.close() }
    let timeout: Duration = .seconds(2 * BuildKind.current.slowdown)
    guard let reply = try? await client.send(.get("/v1/status"), timeout: timeout), reply.status == 200 else {
      return nil
    }
    return JSONText.parse(StatusDocument.self, reply.body)
  }

  /// The first prices are there: whatever is listed can be traded. True too where nothing is listed.
  func hasMarks() async -> Bool {
    let client = HTTPClient(socket: layout.socket(0))
    defer { client.close() }
    guard let reply = try? await client.send(.get("/v1/instruments?consistency=local"), timeout: .seconds(2)),
      let document = JSONText.parse(InstrumentsDocument.self, reply.body)
    else { return false }
    return document.contracts.allSatisfy { $0.markPrice != nil || $0.state == "settled" }
  }

  /// Waits until every node serves and has seen the chain advance, the group key has certified a block, and the first prices are there.
  public func waitReady(timeoutSeconds: Int, progress: (String) -> Void) async throws {
    var first: [Int: UInt64] = [:]
    var ready: Set<Int> = []
    let deadline = Clock.monotonic + Int64(timeoutSeconds) * Duration64.second
    while true {
      for node in document.nodes.indices where !ready.contains(node) {
        guard isRunning(node) else {
          throw stopped(node)
        }
        guard let status = await status(of: node) else { continue }
        if let seen = first[node], status.height > seen, !status.syncing, status.groupKey != nil,
          status.certifiedHeight > 0
        {
          ready.insert(node)
        }
        if first[node] == nil { first[node] = status.height }
      }
      progress("\(ready.count) of \(nodeCount) nodes ready")
      // A shard gets its prices from a relayer, which starts later.
      if ready.count == nodeCount, document.anchorChainId != nil { return }
      if ready.count == nodeCount, await hasMarks() { return }
      guard Clock.monotonic < deadline else {
        throw DevnetError(
          "only \(ready.count) of \(nodeCount) nodes were ready in \(timeoutSeconds) s; see \(layout.log(0))")
      }
      try await Task.sleep(for: .milliseconds(50))
    }
  }
}
