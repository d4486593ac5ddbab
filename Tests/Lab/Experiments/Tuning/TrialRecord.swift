// What a `RealTrial` measured after its warm-up. Times count from the start of its script.

import Primitives
import Training

struct TrialRecord: Sendable {
  /// What a refused or unfinished order counts as (TUNE-4).
  private static let failure: Instant = 10 * Duration64.second

  let processorTime: Instant
  /// When each order of the script was due.
  var orders: [Instant] = []
  var answers: [(due: Instant, latency: Instant)] = []
  var guards: [(at: Instant, isGuarded: Bool)] = []

  /// The orders that fell due within `span`. The processor time is that of the whole trial.
  func part(in span: Range<Instant>) -> MeasuredRun {
    var run = MeasuredRun(processorTime: processorTime)
    let answered = answers.filter { span.contains($0.due) }.map { min($0.latency, Self.failure) }
    let unanswered = orders.count { span.contains($0) } - answered.count
    run.latencies = answered + repeatElement(Self.failure, count: max(unanswered, 0))
    for sample in guards where span.contains(sample.at) { run.noteSecond(isGuarded: sample.isGuarded) }
    return run
  }
}
