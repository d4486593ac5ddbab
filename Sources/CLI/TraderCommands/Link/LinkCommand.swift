// `novation link`: the command group, and the commands that only read.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform
import Primitives

struct LinkCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "link", abstract: "Move cash and positions to another Novation network.",
    discussion: """
      A sponsor opens a link on both networks, and anybody relays its packets. Commands take a link's ID, or its \
      first digits. See docs/links.md.
      """,
    groupedSubcommands: [
      CommandGroup(
        name: "Trader",
        subcommands: [
          List.self, Show.self, Identity.self, Send.self, Wait.self, Accept.self, Collect.self, Concede.self,
        ]),
      CommandGroup(name: "Sponsor", subcommands: [Open.self, Limit.self]),
      CommandGroup(name: "Relayer", subcommands: [RelayCommand.self, Rekey.self, Conflict.self]),
    ])

  struct List: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "list", abstract: "List this network's links.")
    @OptionGroup var query: QueryOptions

    func run() async throws { try await query.show(LinksDocument.self, at: RequestPath("links"), LinkView.list) }
  }

  struct Show: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "show", abstract: "Show a link's peer, limits, fees, unsettled packets and parcels.")
    @OptionGroup var link: LinkArgument
    @Option(help: "Show only the packets and parcels of this account.") var account: String?
    @OptionGroup var query: QueryOptions

    func run() async throws {
      let owner: AccountID? = try account.map { try KeyLocator(socket: query.socket.socket).account($0) }
      let id: Digest = try await link.resolve(at: query.socket.api, timeout: query.timeout.timeout.duration)
      let path = RequestPath("links", id.hex).with("account", owner?.hex)
      let all = try await NodeAnswer.joining(["packets", "parcels"], at: path, next: \.next) {
        try await query.read(LinkDocument.self, at: $0)
      }
      query.print(all, LinkView.link)
    }
  }

  struct Identity: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "identity", abstract: "Print a network's chain ID and group key, as --peer takes them.",
      discussion: "This is the node's word. Ask a node that you trust, or compare the answers of several validators.")
    @OptionGroup var socket: SocketOption
    @OptionGroup var timeout: TimeoutOption
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let network: NetworkIdentity = try await NetworkIdentity(of: socket.api, timeout: timeout.timeout.duration)
      let document: [String: String] = [
        "chainId": network.chain.hex, "groupKey": network.groupKey.hex, "peer": network.description,
      ]
      Terminal.output.line(json.json ? JSONText.render(document) : network.description)
    }
  }
}
