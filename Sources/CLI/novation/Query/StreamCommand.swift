// `novation stream`: any topics of the node's event stream, as JSON lines.

import ArgumentParser
import Client
import Platform
import Primitives

struct StreamCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "stream", abstract: "Stream listings, halts, Greeks and other events as JSON lines.",
    discussion: """
      An interrupted stream resumes without gaps. Each line has the kind of its event in "event" and its position \
      in "eventId"; give the last one to --after to continue in a later run, on any node. Snapshots have no position.
      """)

  @Argument(help: "Topics, such as instruments, greeks, marks, trades, books or settlements.") var topics: [String]
  @Option(help: "Only these underlyings, such as BTC or BTC,ETH.") var underlying: String?
  @Option(help: "Only this expiry, such as 27MAR26 or 2026-03-27.") var expiry: String?
  @Option(help: "For the topics account, interchain and private: a key name, address or ID.") var account: String?
  @OptionGroup var stream: StreamOptions
  @OptionGroup var socket: SocketOption
  @Flag(help: "Print one JSON document for each event, as without this flag.") var json: Bool = false

  func run() async throws {
    let id = try account.map { try KeyLocator(socket: socket.socket).account($0).hex }
    let path = RequestPath("stream").with("topics", topics.joined(separator: ",")).with("underlying", underlying)
      .with("expiry", expiry).with("account", id)
    try await stream.follow(path, on: socket) { Terminal.output.line(JSONText.render($0, pretty: false)) }
  }
}
