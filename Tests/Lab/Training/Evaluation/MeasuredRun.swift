// What an evaluation needs of one run, whether it was simulated or ran on real processes.

public import Primitives
import Simulator

public struct MeasuredRun: Sendable {
  /// Of every order, with failures as ten seconds.
  public var latencies: [Instant] = []
  /// Of all validators together.
  public let processorTime: Instant
  /// Validators' seconds that were sampled, and those in which a guard had replaced the model's choice.
  private(set) var seconds: Int = 0
  private(set) var guardedSeconds: Int = 0

  public init(processorTime: Instant) { self.processorTime = processorTime }

  init(_ result: TrialResult) {
    (latencies, processorTime) = (result.latencies, result.processorTime)
    for sample in result.samples { noteSecond(isGuarded: sample.isGuarded) }
  }

  public mutating func noteSecond(isGuarded: Bool) {
    seconds += 1
    if isGuarded { guardedSeconds += 1 }
  }
}
