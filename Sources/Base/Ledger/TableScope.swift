// The records that a derived index has to follow: all of them at start-up, and the changed ones in a rollback.

public enum TableScope: Sendable {
  case everything
  /// What `rollbackBlock` would undo.
  case newestBlock
  /// What `rollback(to:)` would undo.
  indirect case since(TableMarks)
}

extension Table {
  /// Ascending. A rollback puts every record back into its slot, so these hold all that differs, both before and after it.
  @inlinable public func slots(in scope: TableScope) -> [Int32] {
    switch scope {
    case .everything: return Array(0..<slotLimit)
    case .newestBlock:
      guard let newest = sealed.last, newest.number == blocks else { return [] }
      return distinct(newest.changes.map(\.slot))
    case .since(let marks):
      let first = Int(marks.lengths[Int(marks.positions[Int(id.rawValue)])])
      return first == undo.count ? [] : distinct(undo[first...].map(\.slot))
    }
  }

  /// Those of the slots that hold a record now.
  @inlinable public func records(at slots: [Int32]) -> [(key: Key, record: Record)] {
    slots.compactMap { isLive(slot: $0) ? (key(at: $0), self[slot: $0]) : nil }
  }
}

@usableFromInline func distinct(_ slots: consuming [Int32]) -> [Int32] {
  guard slots.count > 1 else { return slots }
  slots.sort()
  var count = 1
  for index in 1..<slots.count where slots[index] != slots[count - 1] {
    slots[count] = slots[index]
    count += 1
  }
  slots.removeLast(slots.count - count)
  return slots
}
