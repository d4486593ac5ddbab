// A deployment and what happens to it during one run.

public import Primitives
public import Simulator

public struct Regime: Sendable, Hashable {
  public var name: String
  /// At least one, all with the same number of validators.
  public var stages: [Stage]

  public init(_ name: String, stages: [Stage]) {
    self.name = name
    self.stages = stages
  }

  /// An environment that holds throughout.
  public init(_ name: String, _ environment: Environment, for duration: Instant) {
    self.init(name, stages: [Stage(environment, for: duration)])
  }

  /// A run's seed depends on the regime's name, so a regime has the same runs in any selection.
  public func seed(ofRun run: Int, from seed: UInt64) -> UInt64 {
    var random: SeededRandom = name.utf8.reduce(SeededRandom(seed: seed)) { $0.stream(UInt64($1)) }.stream(UInt64(run))
    return random.next()
  }
}

func microseconds(_ count: Int64) -> Instant { count * Duration64.microsecond }
func milliseconds(_ count: Int64) -> Instant { count * Duration64.millisecond }
func seconds(_ count: Int64) -> Instant { count * Duration64.second }
