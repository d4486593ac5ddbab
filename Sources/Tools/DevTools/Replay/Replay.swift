// `novation replay`: drives a running devnet with recorded or generated option chains as oracle, surface and order flow,
// and reports what cleared.

import APIModel
import Node
public import OptionChains
import Platform
import Primitives

public struct ReplayOptions: Sendable {
  public enum Source: Sendable {
    case paths([String])
    /// A tape generated from this seed.
    case tape(UInt64)
  }

  public var directory: String
  public var source: Source
  /// Of differences between validators and of the order flow.
  public var seed: UInt64
  /// Real seconds for the clock that is suggested where the network's does not fit.
  public var seconds: Int64 = 90
  public var format: ChainFormat = ChainFormat()
  /// Accounts made besides the devnet's own.
  public var takers = 8

  public init(directory: String, source: Source, seed: UInt64 = 1) {
    self.directory = directory
    self.source = source
    self.seed = seed
  }
}

/// How the replay tells what it does.
public struct ReplayVoice: Sendable {
  /// How far it is; as often as it likes.
  public var progress: @Sendable (String) -> Void
  /// One line of what happened on the market.
  public var narrate: @Sendable (String) -> Void
  /// Something that was inferred, left out or could be done better.
  public var note: @Sendable (String) -> Void

  public init(
    progress: @escaping @Sendable (String) -> Void = { _ in }, narrate: @escaping @Sendable (String) -> Void = { _ in },
    note: @escaping @Sendable (String) -> Void = { _ in }
  ) {
    self.note = note
    self.progress = progress
    self.narrate = narrate
  }
}

public enum Replay {
  /// Runs the whole replay; throws with a sentence where it is refused.
  public static func run(_ options: ReplayOptions, voice: ReplayVoice) async throws(ReplayError) -> ReplayReport {
    switch options.source {
    case .paths(let paths):
      // What the data need is known before any network is.
      let (recording, fit): (Recording, ReplayFit) = try read(paths, options, voice)
      let document = try devnet(options) { advice(options, fit.suggestion, isNew: true) }
      let network = try await connect(document)
      defer { network.close() }
      if let fault = fit.fault(network.clock, now: Clock.wall) ?? notTest(network) {
        throw refusal(fault, advice(options, fit.suggestion, isNew: false))
      }
      var session = try ReplaySession(
        network, document, recording, options, source: paths.joined(separator: " "), voice)
      return try await session.run()
    case .tape(let seed):
      let document = try devnet(options) { tapeAdvice(options, isNew: true) }
      let network = try await connect(document)
      defer { network.close() }
      if let fault = tapeFault(network.clock) ?? notTest(network) {
        throw refusal(fault, tapeAdvice(options, isNew: false))
      }
      let first = Tape.first(network.clock, now: Clock.wall)
      let tape = Tape.make(seed: seed, start: network.clock.start, first: first)
      var session = try ReplaySession(network, document, tape, options, source: "tape \(seed)", voice)
      return try await session.run()
    }
  }

  /// Reads the files as `run` would, without a network.
  public static func check(
    _ paths: [String], _ options: ReplayOptions, voice: ReplayVoice
  ) throws(ReplayError) -> ReplayCheck {
    let (recording, fit): (Recording, ReplayFit) = try read(paths, options, voice)
    let isNew: Bool = !FileAccess.exists(DevnetLayout(directory: options.directory).document)
    return ReplayCheck(recording, devnet: advice(options, fit.suggestion, isNew: isNew))
  }

  private static func read(
    _ paths: [String], _ options: ReplayOptions, _ voice: ReplayVoice
  ) throws(ReplayError) -> (Recording, ReplayFit) {
    var format: ChainFormat = options.format
    // Two seconds for each snapshot leave time to compare its marks.
    format.sampledSnapshots = Int(options.seconds / 2) + 1
    if format.underlyings.isEmpty { format.underlyings = cleared(in: options.directory) }
    let started: Int64 = Clock.monotonic
    let recording: Recording = try OptionChainReader.read(paths, format: format) { voice.progress("reading \($0)") }
    for skipped in recording.skipped { voice.note("skipped \(skipped.path): \(skipped.reason)") }
    for note in recording.notes { voice.note(note) }
    var fit: ReplayFit = ReplayFit(recording, seconds: options.seconds)
    fit.readSeconds = (Clock.monotonic - started) / Duration64.second
    return (recording, fit)
  }

  /// The underlyings of the devnet in `directory`, or those that a new one will have.
  private static func cleared(in directory: String) -> [String] {
    struct Genesis: Decodable { var underlyings: [String] }
    let bytes: [UInt8]? = try? FileAccess.read(DevnetLayout(directory: directory).genesis, limit: 16 << 20)
    return bytes.flatMap { JSONText.parse(Genesis.self, $0) }?.underlyings ?? SyntheticUnderlying.standard.map(\.symbol)
  }

  private static func connect(_ document: DevnetDocument) async throws(ReplayError) -> ReplayNetwork {
    try await ReplayNetwork(document)
  }

  private static func devnet(_ options: ReplayOptions, advice: () -> String) throws(ReplayError) -> DevnetDocument {
    let layout = DevnetLayout(directory: options.directory)
    guard let document = DevnetDocument.load(layout) else {
      throw ReplayError("there is no devnet in \(layout.directory); start one with: \(advice())")
    }
    return document
  }

  private static func notTest(_ network: ReplayNetwork) -> String? {
    network.genesis.network == "test" ? nil : "it is a \"\(network.genesis.network)\" network, not a test network"
  }

  private static func tapeFault(_ clock: MarketClock) -> String? {
    guard !Tape.rates.contains(clock.rate) else { return nil }
    return
      """
      a two-day tape needs a clock rate of \(Tape.rates.lowerBound) to \(Tape.rates.upperBound), but the \
      network's is \(clock.rate)
      """
  }

  private static func refusal(_ fault: String, _ advice: String) -> ReplayError {
    ReplayError("this network cannot replay the data: \(fault); start one with: \(advice)")
  }

  private static func advice(
    _ options: ReplayOptions, _ clock: (start: Timestamp, rate: Int64), isNew: Bool
  ) -> String {
    command(options, start: ISO8601.format(clock.start), rate: clock.rate, isNew: isNew)
  }

  private static func tapeAdvice(_ options: ReplayOptions, isNew: Bool) -> String {
    command(options, start: Tape.clockStart, rate: Tape.clockRate, isNew: isNew)
  }

  /// A network's clock is part of its genesis, so another one needs a directory of its own.
  private static func command(_ options: ReplayOptions, start: String, rate: Int64, isNew: Bool) -> String {
    var directory = options.directory
    while directory.count > 1, directory.hasSuffix("/") { directory.removeLast() }
    if !isNew { directory += "-replay" }
    return "novation devnet up --dir \(directory) --detach --no-instruments --clock-start \(start) --clock-rate \(rate)"
  }
}
