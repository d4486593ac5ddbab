// `bench kill`: the last validator is killed under load and started again.

import APIModel
import Benchmarks
import Client
import DevTools
import Glibc
import Platform
import Primitives

extension BenchPhases {
  mutating func kill(_ devnet: Devnet, rate: Double) async throws -> KillReport.Kill {
    let victim = devnet.validatorCount - 1
    guard victim > 0, let pid = devnet.pid(of: victim) else {
      throw CommandFailure(
        .failed,
        """
        there is no node to kill: it needs at least two running validators, and the devnet has \
        \(devnet.nodeCount) nodes
        """)
    }
    let seconds: Double = 16
    let scripts: [LoadScript] = try await sign(rate * seconds * 2, spare: 20, seconds: seconds)
    let plan: LoadPlan = LoadPlan(
      endpoints: network.endpoints, scripts: scripts, pacing: .open(perSecond: rate), seconds: seconds)
    let report: @Sendable (Int) -> Void = reporter("killing node\(victim) under load")
    async let running: LoadOutcome = plan.run(progress: report)
    try await Task.sleep(for: .seconds(3))
    Glibc.kill(pid, SIGKILL)
    let killedAt = Clock.monotonic
    try await Task.sleep(for: .seconds(5))
    var restarted: Devnet = devnet
    let height = await devnet.status(of: 0)?.certifiedHeight ?? 0
    let restartedAt = Clock.monotonic
    try restarted.start(victim)
    let votedAt = await firstVote(of: victim, above: height, devnet)
    let all: [Acknowledgement] = try await running.acknowledged
    // What was acknowledged just before the kill is most at risk.
    let cut: Int = all.firstIndex { $0.at > killedAt } ?? all.count
    let tally: ReceiptAudit.Tally = await audit.check(
      all[..<cut].suffix(1_500) + ReceiptAudit.sample(of: Array(all[cut...])))
    return KillReport.Kill(
      node: devnet.document.nodes[victim].name, acknowledged: all.count, readAgain: tally.checked, lost: tally.lost,
      notCheckable: tally.pruned, stallMilliseconds: Self.stall(all, besides: victim, from: killedAt, to: restartedAt),
      votesAgainMilliseconds: votedAt.map { Double(($0 - restartedAt) / 1000) / 1000 })
  }

  /// The longest time in which no other node acknowledged anything, in milliseconds.
  private static func stall(
    _ arrivals: [Acknowledgement], besides victim: Int, from: Instant, to: Instant
  ) -> Double {
    var last = from
    var longest: Int64 = 0
    for arrival in arrivals where arrival.node != victim && arrival.at > from && arrival.at < to {
      longest = max(longest, arrival.at - last)
      last = arrival.at
    }
    return Double(max(longest, to - last) / 1000) / 1000
  }

  /// When a certificate above `height` first carried a vote of the node.
  private func firstVote(of node: Int, above height: Height, _ devnet: Devnet) async -> Instant? {
    let client = HTTPClient(socket: devnet.layout.socket(0))
    defer { client.close() }
    let deadline = Clock.monotonic + 20 * Duration64.second
    while Clock.monotonic < deadline {
      let reply = try? await client.send(.get("/v1/certificates/latest?votes=true"), timeout: .seconds(2))
      if let body = reply?.body, let certificate = JSONText.parse(CertificateDocument.self, body),
        certificate.height > height, certificate.votes.contains(where: { $0.validator == node })
      {
        return Clock.monotonic
      }
      try? await Task.sleep(for: .milliseconds(10))
    }
    return nil
  }
}
