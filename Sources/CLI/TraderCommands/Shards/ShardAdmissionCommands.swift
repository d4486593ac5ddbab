// `novation shard genesis|register|approve|bond`: from a genesis file to an open shard (SHARD-1).

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Execution
import Platform
import Primitives
import Segments
import Shards
import Wire

extension ShardCommand {
  struct MakeGenesis: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "genesis", abstract: "Create a shard's genesis file from its anchor's.",
      discussion: """
        The shard gets the anchor's clock, underlyings, market rules and current group key, and no money. Add its \
        validators with `novation genesis add`.
        """)
    @Argument(help: "File to write.", completion: .file()) var file: String
    @Option(help: "Name of the shard: lower-case letters, digits and hyphens.") var name: String
    @Option(help: ArgumentHelp("The anchor's genesis file.", valueName: "file"), completion: .file()) var from: String
    @Flag(help: "Replace an existing file.") var force: Bool = false
    @OptionGroup var socket: LocalSocketOption
    @OptionGroup var timeout: TimeoutOption

    func validate() throws {
      let probe: ShardTerms = ShardTerms(name: name, chain: .zero, genesisRoot: .zero, committee: [.zero])
      if let fault: String = probe.fault(isTestNetwork: true) { throw ValidationError("--name: \(fault).") }
    }

    func run() async throws {
      let source: GenesisFile = try explained { try GenesisFile.load(from) }
      let anchor: Anchor = try await Anchor(socket, timeout: timeout.timeout.duration)
      guard try explained({ try source.genesis().chain }) == anchor.genesis.chain else {
        throw CommandFailure(.failed, "\(from) is not the genesis of the node's chain, \(anchor.genesis.chain.hex)")
      }
      try explained {
        try source.shard(named: name, groupKey: anchor.groupKey, version: anchor.version).save(
          to: file, replacing: force)
      }
      Terminal.error.line(
        "created \(printable(file)); add validators with `novation genesis add \(printable(file)) ...`")
    }
  }

  struct Register: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "register", abstract: "Propose a shard and its terms, as a validator of the anchor.",
      discussion: """
        The command first checks that the genesis belongs to this anchor. It prints the hash of the terms, which \
        the other validators give to `novation shard approve`.
        """)
    @Argument(help: "The shard's genesis file.", completion: .file()) var file: String
    @OptionGroup var periods: ShardPeriodOptions
    @Option(help: "USD that each of the shard's validators locks. (default: 100000)") var bond: MoneyArgument?
    @Option(help: "USD that a false challenge costs. (default: 1000)") var stake: MoneyArgument?
    @Option(help: "USD that can leave the vault in a day. (default: 1000000)") var allowance: MoneyArgument?
    @OptionGroup var signing: OperatorSigningOptions

    func run() async throws {
      let (anchor, genesis): (Anchor, Genesis) = try await Anchor.checking(file, signing)
      var terms: ShardTerms = try ShardTerms(genesis: genesis)
      terms.periods = try periods.replacing(terms.periods)
      terms.bond = bond?.value ?? terms.bond
      terms.stake = stake?.value ?? terms.stake
      terms.dailyAllowance = allowance?.value ?? terms.dailyAllowance
      if let fault: String = terms.fault(isTestNetwork: anchor.genesis.market.network == "test") {
        throw CommandFailure(.failed, "the anchor would refuse these terms: \(fault)")
      }
      try await signing.send(
        .register(terms),
        adding: ReceiptFacts(
          note: "other validators approve with --terms \(terms.hash.hex)",
          members: ["shard": terms.chain.hex, "terms": terms.hash.hex]))
    }
  }

  struct Approve: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "approve", abstract: "Approve a registered shard, as a validator of the anchor.",
      discussion: """
        Read the terms in `novation shard status` first. The command checks that they describe this genesis file, \
        and that the file belongs to this anchor. A quorum of approvals admits the shard.
        """)
    @Argument(help: "The shard's genesis file.", completion: .file()) var file: String
    @Option(help: ArgumentHelp("Hash of the registered terms.", valueName: "hash"), transform: IDArgument.read)
    var terms: String
    @OptionGroup var signing: OperatorSigningOptions

    func validate() throws {
      if Digest(hex: terms) == nil {
        throw ValidationError("--terms must be 64 hexadecimal digits, as `novation shard status` prints them.")
      }
    }

    func run() async throws {
      let own: ShardTerms = try ShardTerms(genesis: await Anchor.checking(file, signing).shard)
      let hash: Digest = Digest(hex: terms) ?? .zero
      let list: ShardsDocument = try await signing.submit.api().shards(timeout: signing.duration)
      guard let proposal: ShardsDocument.Proposal = list.proposals.first(where: { $0.terms.hash == hash.hex }) else {
        let isAdmitted: Bool = list.shards.contains { $0.id == own.chain.hex }
        throw CommandFailure(
          .failed, isAdmitted ? "the shard is already admitted" : "no registration has the terms \(hash.hex)",
          hint: "see `novation shard status`")
      }
      let matches: [(what: String, isEqual: Bool)] = [
        ("chain ID", proposal.id == own.chain.hex), ("name", proposal.name == own.name),
        ("initial state", proposal.terms.genesisRoot == own.genesisRoot.hex),
        ("committee", proposal.terms.committee == own.committee.map(\.hex)),
      ]
      if let what: String = matches.first(where: { !$0.isEqual })?.what {
        throw CommandFailure(.failed, "the registered \(what) is not that of \(file)", hint: "nothing was approved")
      }
      try await signing.send(.approve(terms: hash))
    }
  }

  struct Bond: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "bond", abstract: "Manage the bond that a shard's validator keeps on the anchor.",
      discussion: "The bond that a validator keeps on its own network is under `novation validator bond`.",
      subcommands: [Post.self, Release.self])

    struct Post: AsyncParsableCommand {
      static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "post", abstract: "Lock the shard's bond, with the validator's identity key.",
        discussion: """
          The key needs the cash on the anchor. The shard opens once a quorum of its validators is bonded, and its halt \
          period runs from then, so start its nodes and services first.
          """)
      @OptionGroup var shard: ShardOption
      @OptionGroup var signing: OwnerSigningOptions

      func run() async throws { try await signing.send(.bond(shard: try await shard.id(signing.submit))) }
    }

    struct Release: AsyncParsableCommand {
      static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "release",
        abstract: "Take the bond back, once the key has left the committee and its checkpoints are decided.")
      @OptionGroup var shard: ShardOption
      @OptionGroup var signing: KeySigningOptions<SocketOption>

      func run() async throws { try await signing.send(.unbond(shard: try await shard.id(signing.submit))) }
    }
  }

  /// An anchor as the operator's own node describes it.
  private struct Anchor {
    let genesis: Genesis
    let groupKey: PublicKey
    /// The active one, but at least the first with shards: a genesis can be prepared before that upgrade.
    let version: ProtocolVersion

    init(_ socket: some NodeChoice, timeout: Duration) async throws(CommandFailure) {
      let document = try await socket.api.read(
        GenesisDocument.self, at: RequestPath("genesis").with("proof", "true"), timeout: timeout)
      guard let bytes: [UInt8] = document.bytes.flatMap({ Hex.decode($0) }),
        let genesis: Genesis = try? WireReader.decode(Genesis.self, from: bytes)
      else { throw NodeAPI.failure(.malformed("/v1/genesis lacks the genesis bytes")) }
      guard genesis.market.anchor == nil else {
        throw CommandFailure(.failed, "this node belongs to a shard", hint: "give a node of the anchor")
      }
      let status = try await socket.api.read(StatusDocument.self, at: RequestPath("status"), timeout: timeout)
      guard let key: PublicKey = status.groupKey.flatMap({ PublicKey(hex: $0) }) else {
        throw CommandFailure(.failed, "the network has no group key yet", hint: "see `novation query keys`")
      }
      (self.genesis, groupKey) = (genesis, key)
      version = max(2, status.protocolVersion)
    }

    /// Reads a shard's genesis file, and refuses it unless it belongs to the node's network.
    static func checking(_ file: String, _ signing: OperatorSigningOptions) async throws -> (
      anchor: Anchor, shard: Genesis
    ) {
      let shard: Genesis = try explained { try GenesisFile.read(file) }
      let anchor: Anchor = try await Anchor(signing.submit.socket, timeout: signing.duration)
      if let fault: String = shard.fault(asShardOf: anchor.genesis, groupKey: anchor.groupKey, version: anchor.version)
      {
        // A shard would replay as valid whatever the holders of a retired key forge, so it must begin with the present one.
        let named = shard.market.anchor
        let hint =
          named?.chain == anchor.genesis.chain && named?.groupKey != anchor.groupKey
          ? "if the anchor has replaced its key, put the new one into the file's anchor.groupKey, and register it again"
          : "create it with `novation shard genesis`"
        throw CommandFailure(.failed, "\(file) is not a shard of this network: \(fault)", hint: hint)
      }
      return (anchor, shard)
    }
  }
}
