// The answer to a batch of prices from a feeder.

import Clearing
import Hummingbird
import NIOCore
import Primitives
import Replica

/// What became of a batch of lines.
public struct FeedDocument: Codable, Sendable {
  public struct Refused: Codable, Sendable {
    /// From 1, within the request.
    public var line: Int
    /// malformed | unlisted | stale | early | wild
    public var reason: String
    public var message: String
  }

  public var accepted: Int
  public var refused: [Refused]
  /// Lines by verdict since the node started.
  public var totals: [String: UInt64]
}
