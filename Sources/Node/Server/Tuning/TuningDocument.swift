// `GET /v1/tuning`: the timer and batch settings in force on this node, and the measurements behind them.

package import APIModel
import Hummingbird
import Node
import Platform
import Primitives
import Replica
import Tuning

package struct TuningDocument: Codable, Sendable {
  package struct Model: Codable, Sendable {
    package let name: String
    /// - Values: shipped, file
    package let source: String
    /// BLAKE2b-256 of the model's canonical text.
    package let digest: String
    package let profiles: Int
    package let depth: Int
    /// One profile, without guards.
    package let fixed: Bool
  }

  package struct Settings: Codable, Sendable {
    /// 0 is the heuristic.
    package let number: Int
    /// Of the measured delay; null if the timeout is constant.
    @Nullable package var timeoutPercent: Int64?
    /// The constant that replaces the measured delay; otherwise null.
    @Nullable package var timeoutMicroseconds: Int64?
    /// Null if it follows the lane's ordering latency.
    @Nullable package var batchDelayMicroseconds: Int64?
    /// Whether a batch always waits out its delay.
    package let holdsBatches: Bool
    package let batchBytes: Int
    /// The minimum block interval in force: the larger of the profile's pause and `consensus.minimum_block_interval`.
    package let pauseMicroseconds: Int64
    package let expeditesPrices: Bool

    init(_ profile: Profile, number: Int) {
      self.number = number
      (holdsBatches, batchBytes, expeditesPrices) = (profile.holdsBatches, profile.batchBytes, profile.expeditesPrices)
      pauseMicroseconds = profile.pause / Duration64.microsecond
      switch profile.timeout {
      case .scaled(let percent): timeoutPercent = percent
      case .fixed(let time): timeoutMicroseconds = time / Duration64.microsecond
      }
      batchDelayMicroseconds = profile.batchDelay.map { $0 / Duration64.microsecond }
    }
  }

  package struct Guard: Codable, Sendable {
    /// - Values: warmingUp, outOfRange, nullifiedViews
    package let reason: String
    /// The feature that left its training range.
    @Nullable package var feature: String?
    @Nullable package var remainingSeconds: Int64?

    init(_ state: GuardState, at now: Instant) {
      reason = state.reason
      if case .outOfRange(let culprit, _) = state { feature = culprit.rawValue }
      remainingSeconds = state.until.map { (max($0 - now, 0) + Duration64.second - 1) / Duration64.second }
    }
  }

  /// What is in force. A node whose model cannot be used reports heuristic.
  /// - Values: heuristic, learned, online
  package let mode: String
  /// Why the configured model is not in use.
  @Nullable package var warning: String?
  /// Null in heuristic mode.
  @Nullable package var model: Model?
  package let profile: Settings
  /// Measured in both modes. Null on an observer, and during a validator's first second. `transactions` and `bytes` are
  /// per second on the whole network, and `localTransactions` per second at this validator. `roundTrip` until a quorum
  /// has answered, its interquartile range `roundTripSpread`, `journalSync` and `delay` are in microseconds, and
  /// `verification` in nanoseconds per transaction. `reached` is a percentage of `validators`, `volatility` one of the
  /// volatility that margins assume (100 to 400), and `nullified` counts views in a thousand.
  @Nullable package var features: [String: Int64]?
  /// Null unless a guard keeps profile 0 in force.
  @Nullable package var `guard`: Guard?
  /// Changes of the profile since the node started.
  package let switches: UInt64
  /// Times that a guard overruled the model since then.
  package let guardTrips: UInt64
  /// False on an observer, which tunes nothing.
  package let validator: Bool

  init(_ tuner: Tuner, isValidator: Bool, info: NodeInfo, at now: Instant) {
    let setup: TuningSetup = info.tuning
    mode = (setup.model == nil ? .heuristic : info.configuration.consensus.tuning).rawValue
    profile = Settings(tuner.profile, number: tuner.profileNumber)
    (switches, guardTrips, validator) = (tuner.switches, tuner.selector?.guardTrips ?? 0, isValidator)
    warning = setup.warning
    model = setup.model.map {
      Model(
        name: $0.name, source: setup.isFromFile ? "file" : "shipped",
        digest: setup.digest ?? "", profiles: $0.profiles.count, depth: $0.tree.depth, fixed: !$0.isGuarded)
    }
    guard isValidator else { return }
    features = tuner.features.map { measured in
      Dictionary(uniqueKeysWithValues: Feature.allCases.map { ($0.rawValue, measured[$0]) })
    }
    self.guard = tuner.guardState.map { Guard($0, at: now) }
  }
}

extension GuardState {
  static let reasons: [String] = ["warmingUp", "outOfRange", "nullifiedViews"]

  /// Its name in documents and metrics.
  var reason: String {
    switch self {
    case .warmingUp: "warmingUp"
    case .outOfRange: "outOfRange"
    case .nullifiedViews: "nullifiedViews"
    }
  }
}

extension APIServer {
  func tuning() async throws -> Response {
    let (tuner, isValidator): (Tuner, Bool) = try await host.readSpeculative { ($0.tuner, $0.index != nil) }
    return APIResponse.json(TuningDocument(tuner, isValidator: isValidator, info: info, at: Clock.monotonic))
  }
}
