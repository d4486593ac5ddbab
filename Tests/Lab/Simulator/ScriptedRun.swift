// What scripted runs share: ways to wait and to insist.

import Consensus
import Primitives

/// A script has met a violation, which is in the report.
struct ScriptEnded: Error {}

package protocol ScriptedRun {
  var simulation: Simulation { get }
}

extension ScriptedRun {
  package var hosts: [SimulatedHost] { simulation.hosts }

  /// The honest node that is furthest ahead.
  package var front: SimulatedHost {
    simulation.honest.filter(\.isUp).max { $0.toldHeight < $1.toldHeight } ?? hosts[0]
  }

  package func pass(milliseconds: Int64) throws {
    simulation.advance(until: simulation.now + milliseconds * Duration64.millisecond)
    if !simulation.report.violations.isEmpty { throw ScriptEnded() }
  }

  /// Runs until `isReached`, which is asked every 5 ms. Not reaching it in time violates `rule`.
  package func reach(_ rule: String, seconds: Int64 = 60, _ isReached: () -> Bool) throws {
    let deadline: Instant = simulation.now + seconds * Duration64.second
    while !isReached() {
      try require(simulation.now < deadline, rule)
      try pass(milliseconds: 5)
    }
  }

  package func require(_ holds: Bool, _ rule: String, _ detail: @autoclosure () -> String = "") throws {
    guard !holds else { return }
    let places: [String] = hosts.map { host in
      guard let position: ViewPosition = host.position else { return "down" }
      return "\(position.epoch)/\(position.view)/\(host.toldHeight)" + (host.coin?.hasShare == true ? "/share" : "")
    }
    simulation.violate(rule, "committee/view/height \(places.joined(separator: " ")) \(detail())")
    throw ScriptEnded()
  }
}
