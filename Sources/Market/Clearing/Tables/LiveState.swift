// The smaller indices over the tables. No outcome depends on how they came about.

import Primitives

struct LiveState: Sendable {
  var commands: CommandMemory = CommandMemory()
  var triggers: TriggerQueues = TriggerQueues()
  var ends: Ends = Ends()
  /// Rule 30: places of combos, of orders that follow volatilities and of triggers, by owner.
  var comboPlaces: Places = Places()
  var followerPlaces: Places = Places()
  var triggerPlaces: Places = Places()
  /// By underlying: the index rounds that are kept for settlement, ascending.
  var history: [UnderlyingID: [Round]] = [:]
  /// When the marks last followed the tables.
  var markedAt: PriceStamp?
}

/// What ends or falls due by itself.
struct Ends: Sendable {
  /// Orders and triggers, by time and by height.
  var timed: Deadlines<OrderID> = Deadlines()
  var heights: Deadlines<OrderID> = Deadlines()
  var leases: Deadlines<AccountID> = Deadlines()
  var acceptances: Deadlines<AccountID> = Deadlines()
  /// CUSTODY-6: waiting withdrawals, by their numbers.
  var withdrawals: Deadlines<UInt64> = Deadlines()

  var count: Int { timed.count + heights.count + leases.count + acceptances.count + withdrawals.count }

  mutating func insert(_ id: OrderID, _ force: TimeInForce, _ goodTill: Int64) {
    if force == .gtt { timed.insert(id, at: goodTill) }
    if force == .gth { heights.insert(id, at: goodTill) }
  }
}

/// A binary heap. Entries outlive what was cancelled or rolled back, so whoever takes one compares it with its record.
struct Deadlines<Key: Comparable & Sendable>: Sendable {
  private var heap: [(time: Int64, key: Key)] = []

  var count: Int { heap.count }

  mutating func insert(_ key: Key, at time: Int64) {
    heap.append((time, key))
    var child = heap.count - 1
    while child > 0, heap[child] < heap[(child - 1) / 2] {
      heap.swapAt(child, (child - 1) / 2)
      child = (child - 1) / 2
    }
  }

  /// Removes those at or before `time`. Ascending, and each once.
  mutating func take(until time: Int64) -> [(time: Int64, key: Key)] {
    var due: [(time: Int64, key: Key)] = []
    while let first = heap.first, first.time <= time {
      if due.last.map({ $0 != first }) ?? true { due.append(first) }
      heap.swapAt(0, heap.count - 1)
      heap.removeLast()
      var parent = 0
      while case var child = 2 * parent + 1, child < heap.count {
        if child + 1 < heap.count, heap[child + 1] < heap[child] { child += 1 }
        guard heap[child] < heap[parent] else { break }
        heap.swapAt(parent, child)
        parent = child
      }
    }
    return due
  }
}
