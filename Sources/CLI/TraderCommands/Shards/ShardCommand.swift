// `novation shard`: networks that trade under their own consensus while an anchor keeps the money.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives
import Shards

struct ShardCommand: AsyncParsableCommand {
  /// The long-running processes.
  private static let services: [any ParsableCommand.Type] = [Sign.self, Attest.self, Watch.self, Replay.self]

  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "shard", abstract: "Move money to and from shards, and operate them.",
    discussion: """
      A shard trades under its own consensus, while its anchor holds the money and checks its checkpoints. Give \
      these commands a node of the anchor; only `withdraw` takes a node of the shard.
      """,
    groupedSubcommands: [
      CommandGroup(
        name: "Trade",
        subcommands: [Deposit.self, Withdraw.self, Force.self, Exit.self, Status.self, Wait.self]),
      CommandGroup(
        name: "Operate",
        subcommands: [MakeGenesis.self, Register.self, Approve.self, Bond.self, Challenge.self] + services),
    ])
}

struct ShardOption: ParsableArguments {
  @Option(help: "Name or chain ID of the shard.", transform: IDArgument.read) var shard: String

  func read(_ api: NodeAPI, owner: AccountID? = nil, timeout: Duration) async throws(CommandFailure) -> ShardDocument {
    try await api.shard(shard, owner: owner, timeout: timeout)
  }

  /// The chain ID to sign for. A remote or pinned node is not trusted to say which shard a name means.
  func id(_ submit: SubmitOptions) async throws(CommandFailure) -> Digest {
    let api: NodeAPI = try submit.api()
    let given: Digest? = Digest(hex: shard)
    guard given != nil || (api.pin == nil && !api.provesReceipts) else {
      throw CommandFailure(
        .usage, "with --node or a pinned group key, --shard must be the shard's chain ID, not its name")
    }
    let document: ShardDocument = try await read(api, timeout: submit.timeout.timeout.duration)
    guard let id: Digest = given ?? Digest(hex: document.shard.id) else {
      throw NodeAPI.failure(.malformed("the shard has no chain ID"))
    }
    return id
  }
}

extension Signing {
  func send(_ action: ShardAction, clientID: UInt64? = nil, adding facts: ReceiptFacts = ReceiptFacts()) async throws {
    try await send(clientID: clientID, adding: { _ in facts }) { _ in [.port(action.request)] }
  }
}
