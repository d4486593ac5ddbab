// A day of probe results, one for each second (DSR-1). It holds results only: `ProbeSchedule` produces them and
// `ProbeWindow` summarises them.

public import Primitives

/// The results of consecutive seconds. A copy is a cheap snapshot that any thread may summarise.
public struct ProbeLog: Equatable, Sendable {
  /// Seconds that are kept.
  public static let capacity: Int = 86_400
  /// The latest second that the log accepts, in the year 2242. Times within it can be added without overflow.
  public static let lastSecond: UnixSecond = 1 << 33

  /// The second of `results[0]`.
  private(set) var first: UnixSecond = 0
  /// Nil for a second in which the node was not a validator. Trimmed an hour at a time.
  private(set) var results: [ProbeResult?] = []
  /// The time at which the log is judged, on the clock that numbers its seconds.
  public private(set) var now: Timestamp = 0

  public init() {}

  /// A log whose first result is that of the second `first`, judged at the end of its last second.
  public init(first: UnixSecond, results: [ProbeResult?]) {
    for (index, result) in results.enumerated() { record(result, at: first.saturatingAdding(Int64(index))) }
    advance(to: seconds.upperBound * Duration64.second)
  }

  /// The seconds from the oldest result to the newest.
  public var seconds: Range<UnixSecond> {
    first + Int64(max(results.count - Self.capacity, 0))..<first + Int64(results.count)
  }

  public var isEmpty: Bool { results.isEmpty }

  /// Nil outside the log, and for a second in which the node was not a validator.
  public subscript(second: UnixSecond) -> ProbeResult? {
    seconds.contains(second) ? results[Int(second - first)] : nil
  }

  /// Sets the time at which the log is judged.
  public mutating func advance(to now: Timestamp) {
    self.now = min(max(now, 0), (Self.lastSecond + 1) * Duration64.second)
  }

  /// Sets the result of one second. Seconds that this skips have none, and a second before the log's oldest is ignored.
  public mutating func record(_ result: ProbeResult?, at second: UnixSecond) {
    guard (0...Self.lastSecond).contains(second), result != nil || !isEmpty else { return }
    if isEmpty || second - seconds.upperBound >= Int64(Self.capacity) { (first, results) = (second, []) }
    guard second >= first else { return }
    let index: Int = Int(second - first)
    if index >= results.count { results.append(contentsOf: repeatElement(nil, count: index + 1 - results.count)) }
    results[index] = result
    guard results.count > Self.capacity + 3_600 else { return }
    let excess: Int = results.count - Self.capacity
    results.removeFirst(excess)
    first += Int64(excess)
  }

  /// Renumbers all seconds after the wall clock was set, so that every result keeps its age.
  mutating func shift(by seconds: Int64) {
    first = min(max(first.saturatingAdding(seconds), 0), Self.lastSecond - Int64(results.count))
  }

  /// Nanoseconds for which no probe has succeeded, from the first failed one's instant. Nil if the newest probe that is a second
  /// old succeeded, or a later one did.
  public var failingFor: Int64? {
    var age: Int64 = 0
    for second in seconds.reversed() {
      guard let result: ProbeResult = self[second], result.latency == nil else { break }
      age = now - (second * Duration64.second + result.offset)
    }
    return age >= Duration64.second ? age : nil
  }

  /// The probes of the last `seconds` seconds, such as 3,600 or 86,400.
  public func window(last seconds: Int) -> ProbeWindow {
    let end: UnixSecond = (now + Duration64.second - 1) / Duration64.second
    return window(end - Int64(min(max(seconds, 0), Self.capacity))..<end)
  }

  /// The probes of any span. Costs a copy of its results.
  public func window(_ span: Range<UnixSecond>) -> ProbeWindow {
    let held: Range<UnixSecond> = span.clamped(to: seconds)
    return ProbeWindow(
      span: span, first: held.lowerBound,
      results: Array(results[Int(held.lowerBound - first)..<Int(held.upperBound - first)]), now: now)
  }

  /// The last day in windows that start at multiples of `bucketSeconds`, oldest first. The last one contains `now`.
  /// Buckets are between a minute and a day long.
  public func timeline(bucketSeconds: Int = 900) -> [ProbeWindow] {
    let length: Int64 = Int64(min(max(bucketSeconds, 60), Self.capacity))
    let last: UnixSecond = max(now - 1, 0) / Duration64.second / length * length
    return (0..<Int64(Self.capacity) / length).reversed().map { (age: Int64) -> ProbeWindow in
      window(last - age * length..<last - (age - 1) * length)
    }
  }
}
