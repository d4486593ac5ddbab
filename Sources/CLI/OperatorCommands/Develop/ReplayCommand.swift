// `novation replay`: recorded or generated market data through a running devnet.

import ArgumentParser
import DevTools
import OptionChains
import Platform

struct ReplayCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "replay",
    abstract: "Replay option-chain snapshots on a running devnet and report what cleared.",
    discussion: """
      PATHs are CSV or CSV.gz files of any size, or directories of them. They have Tardis's options_chain layout, or \
      the columns timestamp, instrument_name, option_type, strike, expiry_datetime, bid_price, ask_price, mark_price, \
      futures_price, implied_volatility, currency and index_price. Map other names with --column. Units are inferred \
      by comparing prices with Black-76.

      The network's market clock must match the data; --check shows the command that starts a matching network. With \
      --tape, the data is generated from a seed and includes a market crash.
      """)

  @Argument(help: "Option-chain snapshots: files or directories.") var paths: [String] = []
  @Option(help: "Directory of the devnet; optional with --check.") var dir: String?
  @Flag(help: "Only read the files, and show what they hold and which devnet fits them.") var check: Bool = false
  @Option(help: "Generate the market from this seed instead of reading files.") var tape: UInt64?
  @Option(help: "Seed for the order flow and for price differences between validators.") var seed: UInt64 = 1
  @Option(help: "Real duration of the replay in seconds, used to suggest a market clock rate.") var duration: Int64 = 90
  @Flag(help: "Print one JSON document.") var json = false
  @OptionGroup(title: "File format") var format: ChainFormatOptions

  func validate() throws {
    guard paths.isEmpty != (tape == nil) else { throw ValidationError("Give either PATHs or --tape SEED.") }
    guard !check || tape == nil else { throw ValidationError("--check reads PATHs; it has no use with --tape.") }
    guard check || dir != nil else { throw ValidationError("Missing expected argument '--dir <dir>'") }
    guard (10...1_200).contains(duration) else {
      throw ValidationError("--duration is \(duration), but must be from 10 to 1200 seconds.")
    }
  }

  func run() async throws {
    let source: ReplayOptions.Source = tape.map { .tape($0) } ?? .paths(paths)
    var options = ReplayOptions(directory: dir ?? "replay-devnet", source: source, seed: tape ?? seed)
    options.seconds = duration
    options.format = try format.resolve()
    let progress = Progress("replay")
    let isQuiet = json
    let voice = ReplayVoice(
      progress: { progress.update($0) },
      narrate: { line in
        progress.finish()
        if !isQuiet { Terminal.output.show(printable(line) + "\n") }
      },
      note: { line in
        progress.finish()
        if !isQuiet { Terminal.error.show("note: \(printable(line))\n") }
      })
    let report: ReplayReport
    do throws(ReplayError) {
      defer { progress.finish() }
      guard !check else {
        let result: ReplayCheck = try Replay.check(paths, options, voice: voice)
        progress.finish()
        return Terminal.output.write(
          json ? JSONText.render(result) + "\n" : result.render(style: Terminal.output.style))
      }
      if !json { Terminal.error.line("The keys of a devnet are unencrypted: for test networks only.") }
      report = try await Replay.run(options, voice: voice)
    } catch {
      throw CommandFailure(error.isUnreachable ? .unreachable : .failed, printable(error.description))
    }
    if json {
      Terminal.output.line(JSONText.render(report))
    } else {
      Terminal.output.show("\n" + report.render(style: Terminal.output.style))
    }
    if !report.rootsEqual { throw CommandFailure(.failed, "the nodes' state roots differ; see the report") }
  }
}
