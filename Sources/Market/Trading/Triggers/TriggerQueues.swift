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
    /// Whether they can stay at their levels for long, as take-profits do and stops that wait for their position.
    var canLinger: Bool
  }

  struct Entry: Sendable {
    var level: Price
    var id: OrderID

    func isBefore(_ other: Entry) -> Bool { (level, id) < (other.level, other.id) }
  }

  /// Each queue ascends by level and then by number. None is empty.
  private(set) var queues: [Key: [Entry]] = [:]
  /// The stops that have fired and are still trying, ascending by number. They are in no queue. No list is empty.
  private(set) var fired: [InstrumentID: [OrderID]] = [:]
  /// The triggers that have no quantity yet, and so cannot fire. They are in no queue either. No set is empty.
  private var dormant: [InstrumentID: Set<OrderID>] = [:]
  /// The numbers of each account's triggers, in no particular order.
  private(set) var owned: [AccountID: [OrderID]] = [:]
  private(set) var count: Int = 0

  mutating func insert(_ id: OrderID, _ record: TriggerRecord) {
    enter(id, record)
    owned[record.account, default: []].append(id)
    count += 1
  }

  mutating func remove(_ id: OrderID, _ record: TriggerRecord) {
    if leave(id, record) { count -= 1 }
    invariant(count >= 0, "more triggers left the queues than entered them")

    guard var ids = owned.removeValue(forKey: record.account) else { return }
    if let position = ids.lastIndex(of: id) { ids.remove(at: position) }
    if !ids.isEmpty { owned[record.account] = ids }
  }

  /// Follows a change of a trigger's record.
  mutating func move(_ id: OrderID, from old: TriggerRecord, to new: TriggerRecord) {
    guard (old.stage, old.queueKey, old.level) != (new.stage, new.queueKey, new.level) else { return }
    let wasKnown = leave(id, old)
    invariant(wasKnown, "a trigger has changed that was in no index")
    enter(id, new)
  }

  private mutating func enter(_ id: OrderID, _ record: TriggerRecord) {
    // Taking a list out of its dictionary lets it change in place.
    switch record.stage {
    case .dormant: dormant[record.order.instrument, default: []].insert(id)
    case .waiting:
      let entry = Entry(level: record.level, id: id)
      var queue = queues.removeValue(forKey: record.queueKey) ?? []
      queue.insert(entry, at: Self.insertionIndex(of: entry, in: queue))
      queues[record.queueKey] = queue
    case .fired:
      var ids = fired.removeValue(forKey: record.order.instrument) ?? []
      ids.insert(id, at: ids.partitionPoint { $0 < id })
      fired[record.order.instrument] = ids
    }
  }

  /// Returns whether the trigger was where its record says.
  private mutating func leave(_ id: OrderID, _ record: TriggerRecord) -> Bool {
    switch record.stage {
    case .dormant: removeDormant(id, of: record.order.instrument)
    case .waiting: removeWaiting(id, record)
    case .fired: removeFired(id, of: record.order.instrument)
    }
  }

  private mutating func removeDormant(_ id: OrderID, of instrument: InstrumentID) -> Bool {
    let isFound = dormant[instrument]?.remove(id) != nil
    if dormant[instrument]?.isEmpty == true { dormant[instrument] = nil }
    return isFound
  }

  private mutating func removeWaiting(_ id: OrderID, _ record: TriggerRecord) -> Bool {
    guard var queue = queues.removeValue(forKey: record.queueKey) else { return false }
    let index = Self.insertionIndex(of: Entry(level: record.level, id: id), in: queue)
    let isFound = index < queue.count && queue[index].id == id
    if isFound { queue.remove(at: index) }
    if !queue.isEmpty { queues[record.queueKey] = queue }
    return isFound
  }

  private mutating func removeFired(_ id: OrderID, of instrument: InstrumentID) -> Bool {
    guard var ids = fired.removeValue(forKey: instrument) else { return false }
    let index = ids.partitionPoint { $0 < id }
    let isFound = index < ids.count && ids[index] == id
    if isFound { ids.remove(at: index) }
    if !ids.isEmpty { fired[instrument] = ids }
    return isFound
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
    var found = fired[instrument, default: []] + dormant[instrument, default: []]
    for source in [TriggerSource.mark, .index] {
      for condition in [TriggerCondition.atOrAbove, .atOrBelow] {
        for canLinger in [false, true] {
          let key = Key(instrument: instrument, source: source, condition: condition, canLinger: canLinger)
          found.append(contentsOf: queues[key, default: []].map(\.id))
        }
      }
    }
    return found
  }

  private static func insertionIndex(of entry: Entry, in queue: [Entry]) -> Int {
    queue.partitionPoint { $0.isBefore(entry) }
  }
}

extension TriggerRecord {
  fileprivate enum Stage { case dormant, waiting, fired }

  fileprivate var stage: Stage {
    if fired != nil { return .fired }
    return order.quantity > 0 ? .waiting : .dormant
  }

  fileprivate var queueKey: TriggerQueues.Key {
    let canLinger = isTakeProfit || attempts.refusals > 0
    return TriggerQueues.Key(instrument: order.instrument, source: source, condition: condition, canLinger: canLinger)
  }
}
