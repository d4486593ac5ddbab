// Reads of an account: what one costs the node that answers from its own state, and how long one takes that a quorum confirms.

import APIModel
import Clearing
import Client
import Node
import Platform
import Primitives

extension BenchPhases {
  private static let readers = 16

  func reads(of accounts: [AccountID], _ devnet: Devnet?) async throws -> BenchReport.Reads {
    let paths = accounts.map { RequestPath("accounts", $0.hex) }
    progress("local reads")
    let process = devnet?.pid(of: 0).map { String($0) }
    let requests = paths.map { PreparedRequest(read: $0.with("consistency", "local")) }
    // More than a node can answer.
    let local = (0..<Int(options.seconds * 10_000)).map { requests[$0 % requests.count] }
    let before = process.map { ProcessMetrics(of: $0).processorSeconds }
    let answers = try await read(Array(repeating: local, count: Self.readers), .closed, seconds: options.seconds)
    let after = process.map { ProcessMetrics(of: $0).processorSeconds }
    progress("linearizable reads")
    let linearizable = try await read(
      [(0..<Bench.idleOrders).map { PreparedRequest(read: paths[$0 % paths.count]) }],
      .single(pause: 10 * Duration64.millisecond), seconds: min(60, options.seconds))
    let spent = before.flatMap { before in after.map { $0 - before } }
    return BenchReport.Reads(
      localPerSecond: Double(answers.finals) / answers.seconds,
      processorMicroseconds: spent.map { $0 * 1e6 / Double(max(1, answers.finals)) },
      linearizable: LatencySummary(linearizable.latencies), roundTripMilliseconds: await roundTrip())
  }

  private func read(_ scripts: [[PreparedRequest]], _ pacing: Pacing, seconds: Double) async throws -> LoadOutcome {
    let driver = LoadDriver(loop: loop)
    try await driver.connect(scripts.count, to: [network.sockets[0]])
    let outcome = try await driver.run(scripts, pacing, seconds: seconds)
    await driver.close()
    return outcome
  }

  /// To the farthest of the nearest validators that make a quorum with the node itself.
  private func roundTrip() async -> Double? {
    let path = RequestPath("validators").with("consistency", "local")
    let client = UnixHTTPClient(socket: network.sockets[0])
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
    return [
      .init(
        "local reads/s per node core (\(HumanText.count(Int64(localPerSecond)))/s in total)",
        perCore.map { HumanText.count(Int64($0)) } ?? "-"),
      line("linearizable read on an idle network, p50", linearizable.p50Milliseconds),
      line("linearizable read on an idle network, p99", linearizable.p99Milliseconds),
    ]
  }
}
