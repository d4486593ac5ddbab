// Which simulated nodes pass over slow leaders (docs/spec/protocol/tuning.md), and their minimum block intervals.

public import Primitives
import Replica

/// Host i has each list's entry at i modulo its length. Neither list may be empty.
public struct TuningOptions: Sendable, CustomStringConvertible {
  private let learns: [Bool]
  private let intervals: [Instant]

  public init(learns: [Bool] = [true], intervals: [Instant] = [0]) {
    self.learns = learns
    self.intervals = intervals
  }

  func apply(to settings: inout ReplicaSettings, of host: Int) {
    settings.measuresLinks = true
    settings.learnsSlowLeaders = learns[host % learns.count]
    settings.minimumBlockInterval = intervals[host % intervals.count]
  }

  public var description: String {
    "naming slow leaders: \(learns); block intervals: \(intervals.map { $0 / Duration64.millisecond }) ms"
  }
}
