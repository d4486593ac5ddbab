// An index that finds the triggers which a price has reached, without looking at the others.
//
// It is derived from the table of triggers, and is never stored.

import MarketState
import Primitives

struct TriggerQueues: Sendable {
  /// Identifies a queue: the triggers of one instrument that watch the same price in the same direction.
  struct Key: Hashable, Sendable {
    var instrument: InstrumentID
    var source: TriggerSource
    var condition: TriggerCondition
  }

  struct Entry: Sendable {
    var level: Price
    var id: OrderID

    func isBefore(_ other: Entry) -> Bool { (level, id) < (other.level, other.id) }
  }

  /// Each queue ascends by level and then by number. None is empty.
  private(set) var queues: [Key: [Entry]] = [:]
  /// The numbers of each account's triggers, in no particular order.
  private(set) var owned: [AccountID: [OrderID]] = [:]
  private(set) var count: Int = 0

  mutating func insert(_ id: OrderID, _ record: TriggerRecord) {
    let entry = Entry(level: record.level, id: id)
    // Taking the queue out of the dictionary lets it change in place.
    var queue = queues.removeValue(forKey: record.queueKey) ?? []
    queue.insert(entry, at: Self.insertionIndex(of: entry, in: queue))
    queues[record.queueKey] = queue
    owned[record.account, default: []].append(id)
    count += 1
  }

  mutating func remove(_ id: OrderID, _ record: TriggerRecord) {
    let entry = Entry(level: record.level, id: id)
    guard var queue = queues.removeValue(forKey: record.queueKey) else { return }
    let index = Self.insertionIndex(of: entry, in: queue)
    if index < queue.count, queue[index].id == id {
      queue.remove(at: index)
      count -= 1
      invariant(count >= 0, "more triggers left the queues than entered them")
    }
    if !queue.isEmpty { queues[record.queueKey] = queue }

    guard var ids = owned.removeValue(forKey: record.account) else { return }
    if let position = ids.lastIndex(of: id) { ids.remove(at: position) }
    if !ids.isEmpty { owned[record.account] = ids }
  }

  /// The entries of a queue whose levels `price` has reached. Costs one binary search.
  static func reached(_ queue: [Entry], _ condition: TriggerCondition, _ price: Price) -> ArraySlice<Entry> {
    switch condition {
    case .atOrAbove:
      let end = insertionIndex(of: Entry(level: price, id: .max), in: queue)
      return queue[..<end]
    case .atOrBelow:
      let start = insertionIndex(of: Entry(level: price, id: 0), in: queue)
      return queue[start...]
    }
  }

  /// The numbers of all triggers of an instrument, in no particular order.
  func ids(of instrument: InstrumentID) -> [OrderID] {
    var found: [OrderID] = []
    for source in [TriggerSource.mark, .index] {
      for condition in [TriggerCondition.atOrAbove, .atOrBelow] {
        let key = Key(instrument: instrument, source: source, condition: condition)
        found.append(contentsOf: queues[key, default: []].map(\.id))
      }
    }
    return found
  }

  private static func insertionIndex(of entry: Entry, in queue: [Entry]) -> Int {
    queue.partitionPoint { $0.isBefore(entry) }
  }
}

extension TriggerRecord {
  fileprivate var queueKey: TriggerQueues.Key {
    TriggerQueues.Key(instrument: order.instrument, source: source, condition: condition)
  }
}
