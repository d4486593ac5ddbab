// The yardstick for throughput: the same generator writes to an etcd cluster on this machine, through its HTTP gateway.

public import Benchmarks
import FoundationEssentials
package import Platform
import Primitives

extension BenchReport.Load: BenchResult {
  package func render(style: Style) -> String { Self.render([self], style: style) }
}

public enum EtcdBench {
  private static let valueBytes: Int = 128
  /// Each connection overwrites this many keys of its own in turn.
  private static let keysPerConnection: Int = 256

  /// Saturates the members that listen on these loopback ports with puts.
  public static func measure(
    ports: [Int], _ options: BenchOptions, progress: @escaping @Sendable (String) -> Void
  ) async throws -> BenchReport.Load {
    var random: SeededRandom = SeededRandom(seed: options.seed)
    let scripts: [LoadScript] = (0..<options.connections).map { connection in
      var script: LoadScript = LoadScript()
      script.repeats = true
      for number in 0..<keysPerConnection {
        let key: String = Data("novation-bench/\(connection)/\(number)".utf8).base64EncodedString()
        let value: Data = Data((0..<valueBytes).map { _ in UInt8(truncatingIfNeeded: random.next()) })
        script.add(post: "/v3/kv/put", json: #"{"key":"\#(key)","value":"\#(value.base64EncodedString())"}"#)
      }
      return script
    }
    let began: Instant = Clock.monotonic
    let plan: LoadPlan = LoadPlan(
      endpoints: ports.map { .loopback(port: $0) }, scripts: scripts, pacing: .closed, seconds: options.seconds,
      warmup: Bench.warmup)
    let outcome: LoadOutcome = try await plan.run { progress("etcd: \($0) replies") }
    guard outcome.finals > 0, outcome.failed == 0 else {
      let reason: String = outcome.failed > 0 ? "answered a put with status \(outcome.lastFailure)" : "completed no put"
      throw CommandFailure(.failed, "etcd \(reason)", hint: "give the client ports of a healthy etcd 3.4 or newer")
    }
    return BenchReport.Load("etcd, \(valueBytes)-byte puts", outcome, since: began)
  }
}
