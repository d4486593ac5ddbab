// Reads of an account: what one costs the node that answers from its own state, and how long one takes that a quorum confirms.

import APIModel
import Clearing
import Client
import DevTools
import Platform
import Primitives

extension BenchPhases {
  private static let readers = 16

  /// Runs those of the two read phases that were chosen; nil if neither was.
  mutating func reads() async throws -> BenchReport.Reads? {
    guard !options.phases.isDisjoint(with: [.reads, .linearizable]) else { return nil }
    let paths: [RequestPath] = accounts.map { RequestPath("accounts", $0.hex) }
    var reads: BenchReport.Reads = BenchReport.Reads(linearizable: LatencySummary(LatencySamples()))
    if options.phases.contains(.reads) {
      var script: LoadScript = LoadScript()
      script.repeats = true
      for path in paths { script.add(get: path.with("consistency", "local").description) }
      let outcome: LoadOutcome = try await read("local reads", Array(repeating: script, count: Self.readers), .closed)
      reads.localPerSecond = outcome.finalsPerSecond
      reads.processorMicroseconds = outcome.processCores.first.map { $0 * 1e6 / max(1, outcome.finalsPerSecond) }
      reads.generatorCores = outcome.generatorCores
      reads.startSeconds = Double(outcome.start - began) / Double(Duration64.second)
    }
    if options.phases.contains(.linearizable) {
      var script: LoadScript = LoadScript()
      for step in 0..<Bench.idleOrders { script.add(get: paths[step % paths.count].description) }
      let pacing: Pacing = .single(pause: 10 * Duration64.millisecond)
      reads.linearizable = LatencySummary(try await read("linearizable reads", [script], pacing).latencies)
      reads.roundTripMilliseconds = await roundTrip()
    }
    return reads
  }

  private mutating func read(_ name: String, _ scripts: [LoadScript], _ pacing: Pacing) async throws -> LoadOutcome {
    let plan: LoadPlan = LoadPlan(
      endpoints: [network.endpoints[0]], scripts: scripts, pacing: pacing, seconds: options.seconds,
      processes: Array(processes.prefix(1)))
    let outcome: LoadOutcome = try await plan.run(progress: reporter(name))
    warnings += outcome.warnings(of: name)
    if outcome.busy > 0 { warnings.append("\(name): the node limited the rate; raise limits.requests_per_second") }
    if outcome.unknown > 0 { warnings.append("\(name): \(outcome.unknown) requests got no answer") }
    return outcome
  }

  /// To the farthest of the nearest validators that make a quorum with the node itself.
  private func roundTrip() async -> Double? {
    let path = RequestPath("validators").with("consistency", "local")
    let client = HTTPClient(socket: network.sockets[0])
    guard let reply = try? await client.send(.get(path.description), timeout: .seconds(5)),
      let document = JSONText.parse(ValidatorsDocument.self, reply.body),
      let own = document.validators.first(where: { $0.health == "self" })
    else { return nil }
    return own.pathsMilliseconds.compactMap { $0 }.sorted().dropFirst(max(0, document.quorum - 2)).first
  }
}

extension BenchReport.Reads {
  var lines: [BenchReport.Line] {
    let perCore = processorMicroseconds.map { 1e6 / max(1, $0) }
    func line(_ name: String, _ latency: Double?) -> BenchReport.Line {
      let trips = latency.flatMap { latency in
        roundTripMilliseconds.map { " (\(DevnetStatusDocument.milliseconds(latency / max($0, 0.001))) round trips)" }
      }
      return .init(name, DevnetStatusDocument.milliseconds(latency) + " ms" + (trips ?? ""))
    }
    var lines: [BenchReport.Line] = []
    if let localPerSecond {
      lines.append(
        .init(
          "local reads/s per node core (\(HumanText.count(Int64(localPerSecond)))/s in total)",
          perCore.map { HumanText.count(Int64($0)) } ?? "-"))
    }
    if linearizable.samples > 0 {
      lines.append(line("linearizable read on an idle network, p50", linearizable.p50Milliseconds))
      lines.append(line("linearizable read on an idle network, p99", linearizable.p99Milliseconds))
    }
    return lines
  }
}
