// DSR-5 to DSR-8 with real replicas.

import Scenarios
import Glibc
import Primitives
import Simulator
import TestSupport
import Testing

private let attacks: [AdversaryKind] = [.silentLeader, .lateLeader, .backdatingLeader, .gapStretcher, .priceLiar]
/// Makes D about 250 ms.
private let latency: Instant = 75 * Duration64.millisecond

@Suite struct OutageScenarioTests {
  @Test(arguments: attacks, TestVolume.first(1, of: [4, 7])) func `DSR-7: one or two faulty validators cause no add-on`(
    attack: AdversaryKind, validators: Int
  ) {
    let scenario = OutageScenario.attack(attack, validators: validators, latency: latency)
    let findings = scenario.run(seed: 1, duration: Duration64.minute)
    #expect(findings.report.violations.isEmpty, "\(findings.report.violations)")
    #expect(findings.gapBoundSeconds <= 16 && findings.monthTargetPpm == 0)
  }

  @Test func `DSR-7: up to ten faulty leaders in a row stay within 0.4 percent`() {
    let validators = TestVolume.choose(quick: 13, full: 31)
    let scenario = OutageScenario.attack(.silentLeader, validators: validators, latency: latency)
    let findings = scenario.run(seed: 1, duration: Duration64.minute)
    #expect(findings.report.violations.isEmpty, "\(findings.report.violations)")
    #expect(findings.gapBoundSeconds > 1 && findings.monthTargetPpm <= 4_025)
  }

  @Test(arguments: TestVolume.first(1, of: [4, 7])) func `DSR-5: the blocks of f leaders do not split an outage`(
    validators: Int
  ) {
    let findings = OutageScenario.splitOutage(validators: validators).run(seed: 1)
    #expect(findings.report.violations.isEmpty, "\(findings.report.violations)")
    #expect(findings.gapBoundSeconds >= 128)
  }

  @Test func `DSR-8: roots stay equal through reviews, restarts and a state sync`() {
    let findings = OutageScenario.haltedDays.run(seed: 1)
    #expect(findings.report.violations.isEmpty, "\(findings.report.violations)")
    #expect(findings.addOnPpm == 1_000 && findings.report.marks[.stateAdopted] > 0)
  }
}

/// The table in docs/spec/market/clearing; printed with NOVATION_MEASURE=1.
@Suite(.enabled(if: getenv("NOVATION_MEASURE") != nil)) struct OutageMeasurements {
  @Test(arguments: [4, 7, 13, 31]) func faultyValidators(validators: Int) {
    for attack in attacks {
      let scenario = OutageScenario.attack(attack, validators: validators, latency: latency)
      let findings = scenario.run(seed: 1, duration: (validators > 13 ? 90 : 300) * Duration64.second)
      print(
        "n \(validators), \(attack): D \(findings.delay / Duration64.millisecond) ms,",
        "gaps up to \(findings.gapBoundSeconds) s, month's horizon \(findings.monthHorizonSeconds) s,",
        "target \(findings.monthTargetPpm) ppm, \(findings.report.violations.count) violations")
    }
  }
}
