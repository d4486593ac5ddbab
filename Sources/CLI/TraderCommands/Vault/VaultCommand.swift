// `novation vault`, and its long-running process.

import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives
import ServiceRuntime
import VaultServices

struct VaultCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "vault", abstract: "Move USDC through the network's vault on Ethereum. (experimental)",
    discussion: """
      The vault is a contract that holds the network's money. It numbers deposits, which the validators' attesters \
      then credit, and it pays withdrawals against the network's own proofs. These commands hold no Ethereum key: \
      `deposit`, `claim` and `follow` print calls for your own wallet.

        export NOVATION_VAULT=0x... NOVATION_ETHEREUM=http://127.0.0.1:8545
        novation vault deposit --account alice --amount 500
        novation withdraw --amount 300 --destination 0x... --key alice
        novation vault claim 7
      """,
    subcommands: [Status.self, Deposit.self, Claim.self, Follow.self, Attest.self])

  struct Attest: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "attest", abstract: "Attest the vault's deposits and payments, as a validator.",
      discussion: """
        Believes only finalized blocks, and should read them from your own Ethereum node. --key is the validator's \
        attestation key; see `novation validator attestation-key`. Runs until SIGTERM or SIGINT, and logs to \
        standard error.
        """)

    @OptionGroup var vault: VaultOptions
    @OptionGroup var key: KeyOption
    @OptionGroup var socket: SocketOption
    @Option(
      help: ArgumentHelp("Unix socket of another node, for when the first fails; repeatable.", valueName: "socket"))
    var fallback: [NodeArgument] = []
    @Option(help: "Time between two looks at the vault, from 100ms to 10m. (default: 6s)") var every: SpanArgument?
    @OptionGroup var service: ServiceOptions
    @Flag(help: "With --check: print one JSON document.") var json: Bool = false

    func validate() throws {
      if json, !service.check {
        throw ValidationError("--json needs --check; to change the log format, give --log-format.")
      }
      // A validator signs what its nodes say, so it must not take that from another machine.
      if fallback.contains(where: { $0.endpoint.socketPath == nil }) {
        throw ValidationError("A validator's fallback nodes must be Unix sockets.")
      }
      try every?.require(in: 100 * Duration64.millisecond...10 * Duration64.minute, "--every")
    }

    func run() async throws {
      try socket.requireSocket()
      let attester = VaultAttester(
        vault: try vault.open(), nodes: try NodePool("network", socket.api, fallbacks: fallback, caFile: nil),
        key: try key.open(socket: socket.socket), interval: every?.value ?? 6 * Duration64.second)
      try await service.run(json: json, check: attester.check) { try await attester.run($0) }
    }
  }
}
