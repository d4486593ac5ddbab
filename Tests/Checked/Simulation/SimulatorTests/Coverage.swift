// Runs a family until it has reached its coverage marks. A change of the program shifts what a seed does, so no fixed list of
// seeds would keep reaching them.

import Simulator
import TestSupport
import Testing

/// Runs `seeds` seeds, of which none may break a rule. It goes on, up to seed 48, until `marks` are reached, or at full
/// volume every mark of the family.
func cover(
  _ family: SimulationFamily, seeds: UInt64, reaching marks: [Mark] = [], options: (UInt64) -> SimulationOptions
) -> [SimulationReport] {
  var reports: [SimulationReport] = []
  var missing: [Mark] = TestVolume.choose(quick: marks, full: family.marks)
  for seed in 1...48 as ClosedRange<UInt64> where seed <= seeds || !missing.isEmpty {
    let report: SimulationReport = Simulation(options(seed)).run()
    #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)\n\(report.options)")
    missing.removeAll { report.marks[$0] > 0 }
    reports.append(report)
  }
  #expect(missing.isEmpty, "never reached: \(missing)")
  return reports
}
