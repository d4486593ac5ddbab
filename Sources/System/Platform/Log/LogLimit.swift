// Rate limit for log lines that outside input can cause.

public import Primitives

/// Lets one line a second through, and counts the others: whoever is outside must not be able to fill the log.
public struct LogLimit {
  private var last: Instant?
  private var unsaid = 0

  /// Nil where the line is one too many; else how many were left out before it.
  public mutating func next(at now: Instant) -> Int? {
    if let last, now - last < Duration64.second {
      unsaid += 1
      return nil
    }
    last = now
    defer { unsaid = 0 }
    return unsaid
  }

  public init() {}
}
