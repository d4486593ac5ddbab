// A set of tables, and the operations that derive from its one list: sealing, rollback, release, savepoints and visiting.

/// An operation that is applied to each table of a set in turn.
public protocol TableVisitor {
  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>)
  /// For a table that was listed as busy. The default is `visit(_:)`.
  mutating func visit<Key, Record>(busy table: inout Table<Key, Record>)
}

/// A struct whose stored properties are tables, or nested sets of tables.
///
///     struct Tables: StateTables {
///       var accounts = Table<AccountKey, AccountRecord>(id: TableID(1))
///       var orders = Table<OrderKey, OrderRecord>(id: TableID(2))
///
///       mutating func list(_ visitor: inout some TableVisitor) {
///         let listed = (visitor.list(&accounts), visitor.list(&orders))
///         _ = { Self.requireEveryTable(of: Self.init, in: listed) }
///       }
///     }
///
/// The closure never runs. It makes the compiler compare the list with the memberwise initializer, so a table that is declared
/// but not listed, or listed twice, is a type error.
public protocol StateTables: Sendable {
  /// Passes every stored property to the visitor, in order of declaration. Use `visit` where the order matters.
  mutating func list(_ visitor: inout some TableVisitor)
}

/// Compile-time evidence that a stored property of this type was passed to a visitor.
@frozen public struct Listed<Property> {
  @inlinable init() {}
}

extension TableVisitor {
  @inlinable @inline(__always)
  public mutating func list<Key, Record>(_ table: inout Table<Key, Record>) -> Listed<Table<Key, Record>> {
    visit(&table)
    return Listed()
  }

  /// Lists a table that most blocks change. It gets its own copy of the code that seals, releases and rolls
  /// back, which is faster to run and slower to compile.
  @inlinable @inline(__always)
  public mutating func list<Key, Record>(busy table: inout Table<Key, Record>) -> Listed<Table<Key, Record>> {
    visit(busy: &table)
    return Listed()
  }

  @inlinable @inline(__always)
  public mutating func visit<Key, Record>(busy table: inout Table<Key, Record>) { visit(&table) }

  /// Lists a nested set. Its table numbers may interleave with those of the outer set.
  @inlinable @inline(__always)
  public mutating func list<Nested: StateTables>(_ tables: inout Nested) -> Listed<Nested> {
    tables.list(&self)
    return Listed()
  }
}

extension StateTables {
  /// Compiles only if `listed` has one entry for each parameter of the memberwise initializer, in the same order.
  public static func requireEveryTable<each Property>(
    of memberwise: (repeat each Property) -> Self, in listed: (repeat Listed<each Property>)
  ) {}

  /// Visits every table in ascending order of table number.
  @inlinable public mutating func visit<Visitor: TableVisitor>(_ visitor: inout Visitor) {
    var numbers: TableNumbers = TableNumbers()
    list(&numbers)
    // A pointer avoids copying the visitor, and with it the buffers that it fills.
    withUnsafeMutablePointer(to: &visitor) { base in
      var ascending: VisitAscending<Visitor> = VisitAscending(base: base, pending: numbers)
      // One pass is enough for a list that is in order. Interleaved sets need one pass for each step back in the list.
      while !ascending.isDone { list(&ascending) }
    }
  }

  /// The numbers of all tables, ascending.
  @_semantics("optimize.no.crossmodule")
  public var ids: [TableID] {
    var tables: Self = self
    var numbers: TableNumbers = TableNumbers()
    tables.list(&numbers)
    return (UInt8.min...UInt8.max).map { TableID($0) }.filter { numbers.contains($0) }
  }

  /// Closes the block and appends its net changes (see `Table.sealBlock`).
  @inlinable public mutating func sealBlock(into changes: inout [RecordChange]) {
    var visitor = SealBlock(changes: changes)
    changes = []
    // `visit` would pass over all tables several times, and most have not changed.
    list(&visitor)
    changes = visitor.finish()
  }

