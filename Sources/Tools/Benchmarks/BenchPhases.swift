// The loads of a benchmark: an idle network, saturation, a held rate, batches, and a fixed number of actions.

import Clearing
import DevTools
import Platform
package import Primitives

package struct BenchPhases {
  package let network: BenchNetwork
  package let options: BenchOptions
  /// Of the nodes under load, as far as they are known.
  package let processes: [Int32]
  package let progress: @Sendable (String) -> Void
  /// When the benchmark started.
  package let began: Instant
  package var warnings: [String] = []
  package var acknowledged: [Acknowledgement] = []
  /// One for each connection.
  private var desks: [BenchDesk]
  /// Actions of all loads that became final.
  package private(set) var actions: Int = 0
  private(set) var speculation: [BenchReport.Speculation] = []

  /// A saturating load gets this many times the transactions that its expected rate needs.
  private static let supplyFactor: Double = 2
  private static let attemptsMax: Int = 3

  package init(_ bench: Bench, traders: [BenchTrader]) {
    network = bench.network
    options = bench.options
    processes = bench.network.sockets.indices.compactMap { bench.devnet?.pid(of: $0) }
    progress = bench.progress
    began = bench.began
    desks = BenchDesk.seating(traders, at: options.signers == nil ? traders.count : options.connections)
  }

  package var accounts: [AccountID] { desks.flatMap(\.accounts) }
  package var audit: ReceiptAudit { ReceiptAudit(sockets: network.sockets, progress: progress) }
  private var secondsWithWarmup: Double { options.seconds + Double(Bench.warmup) / Double(Duration64.second) }
  /// Batches come from a quarter of the connections.
  private var batchDesks: Int { max(4, desks.count / 4) }

  mutating func idle() async throws -> BenchReport.Load {
    let name: String = "idle, one at a time"
    let seconds: Double = min(60, options.seconds)
    let scripts: [LoadScript] = try await sign(Double(Bench.idleOrders + 50), by: 1, seconds: seconds)
    let outcome: LoadOutcome = try await run(
      name, scripts, .single(pause: 10 * Duration64.millisecond), seconds: seconds, warmup: Duration64.second / 2,
      speculates: true)
    return BenchReport.Load(name, outcome, since: began)
  }

  package mutating func hold(rate: Double) async throws -> BenchReport.Load {
    let name: String = "held at \(Int(rate)) tx/s"
    let scripts: [LoadScript] = try await sign(rate * secondsWithWarmup * 1.5, spare: 20, seconds: options.seconds)
    let outcome: LoadOutcome = try await run(
      name, scripts, .open(perSecond: rate), seconds: options.seconds, warmup: Bench.warmup, speculates: true)
    return BenchReport.Load(name, outcome, since: began)
  }

  /// Transactions of `size` actions, as fast as the network takes them. A short trial tells how many to sign, and a load that
  /// uses them up is repeated with more.
  package mutating func saturate(size: Int) async throws -> BenchReport.Load {
    let name: String = "saturated, \(size) action\(size == 1 ? "" : "s")"
    let count: Int = size == 1 ? desks.count : batchDesks
    let trial: [LoadScript] = try await sign(0, spare: 10, by: count, size: size, seconds: 0)
    var expected: Double = try await run("trial, \(name)", trial, .closed, seconds: 10).finalsPerSecond
    var attempts: Int = 0
    while true {
      let scripts: [LoadScript] = try await sign(
        expected * secondsWithWarmup * Self.supplyFactor, spare: 10, by: count, size: size, seconds: options.seconds)
      let outcome: LoadOutcome = try await run(
        name, scripts, .closed, seconds: options.seconds, warmup: Bench.warmup, measuresThreads: true)
      attempts += 1
      // Failed requests use up any supply.
      guard outcome.ranOut, outcome.failed == 0, attempts < Self.attemptsMax else {
        if outcome.ranOut { warnings.append("\(name): the prepared transactions ran out") }
        return BenchReport.Load(name, outcome, since: began)
      }
      expected = max(expected * 2, outcome.finalsPerSecond)
    }
  }

  /// Leaves no order of these traders in the books.
  package mutating func cancelAll() async throws {
    _ = try await run("cancelling", try await sign(0, seconds: 0), .closed, seconds: 30)
  }

  /// Saturates the network until all loads together have executed `total` actions. An eighth of those still to come are
  /// single-action transactions, and the rest follow in batches.
  mutating func fill(to total: Int) async throws {
    try await fill(to: actions + (total - actions) / 8, of: total, size: 1, by: desks.count)
    try await fill(to: total, of: total, size: options.batch, by: batchDesks)
  }

  private mutating func fill(to goal: Int, of total: Int, size: Int, by count: Int) async throws {
    while actions < goal {
      let before: Int = actions
      // In portions, so that no nonce expires before it is sent.
      let portion: Int = min(goal - actions, size == 1 ? 40_000 : 400_000)
      let scripts: [LoadScript] = try await sign(
        Double(portion) / Double(size), spare: 1, by: count, size: size, seconds: 0)
      let name: String = "\(HumanText.count(Int64(actions))) of \(HumanText.count(Int64(total))) actions"
      let outcome: LoadOutcome = try await run(name, scripts, .closed, seconds: 60)
      guard actions > before, outcome.failed == 0 else {
        throw CommandFailure(.failed, "the network stopped executing transactions after \(name)")
      }
    }
  }

  /// Signs `total` transactions among the first `count` connections, and `spare` more for each, on all cores.
  package mutating func sign(
    _ total: Double, spare: Int = 0, by count: Int? = nil, size: Int = 1, seconds: Double
  ) async throws -> [LoadScript] {
    let signers: [BenchDesk] = Array(desks.prefix(count ?? desks.count))
    let each: Int = Int(total) / signers.count + spare
    var scripts: [LoadScript] = [LoadScript](repeating: LoadScript(), count: signers.count)
    try await withThrowingTaskGroup(of: (Int, BenchDesk, LoadScript).self) { [network] group in
      for (place, signer) in signers.enumerated() {
        group.addTask {
          var desk: BenchDesk = signer
          let script: LoadScript = try desk.script(of: each, size: size, seconds: seconds, on: network)
          return (place, desk, script)
        }
      }
      var done: Int = 0
      for try await (place, desk, script) in group {
        (desks[place], scripts[place]) = (desk, script)
        done += each
        progress("\(network.sealer == nil ? "signing" : "sealing") transactions: \(done) of \(each * signers.count)")
      }
    }
    return scripts
  }

  /// Shows the name of a load now, and its replies as they come.
  package func reporter(_ name: String) -> @Sendable (Int) -> Void {
    progress(name)
    return { [progress] replies in progress("\(name): \(HumanText.count(Int64(replies))) replies") }
  }

  private mutating func run(
    _ name: String, _ scripts: [LoadScript], _ pacing: Pacing, seconds: Double, warmup: Int64 = 0,
    measuresThreads: Bool = false, speculates: Bool = false
  ) async throws -> LoadOutcome {
    var plan: LoadPlan = LoadPlan(
      endpoints: network.endpoints, scripts: scripts, pacing: pacing, seconds: seconds, warmup: warmup,
      processes: processes)
    plan.measuresThreads = measuresThreads
    plan.speculates = speculates
    let outcome: LoadOutcome = try await plan.run(progress: reporter(name))
    if let recording: SpeculationRecording = outcome.speculation { speculation.append(recording.summary(load: name)) }
    acknowledged += outcome.acknowledged
    actions += outcome.allActions
    warnings += outcome.warnings(of: name)
    return outcome
  }
}
