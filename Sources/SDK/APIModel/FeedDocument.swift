// The answer to a batch of prices from a feeder.

/// What became of a batch of lines.
public struct FeedDocument: Codable, Sendable {
  public struct Refused: Codable, Sendable {
    /// Line number in the request, starting at 1 and ignoring blank lines.
    public var line: Int
    /// One of malformed, unlisted, stale, early or wild.
    public var reason: String
    public var message: String

    public init(line: Int, reason: String, message: String) {
      self.line = line
      self.reason = reason
      self.message = message
    }
  }

  public var accepted: Int
  public var refused: [Refused]
  /// Lines by verdict since the node started.
  public var totals: [String: UInt64]

  public init(accepted: Int, refused: [Refused], totals: [String: UInt64]) {
    self.accepted = accepted
    self.refused = refused
    self.totals = totals
  }
}
