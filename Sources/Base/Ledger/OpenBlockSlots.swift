// What an index over a table has to read again before the block is sealed.

extension Table {
  /// The slots whose records the open block has added, changed or removed so far, ascending.
  @inlinable public var slotsOfOpenBlock: [Int32] { distinct(undo.map(\.slot)) }
}
