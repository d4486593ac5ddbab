// `bench siege`: how finality stands while a validator and strangers attack. The last validator is the one that turns against
// the others: its process is stopped, and its key speaks from here.

import APIModel
public import Benchmarks
import Clearing
import DevTools
import Glibc
import NIOCore
import NIOPosix
public import Platform
import Primitives
import Replica
import Sodium

public struct SiegeReport: BenchResult, Codable, Sendable {
  /// One load on the honest validators.
  public struct Phase: Codable, Sendable {
    public var name: String
    public var load: BenchReport.Load
    /// Memory of each honest validator that no file backs.
    public var anonymousBytes: [Int64]
  }

  public var phases: [Phase]
  public var strangers: Int
  /// Of all attackers together.
  public var messages: Int
  public var sessions: Int
  /// Share of a core that the attackers took from the honest nodes.
  public var attackersShare: Double
  public var lines: [BenchReport.Line]

  public func render(style: Style) -> String {
    var loads = TextTable([
      .init("load"), .init("tx/s", .right), .init("p50 ms", .decimal), .init("p99 ms", .decimal),
      .init("cores of each node", .right), .init("MB of each node", .right),
    ])
    for phase in phases {
      loads.add([
        .init(phase.name), .init(HumanText.count(Int64(phase.load.transactionsPerSecond.rounded()))),
        .init(DevnetStatusDocument.milliseconds(phase.load.latency.p50Milliseconds)),
        .init(DevnetStatusDocument.milliseconds(phase.load.latency.p99Milliseconds)),
        .init(phase.load.nodeCores.map(Self.share).joined(separator: " ")),
        .init(phase.anonymousBytes.map { "\($0 / 1_000_000)" }.joined(separator: " ")),
      ])
    }
    return BenchReport.Line.table(lines).render(style: style) + "\n" + loads.render(style: style)
  }

  static func share(_ value: Double) -> String { "\(Double((value * 100).rounded()) / 100)" }
}

extension Bench {
  static let strangers = 50

  public static func besiege(
    _ options: BenchOptions, progress: @escaping @Sendable (String) -> Void
  ) async throws -> SiegeReport {
    var devnet = try Devnet(at: options.directory ?? "")
    devnet.program = try ProductExecutable.path()
    let rogue = devnet.validatorCount - 1
    guard rogue >= 3, let pid = devnet.pid(of: rogue) else {
      throw CommandFailure(
        .failed,
        """
        the test needs at least four running validators to tolerate a faulty one; the devnet has \
        \(devnet.validatorCount)
        """)
    }
    var options = options
    options.sockets = devnet.document.nodes.prefix(rogue).map(\.socket)
    let bench: Bench = try await Bench(options, devnet: devnet, progress: progress)
    var phases: BenchPhases = BenchPhases(bench, traders: try await bench.fundedTraders())
    let rate = options.rate ?? 200
    let healthy = try await bench.phase("all healthy", &phases, rate)
    Glibc.kill(pid, SIGTERM)
    while ChildProcess.isRunning(pid) { try await Task.sleep(for: .milliseconds(20)) }
    let silent = try await bench.phase("one offline", &phases, rate)

    let genesis = try GenesisFile.read(devnet.layout.genesis)
    let key = try LoadedKeyFile(path: devnet.layout.identity(rogue)).file.open { () throws(KeyError) in
      throw KeyError("the validator's key is encrypted", hint: "use a devnet's unencrypted key")
    }
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let loop = group.next()
    let attackers =
      [Attacker(genesis, key: key, index: rogue, besides: rogue, seed: options.seed, loop: loop)]
      + (1...strangers).map {
        Attacker(
          genesis, key: .generate(), index: nil, besides: rogue, seed: options.seed &+ UInt64($0), loop: loop)
      }
    for attacker in attackers { try await loop.flatSubmit { attacker.start() }.get() }
    let (began, processor) = (Clock.monotonic, try await loop.submit { ProcessFigures.threadProcessorTime }.get())
    let besieged = try await bench.phase("one faulty, \(strangers) untrusted peers", &phases, rate)
    let spent = try await loop.submit { ProcessFigures.threadProcessorTime }.get() - processor
    let elapsed = Clock.monotonic - began
    let counts = try await loop.submit {
      for attacker in attackers { attacker.stop() }
      return (attackers.reduce(0) { $0 + $1.sent }, attackers.reduce(0) { $0 + $1.sessions })
    }.get()
    try await Task.sleep(for: .milliseconds(200))
    try await group.shutdownGracefully()
    progress("starting node\(rogue) again")
    try devnet.start(rogue)
    return SiegeReport(
      phases: [healthy, silent, besieged], strangers: strangers, messages: counts.0, sessions: counts.1,
      attackersShare: Double(spent) / Double(elapsed), lines: lines(healthy, silent, besieged))
  }

  private func phase(
    _ name: String, _ phases: inout BenchPhases, _ rate: Double
  ) async throws -> SiegeReport.Phase {
    let load = try await phases.hold(rate: rate)
    return SiegeReport.Phase(
      name: name, load: load, anonymousBytes: phases.processes.compactMap { ProcessFigures.anonymousBytes(of: $0) })
  }

  private static func lines(
    _ healthy: SiegeReport.Phase, _ silent: SiegeReport.Phase, _ besieged: SiegeReport.Phase
  ) -> [BenchReport.Line] {
    func ratio(_ name: String, _ before: SiegeReport.Phase) -> BenchReport.Line {
      let (a, b) = (before.load.latency.p99Milliseconds ?? 0, besieged.load.latency.p99Milliseconds ?? .infinity)
      return .init(name, "\(SiegeReport.share(b / max(a, 0.001)))x")
    }
    let memory = besieged.anonymousBytes.max() ?? 0
    return [
      ratio("p99 finality under attack, relative to all healthy", healthy),
      ratio("  relative to one offline", silent),
      .init("largest anonymous memory of an honest node", "\(memory / 1_000_000) MB"),
    ]
  }
}
