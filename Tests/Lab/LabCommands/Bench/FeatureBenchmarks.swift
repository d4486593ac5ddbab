// `novation-lab bench venue`, `link`, `shard` and `private`: what one feature of a network costs.

import ArgumentParser
import Benchmarks
import CommandKit
import Experiments
import OperatorCommands
import Platform

extension BenchCommand {
  struct Scale: ParsableArguments {
    @Option(help: "Scale states and loads down to this percentage.") var scale: Int = 100

    func validate() throws { try require("--scale", scale, in: 1...100) }
  }

  struct Venue: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Measure a venue's traffic, on a devnet with --observers 1 --trading.",
      discussion: """
        Makers requote a full chain, and readers follow through the observer. The phases are gateway, unread, \
        subscribers, expiries, pollers, instruments and quotes.
        """)
    @OptionGroup var directory: DevnetDirectory
    @OptionGroup var phases: PhaseOption
    @OptionGroup var scale: Scale
    @OptionGroup var load: LoadOptions
    @OptionGroup var output: BenchOutput

    func run() async throws {
      let chosen = try phases.chosen(VenueBench.Phase.self) ?? Set(VenueBench.Phase.allCases)
      let report = try await output.show {
        try await VenueBench.measure(chosen, percent: scale.scale, load.options(for: directory.dir), progress: $0)
      }
      guard report.isSound else {
        throw CommandFailure(.failed, "a subscriber got wrong events, or the nodes' states differ; see the report")
      }
    }
  }

  struct Link: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Measure a new link between two devnets: single transfers, then a held rate.")
    @OptionGroup var directory: DevnetDirectory
    @Option(help: ArgumentHelp("Directory of the second devnet.", valueName: "dir")) var peer: String
    @Option(help: "Packets a second, from 1 to 10000.") var rate: Double = LinkBench.standardRate
    @OptionGroup var load: LoadOptions
    @OptionGroup var output: BenchOutput

    func validate() throws { try require("--rate", rate, in: 1...10_000) }

    func run() async throws {
      let options = load.options(for: directory.dir, rate: rate)
      let report = try await output.show { [peer] progress in
        try await stoppable { try await LinkBench.measure(options, peer: peer, progress: progress) }
      }
      guard report.check.isExactlyOnce else { throw CommandFailure(.failed, "packets were lost, repeated or refused") }
    }
  }

  struct Shard: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Measure what shards cost an anchor, with the devnet as the anchor.",
      discussion: "The phases are following a busy shard (follow), and the largest replay (replay).")
    @OptionGroup var directory: DevnetDirectory
    @OptionGroup var phases: PhaseOption
    @OptionGroup var scale: Scale
    @OptionGroup var output: BenchOutput

    func run() async throws {
      let parts = try phases.chosen(ShardBench.Part.self) ?? Set(ShardBench.Part.allCases)
      try await output.show { [percent = scale.scale, anchor = directory.dir] progress in
        try await stoppable {
          try await ShardBench.measure(parts, percent: percent, anchor: anchor, progress: progress)
        }
      }
    }
  }

  struct Private: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Measure private books.",
      discussion: """
        Alone: the cost of proving and verifying on this machine. With --dir: the finality of ordinary orders with \
        and without batches.
        """)
    @Option(help: "Directory of a devnet.") var dir: String?
    @Option(
      help: ArgumentHelp(
        "Sizes of books, separated by commas. (default: 8,32,320; with --dir: 32)", valueName: "counts"))
    var clients: String?
    @Option(help: "With --dir: batches to submit, from 1 to 32. Each takes 9 s. (default: 16)") var batches: Int?
    @Option(help: "With --dir: orders a second, from 1 to 5000. (default: 200)") var rate: Double?
    @OptionGroup var senders: SenderOptions
    @OptionGroup var output: BenchOutput

    func validate() throws {
      let sizes = try bookSizes()
      guard dir != nil || (rate == nil && batches == nil) else {
        throw ValidationError("--rate and --batches need --dir")
      }
      guard dir == nil || sizes?.count ?? 1 == 1 else {
        throw ValidationError("With --dir, --clients takes one number.")
      }
      try require("--batches", batches, in: FinalityBench.batches)
      try require("--rate", rate, in: 1...5_000)
    }

    private func bookSizes() throws -> [Int]? {
      try clients?.split(separator: ",", omittingEmptySubsequences: false).map { text in
        guard let count = Int(text), PrivateBench.clients.contains(count) else {
          let most = PrivateBench.clients.upperBound
          throw ValidationError("--clients has \"\(printable(String(text)))\", but takes numbers from 1 to \(most).")
        }
        return count
      }
    }

    func run() async throws {
      let sizes = try bookSizes()
      guard let dir else {
        try await output.show {
          try await PrivateBench.measure(clients: sizes ?? PrivateBench.standardClients, progress: $0)
        }
        return
      }
      try await output.show {
        try await FinalityBench.measure(
          senders.options(for: dir, rate: rate), clients: sizes?.first ?? FinalityBench.standardClients,
          batches: batches ?? FinalityBench.standardBatches, progress: $0)
      }
    }
  }
}

/// Lets a signal cancel the work, so that it leaves neither its processes nor its files behind.
private func stoppable<Report: Sendable>(_ work: @escaping @Sendable () async throws -> Report) async throws -> Report {
  guard let report = try await StopSignals.unlessStopped(work) else { throw CommandFailure(.failed, "interrupted") }
  return report
}
