// DSR-1 on a model timeline.

import Primitives
import Reliability
import Testing

@testable import ReliabilityFixtures

@Suite struct ProbeScheduleTests {
  static let second = Duration64.second
  static let ms = Duration64.millisecond

  private func share(_ model: ProbeModel, last seconds: Int, within deadline: Int64 = second) throws -> Double {
    Double(try #require(model.log.window(last: seconds).share(within: deadline)).interval.share) / 1e6
  }

  @Test(arguments: ProbeModel.Traffic.allCases, ProbeModel.Fault.allCases)
  func dsr1_tenSecondsInAHundredCountAtAnyPhase(traffic: ProbeModel.Traffic, fault: ProbeModel.Fault) throws {
    for phase in [2, 10, 250, 500, 750, 995] as [Int64] {
      var model = ProbeModel(traffic, seed: UInt64(phase))
      model.fault = fault
      model.outage = ProbeModel.tenInAHundred(phase: phase * Self.ms)
      try model.run(seconds: 1_020)
      let share = try share(model, last: 1_000)
      #expect((0.89...0.915).contains(share), "phase \(phase) ms")
    }
  }
}
