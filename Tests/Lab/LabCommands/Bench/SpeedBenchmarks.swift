// `novation-lab bench signatures`, `stress` and `holders`: measurements that need no Novation network.

import ArgumentParser
import Benchmarks
import CommandKit
import Experiments
import OperatorCommands
import Platform

extension BenchCommand {
  struct Signatures: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Time the verification of signatures in batches, and the coin of one election.")
    @Option(help: "Validators that share the coin, from 1 to 31.") var validators: Int = 4
    @OptionGroup var output: BenchOutput

    func validate() throws { try require("--validators", validators, in: 1...31) }

    func run() async throws { try await output.show { _ in try SignatureReport(validators: validators) } }
  }

  struct Stress: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(abstract: "Time a stress test.")
    @Option(help: "Accounts with positions, from 2 to 1000000.") var accounts: Int
    @Option(help: "Seed for the positions.") var seed: UInt64 = 1
    @OptionGroup var output: BenchOutput

    func validate() throws { try require("--accounts", accounts, in: 2...1_000_000) }

    func run() async throws {
      try await output.show { progress in
        try StressBench(accounts: accounts, seed: seed) { progress("\($0) of \(accounts) accounts") }
      }
    }
  }

  struct Holders: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      abstract: "Time a round of prices for the holders of a perpetual, against those of a dated future.")
    @Option(help: "Accounts with a position, from 2 to 1000000.") var accounts: Int = 100_000
    @Option(help: "Rounds to time, from 5 to 100000.") var rounds: Int = 2_000
    @Option(help: "Seed for the accounts and the prices.") var seed: UInt64 = 1
    @OptionGroup var output: BenchOutput

    func validate() throws {
      try require("--accounts", accounts, in: 2...1_000_000)
      try require("--rounds", rounds, in: 5...100_000)
    }

    func run() async throws {
      try await output.show { try HoldersBench(accounts: accounts, rounds: rounds, seed: seed, progress: $0) }
    }
  }
}
