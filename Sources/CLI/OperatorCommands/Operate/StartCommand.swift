// `novation start`: a node in the foreground; what the systemd unit runs.

import ArgumentParser
import CommandKit
import Networking
import Node
import Platform
import Primitives
import Server
import Synchronization

struct StartCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "start", abstract: "Run a node in the foreground.",
    discussion: "Stops on SIGTERM or SIGINT. Messages go to standard error.")

  @OptionGroup var config: ConfigOption
  @Flag(help: "Check the configuration, genesis, identity and ledger, print one line and exit.") var check = false
  @Flag(help: "With --check: print one JSON document.") var json = false
  @Option(help: "Publish a devnet's synthetic prices, from its seed, in place of a feeder's. Test networks only.")
  var syntheticSeed: UInt64?
  @Option(
    help: ArgumentHelp("Advertise this protocol version; test networks only.", visibility: .hidden))
  var claimedVersion: UInt32?

  @Option(
    help: ArgumentHelp("Simulated clock offset in seconds; test networks only.", visibility: .hidden))
  var clockAhead: Int32 = 0

  func validate() throws {
    if json, !check { throw ValidationError("--json needs --check; to change the log format, set log.format.") }
  }

  func run() async throws {
    if !check { ProcessLog.start() }
    let node = try explained {
      try NodeSetup(
        configurationPath: config.path, syntheticSeed: syntheticSeed, claimedVersion: claimedVersion,
        clockError: Int64(clockAhead) * Duration64.second)
    }
    if check {
      // The unit runs this check first, and its journal must say why it does not end.
      let hasWarned: Atomic<Bool> = Atomic(false)
      let diskWatch = DiskWatch.observe { stall in
        if let stall, !hasWarned.exchange(true, ordering: .relaxed) { Terminal.warn(stall.warning) }
      }
      defer { diskWatch.end() }
      let found = try explained { try node.check() }
      for warning in node.pathWarnings {
        Terminal.error.line(Terminal.error.style(.yellow, "warning:") + " " + warning)
      }
      await warnOfListeners(in: node.configuration)
      return Terminal.output.line(json ? JSONText.render(found) : printable(found.description))
    }
    do {
      try await NodeProcess(node).run()
    } catch let halt as NodeProcess.Halt where halt.isDuplicate {
      throw IncurableFailure(CommandFailure(.failed, "\(halt)"))
    } catch {
      throw CommandFailure(.failed, "\(error)")
    }
  }

  /// These are no errors, because the units run the check before each start, and the node can start without a listener.
  private func warnOfListeners(in configuration: NodeConfiguration) async {
    let listeners = [
      ("network.listen", configuration.network.listen), ("api.listen", configuration.api.listen),
      ("trading.listen", configuration.trading.listen),
    ]
    for (setting, text) in listeners {
      guard let address = SocketAddressText(text) else { continue }
      if let fault = await PatientListener(setting: setting, address: address).probe() { Terminal.warn("\(fault)") }
    }
  }
}
