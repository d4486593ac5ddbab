// `novation bench`: load on a running network, and what it bears.

import ArgumentParser
import Benchmarks
import CommandKit
import Execution
import Platform

struct BenchCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "bench", abstract: "Benchmark a running test network.",
    discussion: """
      Runs these phases: the machine's limits (machine), account reads (reads, linearizable), sequential orders \
      (idle), saturation with single-action transactions (single), a sustained rate (held) and batches (batch). It \
      then re-reads receipts from other nodes; those in pruned blocks are reported as not checkable. The load \
      generator shares the cores with the nodes. Fails if an acknowledged transaction is lost or the nodes' states \
      differ, but never because of speed. See docs/benchmarks.md.
      """)

  @Option(help: "Directory of the devnet.") var dir: String?
  @Option(name: .customLong("socket"), help: "Socket of a node instead of a devnet; repeat for more.")
  var sockets: [String] = []
  @Option(help: "Key file of the custodian. (default: that of the devnet)") var custodian: String?
  @Option(help: "Transactions per second in the sustained phase. (default: half of saturation)") var rate: Double?
  @OptionGroup var load: LoadOptions
  @Option(help: "Actions per transaction in the batch phase, from 2 to 1024.") var batch: Int = 64
  @Option(
    help: """
      Keys that take turns to sign single-action transactions, from --connections to 100000. A node verifies keys that \
      seldom sign more slowly. (default: one for each connection)
      """)
  var signers: Int?
  @OptionGroup var only: PhaseOption
  @Option(
    help: """
      Add the phase "memory": continue until this many actions have executed, and then read the nodes' memory. \
      (default with --only memory: 1000000)
      """)
  var actions: Int?
  @Flag(help: "Seal every order, and count it once it is opened. The default phases are idle, single, held and batch.")
  var sealed: Bool = false
  @OptionGroup var output: BenchOutput

  func validate() throws {
    guard (dir == nil) != sockets.isEmpty else { throw ValidationError("Give either --dir or --socket.") }
    guard dir != nil || custodian != nil else { throw ValidationError("--socket needs --custodian") }
    let connections = load.senders.connections
    if let signers, signers < connections || signers > 100_000 {
      throw ValidationError("--signers is \(signers), but must be from --connections (\(connections)) to 100000.")
    }
    guard !sealed || batch <= SealingFault.actionsMax else {
      throw ValidationError("--batch is \(batch), but an envelope holds at most \(SealingFault.actionsMax) actions.")
    }
    try require("--batch", batch, in: 2...1024)
    try require("--rate", rate, in: 1...1_000_000)
    try require("--actions", actions, in: 1...1_000_000_000)
    let phases = try phases()
    guard rate != nil || phases.contains(.single) || !phases.contains(.held) else {
      throw ValidationError("Without the phase \"single\", the phase \"held\" needs --rate.")
    }
  }

  private func phases() throws -> Set<BenchPhase> {
    let chosen = try only.chosen(BenchPhase.self) ?? (sealed ? BenchPhase.trading : BenchPhase.standard)
    return chosen.union(actions == nil ? [] : [.memory])
  }

  func run() async throws {
    var options = load.options(for: dir, rate: rate)
    options.sockets = sockets
    options.custodian = custodian ?? options.custodian
    options.batch = batch
    options.signers = signers
    options.isSealed = sealed
    options.phases = try phases()
    options.actions = actions ?? options.actions
    let report = try await output.show { try await Bench.measure(options, progress: $0) }
    guard report.isSound else {
      throw CommandFailure(.failed, "acknowledged transactions were lost or the nodes' states differ; see the report")
    }
  }
}
