// `novation-lab bench library`: the Swift library's part of deploy/dev/bench/interfaces.sh.

import ArgumentParser
import Experiments
import OperatorCommands

extension LibraryBench.Call: ExpressibleByArgument {}

extension BenchCommand {
  struct Library: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Time one call of the Swift library against a devnet's node.")
    @Argument(help: "What to time.") var call: LibraryBench.Call
    @Argument(help: "The account, instrument or transaction that a read asks about.") var subject: String = ""
    @Option(help: "The node's Unix socket.") var socket: String
    @Option(help: "The key file that signs.") var key: String
    @Option(help: "Start of a history, in seconds since 1970.") var since: Double = 0
    @Option(name: .customLong("action"), help: "An action for submit, as JSON; repeat for more.")
    var actions: [String] = []
    @Option(name: .customLong("prepare"), help: "An action to send before each call, untimed; repeat for more.")
    var preparation: [String] = []
    @Option(help: "How many calls, from 1 to 10000.") var calls: Int = 6
    @OptionGroup var output: BenchOutput

    func validate() throws {
      try require("--since", since, in: 0...4_000_000_000)
      try require("--calls", calls, in: 1...10_000)
    }

    func run() async throws {
      try await output.show { _ in
        let request = try LibraryBench.Request(
          call, subject: subject, since: since, actions: actions, preparation: preparation)
        return try await LibraryBench(request, socket: socket, keyFile: key, calls: calls)
      }
    }
  }
}
