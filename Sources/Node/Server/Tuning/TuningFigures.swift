// The tuner's state as metrics.

import Node
import Replica
import ServiceKit
import Tuning

struct TuningFigures: Sendable {
  private let isLearned: Bool
  private let profile: Int
  private let switches: UInt64
  private let guardTrips: UInt64
  private let guardReason: String?

  init(_ replica: Replica) {
    isLearned = replica.tuner.selector != nil
    profile = replica.tuner.profileNumber
    switches = replica.tuner.switches
    guardTrips = replica.tuner.selector?.guardTrips ?? 0
    guardReason = replica.index == nil ? nil : replica.tuner.guardState?.reason
  }

  func render(into text: inout PrometheusText) {
    text.add(.gauge("novation_tuning_learned", "1 while a model chooses the profile."), isLearned ? 1 : 0)
    text.add(.gauge("novation_tuning_profile", "Number of the profile in force; 0 is the heuristic."), Double(profile))
    text.add(.counter("novation_tuning_switches_total", "Changes of the profile since start."), Double(switches))
    text.add(
      .gauge("novation_tuning_guard", "1 while a guard keeps profile 0 in force, by `reason`."),
      GuardState.reasons.map { ([("reason", $0)], $0 == guardReason ? 1 : 0) })
    text.add(
      .counter("novation_tuning_guard_trips_total", "Times that a guard overruled the model since start."),
      Double(guardTrips))
  }
}
