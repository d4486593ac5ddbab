// `novation bench`: load on a running network, and what it bears.

import ArgumentParser
import DevTools
import Platform

struct BenchCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "bench", abstract: "Benchmark a running test network.",
    discussion: """
      Measures the machine's limits, then sequential orders, account reads, saturation with single-action \
      transactions, a sustained rate (half of saturation) and batches. It re-reads receipts from other nodes, and \
      reports how long before finality a speculative reader sees trades. The load generator shares the cores with \
      the nodes. Fails if an acknowledged transaction is lost or the nodes' states differ, but never because of \
      speed. See docs/benchmarks.md.
      """)

  @Option(help: "Directory of the devnet.") var dir: String?
  @Option(name: .customLong("socket"), help: "Socket of a node instead of a devnet; repeat for more.")
  var sockets: [String] = []
  @Option(help: "Key file of the custodian. (default: that of the devnet)") var custodian: String?
  @Option(help: "Transactions per second in the sustained phase. (default: half of saturation)") var rate: Double?
  @Option(help: "Seconds per phase, from 1 to 120.") var seconds = 10.0
  @Option(help: "Actions per transaction in the batch phase, from 2 to 1024.") var batch = 64
  @Option(help: "Keep-alive connections across all nodes, from 4 to 1024.") var connections = 128
  @Option(help: "Seed for accounts and orders.") var seed: UInt64 = 1
  @Flag(help: "Also kill and restart the last node under load.") var kill = false
  @Flag(
    help: """
      Run a denial-of-service test instead: measure finality while the last validator's key and 50 untrusted \
      peers flood the other nodes.
      """)
  var siege = false
  @Flag(help: "Print one JSON document.") var json = false

  func validate() throws {
    guard (dir == nil) != sockets.isEmpty else { throw ValidationError("Give either --dir or --socket.") }
    guard dir != nil || custodian != nil else { throw ValidationError("--socket needs --custodian") }
    guard dir != nil || !(kill || siege) else { throw ValidationError("--kill and --siege need --dir") }
    guard (1...120).contains(seconds) else {
      throw ValidationError("--seconds is \(seconds), but must be from 1 to 120.")
    }
    guard (2...1024).contains(batch) else { throw ValidationError("--batch is \(batch), but must be from 2 to 1024.") }
    guard (4...1024).contains(connections) else {
      throw ValidationError("--connections is \(connections), but must be from 4 to 1024.")
    }
    guard rate.map({ $0 >= 1 && $0 <= 1_000_000 }) ?? true else {
      throw ValidationError("--rate is \(rate ?? 0), but must be from 1 to 1000000.")
    }
  }

  func run() async throws {
    var options = BenchOptions()
    options.directory = dir
    options.sockets = sockets
    options.custodian = custodian ?? dir.map { DevnetLayout(directory: $0).keys.path(of: DevnetLayout.custodian) } ?? ""
    options.rate = rate
    options.seconds = seconds
    options.batch = batch
    options.connections = connections
    options.seed = seed
    options.kills = kill
    let progress = Progress("bench")
    let report: BenchReport
    do {
      if siege {
        let report = try await Bench.besiege(options) { progress.update($0) }
        progress.finish()
        return json
          ? Terminal.output.line(JSONText.render(report))
          : Terminal.output.write(report.render(style: Terminal.output.style))
      }
      report = try await Bench.measure(options) { progress.update($0) }
    } catch {
      progress.finish()
      throw error as? CommandFailure ?? CommandFailure(.failed, "\(error)")
    }
    progress.finish()
    if json {
      Terminal.output.line(JSONText.render(report))
    } else {
      Terminal.output.write(report.render(style: Terminal.output.style))
    }
    if !report.isSound {
      throw CommandFailure(.failed, "acknowledged transactions were lost or the nodes' states differ; see the report")
    }
  }
}
