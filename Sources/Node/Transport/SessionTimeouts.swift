// How long a node waits for its peers' connections (ASYNC-11 of docs/spec/protocol/asynchrony.md).

public import Primitives

/// In nanoseconds.
public struct SessionTimeouts: Sendable {
  /// An ordinary dial or handshake is given up after this.
  public var handshake: Instant = 5 * Duration64.second
  /// One dial to each validator may take this long, and so may an inbound handshake that could be a validator's. TCP stops
  /// trying to connect at about the same time.
  public var slowHandshake: Instant = 2 * Duration64.minute
  /// A validator that has sent nothing for this long counts as disconnected, and is dialled again. After an outage, TCP may
  /// wait up to two minutes before it retransmits, so a new session can be there sooner than the old one recovers.
  public var silence: Instant = 10 * Duration64.second

  public init() {}
}
