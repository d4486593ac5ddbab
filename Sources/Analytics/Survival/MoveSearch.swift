// Finds the nearest price move that exhausts a buffer. What is left of a buffer need not fall steadily with the move: a long
// straddle or a short butterfly loses first and recovers later.

/// A search in one direction, over distances in log price. It evaluates fewer than 140 points.
struct MoveSearch {
  /// A place where the buffer may have a dip that is narrower than the scan's steps.
  struct Kink {
    let distance: Double
    let width: Double
  }

  private typealias Sample = (distance: Double, left: Double)

  private static let kinksMax: Int = 48
  private static let dipsMax: Int = 4
  private static let dipSteps: Int = 8
  private static let bisectionsMax: Int = 14
  /// The engine's resolution of moves.
  private static let resolution: Double = 1e-6

  /// Ascending; the last is the limit.
  private let stops: [Double]

  init(limit: Double, kinks: [Kink]) {
    let narrow: [Double] = kinks.filter {
      $0.distance > 0 && $0.distance < limit && $0.width < Self.step(at: $0.distance)
    }.map(\.distance)
    var stops: [Double] = Array(Set(narrow).sorted().prefix(Self.kinksMax))
    var distance: Double = Self.step(at: 0)
    while distance < limit {
      stops.append(distance)
      distance += Self.step(at: distance)
    }
    self.stops = stops.sorted() + [limit]
  }

  /// Far moves are so unlikely that only their relative error matters.
  private static func step(at distance: Double) -> Double { max(0.005, distance / 5) }

  /// The least distance at which `left` turns negative, or nil if it does not within the limit. `left(0)` is not negative.
  func nearest(_ left: (Double) throws -> Double) rethrows -> Double? {
    var last: Sample = (0, try left(0))
    var beforeLast: Sample = last
    var dips: Int = 0
    for distance in stops {
      let next: Sample = (distance, try left(distance))
      if next.left < 0 { return try Self.bisect(last, next, left) }
      if dips < Self.dipsMax, Self.mayHideCrossing(beforeLast, last, next) {
        dips += 1
        if let below = try Self.descend(from: beforeLast.distance, to: distance, left) {
          return try Self.bisect(below.distance > last.distance ? last : beforeLast, below, left)
        }
      }
      (beforeLast, last) = (last, next)
    }
    return nil
  }

  /// Whether the middle sample is a local minimum from which a convex function could reach zero between its neighbours.
  private static func mayHideCrossing(_ a: Sample, _ b: Sample, _ c: Sample) -> Bool {
    guard b.left < a.left, b.left <= c.left, c.distance > b.distance else { return false }
    let ratio: Double = (c.distance - b.distance) / (b.distance - a.distance)
    return b.left < max((a.left - b.left) * ratio, (c.left - b.left) / ratio)
  }

  /// A golden-section search for the minimum, which stops at the first negative value.
  private static func descend(from start: Double, to end: Double, _ left: (Double) throws -> Double) rethrows -> Sample?
  {
    let golden: Double = 0.381_966
    var (low, high): (Double, Double) = (start, end)
    var best: Sample = (low + golden * (high - low), try left(low + golden * (high - low)))
    for _ in 1..<dipSteps where best.left >= 0 {
      let distance: Double = low + high - best.distance
      var other: Sample = (distance, try left(distance))
      if other.left < best.left { swap(&best, &other) }
      if other.distance < best.distance { low = other.distance } else { high = other.distance }
    }
    return best.left < 0 ? best : nil
  }

  /// Narrows the bracket to half a percent of the distance, and interpolates within it.
  private static func bisect(_ safe: Sample, _ failed: Sample, _ left: (Double) throws -> Double) rethrows -> Double {
    var (safe, failed): (Sample, Sample) = (safe, failed)
    for _ in 0..<bisectionsMax where failed.distance - safe.distance > max(resolution, failed.distance / 200) {
      let distance: Double = (safe.distance + failed.distance) / 2
      let middle: Sample = (distance, try left(distance))
      if middle.left < 0 { failed = middle } else { safe = middle }
    }
    return safe.distance + (failed.distance - safe.distance) * safe.left / (safe.left - failed.left)
  }
}
