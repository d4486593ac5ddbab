// How old a ledger's blocks are for `keep_age`. Only time in which the chain ran counts.

public import Ledger
public import Primitives
public import Storage

/// Finds the gaps between blocks that an outage or a jump of the clocks has left, by bisecting the heights, newest first. That
/// reads about one block for each minute of `age`, once in a process; new blocks that follow without a gap cost nothing.
public struct BlockAges {
  private typealias Point = (height: Height, time: Timestamp)

  /// Above the longest heartbeat. A longer gap between two blocks does not count at all.
  private static let gapMax: Int64 = 90 * Duration64.second

  private let age: Int64
  private var newest: Point?
  /// Stretches of the chain that may hide a gap, ascending.
  private var unsearched: [(start: Point, end: Point)] = []
  /// Newest first.
  private var gaps: [Range<Timestamp>] = []

  public init(age: Int64) { self.age = age }

  /// The time before which blocks are older than `age`. Nil if `steps` bisections were too few; the next call continues.
  public mutating func cutoff(in store: LMDBStore, steps: Int) throws(StoreError) -> Timestamp? {
    guard let head = try store.head(), let first = try store.firstHeight() else { return nil }
    // The oldest block may be damaged, so it is taken to be as old as a block can be.
    unsearched.append((newest ?? (first, 0), (head.height, head.timestamp)))
    newest = (head.height, head.timestamp)
    var (time, stepsLeft) = (cutoff(before: head.timestamp), steps)
    while let (start, end) = unsearched.last, end.time > time {
      guard stepsLeft > 0 else { return nil }
      unsearched.removeLast()
      guard end.time > start.time.saturatingAdding(Self.gapMax) else { continue }
      stepsLeft -= 1
      if let middle = Self.point(between: max(start.height, first), and: end.height, in: store) {
        unsearched += [(start, middle), (middle, end)]
      } else {
        gaps.insert(start.time..<end.time, at: gaps.firstIndex { $0.upperBound < end.time } ?? gaps.count)
        time = cutoff(before: head.timestamp)
      }
    }
    unsearched.removeAll()
    gaps.removeAll { $0.upperBound <= time }
    return time
  }

  private func cutoff(before head: Timestamp) -> Timestamp {
    gaps.reduce(head.subtracting(age) ?? .min) { time, gap in
      gap.upperBound > time ? time.subtracting(gap.upperBound &- gap.lowerBound) ?? .min : time
    }
  }

  /// Nil for neighbours, and for a stretch that is mostly damaged. That then counts as a gap, which only keeps more.
  private static func point(between start: Height, and end: Height, in store: LMDBStore) -> Point? {
    guard let length = end.subtracting(start) else { return nil }
    for offset in [length / 2, length / 4, length - length / 4] where offset > 0 && offset < length {
      if let block = try? store.block(at: start + offset) { return (block.height, block.timestamp) }
    }
    return nil
  }
}
