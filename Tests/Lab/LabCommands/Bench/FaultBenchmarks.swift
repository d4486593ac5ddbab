// `novation-lab bench kill` and `siege`: a devnet under load while its last validator fails or attacks.

import ArgumentParser
import Benchmarks
import CommandKit
import Experiments
import OperatorCommands
import Platform

extension BenchCommand {
  struct Kill: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Kill and restart the last validator under load.",
      discussion: "Fails if an acknowledged transaction is lost or the nodes' states differ.")
    @OptionGroup var directory: DevnetDirectory
    @Option(help: "Transactions per second, from 1 to 1000000.") var rate: Double = 100
    @OptionGroup var senders: SenderOptions
    @OptionGroup var output: BenchOutput

    func validate() throws { try require("--rate", rate, in: 1...1_000_000) }

    func run() async throws {
      let options = senders.options(for: directory.dir)
      let report = try await output.show { try await KillReport.measure(options, rate: rate, progress: $0) }
      guard report.isSound else {
        throw CommandFailure(.failed, "acknowledged transactions were lost or the nodes' states differ; see the report")
      }
    }
  }

  struct Siege: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Run a denial-of-service test.",
      discussion: "Measures finality while the last validator's key and 50 untrusted peers flood the other nodes.")
    @OptionGroup var directory: DevnetDirectory
    @Option(help: "Transactions per second, from 1 to 1000000. (default: 200)") var rate: Double?
    @OptionGroup var load: LoadOptions
    @OptionGroup var output: BenchOutput

    func validate() throws { try require("--rate", rate, in: 1...1_000_000) }

    func run() async throws {
      try await output.show { try await Bench.besiege(load.options(for: directory.dir, rate: rate), progress: $0) }
    }
  }
}
