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
}

func microseconds(_ count: Int64) -> Instant { count * Duration64.microsecond }
func milliseconds(_ count: Int64) -> Instant { count * Duration64.millisecond }
func seconds(_ count: Int64) -> Instant { count * Duration64.second }
