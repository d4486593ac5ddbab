// Runs a family until it has reached its coverage marks. A change of the program shifts what a seed does, so no fixed list of
// seeds would keep reaching them.

import Simulator
import Testing

/// Runs at least `seeds` seeds and at most 48. None may break a rule, and together they must reach every mark of the family.
func cover(_ family: SimulationFamily, seeds: UInt64, options: (UInt64) -> SimulationOptions) -> [SimulationReport] {
  var reports: [SimulationReport] = []
  var missing: [Mark] = family.marks
  for seed in 1...48 as ClosedRange<UInt64> where seed <= seeds || !missing.isEmpty {
    let report: SimulationReport = Simulation(options(seed)).run()
    #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)\n\(report.options)")
    missing.removeAll { report.marks[$0] > 0 }
    reports.append(report)
  }
  #expect(missing.isEmpty, "never reached: \(missing)")
  return reports
}
