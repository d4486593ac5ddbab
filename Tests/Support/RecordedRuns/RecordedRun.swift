// A run of the engine whose digest is committed, so that a change to released behaviour shows (docs/spec/development/testing.md).
//
// A run is described by one line of text, such as "market seed=7 version=3 to=4 blocks=200 with=sealed". The first word chooses the
// driver, and the settings say all that the run depends on. In particular they name its protocol versions, so a run never follows
// `newestProtocolVersion`.

import Primitives

/// Why a run cannot be played, or has missed its purpose.
public struct RunFault: Error, CustomStringConvertible {
  public let description: String

  init(_ description: String) { self.description = description }
}

public struct RecordedRun {
  /// Shows the recorder every block of a run.
  typealias Driver = (Recorder) throws(RunFault) -> Void

  /// The situations that the run exists for, from its setting `reaches`.
  public let purposes: [Situation]
  private let drive: Driver

  /// A random market's blocks are generated here, so `play` runs only the engine.
  public init(_ description: String) throws(RunFault) {
    var settings = try RunSettings(description)
    purposes = try settings.list("reaches", Situation.init)
    switch settings.kind {
    case "market": drive = try RandomMarketRun(&settings).play
    case "committee": drive = try CommitteeRun(&settings).play
    case "crowd", "expiry", "pools", "poolStates": drive = try LargeHouseRun(&settings).play
    case "defaults", "crisis", "corrections", "latePrices": drive = try StoryRun(&settings).play
    case "world", "books", "interchain", "resumption", "correction": drive = try SimulationRun(&settings).play
    case "rareCases": drive = try RareCaseRun(&settings).play
    case "shard": drive = try ShardRun(&settings).play
    default: throw RunFault("there is no run of the kind \(settings.kind)")
    }
    try settings.requireAllRead()
  }

  /// Plays the whole run, and requires that it reaches its purposes.
  public func play() throws(RunFault) -> Trail {
    let recorder = Recorder()
    try drive(recorder)
    for purpose in purposes where !recorder.trail.blocks.contains(where: { $0.situations.contains(purpose) }) {
      throw RunFault("the run does not reach the situation \(purpose)")
    }
    return recorder.trail
  }

  #if MUTANTS
    /// Plays the run with one flag of `ProtocolRules` inverted, until it leaves `expected`. Returns the number of that block, or
    /// nil if the flag makes no difference. Nothing else may run in this process meanwhile.
    public func firstDifference(from expected: Trail, inverting flag: String) -> Int? {
      ProtocolRules.inverted = flag
      defer { ProtocolRules.inverted = nil }
      let recorder = Recorder(expecting: expected)
      // A driver's own checks may fail where the engine behaves differently, but only the blocks count here.
      try? drive(recorder)
      return recorder.trail.firstDifference(from: expected)
    }
  #endif
}
