// The verdicts in the response to `POST /v1/oracle/lines`.

/// What became of a line of a feeder.
public enum ObservationVerdict: String, Sendable, CaseIterable {
  case accepted
  /// No such JSON object, or a field of it does not say what it must.
  case malformed
  /// The underlying is none of the network's, or nothing of that expiry is listed.
  case unlisted
  /// More than three seconds old, or older than what came before.
  case stale
  /// From more than a second ahead of this machine's clock.
  case early
  /// Too far from what the network and this feeder said last, and not confirmed yet.
  case wild
}
