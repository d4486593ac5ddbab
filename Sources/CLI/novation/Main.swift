// The executable: it starts the process and assembles the commands.

import ArgumentParser
import CommandKit
import Glibc
import OperatorCommands
import Platform
import Primitives
import Server
import TraderCommands

@main
enum Program {
  /// The first thread waits here until the command ends the process. An asynchronous `main` would end the thread instead: to
  /// unwind its stack, a static executable first sorts the unwind tables of the whole program, which costs more than most
  /// commands.
  static func main() {
    Hardening.apply()
    ThreadLimits.apply(for: CommandLine.arguments.dropFirst().first)
    Assertions.areEnabled = getenv("NOVATION_ASSERTIONS") != nil
    // Before the arguments are parsed: until then a reload would end the process.
    if CommandLine.arguments.dropFirst().first == "start" { NodeSignals.install() }
    Task.detached {
      await CommandRunner.run(Novation.self)
      exit(0)
    }
    while true { pause() }
  }
}

struct Novation: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "novation", abstract: "A decentralised clearing house for options.",
    discussion: """
      Exit codes: 0 success, 1 rejected or failed, 2 usage error, 3 node unreachable, 4 outcome unknown, \
      5 market order not filled completely.
      Shell completions: novation --generate-completion-script bash|zsh|fish
      """,
    version: NodeProcess.version,
    groupedSubcommands: [
      CommandGroup(name: "Trade", subcommands: TraderMenu.trade),
      CommandGroup(name: "Query", subcommands: TraderMenu.query),
      CommandGroup(name: "Operate", subcommands: OperatorMenu.operate),
      CommandGroup(name: "Maintenance", subcommands: OperatorMenu.maintenance + [ManualCommand.self]),
      CommandGroup(name: "Develop", subcommands: OperatorMenu.develop),
    ])
}
