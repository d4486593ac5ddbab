// `GET /v1/tuning`: which leaders this node does not wait for, and the measurements behind that.

package import APIModel
import Governance
import Hummingbird
import Node
import Platform
import Primitives
import Replica
import Tuning

package struct TuningDocument: Codable, Sendable {
  package struct Settings: Codable, Sendable {
    /// 1 while this validator names slow leaders, and otherwise 0.
    package let number: Int
    /// `consensus.minimum_block_interval`, or 0.
    package let pauseMicroseconds: Int64
  }

  package struct Features: Codable, Sendable {
    /// The time until a quorum has answered an echo, in microseconds; 0 while that is unknown.
    package let roundTrip: Int64
    /// A percentage of the volatility that margins assume, from 100 to 400.
    package let volatility: Int64
  }

  package struct Guard: Codable, Sendable {
    /// - Values: nullifiedViews, leaderKeepsUp
    package let reason: String
    package let remainingSeconds: Int64
  }

  package struct Leader: Codable, Sendable {
    package let name: String
    /// The median of the last sixteen echoes. 0 for this validator; null for a peer that is not connected or not measured yet.
    @Nullable package var roundTripMicroseconds: Int64?
    /// Whether this validator finds it slow.
    package let slow: Bool
    /// Validators that ask to pass it over, this one included.
    package let namedBy: Int
    /// Whether a quorum does.
    package let passedOver: Bool
  }

  /// - Values: heuristic, online
  package let mode: String
  package let profile: Settings
  /// Measured in both modes. Null on an observer, and during a validator's first second.
  @Nullable package var features: Features?
  /// Null unless a guard keeps this validator from naming leaders.
  @Nullable package var `guard`: Guard?
  /// Changes of `profile.number` since the node started.
  package let switches: UInt64
  /// Times that a guard took over since then.
  package let guardTrips: UInt64
  /// False on an observer, which tunes nothing.
  package let validator: Bool
  /// The committee, in its order. Empty on an observer.
  package let leaders: [Leader]

  init(_ replica: borrowing Replica, at now: Instant) {
    let tuner = replica.tuner
    mode = tuner.isLearning ? "online" : "heuristic"
    profile = Settings(
      number: tuner.named.isEmpty ? 0 : 1,
      pauseMicroseconds: replica.settings.minimumBlockInterval / Duration64.microsecond)
    (switches, guardTrips, validator) = (tuner.switches, tuner.guards.trips, replica.index != nil)
    leaders = zip(replica.index == nil ? [] : replica.members, replica.medianRoundTrips).enumerated().map {
      place, member in
      let leader = ValidatorIndex(truncatingIfNeeded: place)
      return Leader(
        name: member.0.name, roundTripMicroseconds: member.1.map { $0 / Duration64.microsecond },
        slow: tuner.slowLeaders.contains(leader), namedBy: tuner.support(against: leader, at: now),
        passedOver: tuner.isPassedOver(leader, at: now))
    }
    guard validator else { return }
    features = tuner.volatility.map {
      Features(roundTrip: (tuner.quorumRoundTrip ?? 0) / Duration64.microsecond, volatility: $0)
    }
    self.guard = tuner.guards.state(at: now).map { reason, until in
      Guard(reason: reason.rawValue, remainingSeconds: (until - now + Duration64.second - 1) / Duration64.second)
    }
  }
}

extension APIServer {
  func tuning() async throws -> Response {
    APIResponse.json(try await host.readSpeculative { TuningDocument($0, at: Clock.monotonic) })
  }
}
