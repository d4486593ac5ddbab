// The workload is mostly accepted, and still trades, settles and meets many kinds of rejection.

import TestSupport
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
    let reports = TestVolume.runs(1, of: seeds, until: { Sums($0).isVaried && Sums($0).isMostlyAccepted }) {
      Simulation(options(family, seed: $0)).run()
    }
    for report in reports { #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)") }
    let sums = Sums(reports)
    #expect(sums.isVaried && sums.isMostlyAccepted, "\(sums)")
    #expect(sums.accepted + sums.rejections.values.reduce(0, +) == sums.receipts)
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

private struct Sums {
  var receipts: UInt64 = 0
  var accepted: UInt64 = 0
  var trades: UInt64 = 0
  var rejections: [String: UInt64] = [:]

  init(_ reports: [SimulationReport]) {
    for report in reports {
      receipts += report.receipts
      accepted += report.accepted
      trades += report.trades
      rejections.merge(report.rejections, uniquingKeysWith: +)
    }
  }

  var isVaried: Bool { receipts > 200 && trades > 0 && rejections.count >= 5 }
  var isMostlyAccepted: Bool { accepted * 100 >= receipts * 80 }
}
