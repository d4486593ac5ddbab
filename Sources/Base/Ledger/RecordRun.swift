// Loads the stored records of one table after the other, as a start does with millions of them.

public import Wire

/// Consecutive stored records of one table, which takes them when it is visited.
///
/// Finding a table costs more than decoding a record, so records travel in runs. The loop that decodes them is specialised for
/// each table. A table's index is built once, at its final size, when its last run is visited. Until then the table must not
/// be used, and after an `error` it never may.
///
///     var run = RecordRun(of: TableID(2))
///     run.add(key: key, value: value)
///     run.isLast = true
///     tables.list(&run)
public struct RecordRun: TableVisitor {
  /// A run of this size stays in the processor's cache.
  private static var bytesMax: Int { 64 << 10 }

  public let table: TableID
  /// Whether the table has no records beyond these.
  public var isLast: Bool = false
  /// Why the table refused a record.
  public private(set) var error: WireError?

  /// Keys and values in turn, with the offset at which each begins and, finally, the end.
  @usableFromInline var bytes: [UInt8] = []
  @usableFromInline var offsets: [Int] = [0]
  /// What the index needs of each record that the table has taken so far.
  @usableFromInline var fragments: PagedArray<UInt32> = PagedArray()

  public init(of table: TableID) { self.table = table }

  /// True after a table has taken the records.
  public var isEmpty: Bool { offsets.count == 1 }
  public var isFull: Bool { bytes.count >= Self.bytesMax }

  public mutating func add(key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
    bytes.append(contentsOf: key)
    offsets.append(bytes.count)
    bytes.append(contentsOf: value)
    offsets.append(bytes.count)
  }

  @inlinable @inline(__always) public mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    if table.id == self.table { load(into: &table) }
  }

  @inlinable @inline(never) mutating func load<Key, Record>(into table: inout Table<Key, Record>) {
    do throws(WireError) {
      for part in stride(from: 0, to: offsets.count - 1, by: 2) {
        let key = try WireReader.decode(Key.self, from: bytes, in: offsets[part]..<offsets[part + 1])
        let record = try WireReader.decode(Record.self, from: bytes, in: offsets[part + 1]..<offsets[part + 2])
        fragments.append(SlotIndex.fragment(key.tableHash))
        // Not logged in any block: its first change must be.
        table.slots.append(Table.Slot(stamp: 0, key: key, record: record))
      }
      finish(&table, nil)
    } catch {
      finish(&table, error)
    }
  }

  /// All tables share this code.
  @usableFromInline @_semantics("optimize.no.crossmodule")
  mutating func finish<Key, Record>(_ table: inout Table<Key, Record>, _ error: WireError?) {
    precondition(table.undo.isEmpty && table.sealed.isEmpty, "load belongs before the first block")
    precondition(table.slots.count < Int(Int32.max), "table full")
    self.error = error
    bytes.removeAll(keepingCapacity: true)
    offsets.removeLast(offsets.count - 1)
    guard isLast, error == nil else { return }
    table.liveCount += fragments.count
    let first = Int32(table.slots.count - fragments.count)
    let areDistinct = table.index.insertAll(fragments, from: first, count: table.liveCount) { [slots = table.slots] in
      slots[Int($0)].key == slots[Int($1)].key
    }
    fragments = PagedArray()
    if !areDistinct { self.error = WireError(.invalid("second record of one key"), at: 0) }
  }
}
