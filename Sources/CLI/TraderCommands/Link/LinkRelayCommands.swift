// `novation link relay`, which novation-relay@.service runs, and the two proofs that anybody may submit by hand.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Interchain
import InterchainServices
import Platform
import Primitives
import ServiceRuntime
import Sodium
import Threshold

extension LinkCommand {
  struct RelayCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "relay", abstract: "Relay all links between two networks, or an anchor's deliveries to its shard.",
      discussion: """
        Links are relayed in both directions, with replacements of either group key. The relayer stores nothing and \
        pays nothing, so it can be killed at any moment, and several can run at once. It waits for nodes that are \
        away. Runs in the foreground until SIGTERM or SIGINT, and logs to standard error.
        """)
    @Option(help: ArgumentHelp("Socket or URL of a node of one network, or of the anchor.", valueName: "node"))
    var from: NodeArgument
    @Option(help: ArgumentHelp("Socket or URL of a node of the other network, or of the shard.", valueName: "node"))
    var to: NodeArgument
    @Option(help: ArgumentHelp("Another node of the network of --from; repeatable.", valueName: "node"))
    var fromFallback: [NodeArgument] = []
    @Option(help: ArgumentHelp("Another node of the network of --to; repeatable.", valueName: "node"))
    var toFallback: [NodeArgument] = []
    @Option(
      help: "Key with an account on both networks, or on the shard: a file, a name, agent:NAME or credential:NAME.",
      completion: .file())
    var key: String = "relayer"
    @Option(help: "Another key for the network of --to.", completion: .file()) var toKey: String?
    @OptionGroup var password: PasswordOption
    @Option(
      help: ArgumentHelp("For https:// URLs: PEM certificates to trust instead of the system's.", valueName: "file"))
    var caFile: String?
    @Flag(help: "Relay what is waiting, and exit. Fails if a node is away, or a link is blocked or dead.")
    var once: Bool = false
    @Flag(help: "With --once or --check: print one JSON document.") var json: Bool = false
    @OptionGroup var service: ServiceOptions

    func validate() throws {
      if from.endpoint == to.endpoint { throw ValidationError("--from and --to name the same node.") }
      if once, service.check { throw ValidationError("--check and --once cannot be combined.") }
      if json, !once, !service.check {
        throw ValidationError("--json needs --once or --check; to change the log format, give --log-format.")
      }
      if caFile != nil, !([from, to] + fromFallback + toFallback).contains(where: \.endpoint.usesTLS) {
        throw ValidationError("--ca-file needs an https:// URL.")
      }
    }

    func run() async throws {
      let source = try NodePool("source", from.api(caFile: caFile), fallbacks: fromFallback, caFile: caFile)
      let target = try NodePool("target", to.api(caFile: caFile), fallbacks: toFallback, caFile: caFile)
      let first = try KeyLocator.agentKey(key) ?? open(load(key, near: from, or: to))
      let second = try KeyLocator.agentKey(toKey ?? key) ?? open(load(toKey ?? key, near: to, or: from), unless: first)
      let relayer: Relayer = Relayer(
        between: RelayEnd(nodes: source, key: first), and: RelayEnd(nodes: target, key: second))
      if once { return try await runOnce(relayer) }
      try await service.run(json: json, check: relayer.check) { try await relayer.run($0) }
    }

    /// Each of two devnets may have its own key of that name.
    private func load(_ name: String, near node: NodeArgument, or other: NodeArgument) throws -> LoadedKeyFile {
      do {
        return try KeyLocator(socket: node.endpoint.socketPath).load(name)
      } catch {
        if let found: LoadedKeyFile = try? KeyLocator(socket: other.endpoint.socketPath).load(name) { return found }
        guard name == "relayer", error.code == .failed else { throw error }
        throw CommandFailure(
          .usage, "there is no key named \"relayer\"",
          hint: "give --key, with any key that has an account on both networks")
      }
    }

    private func open(_ loaded: LoadedKeyFile, unless opened: (any KeyHolder)? = nil) throws -> any KeyHolder {
      if let opened, opened.publicKey == loaded.file.publicKey { return opened }
      for warning in loaded.warnings { Terminal.error.line(Terminal.error.style(.yellow, "warning:") + " " + warning) }
      return try loaded.open(password: password.existing(for: loaded.file.name))
    }

    private func runOnce(_ relayer: Relayer) async throws {
      let progress: Progress = Progress("relaying")
      defer { progress.finish() }
      func describe(_ tally: RelayTally) -> String {
        "transactions \(tally.transactions), packets \(tally.packets), answers \(tally.answers)"
          + (tally.messages > 0 ? ", messages \(tally.messages)" : "")
          + (tally.successions > 0 ? ", successions \(tally.successions)" : "")
      }
      let (tally, obstacles): (RelayTally, [String]) = try await relayer.runOnce { progress.update(describe($0)) }
      progress.finish()
      Terminal.output.line(
        json ? JSONText.render(tally) : tally.transactions == 0 ? "nothing to relay" : "relayed: " + describe(tally))
      guard obstacles.isEmpty else { throw CommandFailure(.failed, obstacles.joined(separator: "\n")) }
    }
  }

  struct Rekey: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "rekey", abstract: "Prove to a link that the peer has replaced its group key.",
      discussion: """
        A running relayer does this by itself. Each run proves one replacement. Before protocol version 7 the link's \
        allowances then fall to zero, until its sponsor confirms the new key with `novation link limit --peer`.
        """)
    @OptionGroup var link: LinkArgument
    @Option(help: ArgumentHelp("Socket or URL of a node of the peer.", valueName: "node")) var from: NodeArgument
    @OptionGroup var signing: KeySigningOptions<SocketOption>

    func run() async throws {
      let signer: LinkSigner = try await LinkSigner(signing.key, signing.submit)
      let (id, record, time): (LinkID, Link, Timestamp) = try await signer.read(link)
      let source: NodeAPI = try from.api(caFile: signing.submit.socket.caFile)
      let peer: NetworkIdentity = try await NetworkIdentity(of: source, timeout: signer.timeout)
      guard peer.chain == record.peer.chain else {
        throw CommandFailure(.failed, "--from is not a node of the link's peer, chain \(record.peer.chain.hex)")
      }
      guard peer.groupKey != record.pin.groupKey else {
        throw CommandFailure(.failed, "the link already has the peer's present key")
      }
      let rules = try await signer.rules()
      var plan = SuccessionPlan(for: record.pin, under: rules, at: time)
      while let names = plan.wanted { plan.receive(try await source.records(names, timeout: signer.timeout).values) }
      if let generation = plan.wantedProof, rules.provesMissedCommittees,
        let proof = try await source.committeeProof(generation, timeout: signer.timeout)
      {
        plan.receive(proof)
      }
      let outcome = RelayRound.Outcome(plan.outcome, link: id)
      guard case .submit(let action) = outcome, let newKey = plan.outcome.newKey else {
        throw Self.failure(of: outcome, pin: record.pin, rules: rules)
      }
      var facts: Facts = Facts()
      facts.add("peer key", newKey.hex)
      if !rules.retiresGroupKeys { facts.add("note", "the allowances are zero until the sponsor raises them") }
      try await signer.report(
        try await signer.submit(action), members: ["link": id.hex, "groupKey": newKey.hex], facts: facts)
    }

    private static func failure(of outcome: RelayRound.Outcome, pin: PeerPin, rules: ProtocolRules) -> CommandFailure {
      guard case .blocked(let code) = outcome, code != .wrongPeer else {
        return CommandFailure(
          .failed, "the peer has no succession of key \(pin.groupKey.hex)",
          hint: "if that node is up to date, the link trusts a forged key, and its sponsor should halt it")
      }
      let hint =
        if !rules.provesMissedCommittees {
          "following a missed committee needs protocol version 3 on this network"
        } else if code == .stalePin {
          "the link cannot follow any more; end its packets with `novation link concede`"
        } else {
          "the link has missed a committee; give --from a node that saw the old key's last block"
        }
      return CommandFailure(.failed, "\(code.name): \(code.message)", hint: hint)
    }
  }

  struct Conflict: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "conflict",
      abstract: "Stop a link for good, by proving that the peer certified two blocks at one height.",
      discussion: "Each file is the output of `novation query certificate HEIGHT --json` from a node of the peer.")
    @OptionGroup var link: LinkArgument
    @Argument(help: "One certificate.", completion: .file()) var first: String
    @Argument(help: "Another one of the same height.", completion: .file()) var second: String
    @OptionGroup var signing: KeySigningOptions<SocketOption>

    func run() async throws {
      let (one, other): (GroupCertificate, GroupCertificate) = (try Self.read(first), try Self.read(second))
      let signer: LinkSigner = try await LinkSigner(signing.key, signing.submit)
      let (id, record, _): (LinkID, Link, Timestamp) = try await signer.read(link)
      guard record.pin.isConflict(one, other) else {
        throw CommandFailure(
          .failed, "the certificates do not conflict",
          hint: "they must be of one height, for different blocks or states, and signed by \(record.pin.groupKey.hex)")
      }
      try await signer.report(try await signer.submit(.conflict(id, one, other)), members: ["link": id.hex])
    }

    private static func read(_ path: String) throws -> GroupCertificate {
      let bytes: [UInt8] = try explained { try FileAccess.read(path, limit: 1 << 20) }
      let hint = "save one with `novation query certificate --json`"
      let document: CertificateDocument
      do {
        document = try JSONText.read(CertificateDocument.self, bytes)
      } catch {
        throw CommandFailure(.failed, "\(printable(path)) is not a certificate: \(error)", hint: hint)
      }
      guard let chain: Digest = Digest(hex: document.chainId), let header: Digest = Digest(hex: document.headerHash),
        let root: Digest = Digest(hex: document.stateRoot),
        let signature: Signature = Hex.decode(document.signature).flatMap({ Signature($0) })
      else {
        throw CommandFailure(
          .failed, "\(printable(path)) is not a certificate: a hash or the signature is malformed", hint: hint)
      }
      let statement: CertificateStatement = CertificateStatement(
        chain: chain, epoch: document.epoch, view: document.view, height: document.height, headerHash: header,
        stateRoot: root)
      return GroupCertificate(statement, signature: signature)
    }
  }
}
