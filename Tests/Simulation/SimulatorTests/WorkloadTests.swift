// The workload is mostly accepted, and still trades, settles and meets many kinds of rejection.

import Primitives
import Simulator
import Testing

@Suite struct WorkloadTests {
  private static let duration: Instant = 60 * Duration64.second

  private func options(_ family: SimulationFamily, seed: UInt64) -> SimulationOptions {
    switch family {
    case .storm: .storm(seed: seed, validators: 4, duration: Self.duration)
    case .strained: .strained(seed: seed, validators: 4, duration: Self.duration)
    case .crisis: .crisis(seed: seed, duration: Self.duration)
    case .swarm: .swarm(seed: seed, validators: 4, duration: Self.duration)
    default: .calm(seed: seed, duration: Self.duration / 4)
    }
  }

  @Test(arguments: [SimulationFamily.calm, .swarm, .storm, .strained, .crisis])
  func atLeastFourFifthsAreAccepted(family: SimulationFamily) {
    // Many seeds of the swarm have hardly any load.
    let seeds: ClosedRange<UInt64> = family == .swarm || family == .strained ? 1...12 : 1...2
    let reports: [SimulationReport] = seeds.map { Simulation(options(family, seed: $0)).run() }
    for report in reports { #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)") }
    let receipts: UInt64 = reports.reduce(0) { $0 + $1.receipts }
    let accepted: UInt64 = reports.reduce(0) { $0 + $1.accepted }
    let trades: UInt64 = reports.reduce(0) { $0 + $1.trades }
    let rejections: [String: UInt64] = reports.reduce([:]) { $0.merging($1.rejections, uniquingKeysWith: +) }
    #expect(receipts > 200)
    #expect(accepted * 100 >= receipts * 80, "\(accepted) of \(receipts) accepted; rejected: \(rejections)")
    #expect(accepted + rejections.values.reduce(0, +) == receipts)
    #expect(trades > 0 && rejections.count >= 5, "\(trades) trades; rejected: \(rejections)")
  }

  /// With a market clock that passes all expiries of the genesis in 48 s, trading goes on in newly listed ones.
  @Test func tradingOutlastsTheExpiriesOfTheGenesis() {
    func report(seconds: Int64) -> SimulationReport {
      var options: SimulationOptions = .calm(seed: 1, duration: seconds * Duration64.second)
      options.load.clockRate = 600
      return Simulation(options).run()
    }
    let (early, late): (SimulationReport, SimulationReport) = (report(seconds: 50), report(seconds: 80))
    #expect(late.violations.isEmpty, "\(late.violations)")
    #expect(late.trades > early.trades + 20, "\(early.trades) trades, then \(late.trades)")
    for mark in [Mark.optionsExpired, .depositMade, .withdrawalMade] { #expect(late.marks[mark] > 0, "\(mark)") }
  }
}
