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

extension NetworkTests {
  @Suite(.serialized) struct PredictionTests {
    /// The machine's other work spreads the probes, so the tolerance of 20 % applies to their range.
    @Test func `DSR-3: the prediction follows the links and agrees with the probes`() throws {
      let delay = 150 * Duration64.millisecond
      let (devnet, links) = try Devnet.behindProxy(["--no-instruments", "--no-sealing", "--no-fallback"]) {
        $0.delayAll(by: delay)
      }
      defer {
        devnet.tearDown()
        links.stop()
      }
      let (read, start) = (try devnet.probeReader(), Devnet.wallSecond)
      func prediction() -> JSON { devnet.api(0).get("/v1/reliability").json["predicted"][0] }
      var probes: [Int64] = []
      var median = 0.0
      let agrees = Moment.wait(every: 1) {
        probes = (0..<4).flatMap { node -> [Int64] in
          let log = read(node)
          return (start...Devnet.wallSecond).compactMap { log[$0] }.filter { $0.outcome == .measured }
            .compactMap(\.latency)
        }
        guard probes.count >= 8, let fastest = probes.min(), let slowest = probes.max() else { return false }
        median = (Double(prediction()["p50Milliseconds"].rendered) ?? 0) * 1e6
        return 0.8 * Double(fastest) <= median && median <= 1.2 * Double(slowest)
      }
      try #require(agrees, "predicted \(median) ns, measured \(probes)")
      // A proposal and its votes each cross a link.
      #expect(median >= Double(2 * delay))

      #expect(devnet.signal(SIGKILL, 3))
      #expect(Moment.wait { prediction()["down"].list.map(\.text) == ["node3"] }, "\(prediction().rendered)")
    }
  }
}
