// The tuner's state as metrics.

import Platform
import Replica
import ServiceKit
import Tuning

struct TuningFigures: Sendable {
  private let report: TuningDocument
  private let isLearning: Bool
  private let viewsPassedOver: UInt64

  init(_ replica: borrowing Replica) {
    report = TuningDocument(replica, at: Clock.monotonic)
    isLearning = replica.tuner.isLearning
    viewsPassedOver = replica.tuner.viewsPassedOver
  }

  func render(into text: inout PrometheusText) {
    text.add(.gauge("novation_tuning_learned", "1 unless `consensus.tuning` is the heuristic."), isLearning ? 1 : 0)
    text.add(
      .gauge("novation_tuning_profile", "1 while this validator names slow leaders."), Double(report.profile.number))
    text.add(.counter("novation_tuning_switches_total", "Changes of that since start."), Double(report.switches))
    text.add(
      .gauge("novation_tuning_guard", "1 while a guard keeps this validator from naming leaders, by `reason`."),
      TuningGuards.Reason.allCases.map { ([("reason", $0.rawValue)], $0.rawValue == report.guard?.reason ? 1 : 0) })
    text.add(
      .counter("novation_tuning_guard_trips_total", "Times that a guard took over since start."),
      Double(report.guardTrips))
    text.add(
      .gauge("novation_tuning_passed_over", "1 while a quorum does not wait for the proposals of `validator`."),
      report.leaders.map { ([("validator", $0.name)], $0.passedOver ? 1 : 0) })
    text.add(
      .counter("novation_views_passed_over_total", "Nullified views whose leader was passed over."),
      Double(viewsPassedOver))
  }
}
