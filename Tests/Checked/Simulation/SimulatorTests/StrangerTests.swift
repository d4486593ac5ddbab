// Whoever is no validator may come and say what it likes; the others go on as if it were not there.

import Primitives
import Simulator
import Testing

@Suite struct StrangerTests {
  private func run(_ strangers: [StrangerKind]) -> SimulationReport {
    var options = SimulationOptions.calm(seed: 11, duration: 10 * Duration64.second)
    options.strangers = strangers
    return Simulation(options).run()
  }

  @Test func strangersDelayNobody() throws {
    let alone = run([])
    for kind in StrangerKind.allCases {
      let report = run([kind])
      #expect(report.violations.isEmpty, "\(kind): \(report.violations)")
      let (usual, now) = (try #require(alone.latency(perMille: 990)), try #require(report.latency(perMille: 990)))
      #expect(now < 2 * usual && report.receipts * 10 > alone.receipts * 9, "\(kind): \(now) ns instead of \(usual)")
      // The load itself has a few.
      #expect(report.unpaid < alone.unpaid + 20, "\(kind): \(report.unpaid) transactions of nobody took up room")
      // Who means no harm stays.
      #expect(
        (report.dismissals == 0) == (kind == .flashCrowd || kind == .unpaidFlood), "\(kind): \(report.dismissals)")
    }
  }

  /// All of them, and everything else that a storm has.
  @Test func strangersInAStorm() {
    var options = SimulationOptions.storm(seed: 12, validators: 4, duration: 20 * Duration64.second)
    options.strangers = [.invalidFlood, .duplicateFlood, .unpaidFlood]
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)\n\(report.options)")
    #expect(report.dismissals > 0 && report.healings > 0)
  }
}
