// What the load generator is asked to do, and what it saw.

import Dispatch
import Platform
package import Primitives

package enum Pacing: Sendable {
  /// Closed loop: each connection sends as soon as it is answered.
  case closed
  /// Open loop: requests fall due at a fixed rate, whatever the answers. Latency counts from the time that a request was due,
  /// so a stalled server cannot hide its delay by holding the generator back.
  case open(perSecond: Double)
  /// Closed loop with `pause` nanoseconds after each answer.
  case single(pause: Int64)

  /// When the request of this number falls due, after the start. Nil in a closed loop.
  package func due(_ number: Int) -> Instant? {
    switch self {
    case .open(let rate): Int64(Double(number) / rate * Double(Duration64.second))
    case .closed, .single: nil
    }
  }
}

package struct LoadPlan: Sendable {
  /// The connections are spread over these in turn.
  package var endpoints: [LoadEndpoint]
  /// One for each connection.
  package var scripts: [LoadScript]
  package var pacing: Pacing
  /// Length of the measured window. The run ends earlier if the scripts do.
  package var seconds: Double
  /// Nanoseconds of load before the window.
  package var warmup: Int64
  /// Servers whose processor time is measured.
  package var processes: [Int32]
  /// Whether that time is also measured for each of their threads. This holds up the generator as the window opens, so it suits
  /// only a load whose latency does not matter.
  var measuresThreads: Bool = false
  /// Whether a speculative reader listens to the first endpoint meanwhile.
  var speculates: Bool = false

  package init(
    endpoints: [LoadEndpoint], scripts: [LoadScript], pacing: Pacing, seconds: Double, warmup: Int64 = 0,
    processes: [Int32] = []
  ) {
    self.endpoints = endpoints
    self.scripts = scripts
    self.pacing = pacing
    self.seconds = seconds
    self.warmup = warmup
    self.processes = processes
  }

  /// Runs the load on a thread of its own. `progress` gets the number of replies about once a second.
  package func run(progress: @escaping @Sendable (Int) -> Void) async throws -> LoadOutcome {
    try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<LoadOutcome, any Error>) in
      DispatchQueue.global().async {
        do {
          var driver: LoadDriver = try LoadDriver(self)
          continuation.resume(returning: driver.run(progress: progress))
        } catch {
          continuation.resume(throwing: error)
        }
      }
    }
  }
}

/// A transaction that a node reported as final.
package struct Acknowledgement: Sendable {
  package var hash: Digest
  package var height: Height
  package var node: Int
  package var at: Instant
}

package struct LoadOutcome: Sendable {
  // Of the measured window.
  package var start: Instant = 0
  package var seconds: Double = 0
  package var finals: Int = 0
  package var actions: Int = 0
  package var latencies: LatencySamples = LatencySamples()
  var generatorCores: Double = 0
  package var processCores: [Double] = []
  /// By the threads' names, for all processes together.
  var threadCores: [String: Double] = [:]

  // Of the whole run.
  var allActions: Int = 0
  package var sent: Int = 0
  var answered: Int = 0
  /// Due in an open loop, but no connection became free for them.
  package var unsent: Int = 0
  package var rejected: Int = 0
  package var refusedOrders: Int = 0
  var unopened: Int = 0
  package var busy: Int = 0
  package var unknown: Int = 0
  package var failed: Int = 0
  package var lastFailure: Int = 0
  package var acknowledged: [Acknowledgement] = []
  /// Whether a connection of a closed loop reached the end of its script.
  var ranOut: Bool = false
  var speculation: SpeculationRecording?

  package var finalsPerSecond: Double { Double(finals) / seconds }

  /// What makes the figures doubtful.
  package func warnings(of name: String) -> [String] {
    var warnings: [String] = []
    if failed > 0 { warnings.append("\(name): replies with unexpected status, last \(lastFailure)") }
    if unopened > 0 { warnings.append("\(name): \(unopened) envelopes were never opened, and are not counted") }
    if unsent > 0 { warnings.append("\(name): the rate was not held; \(unsent) requests were never sent") }
    return warnings
  }
}
