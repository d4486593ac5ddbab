// A queue of things that fall due by themselves, such as an order with an end time.

/// A binary heap of keys, by time. An entry is not removed when its subject is cancelled or rolled back, so whoever
/// takes one must compare it with the record.
public struct Deadlines<Key: Comparable & Sendable>: Sendable {
  private var heap: [(time: Int64, key: Key)] = []

  public init() {}

  public var count: Int { heap.count }

  public mutating func insert(_ key: Key, at time: Int64) {
    heap.append((time, key))
    var child = heap.count - 1
    while child > 0 {
      let parent = (child - 1) / 2
      guard heap[child] < heap[parent] else { return }
      heap.swapAt(child, parent)
      child = parent
    }
  }

  /// Removes the entries at or before `time`, and returns them in ascending order, without repeats.
  public mutating func take(until time: Int64) -> [(time: Int64, key: Key)] {
    var due: [(time: Int64, key: Key)] = []
    while let first = heap.first, first.time <= time {
      let isRepeat = due.last.map { $0 == first } ?? false
      if !isRepeat { due.append(first) }
      removeFirst()
    }
    return due
  }

  private mutating func removeFirst() {
    heap.swapAt(0, heap.count - 1)
    heap.removeLast()
    var parent = 0
    while true {
      var child = 2 * parent + 1
      guard child < heap.count else { return }
      if child + 1 < heap.count, heap[child + 1] < heap[child] { child += 1 }
      guard heap[child] < heap[parent] else { return }
      heap.swapAt(parent, child)
      parent = child
    }
  }
}
