// `novation-lab devnet trade` and `novation-lab devnet overdraw`: many trades, and a fraud, in a private book of a local network.

import ArgumentParser
import CommandKit
import DevTools
import Experiments
import Platform
import Primitives

extension DevnetCommand {
  struct BookOptions: ParsableArguments {
    @Argument(help: "Number of the private book.") var book: UInt8
    @OptionGroup var directory: DevnetDirectory
    @Option(help: "Directory with one wallet for each party, named like its key in the devnet.", completion: .directory)
    var wallets: String

    func open() async throws -> DevnetBook { try await DevnetBook(book, of: try directory.open(), wallets: wallets) }
  }

  struct Trade: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "trade", abstract: "Make random off-chain trades between a private book's member and its clients.",
      discussion: """
        Each trade is for 0.01 to 0.1 contracts at the mark, and is offered, signed and recorded in the parties' \
        wallets. Their keys must be in the devnet's keys directory. `novation private prove` then commits the net.
        """)
    @OptionGroup var book: BookOptions
    @Option(help: "Trades to make, 1 to 10000.") var count: Int = 1_000
    @Option(help: "Seed of the trades.") var seed: UInt64 = 1
    @OptionGroup var json: JSONFlag

    func validate() throws {
      if !(1...10_000).contains(count) { throw ValidationError("--count is \(count), but must be from 1 to 10000.") }
    }

    func run() async throws {
      let progress: Progress = Progress("trading")
      defer { progress.finish() }
      let trades: [DevnetBook.Trade] = try await book.open().trade(count: count, seed: seed) {
        progress.update(done: $0, of: count, "trades")
      }
      progress.finish()
      Terminal.output.line(
        json.json
          ? JSONText.render(["trades": trades])
          : "\(HumanText.count(Int64(trades.count))) trades are signed and recorded")
    }
  }

  struct Overdraw: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "overdraw",
      abstract: "Submit a private book's batch in which one seat is 0.000001 USD short of margin.",
      discussion: """
        The member and the seat's client sign a withdrawal of one unit more than the seat can spare, and the member \
        proves it without its usual check. The network should refuse that batch. The command then submits one with \
        a unit less against the same sheet, which should commit and leaves the seat with nothing to spare.
        """)
    @OptionGroup var book: BookOptions
    @Option(help: "The seat that withdraws.") var seat: UInt32
    @Option(help: ArgumentHelp("Write the first batch here, for `novation verify`.", valueName: "file")) var out:
      String?
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let progress: Progress = Progress("overdrawing")
      defer { progress.finish() }
      let attempts: [DevnetBook.Attempt] = try await book.open().overdraw(seat: seat) { progress.update($0) }
      progress.finish()
      if let out, let first: DevnetBook.Attempt = attempts.first {
        try FileAccess.write(Array(first.file.utf8), to: out, mode: 0o644)
      }
      guard !json.json else { return Terminal.output.line(JSONText.render(["attempts": attempts])) }
      for attempt in attempts {
        let verdict: String = attempt.refusal.map { "refused (\($0))" } ?? "committed"
        Terminal.output.line(
          "withdrawing \(attempt.withdrawal) USD leaves \(attempt.surplus) USD: \(verdict) at height \(attempt.height)")
      }
    }
  }
}
