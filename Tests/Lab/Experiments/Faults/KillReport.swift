// What `bench kill` prints.

package import Benchmarks
import DevTools
package import Platform

package struct KillReport: BenchResult, Sendable {
  struct Kill: Encodable, Sendable {
    var node: String
    var acknowledged: Int
    var readAgain: Int
    var lost: Int
    var notCheckable: Int
    var stallMilliseconds: Double
    /// From its restart to a certificate with its vote; left out if none came in time.
    var votesAgainMilliseconds: Double?
  }

  private let kill: Kill
  /// Left out if the nodes have no height in common.
  private let rootsEqual: Bool?
  private let warnings: [String]

  package var isSound: Bool { kill.lost == 0 && rootsEqual != false }

  package static func measure(
    _ options: BenchOptions, rate: Double, progress: @escaping @Sendable (String) -> Void
  ) async throws -> KillReport {
    var devnet = try Devnet(at: options.directory ?? "")
    devnet.program = try ProductExecutable.path()
    var options = options
    options.sockets = devnet.document.nodes.prefix(devnet.validatorCount).map(\.socket)
    let bench = try await Bench(options, devnet: devnet, progress: progress)
    var phases = BenchPhases(bench, traders: try await bench.fundedTraders())
    // The stall must not include the generation of the coin key.
    let elections = try await ElectionWatch(sockets: options.sockets, progress: progress)
    let kill = try await phases.kill(devnet, rate: rate)
    return KillReport(
      kill: kill, rootsEqual: await devnet.statusDocument().agreement?.rootsEqual,
      warnings: elections.isKeyMissing ? ["the validators were still generating the coin key"] : [])
  }

  package func render(style: Style) -> String {
    var facts = Facts()
    facts.add("stall after killing \(kill.node)", DevnetStatusDocument.milliseconds(kill.stallMilliseconds) + " ms")
    facts.add("votes after its restart in", DevnetStatusDocument.milliseconds(kill.votesAgainMilliseconds) + " ms")
    facts.add("acknowledged and lost", "\(kill.lost) of \(kill.readAgain) checked")
    facts.add("pruned, so not checkable", String(kill.notCheckable))
    facts.add("state roots match", rootsEqual.map { $0 ? "yes" : "NO" } ?? "unknown")
    for warning in warnings { facts.add("note", warning) }
    return facts.render(style: style)
  }
}
