// `novation shard sign`, `attest` and `watch`: the long-running processes of a shard, and their replay child.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Execution
import InterchainServices
import Platform
import Primitives
import ServiceRuntime

/// What all three processes take.
struct ShardServiceOptions: ParsableArguments {
  @Option(help: "Name or chain ID of the shard.", transform: IDArgument.read) var shard: String
  @OptionGroup var key: KeyOption
  @Option(help: "Directory of the shard's archive; created if missing. One for each process.", completion: .directory)
  var dir: String
  @Option(help: ArgumentHelp("Another archive of the shard to download from; repeatable.", valueName: "url"))
  var from: [String] = []
  @Option(
    help: ArgumentHelp("Serve the archive to anybody at this address, such as 0.0.0.0:7492.", valueName: "address"))
  var listen: String?
  @Option(
    help:
      "Keep accepted segments for this long, such as 7d. An anchor that resumes from an earlier state needs them. (default: 2d)"
  )
  var keep: SpanArgument?
  @Option(
    help: ArgumentHelp(
      "Another node of the anchor, for when the first fails; repeatable. Only a watcher may give a URL.",
      valueName: "node"))
  var fallback: [NodeArgument] = []
  @OptionGroup var service: ServiceOptions
  @Flag(help: "With --check: print one JSON document.") var json: Bool = false

  func validate() throws {
    if dir.isEmpty { throw ValidationError("--dir is empty, but must be a directory.") }
    if let listen, SocketAddressText(listen) == nil {
      throw ValidationError("--listen is \"\(listen)\", but must be an address and a port, such as 0.0.0.0:7492.")
    }
    if json, !service.check {
      throw ValidationError("--json needs --check; to change the log format, give --log-format.")
    }
    try keep?.require(in: 0...3650 * Duration64.day, "--keep")
    _ = try sources()
  }

  func requireSource(_ whose: String) throws {
    if from.isEmpty { throw ValidationError("Give --from with the URL of \(whose).") }
  }

  /// A validator signs what its nodes say, so it must not take that from another machine.
  func requireSockets(_ others: [NodeArgument] = []) throws {
    for node in fallback + others where node.endpoint.socketPath == nil {
      throw ValidationError("A validator's fallback nodes must be Unix sockets.")
    }
  }

  /// Until SIGTERM or SIGINT. `socket` is the anchor's, beside which a devnet keeps its keys.
  func run(_ role: ShardService.Role, anchor: NodeAPI, socket: String?, caFile: String? = nil) async throws {
    let process = ShardService(
      role, shard: shard, anchor: try NodePool("anchor", anchor, fallbacks: fallback, caFile: caFile),
      key: try key.open(socket: socket), directory: dir, retention: keep?.value ?? 2 * Duration64.day,
      listen: listen.flatMap { SocketAddressText($0) }, sources: try sources())
    try await service.run(json: json, check: process.check) { try await process.run($0) }
  }

  private func sources() throws -> [Endpoint] {
    do {
      return try from.map(Endpoint.init(url:))
    } catch {
      throw ValidationError("--from: \(error).")
    }
  }
}

extension ShardCommand {
  struct Sign: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "sign", abstract: "Build and sign a shard's checkpoints, as one of its validators.",
      discussion: """
        Executes the final blocks of the validator's node again, stores them as segments, serves those to the \
        anchor's validators, and signs each checkpoint on the anchor. --key is the validator's identity key. Give \
        --from for the other signers, whose archives stand in for blocks that the node lacks. Runs until SIGTERM or SIGINT, \
        and logs to standard error.
        """)

    @Option(help: "Unix socket of a node of the anchor; NOVATION_SOCKET sets the default.", completion: .file())
    var socket: String = SocketOption.named ?? ServiceLayout(instance: nil).socket
    @Option(help: ArgumentHelp("Unix socket of the shard's node.", valueName: "socket"), completion: .file())
    var node: String
    @Option(help: ArgumentHelp("Unix socket of another node of the shard; repeatable.", valueName: "socket"))
    var nodeFallback: [NodeArgument] = []
    @Option(help: "Genesis file of the shard.", completion: .file()) var genesis: String
    @OptionGroup var options: ShardServiceOptions

    func validate() throws {
      if [socket, node].contains(where: { $0.contains("://") }) {
        throw ValidationError("--socket and --node take the path of a Unix socket here.")
      }
      try options.requireSockets(nodeFallback)
      if options.listen == nil { throw ValidationError("Give --listen: the anchor's validators download from there.") }
    }

    func run() async throws {
      let own = NodeAPI(socket: TypedPath.expandingHome(node))
      let role = ShardService.Role.signer(
        nodes: try NodePool("shard", own, fallbacks: nodeFallback, caFile: nil), genesis: try GenesisFile.read(genesis))
      try await options.run(role, anchor: NodeAPI(socket: socket), socket: socket)
    }
  }

  struct Attest: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "attest", abstract: "Store and attest a shard's segments, as a validator of the anchor.",
      discussion: """
        Also replays challenged checkpoints in a child process, starts the halt clock of a silent shard, and values \
        the accounts of a closed one. --key is the validator's identity key. Give --from for the shard's signers and \
        for the other validators. Runs until SIGTERM or SIGINT, and logs to standard error.
        """)

    @OptionGroup var socket: SocketOption
    @OptionGroup var options: ShardServiceOptions

    func validate() throws {
      try options.requireSource("a signer's archive")
      try options.requireSockets()
      if options.listen == nil { throw ValidationError("Give --listen: watchers and owners download from there.") }
    }

    func run() async throws {
      try socket.requireSocket()
      try await options.run(.attester, anchor: socket.api, socket: socket.socket)
    }
  }

  struct Watch: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "watch", abstract: "Replay a shard's checkpoints, and challenge an invalid one.",
      discussion: """
        Anybody may run it. The key's account on the anchor pays the stake of a challenge, and gets it back with a \
        reward. It also submits the claims of all owners. Give --from for several of the anchor's validators. Runs \
        until SIGTERM or SIGINT, and logs to standard error.
        """)

    @OptionGroup var socket: SocketOption
    @OptionGroup var options: ShardServiceOptions
    @Flag(help: "Leave it to the owners to claim their cash.") var noClaims: Bool = false
    @Flag(help: "Also challenge a checkpoint that is still unjudged at 3/4 of its challenge period. Risks the stake.")
    var challengeUnjudged: Bool = false

    func validate() throws { try options.requireSource("an anchor validator's archive") }

    func run() async throws {
      try await options.run(
        .watcher(claims: !noClaims, challengesUnjudged: challengeUnjudged), anchor: socket.api, socket: socket.socket,
        caFile: socket.trustedFile)
    }
  }

  struct Replay: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "replay", abstract: "Replay segments for `attest` or `watch`, which start this themselves.",
      shouldDisplay: false)

    @Option(help: "Directory of the shard's archive.") var dir: String
    @Flag(help: "Run at a low priority.") var background: Bool = false

    func run() { ReplayWorker.run(directory: dir, isBackground: background) }
  }
}
