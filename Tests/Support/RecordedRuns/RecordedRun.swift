// A run of the engine whose digest is committed, so that a change to released behaviour shows (docs/spec/development/testing.md).
//
// A run is described by one line of text, such as "market seed=7 version=3 to=4 blocks=200 with=sealed". The first word is its kind.
// The kinds in Drivers/ make their blocks as they go, from settings that name their protocol versions, so that a run never follows
// `newestProtocolVersion`. Every other run replays an `InputFile`, and its settings only say how that file was made:
//
//   market                          A random market of the differential tests.
//   crowd                           Leveraged traders in a wild market, of whom a block reviews only one.
//   expiry                          An expiry with more positions than a block pays.
//   pools, poolStates               Traders use up the work for turns, while private books' pools lack margin too.
//   defaults, crisis, corrections   Short stories of liquidations, of emergency measures and of corrected bookings.
//   latePrices                      The index jumps while some expiries get no price, which defers gains (CHARGE-6).
//   rareCases                       A forced sale into an auction, unsafe terms, a shortened grace and an expiry without prices.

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

  public init(_ description: String) throws(RunFault) {
    var settings = try RunSettings(description)
    purposes = try settings.purposes()
    switch settings.kind {
    case "committee": drive = try CommitteeRun(&settings).play
    case "world", "books", "interchain", "resumption", "correction": drive = try SimulationRun(&settings).play
    case "shard": drive = try ShardRun(&settings).play
    case "combos": drive = try ComboRun(&settings).play
    default:
      drive = try InputFile(run: description).read().play
      return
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
