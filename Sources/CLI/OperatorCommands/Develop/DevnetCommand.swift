// `novation devnet`: a local network of real processes.

import ArgumentParser
import CommandKit
import DevTools
import Node
import Platform
import Primitives

struct DevnetCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "devnet", abstract: "Run a local test network.",
    discussion: """
      One directory holds everything: genesis.json, keys/NAME.key (unencrypted, for tests only), and a nodeK/ or \
      observerK/ directory for each validator or observer, with its configuration, socket, process ID, log and \
      ledger. Each shardK/ is a devnet of its own, and also has a directory for each service.
      """,
    subcommands: [Up.self, Down.self, Status.self, Restart.self])

  struct Directory: ParsableArguments {
    @Option(help: "Directory of the network.") var dir: String

    func open() throws -> Devnet { try explained { try Devnet(at: dir) } }
  }

  /// Stops a network with its shards.
  /// - Returns: what was running, such as "4 nodes"; nil if nothing was.
  private static func stop(_ devnet: Devnet) async -> String? {
    let progress: Progress = Progress("stopping")
    defer { progress.finish() }
    let shards: (nodes: Int, services: Int) = await DevnetShards(of: devnet).stop { progress.update($0) }
    let nodes: Int = shards.nodes + (await devnet.stopAll { progress.update($0) })
    guard nodes + shards.services > 0 else { return nil }
    return "\(nodes) nodes" + (shards.services > 0 ? " and \(shards.services) services" : "")
  }

  struct Up: AsyncParsableCommand {
    enum TuningMode: String, WordArgument { case heuristic, online }

    static let configuration = CommandConfiguration(
      commandName: "up", abstract: "Create and start a network, or start a stopped one.",
      discussion: """
        Without --detach, the command stays in the foreground, shows the nodes and stops them on ^C. The \
        validators, clock, seed and instruments are fixed when the network is created.
        """)

    @OptionGroup var directory: Directory
    @Option(help: "Validators of a new network, 1 to 31. (default: 4)") var validators: Int?
    @Option(help: "Observers of a new network, 0 to 64. (default: 0)") var observers: Int?
    @Flag(help: "Return once every node is serving and blocks are advancing.") var detach = false
    @Flag(help: "Print the network as one JSON document.") var json = false
    @Option(help: ArgumentHelp("Market time at genesis, such as 2026-03-25T09:00Z. (default: now)", valueName: "time"))
    var clockStart: TimeArgument?
    @Option(help: "Market seconds per real second, 1 to 100000. (default: 1)") var clockRate: Int64?
    @Option(
      help: """
        Blocks per epoch, after which the group key is reshared; at least 64. (default: the first multiple of 200 \
        that makes an epoch last 30 seconds)
        """)
    var epochBlocks: UInt64?
    @Option(
      help: "Longest time between blocks of a new network, 100ms to 60s; less shortens idle epochs. (default: 1s)")
    var heartbeat: String?
    @Option(
      help: ArgumentHelp(
        "Let transactions gather this long after each block of a new network, 1ms to 100ms. (default: none)",
        valueName: "duration"))
    var minimumBlockInterval: String?
    @Option(help: "Whether a new network's validators pass over slow leaders. (default: online, as for any node)")
    var tuning: TuningMode?
    @Option(help: "Protocol version of a new network; an older one lets you rehearse an upgrade. (default: the newest)")
    var protocolVersion: UInt32?
    @Option(help: "Seed of the synthetic market. (default: 1)") var seed: UInt64?
    @Option(help: "Accounts to create at genesis, for testing a large state; 600 bytes each. (default: 0)")
    var accounts: Int?
    @Flag(help: "List no instruments, and set no listing rules.") var noInstruments = false
    @Flag(help: "Do not enable sealed orders on a new network.") var noSealing: Bool = false
    @Flag(help: "Disable the asynchronous fallback on a new network.") var noFallback: Bool = false
    @Flag(help: "Enable production safeguards: price bands, fitted volatility surfaces and an insurance fund.")
    var protected = false
    @Flag(help: "Give a new network a vault in place of the custodian. You deploy it, and run its attesters.")
    var vault: Bool = false
    @Flag(help: "Give each node of a new network a dashboard on a free port.") var dashboard = false
    @Flag(help: "Give each node of a new network a trading listener on a free port, for --node.")
    var trading: Bool = false
    @Option(
      help: ArgumentHelp(
        "Give a new network the traders' keys, clock, prices and instruments of this devnet, so that the two can be linked.",
        valueName: "dir"), completion: .directory)
    var like: String?
    @OptionGroup(title: "Shards") var sharding: DevnetShardOptions

    func validate() throws {
      if sharding.shards != nil, let protocolVersion, !ProtocolRules(version: protocolVersion).connectsNetworks {
        throw ValidationError("--shards needs protocol version 2 or later.")
      }
      if vault, accounts ?? 0 > 0 {
        throw ValidationError("--accounts needs a custodian to fund them, so it cannot be combined with --vault.")
      }
      if vault, sharding.shards != nil {
        throw ValidationError("--shards needs a custodian to fund their bonds, so it cannot be combined with --vault.")
      }
      if like != nil, clockStart != nil || clockRate != nil || seed != nil || noInstruments || accounts != nil {
        throw ValidationError(
          "--like cannot be combined with --clock-start, --clock-rate, --seed, --no-instruments or --accounts.")
      }
      if let validators, !(1...31).contains(validators) {
        throw ValidationError("--validators is \(validators), but must be from 1 to 31.")
      }
      if let observers, !(0...64).contains(observers) {
        throw ValidationError("--observers is \(observers), but must be from 0 to 64.")
      }
      if let protocolVersion, !(1...newestProtocolVersion).contains(protocolVersion) {
        throw ValidationError(
          "--protocol-version is \(protocolVersion), but must be from 1 to \(newestProtocolVersion).")
      }
      if let heartbeat, !(100_000_000...60 * Duration64.second).contains(TimeSpan.parse(heartbeat) ?? 0) {
        throw ValidationError("--heartbeat is \(heartbeat), but must be a duration from 100ms to 60s.")
      }
      if let interval = minimumBlockInterval,
        !NodeConfiguration.Consensus.minimumBlockIntervals.contains(TimeSpan.parse(interval) ?? 0)
      {
        throw ValidationError("--minimum-block-interval is \(interval), but must be a duration from 1ms to 100ms.")
      }
      if let epochBlocks, !(64...10_000_000).contains(epochBlocks) {
        throw ValidationError("--epoch-blocks is \(epochBlocks), but must be from 64 to 10000000.")
      }
      if let accounts, !(0...3_900_000).contains(accounts) {
        throw ValidationError("--accounts is \(accounts), but must be from 0 to 3900000.")
      }
      if let clockRate, !(1...100_000).contains(clockRate) {
        throw ValidationError("--clock-rate is \(clockRate), but must be from 1 to 100000.")
      }
    }

    func run() async throws {
      let isNew = !Devnet.exists(at: directory.dir)
      var devnet = try explained { try isNew ? create() : existing() }
      let alreadyRunning = devnet.runningCount
      if alreadyRunning == devnet.nodeCount, DevnetShards(of: devnet).areAllRunning {
        Terminal.error.line("the network in \(devnet.layout.directory) is already running")
      } else {
        try await start(&devnet, isNew: isNew)
      }
      if json { Terminal.output.line(JSONText.render(devnet.document)) }
      for node in devnet.document.nodes where !json {
        if let listener = node.listener { Terminal.output.line("\(node.name): http://\(listener)/") }
        if let url = node.url { Terminal.output.line("\(node.name): --node \(url)") }
      }
      for shard in devnet.document.shards ?? [] where !json {
        Terminal.output.line("\(shard.name): --socket \(shard.socket)")
        Terminal.output.line("\(shard.name): archive at \(shard.archive)")
      }
      guard !detach else {
        if !json { Terminal.output.write(await devnet.statusDocument().render(style: Terminal.output.style)) }
        return
      }
      await watch(devnet)
    }

    private func existing() throws -> Devnet {
      let devnet = try Devnet(at: directory.dir)
      let chosen =
        validators.map { $0 != devnet.validatorCount } ?? false
        || observers.map { $0 != devnet.nodeCount - devnet.validatorCount } ?? false
      if chosen || clockStart != nil || clockRate != nil || noInstruments || epochBlocks != nil || accounts != nil
        || protocolVersion != nil || heartbeat != nil || minimumBlockInterval != nil
        || tuning != nil
        || protected || vault || noSealing || noFallback || like != nil
        || sharding.conflicts(with: devnet.document.shardPlan)
        || (dashboard && devnet.document.nodes.allSatisfy { $0.listener == nil })
        || (trading && devnet.document.nodes.allSatisfy { $0.url == nil })
        || seed.map({ $0 != devnet.document.seed }) ?? false
      {
        throw CommandFailure(
          .failed,
          """
          \(devnet.layout.directory) already has a network of \(devnet.validatorCount) validators and \
          \(devnet.nodeCount - devnet.validatorCount) observers, whose nodes, clock, seed and instruments \
          cannot be changed
          """,
          hint: "start it without these options, or choose another directory")
      }
      return devnet
    }

    private func create() throws -> Devnet {
      var options = DevnetOptions()
      options.validators = validators ?? options.validators
      options.observers = observers ?? options.observers
      options.seed = seed ?? options.seed
      options.clockStart = clockStart?.value
      options.clockRate = clockRate ?? options.clockRate
      options.epochBlocks = epochBlocks
      options.heartbeat = heartbeat.flatMap(TimeSpan.parse) ?? options.heartbeat
      options.minimumBlockInterval = minimumBlockInterval.flatMap(TimeSpan.parse)
      if tuning == .heuristic { options.tuning = .heuristic }
      options.protocolVersion = protocolVersion ?? newestProtocolVersion
      options.accounts = accounts ?? options.accounts
      options.listInstruments = !noInstruments
      options.allowsSealing = !noSealing
      options.allowsFallback = !noFallback
      options.isProtected = protected
      options.hasVault = vault
      options.hasDashboard = dashboard
      options.hasTradingListener = trading
      options.model = try like.map(Devnet.init(at:))
      options.shards = try sharding.plan(anchorValidators: options.validators)
      return try Devnet.create(at: directory.dir, options: options)
    }

    private func start(_ devnet: inout Devnet, isNew: Bool) async throws {
      let progress = Progress("starting")
      defer { progress.finish() }
      do {
        try devnet.startAll()
        if !isNew { try await devnet.inviteStaleNodes(devnet.document.nodes.indices) }
        try await devnet.waitReady(timeoutSeconds: devnet.startSeconds) { progress.update($0) }
        if isNew {
          try await devnet.setListingRules()
          try await devnet.registerBackstop()
        }
        guard devnet.document.shardPlan != nil else { return }
        let isDone: Bool? = try await StopSignals.unlessStopped { [devnet] in
          var shards: DevnetShards = DevnetShards(of: devnet)
          try await shards.start { progress.update($0) }
          return true
        }
        guard isDone == true else { throw CommandFailure(.failed, "interrupted") }
        devnet = try Devnet(at: directory.dir)
      } catch {
        progress.finish()
        _ = await DevnetCommand.stop((try? Devnet(at: directory.dir)) ?? devnet)
        throw CommandFailure(.failed, "\(error)", hint: "the nodes were stopped again")
      }
    }

    private func watch(_ devnet: Devnet) async {
      // A table that nobody reads must not keep ^C from stopping the nodes.
      ProcessLog.start()
      let terminal = Terminal.error
      let title = terminal.style(.bold, "devnet in \(devnet.layout.directory)") + "  ^C stops it\n\n"
      if !terminal.isInteractive { terminal.write(title) }
      await StopSignals.untilStopped(every: terminal.isInteractive ? .seconds(1) : .seconds(60)) {
        let text = await devnet.statusDocument().render(style: terminal.style)
        // Home, then each line cleared to its end, so that nothing flickers.
        guard terminal.isInteractive else { return terminal.write(text) }
        let lines = (title + text).split(separator: "\n", omittingEmptySubsequences: false)
        terminal.write("\u{1b}[H" + lines.map { $0 + "\u{1b}[K" }.joined(separator: "\n") + "\u{1b}[J")
      }
      terminal.line(
        "stopped \(await DevnetCommand.stop(devnet) ?? "0 nodes"); `novation devnet up --dir \(directory.dir)` starts them again"
      )
    }
  }

  struct Down: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "down", abstract: "Stop a network and keep its data.")
    @OptionGroup var directory: Directory

    func run() async throws {
      let stopped: String? = await DevnetCommand.stop(try directory.open())
      Terminal.error.line(stopped.map { "stopped \($0)" } ?? "nothing was running")
    }
  }

  struct Status: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "status", abstract: "Show the status of a network's nodes.",
      discussion: "Fails if two nodes have different state roots at one height.")
    @OptionGroup var directory: Directory
    @Flag(help: "Print one JSON document.") var json = false

    func run() async throws {
      let status = await (try directory.open()).statusDocument()
      if json {
        Terminal.output.line(JSONText.render(status))
      } else {
        Terminal.output.write(status.render(style: Terminal.output.style))
      }
      if status.hasDifferentRoots {
        throw CommandFailure(.failed, "the nodes' state roots differ")
      }
    }
  }

  struct Restart: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "restart", abstract: "Restart one node, or start it if it is stopped.",
      discussion: "Returns once the node is serving and has caught up with the running nodes.")
    @OptionGroup var directory: Directory
    @Option(help: "Number of the node, from 0, or its name: node0, observer0.") var node: String
    @Option(help: "Advertise this protocol version from now on, to rehearse an upgrade.")
    var claimedVersion: UInt32?
    @Option(help: "Offset the node's clock by this many seconds (negative for behind) until its next restart.")
    var clockAhead: Int32 = 0

    func run() async throws {
      var devnet = try directory.open()
      guard let node = devnet.node(node) else {
        throw CommandFailure(
          .failed, "unknown node \(self.node)",
          hint: "the nodes are \(devnet.document.nodes.map(\.name).joined(separator: ", "))")
      }
      let name = devnet.document.nodes[node].name
      let progress = Progress("restarting \(name)")
      defer { progress.finish() }
      do {
        try await devnet.restart(node, claiming: claimedVersion, clockAhead: clockAhead)
        try await devnet.waitServing(node, timeoutSeconds: devnet.startSeconds) { progress.update($0) }
      } catch {
        progress.finish()
        throw CommandFailure(.failed, "\(error)")
      }
      progress.finish()
      Terminal.error.line("\(name) is serving")
    }
  }
}
