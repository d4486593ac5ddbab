// Simulates networks for as long as this host manages in a few seconds, so that a forecast is quick on a busy host too.

import Dispatch
import Platform
import Primitives
import Simulator
import Synchronization

/// Runs ever longer simulations on a thread of its own, and keeps the longest that has finished. A simulation cannot be interrupted, so
/// one that is too slow runs on until the command exits.
final class TimedSimulation: Sendable {
  struct Network {
    let topology: Topology
    /// The places of the validators that are down.
    let absent: Set<Int>
  }

  struct Result {
    /// One for each network.
    let scenarios: [Forecast.Scenario]
    /// In virtual time.
    let duration: Instant

    var isComplete: Bool { duration == TimedSimulation.durations.last }
  }

  /// In real time.
  static let limit: Instant = 4 * Duration64.second
  private static let durations: [Instant] = [3, 10, 30].map { $0 * Duration64.second }

  private let longest: Mutex<Result?> = Mutex(nil)

  private init() {}

  /// Nil if not even the shortest simulation ends within the limit.
  static func run(_ networks: [Network]) async -> Result? {
    let simulation = TimedSimulation()
    DispatchQueue(label: "forecast").async {
      for duration in durations {
        let scenarios = networks.map { Forecast.Scenario($0.topology, duration: duration, without: $0.absent) }
        simulation.longest.withLock { $0 = Result(scenarios: scenarios, duration: duration) }
      }
    }
    let progress = Progress("forecast")
    defer { progress.finish() }
    let deadline = Clock.monotonic + limit
    while simulation.longest.withLock({ $0?.isComplete != true }), Clock.monotonic < deadline {
      progress.update("simulating the network")
      try? await Task.sleep(for: .milliseconds(50))
    }
    return simulation.longest.withLock { $0 }
  }
}
