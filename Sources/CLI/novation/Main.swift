// The executable: command line only, one file a command.

import ArgumentParser
import Glibc
import Platform
import Primitives
import Server

#if MUTANTS
  #error("The checked build has bugs compiled in on purpose, so it has no executable.")
#endif

@main
enum Program {
  /// The first thread waits here until the command ends the process. An asynchronous `main` would end the thread instead: to
  /// unwind its stack, a static executable first sorts the unwind tables of the whole program, which costs more than most
  /// commands.
  static func main() {
    Hardening.apply()
    Assertions.areEnabled =
      CommandLine.arguments.dropFirst().first == "simulate" || getenv("NOVATION_ASSERTIONS") != nil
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
      Exit codes: 0 success, 1 rejected or failed, 2 usage error, 3 node unreachable, 4 outcome unknown.
      Shell completions: novation --generate-completion-script bash|zsh|fish
      """,
    version: NodeProcess.version,
    groupedSubcommands: [
      CommandGroup(
        name: "Trade",
        subcommands: [
          OrderCommand.self, CancelCommand.self, ComboCommand.self, QuoteCommand.self, RFQCommand.self,
          LeaseCommand.self, SubmitCommand.self, AccountCommand.self, TransferCommand.self,
          WithdrawCommand.self, SwapCommand.self, LinkCommand.self, ShardCommand.self, PrivateCommand.self,
          LiquidationCommand.self, FundCommand.self, KeyCommand.self,
        ]),
      CommandGroup(
        name: "Query",
        subcommands: [
          StatusCommand.self, TopCommand.self, BookCommand.self, TradesCommand.self, ChainCommand.self,
          ProfitCommand.self, QueryCommand.self, ReliabilityCommand.self, PriceCommand.self, VerifyCommand.self,
          ExportCommand.self,
        ]),
      CommandGroup(
        name: "Operate",
        subcommands: [
          InitCommand.self, GenesisCommand.self, StartCommand.self, ValidatorCommand.self, AttestCommand.self,
          InstrumentCommand.self, OracleCommand.self, TuneCommand.self, RiskCommand.self, ReportCommand.self,
        ]),
      CommandGroup(
        name: "Maintenance",
        subcommands: [
          DoctorCommand.self, BackupCommand.self, SnapshotCommand.self, RestoreCommand.self, PruneCommand.self,
          ExportStateCommand.self, ReconcileCommand.self, ManualCommand.self,
        ]),
      CommandGroup(
        name: "Develop",
        subcommands: [DevnetCommand.self, ReplayCommand.self, BenchCommand.self, SimulateCommand.self]),
    ])
}