  /// Undoes the newest sealed block and appends the changes that do so (see `Table.rollbackBlock`).
  @_semantics("optimize.no.crossmodule")
  public mutating func rollbackBlock(into changes: inout [RecordChange]) {
    var visitor = RollbackBlock(changes: changes)
    changes = []
    visit(&visitor)
    changes = visitor.finish()
  }

  /// Makes the oldest sealed block permanent.
  @inlinable public mutating func releaseBlock() {
    var visitor = ReleaseBlock()
    list(&visitor)
  }

  /// Sets a savepoint in every table. It is valid until the open block is sealed. Does not allocate.
  @inlinable public mutating func mark() -> TableMarks {
    var visitor: SetMarks = SetMarks()
    list(&visitor)
    return visitor.marks
  }

  /// Undoes every change since `marks` was taken from this set.
  @inlinable public mutating func rollback(to marks: TableMarks) {
    var visitor: RollbackToMarks = RollbackToMarks(marks)
    list(&visitor)
  }
}

// MARK: - Savepoints

/// A savepoint in a set of at most 96 tables: the length of each undo log, in list order.
@frozen public struct TableMarks: Sendable {
  @usableFromInline var lengths: InlineArray<96, UInt32> = InlineArray(repeating: 0)
  /// By table number: its position in the list.
  @usableFromInline var positions: InlineArray<256, UInt8> = InlineArray(repeating: 0)

  @inlinable init() {}
}

@frozen @usableFromInline struct SetMarks: TableVisitor {
  @usableFromInline var marks: TableMarks = TableMarks()
  @usableFromInline var position: Int = 0

  @inlinable init() {}

  @inlinable @inline(__always) mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    marks.lengths[position] = UInt32(truncatingIfNeeded: table.mark())
    marks.positions[Int(table.id.rawValue)] = UInt8(truncatingIfNeeded: position)
    position &+= 1
  }
}

@frozen @usableFromInline struct RollbackToMarks: TableVisitor {
  @usableFromInline var marks: TableMarks
  @usableFromInline var position: Int = 0

  @inlinable init(_ marks: TableMarks) { self.marks = marks }

  @inlinable @inline(__always) mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    table.rollback(to: Int(marks.lengths[position]))
    position &+= 1
  }

  @inlinable mutating func visit<Key, Record>(busy table: inout Table<Key, Record>) {
    table.rollbackBusy(to: Int(marks.lengths[position]))
    position &+= 1
  }
}

// MARK: - Ordering

/// Collects the numbers of the visited tables in a bit set.
@frozen @usableFromInline struct TableNumbers: TableVisitor {
  @usableFromInline var words: InlineArray<4, UInt64> = InlineArray(repeating: 0)

  @inlinable init() {}

  @inlinable func contains(_ table: TableID) -> Bool {
    words[Int(table.rawValue >> 6)] & (1 &<< UInt64(table.rawValue & 63)) != 0
  }

  @inlinable @inline(__always) mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    precondition(!contains(table.id), "two tables have the same number")
    words[Int(table.id.rawValue >> 6)] |= 1 &<< UInt64(table.id.rawValue & 63)
  }

  /// Returns -1 if the set is empty.
  @inlinable mutating func removeLowest() -> Int {
    for index in 0..<4 where words[index] != 0 {
      let word: UInt64 = words[index]
      words[index] = word & (word &- 1)
      return index &* 64 &+ word.trailingZeroBitCount
    }
    return -1
  }
}

/// Passes a table on to `base` only when no table with a lower number is pending.
@frozen @usableFromInline struct VisitAscending<Base: TableVisitor>: TableVisitor {
  @usableFromInline let base: UnsafeMutablePointer<Base>
  @usableFromInline var pending: TableNumbers
  @usableFromInline var next: Int

  @inlinable init(base: UnsafeMutablePointer<Base>, pending: TableNumbers) {
    self.base = base
    self.pending = pending
    next = self.pending.removeLowest()
  }

  @inlinable var isDone: Bool { next < 0 }

  @inlinable @inline(__always) mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    guard Int(table.id.rawValue) == next else { return }
    base.pointee.visit(&table)
    next = pending.removeLowest()
  }
}
