// Real validators behind delayed links publish how far their predictions were from the following minute's probes (DSR-3).
//
//   NOVATION_MEASURE=1 make test-full FILTER=PredictionMeasurements

import Foundation
import Glibc
import PeerProxy
import Primitives
import Reliability
import TestSupport
import Testing

@testable import NetworkFixtures

/// Four validators under one condition, from their start.
struct PredictedNetwork: Sendable, CustomTestStringConvertible {
  var testDescription: String
  /// One way, in milliseconds.
  var delay: @Sendable (Int, Int) -> Int64
  var jitter: Int64 = 0
  var ordersPerSecond = 0
  var isLastDown = false

  /// An idle validator sends only seven probes a minute, so an idle network is compared three times.
  private var minutes: Int { ordersPerSecond > 0 ? 1 : 3 }
  private var running: Range<Int> { 0..<(isLastDown ? 3 : 4) }

  /// `predictionError.latest` of every running validator and minute.
  func comparisons() throws -> [JSON] {
    let (devnet, links) = try Devnet.behindProxy { links in
      for one in 0..<4 {
        for other in 0..<one {
          links.delay(
            one, other, by: delay(one, other) * Duration64.millisecond, jitter: jitter * Duration64.millisecond)
        }
      }
    }
    let load = DispatchGroup()
    defer {
      devnet.tearDown()
      links.stop()
      load.wait()
    }
    if isLastDown { #expect(devnet.signal(SIGKILL, 3)) }
    if ordersPerSecond > 0 { startLoad(on: devnet, load) }
    var found: [String: JSON] = [:]
    let isComplete = Moment.wait(Double(60 * minutes) + Timeout.hang, every: 5) {
      for node in running {
        let error = devnet.api(node).get("/v1/reliability").json["predictionError"]
        if (1...minutes).contains(error["minutes"].integer) {
          found["\(node) \(error["minutes"].integer)"] = error["latest"]
        }
      }
      return found.count == minutes * running.count
    }
    try #require(isComplete, devnet.logs())
    return found.sorted { $0.key < $1.key }.map(\.value)
  }

  private func startLoad(on devnet: Devnet, _ group: DispatchGroup) {
    let arguments =
      ["bench", "--only", "held", "--rate", String(ordersPerSecond), "--seconds", "85"]
      + ["--custodian", devnet.keyPath("custodian")] + running.flatMap { ["--socket", devnet.socket($0)] }
    group.enter()
    Thread.detachNewThread {
      devnet.run(arguments)
      group.leave()
    }
  }

  /// The signed errors of one quantile, ascending. An infinite latency counts as an error of 100 %.
  static func errors(of quantile: String, in comparisons: [JSON]) -> [Double] {
    comparisons.map { Double($0[quantile]["error"].text) ?? 1 }.sorted()
  }
}

extension NetworkTests {
  @Suite(.serialized) struct PredictionTests {
    /// The links are slow enough that a busy machine changes little.
    @Test(.enabled(if: TestVolume.isFull, "takes 90 s"))
    func `DSR-3: predictions are within 20 percent of the following minute`() throws {
      let network = PredictedNetwork(testDescription: "", delay: { _, _ in 80 }, ordersPerSecond: 20)
      let comparisons = try network.comparisons()
      #expect(comparisons.allSatisfy { $0["samples"].integer >= 50 }, "\(comparisons.map(\.rendered))")
      for quantile in ["p50", "p90"] {
        let errors = PredictedNetwork.errors(of: quantile, in: comparisons)
        #expect(errors.count { abs($0) <= 0.2 } >= 3, "\(quantile): \(comparisons.map(\.rendered))")
      }
    }
  }

  @Suite(.serialized, .enabled(if: getenv("NOVATION_MEASURE") != nil, "set NOVATION_MEASURE to measure"))
  struct PredictionMeasurements {
    private static let uneven: @Sendable (Int, Int) -> Int64 = { one, other in
      [[0, 5, 20, 40], [5, 0, 25, 45], [20, 25, 0, 30], [40, 45, 30, 0]][one][other]
    }

    private static let all: [PredictedNetwork] = [
      PredictedNetwork(testDescription: "10ms-idle", delay: { _, _ in 10 }),
      PredictedNetwork(testDescription: "10ms-loaded", delay: { _, _ in 10 }, ordersPerSecond: 20),
      PredictedNetwork(testDescription: "50ms-idle", delay: { _, _ in 50 }),
      PredictedNetwork(testDescription: "50ms-light", delay: { _, _ in 50 }, ordersPerSecond: 3),
      PredictedNetwork(testDescription: "50ms-loaded", delay: { _, _ in 50 }, ordersPerSecond: 200),
      PredictedNetwork(testDescription: "uneven", delay: uneven, ordersPerSecond: 20),
      PredictedNetwork(testDescription: "jitter", delay: { _, _ in 20 }, jitter: 20, ordersPerSecond: 20),
      PredictedNetwork(testDescription: "one-down", delay: { _, _ in 25 }, ordersPerSecond: 20, isLastDown: true),
      PredictedNetwork(testDescription: "no-delay", delay: { _, _ in 0 }, ordersPerSecond: 20),
    ]

    /// `NOVATION_NETWORKS=name,name` chooses some.
    static let networks = all.filter { network in
      ProcessInfo.processInfo.environment["NOVATION_NETWORKS"]?.split(separator: ",").contains(
        network.testDescription[...])
        ?? true
    }

    @Test(arguments: networks) func errors(network: PredictedNetwork) throws {
      let comparisons = try network.comparisons()
      for quantile in ["p50", "p90"] {
        let pairs = comparisons.map {
          "\($0[quantile]["predictedMilliseconds"].rendered)/\($0[quantile]["observedMilliseconds"].rendered)"
        }
        let percents = PredictedNetwork.errors(of: quantile, in: comparisons).map { Int(($0 * 100).rounded()) }
        print(
          "\(network.testDescription) \(quantile): errors in % \(percents); predicted/observed ms \(pairs.joined(separator: " "))"
        )
      }
    }
  }
}
