// Rate limit for log lines that repeat, or that outside input can cause.

public import Primitives

/// Lets one line through in each interval, and counts the others.
public struct LogLimit: Sendable {
  private let interval: Instant
  private var last: Instant?
  private var suppressed: Int = 0

  /// - Parameter start: if given, the first line waits for one interval from then.
  public init(interval: Instant = Duration64.second, start: Instant? = nil) {
    self.interval = interval
    last = start
  }

  /// Nil if the line is to be suppressed; otherwise the number of lines suppressed before it.
  public mutating func next(at now: Instant) -> Int? {
    if let last, now - last < interval {
      suppressed += 1
      return nil
    }
    last = now
    defer { suppressed = 0 }
    return suppressed
  }

  /// Whether the line is to be written, for callers that do not report the suppressed ones.
  public mutating func allows(at now: Instant) -> Bool { next(at: now) != nil }
}
